#include "libha/core/member/isolation_timer.hpp"

#include <string>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {

void IsolationTimer::update(bool cut_off, Instant now) {
  if (!cut_off)
    since_.reset();
  else if (!since_)
    since_ = now;
}

std::optional<Duration> IsolationTimer::expired(Instant now) const {
  if (!since_ || now - *since_ < evidence_.timing().isolation_delay) return std::nullopt;
  return now - *since_;
}

Instant IsolationTimer::next_deadline(Instant now) const {
  return since_ && !expired(now) ? *since_ + evidence_.timing().isolation_delay : Instant::never();
}

std::optional<Problem> IsolationTimer::problem(Instant now) const {
  if (!since_) return std::nullopt;
  const auto delay =
      expired(now) ? std::string() : wardom::to_text(evidence_.timing().isolation_delay);
  return Problem{"host-cut-off"_problem,
                 about(evidence_.self()),
                 {{"delay", delay}, {"expired", Flag{delay.empty()}}}};
}

}  // namespace wardom::core
