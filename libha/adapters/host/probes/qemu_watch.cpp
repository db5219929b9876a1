#include "libha/adapters/host/probes/qemu_watch.hpp"

#include <charconv>
#include <string_view>

#include "libha/base/proc/process.hpp"

namespace wardom::daemon {
namespace {

// What follows a line's label in /proc/PID/status; empty: no such line.
std::string_view status_field(std::string_view status, std::string_view label) {
  const auto at = status.find(label);
  return at == std::string_view::npos ? std::string_view{} : status.substr(at + label.size());
}

}  // namespace

void QemuWatch::look(const std::map<GuestId, std::int32_t>& running, Instant now) {
  std::erase_if(standing_, [&](const auto& one) { return !running.contains(one.first); });
  if (next_ >= running.size()) next_ = 0;
  std::size_t index = 0;
  for (const auto& [guest, pid] : running) {
    const bool its_turn = index >= next_ && index < next_ + kGuestsPerLook;
    if (its_turn || standing_.contains(guest)) look_at(guest, pid, now);
    ++index;
  }
  next_ += kGuestsPerLook;
}

void QemuWatch::look_at(GuestId guest, std::int32_t pid, Instant now) {
  const auto status = proc::read_file(proc_ + "/" + std::to_string(pid) + "/status").value_or("");
  const auto state = status_field(status, "\nState:\t");
  const bool stopped = state.starts_with('T') || state.starts_with('t');
  if (!stopped && !state.starts_with('D')) {
    standing_.erase(guest);
    return;
  }
  Standstill seen{pid, stopped, 0, now};
  const auto switches = status_field(status, "\nvoluntary_ctxt_switches:\t");
  std::from_chars(switches.data(), switches.data() + switches.size(), seen.switches);
  auto& known = standing_.try_emplace(guest, seen).first->second;
  if (known.pid != pid || known.stopped != stopped || known.switches != seen.switches) known = seen;
  known.hung = now - known.since >= (stopped ? kStoppedFor : kBlockedFor);
}

const QemuWatch::Standstill* QemuWatch::hung(GuestId guest) const {
  const auto found = standing_.find(guest);
  return found != standing_.end() && found->second.hung ? &found->second : nullptr;
}

}  // namespace wardom::daemon
