// Times how long this host has been cut off from the larger group of hosts, which decides
// (detect/apart.hpp). Its guests' isolation responses begin when that has lasted for the delay.
#pragma once

#include <optional>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

class IsolationTimer {
 public:
  explicit IsolationTimer(const Evidence& evidence) : evidence_(evidence) {}

  void update(bool cut_off, Instant now);
  // The time of a stall proves nothing about the links, so the delay begins again.
  void on_stall() { since_.reset(); }

  bool running() const { return since_.has_value(); }
  // For how long this host has been cut off; nullopt: not for the whole delay.
  std::optional<Duration> expired(Instant now) const;
  Instant next_deadline(Instant now) const;
  std::optional<Problem> problem(Instant now) const;

 private:
  const Evidence& evidence_;
  std::optional<Instant> since_;
};

}  // namespace wardom::core
