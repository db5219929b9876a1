#include "libha/adapters/power/fence_agent/blocking_outlets.hpp"

#include <thread>
#include <utility>

namespace wardom::fence_agent {
namespace {

constexpr HostId kOnlyHost{1};
constexpr std::chrono::milliseconds kBetweenReadings{250};
constexpr std::chrono::seconds kBetweenOrders{3};

}  // namespace

BlockingOutlets::BlockingOutlets(const std::vector<PowerDevice>& devices, const OutletSet& set)
    : timeout_(settings_of(set, devices).timeout),
      outlets_(devices, {{kOnlyHost, {set}}}, [this](core::OutletAnswer answer) {
        const std::lock_guard lock(mutex_);
        if (answer.ticket > answer_.ticket) answer_ = std::move(answer);
        answered_.notify_all();
      }) {}

core::OutletAnswer BlockingOutlets::run(core::OutletAction action, Clock::time_point until) {
  ticket_ = ticket_.next();
  if (Clock::now() < until) outlets_.submit({ticket_, kOnlyHost, 0, action});
  std::unique_lock lock(mutex_);
  if (answered_.wait_until(lock, until, [&] { return answer_.ticket == ticket_; })) return answer_;
  return {ticket_, core::OutletState::unknown, "no answer in time"};
}

Result<void> BlockingOutlets::switch_to(core::OutletState state, Clock::time_point until) {
  const bool off = state == core::OutletState::off;
  std::string refusal;
  std::string last = "were not read in time";
  std::optional<Clock::time_point> ordered;
  for (int seen = 0; Clock::now() < until;) {
    if (seen == 0 && (!ordered || Clock::now() - *ordered >= kBetweenOrders)) {
      refusal = run(off ? core::OutletAction::off : core::OutletAction::on, until).error;
      ordered = Clock::now();
    }
    const auto reading = run(core::OutletAction::read, until);
    seen = reading.state == state ? seen + 1 : 0;
    if (seen == (off ? 2 : 1)) return success();
    if (Clock::now() < until) last = describe(reading);
    if (seen == 0) std::this_thread::sleep_for(kBetweenReadings);
  }
  return failure(last + (refusal.empty() ? "" : "; switching: " + refusal));
}

std::string describe(const core::OutletAnswer& reading) {
  if (!reading.error.empty()) return "cannot be read: " + reading.error;
  if (reading.state == core::OutletState::on) return "read on";
  return reading.state == core::OutletState::off ? "read off" : "read partly on";
}

}  // namespace wardom::fence_agent
