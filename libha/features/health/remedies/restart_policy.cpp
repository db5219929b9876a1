#include "libha/features/health/remedies/restart_policy.hpp"

namespace wardom::health {

Duration SilenceTimer::observe(int pid, Instant now) {
  if (!since_ || pid != pid_) since_ = now;
  pid_ = pid;
  return now - *since_;
}

std::vector<WallTime> recent_restarts(std::vector<WallTime> restarts, WallTime now) {
  constexpr auto kWindowMs = whole_ms(kLibvirtRestartWindow);
  std::erase_if(restarts, [&](WallTime at) {
    return at.ms <= now.ms - kWindowMs || at.ms >= now.ms + kWindowMs;
  });
  return restarts;
}

std::optional<Trouble> objection_to_restart(const RestartFacts& facts) {
  const auto silent = facts.daemon + " does not answer, and ";
  const auto by_hand = "`systemctl restart " + facts.daemon + "`";
  if (!facts.barred.empty())
    return Trouble{silent + "is not restarted while " + facts.barred,
                   "mend that or wait for its end; otherwise weigh the harm, and run " + by_hand,
                   facts.mode != core::HealthMode::act};
  if (facts.mode != core::HealthMode::act)
    return Trouble{silent + "would be restarted with [health] mode = \"act\"",
                   "run " + by_hand + "; guests keep running", true};
  if (!facts.armed)
    return Trouble{silent + "is not restarted while Wardom is disarmed",
                   "run " + by_hand + "; guests keep running", true};
  if (facts.restarts >= kMaxLibvirtRestarts)
    return Trouble{silent + "is not restarted again: that was done " +
                       std::to_string(facts.restarts) + " times within a day",
                   "find the cause in `journalctl -u " + facts.daemon + "`, then run " + by_hand};
  return std::nullopt;
}

}  // namespace wardom::health
