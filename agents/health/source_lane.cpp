#include "agents/health/source_lane.hpp"

#include <algorithm>
#include <exception>
#include <string>
#include <utility>

#include "libha/base/text/table.hpp"

namespace wardom::collector {
namespace {

core::Sample read_guarded(port::HealthSource& source, Duration timeout) {
  try {
    return source.read(timeout);
  } catch (const std::exception& error) {
    return {.failure = std::string("the reading broke off: ") + error.what()};
  }
}

}  // namespace

Clock::time_point next_after(Clock::time_point due, Duration interval, Clock::time_point now) {
  return due > now ? due : due + ((now - due) / interval + 1) * interval;
}

SourceLane::SourceLane(TimedSource timed, Clock::time_point first, std::shared_ptr<Mailbox> main,
                       Take take)
    : timed_(std::move(timed)),
      take_(std::move(take)),
      state_{.name = timed_.source->name()},
      due_(first),
      worker_(state_.name, std::move(main)) {}

Clock::time_point SourceLane::tick(Clock::time_point now) {
  const bool is_due = now >= due_;
  due_ = next_after(due_, timed_.interval, now);
  if (is_due && !worker_.busy()) {
    hung_ = false;
    worker_.run([timed = timed_] { return read_guarded(*timed.source, timed.timeout); },
                [this](core::Sample sample) { deliver(std::move(sample)); });
  }
  if (!worker_.busy()) return due_;
  // The source's own timeout ends first, as it can say more.
  const auto hung_at = worker_.began() + timed_.timeout + timed_.timeout / 4;
  if (now < hung_at) return std::min(due_, hung_at);
  if (!std::exchange(hung_, true) || is_due) deliver(hung_sample());
  return due_;
}

bool SourceLane::reads_since(Clock::time_point time) const {
  return worker_.busy() && worker_.began() >= time;
}

core::Sample SourceLane::hung_sample() const {
  return {.failure = "a reading has not returned within " + span_text(whole_ms(timed_.timeout)) +
                     "; look for a hung device, driver or service, as with `dmesg`"};
}

void SourceLane::deliver(core::Sample sample) {
  using Is = health::SourceState::Is;
  sample.source = state_.name;
  state_.is = sample.absent ? Is::absent : sample.failure.empty() ? Is::ok : Is::failed;
  state_.why =
      state_.is == Is::ok && !sample.rejected.empty() ? sample.rejected.back() : sample.failure;
  state_.parts = sample.parts.size() + sample.guests.size();
  state_.failures += state_.is == Is::failed ? 1 : 0;
  state_.rejected += sample.rejected.size();
  take_(std::move(sample));
}

}  // namespace wardom::collector
