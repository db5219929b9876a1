// The order of a push: all hosts are examined, then one is changed, then the domains side by side,
// each one host at a time. It stops at the first host that fails.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "libha/admin/push/messages.hpp"
#include "libha/config/config.hpp"

namespace wardom::push {

enum class HostState : std::uint8_t {
  pending,
  unchanged,  // it needs nothing
  skipped,
  unreachable,
  done,
  rolled_back,
  failed,
  unknown,  // its answer was lost while it was being changed
};
BOOST_DESCRIBE_ENUM(HostState, pending, unchanged, skipped, unreachable, done, rolled_back, failed,
                    unknown)

struct PushedHost {
  const HostConfig* config;
  HostState state{HostState::pending};
  HostPlan plan{};
  std::string error{};
};

// Two pushes that begin together see each other, and that from the higher host id gives up. Whether
// only such pushes stand in the way of the one from `origin`.
bool may_outlast_other_pushes(const std::vector<PushedHost>& hosts, HostId origin);

// How a rollout reaches the outside. Each is called from several threads.
struct Surroundings {
  // Error: no reply came; names the host.
  std::function<Result<Reply>(const HostConfig&, Request)> step;
  // As remote::Transport::for_each.
  std::function<void(std::size_t, const std::function<void(std::size_t)>&)> for_each;
  std::function<void(const std::string&)> progress;
  std::function<bool()> interrupted;
};

class Rollout {
 public:
  // hosts: all of the file. Those that are not `pending` are left alone.
  Rollout(Payload payload, std::vector<PushedHost> hosts, Surroundings surroundings);

  // Fills in each host's plan, or makes it `unreachable`.
  void examine();
  // wait: at most so long before each host, for its domain to be calm. false: it has stopped.
  bool carry_out(Duration wait);

  const std::vector<PushedHost>& hosts() const { return hosts_; }

 private:
  struct Domain {
    std::vector<PushedHost*> hosts;
    Exceptions exceptions;
    unsigned decider{0};
  };

  PushedHost* next_of(const Domain& domain) const;
  void update(PushedHost& host, Domain& domain, Duration wait);
  void take_reply(PushedHost& host, const Reply& reply);
  void tell(const std::string& line);

  Payload payload_;
  std::vector<PushedHost> hosts_;
  Surroundings surroundings_;
  std::vector<Domain> domains_;
  std::size_t to_change_{0};
  std::atomic<std::size_t> changed_{0};
  std::atomic<bool> stopped_{false};
  std::mutex progress_mutex_;
};

}  // namespace wardom::push
