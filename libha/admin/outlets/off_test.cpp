#include "libha/admin/outlets/off_test.hpp"

#include <pthread.h>

#include <csignal>
#include <iostream>
#include <optional>
#include <thread>

#include "libha/base/text/table.hpp"
#include "libha/control/client/call.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::ctl {
namespace {

using OffTestClock = fence_agent::BlockingOutlets::Clock;

// Beyond `suspect_after`: a host without power is silent by then, and stays so for that long.
constexpr std::chrono::seconds kSilentWithin{5};
constexpr std::chrono::seconds kStaysSilentFor{2};
constexpr std::chrono::milliseconds kBetweenLooks{100};
constexpr int kRunsToSwitch = 4;  // of an agent: an order and its readings

bool is_heard_host(const api::Host& host) {
  return host.links.mgmt == api::LinkState::up || host.links.storage == api::LinkState::up;
}

void hold_back_signals() {
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP})
    ::sigaddset(&signals, signal);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

OffTestClock::time_point time_to_switch(const fence_agent::BlockingOutlets& outlets) {
  return OffTestClock::now() + kRunsToSwitch * outlets.timeout();
}

}  // namespace

Result<void> OffTest::check() const {
  const auto* self = own_host(config_, own_name());
  if (self == nullptr || self == &host_ || self->domain != host_.domain)
    return failure("run it on another host of the domain of " + host_.name);
  const auto status = control::call<api::GetStatus>(socket_, {}, kAskPatience);
  if (!status.reply) return failure(status.error);
  using enum api::HostState;
  for (const auto& host : status.reply->hosts)
    if (!api::is_alive_or_in_maintenance(host.state) &&
        (host.name == host_.name || (host.state != dead && host.state != left)))
      return failure("host " + host.name + " is " + api::word_of(host.state) +
                     ", so its silence would tell nothing; see `wardomctl status`");
  if (status.reply->find_host(host_.name) == nullptr)
    return failure("this wardomd does not know " + host_.name + " yet; restart it");
  for (const auto& guest : status.reply->guests)
    if (guest.owner == host_.name &&
        (guest.wanted == Wanted::running || guest.state != api::GuestState::stopped))
      return failure("guest " + printable(guest.name) + " is on " + host_.name +
                     "; empty that host first with `wardomctl host maintenance on " + host_.name +
                     "`");
  return success();
}

Result<OffTest::Heard> OffTest::look() const {
  const auto status = control::call<api::GetStatus>(socket_, {}, kAskPatience);
  if (!status.reply) return failure(status.error);
  Heard heard;
  for (const auto& host : status.reply->hosts)
    heard[host.name] = {is_heard_host(host), host.disk == api::DiskState::ok};
  return heard;
}

Result<void> OffTest::watch_silence(const Heard& before) {
  const auto until = OffTestClock::now() + config_.timing.suspect_after +
                     disk_silent_after(config_.timing) + kSilentWithin;
  for (auto last_heard = OffTestClock::now();; std::this_thread::sleep_for(kBetweenLooks)) {
    auto heard = look();
    if (!heard) return heard.error();
    const auto now = OffTestClock::now();
    // Outlets that feed only a switch silence the links, and not the slot.
    const bool lives = heard.value()[host_.name].link || heard.value()[host_.name].disk;
    if (lives) last_heard = now;
    if (lives ? now < until : now - last_heard < config_.timing.suspect_after + kStaysSilentFor)
      continue;
    for (const auto& [name, had] : before)
      if (const auto has = heard.value()[name];
          name != host_.name && ((had.link && !has.link) || (had.disk && !has.disk))) {
        disproved_ = true;
        return failure(name +
                       " fell silent when they went off; trace the cables, and correct "
                       "`outlets` in wardom.toml");
      }
    if (!lives) return success();
    disproved_ = true;
    return failure("they read off, but " + host_.name +
                   " went on running; trace its cables, and name all its outlets in wardom.toml");
  }
}

Result<void> OffTest::cut(fence_agent::BlockingOutlets& outlets, const Heard& before) {
  switched_ = true;
  std::cerr << "switching " << set_.name << " off\n";
  if (const auto off = outlets.switch_to(core::OutletState::off, time_to_switch(outlets)); !off)
    return failure("after the power-off they " + off.error().message);
  return watch_silence(before);
}

Result<void> OffTest::run() {
  {
    fence_agent::BlockingOutlets outlets(config_.power_devices, set_);
    const auto reading = outlets.run(core::OutletAction::read, time_to_switch(outlets));
    if (reading.state != core::OutletState::on)
      return failure("they " + fence_agent::describe(reading) +
                     "; all must read on before it, so nothing was switched" +
                     (reading.error.empty() ? ""
                                            : "; check the device, and on this host the password "
                                              "in the file that `secret_files` names"));
  }
  // A person may have taken long to confirm.
  if (const auto allowed = check(); !allowed) return allowed.error();
  const auto before = look();
  if (!before) return before.error();
  if (const auto own = before.value().find(host_.name);
      own == before.value().end() || !own->second.disk)
    return failure(host_.name +
                   " writes no disk heartbeat, so its silence would tell nothing; "
                   "see `wardomctl status`");
  hold_back_signals();  // before the adapter's threads are made, which inherit that
  fence_agent::BlockingOutlets outlets(config_.power_devices, set_);
  auto passed = cut(outlets, before.value());
  std::cerr << "switching " << set_.name << " on\n";
  const auto on = outlets.switch_to(core::OutletState::on, time_to_switch(outlets));
  if (on) return passed;
  return failure((passed ? "" : passed.error().message + "; and ") + "after the power-on they " +
                 on.error().message + "; switch them on at the device");
}

}  // namespace wardom::ctl
