// The queue of agents: a power-off that waits or runs can be withdrawn, and needs the right to act.
#include "libha/adapters/power/fence_agent/agent_outlets.hpp"

#include <unistd.h>

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

using namespace wardom;
using core::OutletAction;

namespace {

constexpr HostId kFed{1};
constexpr Ticket kReading{1};
constexpr Ticket kPowerOff{2};

// Its agent notes its start, waits for the file `go`, and notes that it has acted.
struct QueuedAgents {
  std::filesystem::path folder{std::filesystem::temp_directory_path() /
                               ("agent-outlets-" + std::to_string(::getpid()))};
  std::map<Ticket, std::promise<core::OutletAnswer>> answers;
  std::optional<fence_agent::AgentOutlets> outlets;

  QueuedAgents() {
    std::filesystem::create_directories(folder);
    const auto agent = folder / "fence_own";
    std::ofstream(agent) << "#!/bin/sh\ncd " << folder << "\nread line\ntouch began-${line#*=}\n"
                         << "until [ -e go ]; do sleep 0.02; done\ntouch did-${line#*=}\n";
    std::filesystem::permissions(agent, std::filesystem::perms::owner_all);
    PowerDevice device{"pdu", agent};
    device.timeout = std::chrono::minutes{1};
    for (const auto ticket : {kReading, kPowerOff, Ticket{3}}) answers[ticket];
    outlets.emplace(
        std::vector{device},
        fence_agent::SetsByHost{{kFed, {OutletSet{{{0, "", "pdu"}}, "pdu", "", true}}}},
        [this](const core::OutletAnswer& one) { answers.at(one.ticket).set_value(one); });
  }
  ~QueuedAgents() {
    outlets.reset();
    std::filesystem::remove_all(folder);
  }
  void submit(Ticket ticket, OutletAction action) { outlets->submit({ticket, kFed, 0, action}); }
  std::string error_of(Ticket ticket) { return answers.at(ticket).get_future().get().error; }
  bool has(const char* file) const { return std::filesystem::exists(folder / file); }
  void await(const char* file) const {
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds{30};
    while (!has(file) && std::chrono::steady_clock::now() < until)
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    REQUIRE(has(file));
  }
  void go() const { std::ofstream(folder / "go").flush(); }
};

}  // namespace

TEST_CASE_METHOD(QueuedAgents, "a_withdrawn_power_off_is_not_carried_out") {
  const bool waits = GENERATE(true, false);
  if (waits) {
    submit(kReading, OutletAction::read);
    await("began-status");
  }
  submit(kPowerOff, OutletAction::off);
  if (!waits) await("began-off");
  submit(kPowerOff, OutletAction::withdraw);
  CHECK_THAT(error_of(kPowerOff), Catch::Contains("withdrawn"));
  go();
  submit(Ticket{3}, OutletAction::read);
  error_of(Ticket{3});
  CHECK_FALSE(has("did-off"));
}

TEST_CASE_METHOD(QueuedAgents, "a_power_off_starts_only_with_the_right_to_act") {
  go();
  outlets->allow_power_offs(Duration::zero());
  submit(kPowerOff, OutletAction::off);
  submit(kReading, OutletAction::read);
  error_of(kReading);
  CHECK_FALSE(has("began-off"));
  outlets->allow_power_offs(std::chrono::minutes{1});
  CHECK(error_of(kPowerOff).empty());
  CHECK(has("did-off"));
}
