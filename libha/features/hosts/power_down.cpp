#include "libha/features/hosts/power_down.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "libha/api/power_off_scripts.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/core/model/host_note.hpp"
#include "libha/core/model/local_guest.hpp"
#include "libha/features/guests/own_entry.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {
namespace {

// A guest that is booting misses its power button.
constexpr Duration kPressAgainAfter = std::chrono::seconds{10};
constexpr Duration kKillAgainAfter = std::chrono::seconds{3};
// The command repeats its order every second. Without it, the shutdown may have been cancelled.
constexpr Duration kOrderLasts = std::chrono::seconds{15};
constexpr Duration kOffWithoutOrderAfter = std::chrono::minutes{1};
constexpr Duration kOffAfterKills = std::chrono::seconds{40};
constexpr std::chrono::seconds kScriptTimeout{20};
constexpr std::size_t kMaxNameListBytes = 350;

void add_name(std::vector<std::string>& names, const std::string& name) {
  const std::string more = "more";
  std::size_t bytes = name.size();
  for (const auto& one : names) bytes += one.size() + 3;
  if (bytes <= kMaxNameListBytes)
    names.push_back(name);
  else if (names.empty() || names.back() != more)
    names.push_back(more);
}

// A host that outlasts the limit of an outage is reset, and would boot on the battery.
Instant kill_time(const core::Member& member, Instant now, Instant asked) {
  const auto since = member.on_grants_since();
  const auto limit = member.outage_limit(now);
  if (!since || !limit || !limit->longest) return asked;
  return std::min(asked, *since + *limit->longest - kOffAfterKills);
}

// Pacemaker's tools cannot open its shared memory from within wardomd's sandbox.
std::vector<std::string> pacemaker_command(const char* script) {
  std::vector<std::string> words{"timeout", "15", "sh", "-c", script, api::kPacemakerPauseMark};
  if (std::getenv("INVOCATION_ID") != nullptr)
    words.insert(words.begin(), {"systemd-run", "--quiet", "--wait", "--pipe", "--collect"});
  return words;
}

bool is_pacemaker_paused() {
  std::error_code absent;
  return std::filesystem::exists(api::kPacemakerPauseMark, absent);
}

}  // namespace

void PowerDown::take(const Call<api::PowerDownHost>& call) {
  const auto now = core_.sight().loop.now().at;
  const auto step = call.request.step;
  if (step == api::PowerDownStep::host) {
    // A slow host answers too late for the first order, and would for each repetition too.
    if (off_accepted_ && now - *off_accepted_ <= kOrderLasts) return call.reply(progress());
    log(core::Severity::notice, "powers off, says " + asker(core_.sight(), call.line));
    return power_off([this, responder = call.later()](const std::string& error) {
      if (error.empty()) return responder.reply(progress());
      responder.fail(kFailed, error);
    });
  }
  if (!off_by_ && (last_order_ == Instant{} || now - last_order_ > kOrderLasts)) {
    stops_.clear();
    log(core::Severity::notice,
        "stops its guests for the domain's shutdown, says " + asker(core_.sight(), call.line));
  }
  // It would start its guests again, and one that stops takes away the storage that it serves.
  if (!std::exchange(pauses_pacemaker_, true))
    run(pacemaker_command(api::kPausePacemakerScript), [this](const std::string& error) {
      if (!error.empty()) pauses_pacemaker_ = false;  // the next order tries again
      log_error()(error);
    });
  last_order_ = now;
  auto kill_at = now + call.request.shutdown_ms;
  if (step == api::PowerDownStep::all)
    kill_at = kill_time(core_.sight().loop.member(), now, kill_at);
  if (step == api::PowerDownStep::all && !off_by_) {
    off_by_ = kill_at + kOffWithoutOrderAfter;
    outputs_.host_stops();
  }
  begin_stops(off_by_.has_value(), kill_at);
  drive_stops();
  call.reply(progress());
}

// Wardom's own guests are stopped by their records, unless `all`.
void PowerDown::begin_stops(bool all, Instant kill_at) {
  const auto& member = core_.sight().loop.member();
  for (const auto& [guest, seen] : member.all_seen_here()) {
    if (!core::runs(&seen)) continue;
    const auto* entry = active_own_entry(member, guest);
    auto& stop = stops_.try_emplace(guest, Stop{seen.name, kill_at}).first->second;
    // Until `all` the shutdown can be cancelled, and the next one may give more time.
    stop.kill_at = all ? std::min(stop.kill_at, kill_at) : kill_at;
    stop.is_recorded = !all && entry != nullptr && entry->manager == Manager::wardom;
  }
}

void PowerDown::drive_stops() {
  const auto sight = core_.sight();
  const auto now = sight.loop.now().at;
  for (auto& [guest, stop] : stops_) {
    const bool runs = core::runs(sight.loop.member().seen_here(guest));
    if (!runs || stop.is_recorded) continue;
    if (now < stop.kill_at) stop.killed = false;
    if (now >= stop.kill_at && !std::exchange(stop.killed, true)) {
      log(core::Severity::warning, "kills " + stop.name + ", which has not shut down in time");
      stop.next_try = now;
    }
    if (now < stop.next_try) continue;
    stop.next_try = now + (stop.killed ? kKillAgainAfter : kPressAgainAfter);
    if (stop.killed)
      hypervisor_.kill(core_.ticket(), guest);
    else
      hypervisor_.shutdown(core_.ticket(), guest);
  }
}

api::PowerDownProgress PowerDown::progress() const {
  api::PowerDownProgress progress;
  for (const auto& [guest, stop] : stops_)
    if (core::runs(core_.sight().loop.member().seen_here(guest)))
      add_name(progress.running, stop.name);
    else if (stop.killed)
      add_name(progress.killed, stop.name);
  return progress;
}

void PowerDown::every_second() {
  const auto now = core_.sight().loop.now().at;
  if (!off_by_) return resume_pacemaker_if_cancelled(now);
  drive_stops();
  if (now < *off_by_) return;
  off_by_ = now + kOffWithoutOrderAfter;
  log(core::Severity::notice, "powers off for the domain's shutdown, though no order has come");
  power_off([](const std::string&) {});
}

// The mark outlives a restart of wardomd. The orders end once this host's guests are off, so their
// end alone says nothing.
void PowerDown::resume_pacemaker_if_cancelled(Instant now) {
  if (now < next_resume_ || (last_order_ != Instant{} && now - last_order_ <= kOrderLasts)) return;
  const auto& member = core_.sight().loop.member();
  if (!member.reads_volume(now) || !has_read_all(member)) return;
  if (const auto disarmed = member.disarmed(); disarmed && disarmed->is_shutdown()) return;
  pauses_pacemaker_ = false;
  if (!is_pacemaker_paused()) return;
  next_resume_ = now + kScriptTimeout;
  log(core::Severity::notice, "the shutdown has ended, so Pacemaker manages this host again");
  run(pacemaker_command(api::kResumePacemakerScript), log_error());
}

void PowerDown::power_off(const Then& then) {
  next_resume_ = core_.sight().loop.now().at + kOffWithoutOrderAfter;
  off_waiters_.push_back(then);
  if (off_waiters_.size() > 1) return;
  if (pauses_pacemaker_ || is_pacemaker_paused())
    run(pacemaker_command(api::kReleasePacemakerScript), log_error());
  run({"sh", "-c", api::kPowerOffScript}, [this](const std::string& why) {
    if (why.empty()) off_accepted_ = core_.sight().loop.now().at;
    const auto error = why.empty() ? "" : "`systemctl poweroff` failed (" + why + ")";
    log_error()(error);  // the orders may have timed out
    for (const auto& waiter : std::exchange(off_waiters_, {})) waiter(error);
  });
}

// One after the other.
void PowerDown::run(std::vector<std::string> words, Then then) {
  constexpr std::size_t kMaxErrorBytes = 300;
  boost::asio::post(runs_scripts_, [this, words = std::move(words), then = std::move(then)] {
    const auto ran = proc::run_child(words, kScriptTimeout);
    std::string error;
    // An end by a signal is no error: systemd stops wardomd's processes when it powers off.
    if (ran.timed_out) {
      error = "it has not ended within " + to_text(Duration{kScriptTimeout});
    } else if (ran.start_error != 0) {
      error = std::generic_category().message(ran.start_error);
    } else if (ran.code && *ran.code != 0) {
      error = input::printable(first_bytes(input::trim(ran.said), kMaxErrorBytes));
      if (error.empty()) error = "exit code " + std::to_string(*ran.code);
    }
    boost::asio::post(io_, [then, error] { then(error); });
  });
}

PowerDown::Then PowerDown::log_error() const {
  return [this](const std::string& error) {
    if (!error.empty()) log(core::Severity::error, "in the domain's shutdown: " + error);
  };
}

void PowerDown::log(core::Severity severity, std::string text) const {
  outputs_.tell(core::host_note(severity, "operator", core_.sight().self.id, std::move(text)));
}

}  // namespace wardom::daemon
