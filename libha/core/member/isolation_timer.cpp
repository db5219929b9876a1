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
  const std::string responses =
      expired(now) ? "its guests' isolation responses are carried out"
                   : "its guests' isolation responses begin " +
                         wardom::to_text(evidence_.timing().isolation_delay) + " after it began";
  return Problem{"cut off from the larger group of hosts, which decides: " + responses,
                 host_text(evidence_.self()),
                 "look at both networks of this host, and at its firewall"};
}

}  // namespace wardom::core
