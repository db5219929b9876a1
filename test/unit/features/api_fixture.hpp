// The handlers of wardomd's commands for host n1 of a simulated domain, with libvirt's test driver
// and real files in a temporary folder.
#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <optional>
#include <vector>

#include "libha/adapters/libvirt/hypervisor.hpp"
#include "libha/features/commands.hpp"
#include "libha/features/guests/guest_requests.hpp"
#include "libha/features/guests/hook_requests.hpp"
#include "libha/features/guests/probes/disk_guard.hpp"
#include "libha/features/guests/protection_requests.hpp"
#include "libha/features/hosts/host_requests.hpp"
#include "libha/features/hosts/key_requests.hpp"
#include "libha/features/hosts/quorum_requests.hpp"
#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/pacemaker/pacemaker_requests.hpp"
#include "libha/features/reports/report_desk.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"
#include "test/unit/features/status/views_fixture.hpp"

namespace wardom::daemon {

struct ApiFixture {
  static constexpr std::int64_t kNowMs = 1'700'000'000'000;
  static WallTime now() { return WallTime{kNowMs}; }

  CommandHandlers basic_handlers() {
    CommandHandlers handlers{[this] { return sight(); }, [this] { return sight(); }};
    handlers.add(desk, reports, host_requests, guest_requests, hook_requests, protection, resources,
                 key_requests, quorum_requests);
    return handlers;
  }

  // The answer, or null if it does not come at once.
  boost::json::value ask(const boost::json::object& request, Socket socket = Socket::control) {
    last_answer = nullptr;
    auto handlers = basic_handlers();
    handlers.add(watch);
    dispatch(handlers, socket, request,
             [this](boost::json::value answer) { last_answer = std::move(answer); });
    return last_answer;
  }

  // Runs what other threads hand to the loop's thread until `done()`.
  template <class Condition>
  void run_until(Condition done) {
    while (!done()) REQUIRE(io.run_one_for(std::chrono::seconds(20)) == 1);
  }

  // The domain starts when a command first needs it.
  StatusContext sight() {
    if (!hosts) {
      hosts.emplace(0);
      hosts->power_on();
      hosts->run(sim::ms(5000));
    }
    return {config, self, *hosts->domain.hosts[0]->loop, {}};
  }

  [[nodiscard]] std::string disk_list_path() const { return storage.root + "/protected-disks"; }

  // Reads the list of protected disks anew, as a starting daemon does.
  void check_disks(const std::string& xml,
                   const std::function<void(std::optional<std::string>)>& answer) {
    disk_guard.emplace(disk_list_path(), storage.root + "/running");
    disk_guard->check(xml, [this, answer](const std::optional<std::string>& why) {
      boost::asio::post(io, [answer, why] { answer(why); });
    });
  }

  port::HypervisorEvents hypervisor_events() {
    const auto ignore = [](const auto& /*event*/) {};
    return {[this](const auto& /*up*/) { boost::asio::post(io, [this] { libvirt_up = true; }); },
            ignore, ignore, ignore,
            [this](const port::ActDone& done) {
              boost::asio::post(io, [this, done] {
                if (done.act != port::Act::describe) return acts.push_back(done);
                protection.on_described(done);
                resources.on_described(done);
              });
            }};
  }

  needs_test::Storage storage;
  Config config = two_hosts();
  const HostConfig& self = *config.find_host(HostId{1});
  std::optional<TwoHosts> hosts;

  CommandWatch watch;

  // What the handlers put out.
  boost::json::value last_answer;
  std::vector<core::Input> submitted;
  std::vector<core::Note> told;
  int heard{0};
  bool libvirt_up{false};
  std::vector<port::ActDone> acts;

  boost::asio::io_context io;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> busy{io.get_executor()};
  std::optional<DiskGuard> disk_guard;
  Inspections inspections{io, storage.site};
  libvirt::LibvirtHypervisor hypervisor{{"test:///default", "", ""}, hypervisor_events()};
  PacemakerDesk desk{config, self.id, now, [this](const core::Note& note) { told.push_back(note); },
                     [this](const Alert& /*alert*/) { ++heard; }};
  ReportDesk reports{config, self, storage.root + "/reports", {self.id, {}, {}, now}};
  CoreRequests to_core{[this] { return sight(); },
                       [this](core::Input input) { submitted.push_back(std::move(input)); }};
  HostRequests host_requests{to_core};
  GuestRequests guest_requests{to_core};
  ImageAnnouncements announcements{to_core, [] {}};
  HookRequests hook_requests{to_core, announcements};
  ProtectionRequests protection{
      to_core, hypervisor, inspections,
      [this](const std::string& xml, const auto& answer) { check_disks(xml, answer); }};
  FailedStarts failed_starts{[this] { return sight(); }, [](const core::Note&) {}};
  PacemakerRequests resources{to_core, hypervisor, inspections, failed_starts};
  KeyRequests key_requests{[this] { return sight(); }, {}};
  QuorumRequests quorum_requests{to_core, {}};
};

}  // namespace wardom::daemon
