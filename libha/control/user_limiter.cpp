#include "libha/control/user_limiter.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

namespace wardom::control {

double UserLimiter::Bucket::level(SteadyTime now) {
  const std::chrono::duration<double> passed = now - std::exchange(at_, now);
  level_ = std::min(allowance_.burst, level_ + passed.count() * allowance_.per_second);
  return level_;
}

std::chrono::milliseconds UserLimiter::Bucket::until(double wanted, SteadyTime now) {
  const auto missing = std::max(0.0, wanted - level(now));
  return std::chrono::milliseconds{std::llround(std::ceil(1000 * missing / allowance_.per_second))};
}

double UserLimiter::Usage::recent_ms(SteadyTime now) {
  constexpr std::chrono::duration<double> kHalfLife{5};
  used_ms *= std::exp2(-((now - std::exchange(used_at, now)) / kHalfLife));
  return used_ms;
}

const AccountLimits& UserLimiter::limits_of(Account account) const {
  return account == kWithoutRole ? limits_.without_role : limits_.user;
}

UserLimiter::Usage& UserLimiter::usage_of(Account account) {
  const auto& limits = limits_of(account);
  const Usage unused{0, Bucket(limits.requests), Bucket(limits.loop_ms), Bucket(limits.changes),
                     Bucket(limits.ring_kb)};
  return usage_.try_emplace(account, unused).first->second;
}

void UserLimiter::forget_idle(SteadyTime now) {
  if (now < next_sweep_) return;
  next_sweep_ = now + std::chrono::seconds{1};
  for (auto one = usage_.begin(); one != usage_.end();) {
    auto& usage = one->second;
    const bool idle = usage.connections == 0 && usage.requests.full(now) &&
                      usage.loop_ms.full(now) && usage.changes.full(now) &&
                      usage.ring_kb.full(now) && usage.recent_ms(now) < 1;
    one = idle ? usage_.erase(one) : std::next(one);
  }
}

std::optional<UserLimiter::Excess> UserLimiter::connect(Account account, SteadyTime now) {
  constexpr std::chrono::milliseconds kUntilOneEnds{200};
  forget_idle(now);
  const auto& limits = limits_of(account);
  auto& usage = usage_of(account);
  if (usage.connections >= limits.connections)
    return Excess{"has " + std::to_string(usage.connections) + " connections to wardomd already",
                  kUntilOneEnds};
  if (connections_ >= limits_.connections ||
      (connections_ >= limits_.crowded && usage.connections >= limits_.when_crowded))
    return Excess{"finds too many connections of other users to wardomd", kUntilOneEnds};
  if (usage.requests.level(now) < 1)
    return Excess{"sends more than " + std::to_string(std::lround(limits.requests.per_second)) +
                      " requests a second",
                  usage.requests.until(1, now)};
  usage.requests.take(1, now);
  ++usage.connections;
  ++connections_;
  return std::nullopt;
}

void UserLimiter::disconnect(Account account) {
  --usage_of(account).connections;
  --connections_;
}

UserLimiter::Excess UserLimiter::withdraw(std::uint64_t id, SteadyTime now) {
  std::optional<Excess> excess;
  if (const auto job = std::ranges::find(queue_, id, &Job::id); job != queue_.end()) {
    excess = shortage(*job, now);
    queue_.erase(job);
  }
  return excess.value_or(
      Excess{"has waited too long behind other requests", std::chrono::seconds{1}});
}

std::optional<UserLimiter::Excess> UserLimiter::shortage(const Job& job, SteadyTime now) {
  auto& usage = usage_of(job.account);
  if (job.needs.changes && usage.changes.level(now) < 1)
    return Excess{"asks for more than " +
                      std::to_string(std::lround(limits_of(job.account).changes.per_second)) +
                      " changes a second",
                  usage.changes.until(1, now)};
  if (job.needs.changes && changes_.level(now) < 1)
    return Excess{"finds too many changes of other users", changes_.until(1, now)};
  if (job.needs.ring && usage.ring_kb.level(now) < 0)
    return Excess{"has used up a user's share of the traffic between hosts",
                  usage.ring_kb.until(1, now)};
  if (job.needs.ring && ring_kb_.level(now) < 0)
    return Excess{"finds the users' share of the traffic between hosts used up",
                  ring_kb_.until(1, now)};
  return std::nullopt;
}

bool UserLimiter::may_run(const Job& job, SteadyTime now) {
  const auto running = running_.find({job.account, job.command});
  const auto reserve = job.needs.may_use_reserve ? limits_.unanswered_reserve : 0;
  return unanswered_ < limits_.unanswered + reserve &&
         (running == running_.end() || running->second < job.at_once) &&
         (job.needs.pool.empty() || in_pool_[job.needs.pool] < job.needs.pool_size) &&
         !shortage(job, now);
}

std::optional<UserLimiter::Turn> UserLimiter::next(SteadyTime now) {
  auto chosen = queue_.end();
  std::optional<Excess> excess;
  double least_used = std::numeric_limits<double>::infinity();
  for (auto job = queue_.begin(); job != queue_.end() && !excess; ++job) {
    auto& usage = usage_of(job->account);
    if (usage.loop_ms.level(now) < 0) {
      excess = Excess{"has used up a user's share of wardomd's time", usage.loop_ms.until(1, now)};
      chosen = job;
    } else if (const auto used = usage.recent_ms(now); used < least_used && may_run(*job, now)) {
      least_used = used;
      chosen = job;
    }
  }
  if (chosen == queue_.end() || (!excess && loop_ms_.level(now) < 0)) return std::nullopt;
  Turn turn{std::move(*chosen), std::move(excess)};
  queue_.erase(chosen);
  if (!turn.excess) begin(turn.job, now);
  return turn;
}

void UserLimiter::begin(const Job& job, SteadyTime now) {
  ++running_[{job.account, job.command}];
  ++in_pool_[job.needs.pool];
  ++unanswered_;
  if (!job.needs.changes) return;
  usage_of(job.account).changes.take(1, now);
  changes_.take(1, now);
}

void UserLimiter::finish(const Job& job) {
  const auto running = running_.find({job.account, job.command});
  if (--running->second == 0) running_.erase(running);
  --in_pool_[job.needs.pool];
  --unanswered_;
}

void UserLimiter::charge_ring(Account account, std::size_t bytes, SteadyTime now) {
  const auto kb = static_cast<double>(bytes) / 1000;
  usage_of(account).ring_kb.take(kb, now);
  ring_kb_.take(kb, now);
}

void UserLimiter::charge(Account account, std::chrono::nanoseconds cost, SteadyTime now) {
  const auto ms = std::chrono::duration<double, std::milli>(cost).count();
  auto& usage = usage_of(account);
  usage.used_ms = usage.recent_ms(now) + ms;
  usage.loop_ms.take(ms, now);
  loop_ms_.take(ms, now);
}

}  // namespace wardom::control
