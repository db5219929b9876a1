// port::Outlets by fence agents: runs one agent for each outlet of a set, and joins their results.
// Agents wait for one another where a device takes few sessions, and at most kMaxAgents run at all.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "libha/adapters/power/fence_agent/agent.hpp"
#include "libha/base/proc/descriptor.hpp"
#include "libha/config/config.hpp"
#include "libha/port/outlets.hpp"

namespace wardom::fence_agent {

inline constexpr std::size_t kMaxAgents = 8;
// Of those: devices that hang in routine polls leave room for a power-off.
inline constexpr std::size_t kMaxPollingAgents = 4;

using SetsByHost = std::map<HostId, std::vector<OutletSet>>;

// The sets of that host that may act and prove, in their order.
std::vector<OutletSet> confirmed_sets(const HostConfig& host);
// The quickest poll and the longest timeout of its devices.
core::OutletSetSettings settings_of(const OutletSet& set, const std::vector<PowerDevice>& devices);

class AgentOutlets final : public port::Outlets {
 public:
  // A device whose secrets cannot be read answers every order with that error.
  AgentOutlets(const std::vector<PowerDevice>& devices, SetsByHost sets, port::OutletEvents events);
  // Kills the agents that still run. Their orders, and those that wait, are not answered.
  ~AgentOutlets();
  AgentOutlets(const AgentOutlets&) = delete;
  AgentOutlets& operator=(const AgentOutlets&) = delete;

  // Only for a set that was given.
  void submit(const core::OutletOrder& order) override;
  // Until the first call, power-offs are allowed.
  void allow_power_offs(Duration time) override;

 private:
  using Clock = std::chrono::steady_clock;
  struct Device {
    Result<Agent> agent;
    Duration timeout;
    unsigned free_sessions;
    bool off_may_be_suspended;
    std::set<std::string> switched_off{};  // plugs: by this program, and not seen on since
  };
  struct Request {
    core::OutletOrder order;
    const OutletSet& set;
    std::vector<Outcome> outcomes;  // by outlet
    std::size_t open;
    proc::Descriptor cancel;  // an eventfd
    bool withdrawn{false};
  };
  struct Job {
    std::shared_ptr<Request> request;
    std::size_t outlet;
    Clock::time_point start_by;
  };

  Device& device_of(const Job& job);
  void withdraw(Ticket ticket);
  Outcome weigh(const Job& job, Outcome outcome);
  bool can_start(const Job& job);
  void finish(const Job& job, Outcome outcome);
  void run_jobs();
  void expire_jobs();

  const SetsByHost sets_;
  const port::OutletEvents events_;
  std::map<std::size_t, Device> devices_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::list<Job> waiting_;  // the most urgent first
  std::list<Job> running_;
  Clock::time_point offs_until_{Clock::time_point::max()};
  std::size_t polling_{0};
  bool stops_{false};
  std::vector<std::thread> threads_;
};

}  // namespace wardom::fence_agent
