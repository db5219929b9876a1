// Shares connections, requests, changes, the ring and the time of wardomd's loop among the users
// who are not root, and says whose request is next. Pure: the caller brings the time.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace wardom::control {

using SteadyTime = std::chrono::steady_clock::time_point;

// A token bucket.
struct Allowance {
  double per_second{0};
  double burst{0};
};

struct AccountLimits {
  std::size_t connections{0};
  Allowance requests;
  Allowance loop_ms;
  Allowance changes{2, 300};  // each is written to the audit trail of every host
  Allowance ring_kb{200, 4000};
};

// What a request needs besides its turn. It waits in the queue until that is there.
struct JobNeeds {
  bool changes{false};
  bool ring{false};  // it asks other hosts, and is not urgent
  // Of all users together, at most `pool_size` requests of this pool are unanswered. A literal.
  std::string_view pool{};
  std::size_t pool_size{0};
  bool may_use_reserve{false};  // see UserLimits
};

struct UserLimits {
  AccountLimits user{32, {100, 300}, {100, 1000}};
  AccountLimits without_role{8, {10, 30}, {10, 100}};  // all of those together
  // From `crowded` connections on, only those who have fewer than `when_crowded` get another.
  std::size_t crowded{128};
  std::size_t when_crowded{4};
  std::size_t connections{256};
  // Half of what wardomd lets wait for other hosts or for its core: the rest is root's.
  std::size_t unanswered{128};
  // Beyond those, so that operators who wait for migrations keep no admin from `confirm-dead`.
  std::size_t unanswered_reserve{8};
  Allowance loop_ms{250, 500};
  Allowance changes{10, 1000};
  Allowance ring_kb{500, 8000};
};

class UserLimiter {
 public:
  // A user's id, or kWithoutRole.
  using Account = std::int64_t;
  static constexpr Account kWithoutRole = -1;

  struct Excess {
    std::string what;
    std::chrono::milliseconds retry_after{0};
  };
  struct Job {
    std::uint64_t id{0};
    Account account{0};
    std::string command;
    std::size_t at_once{1};  // unanswered requests of this account for this command
    JobNeeds needs{};
  };
  struct Turn {
    Job job;
    std::optional<Excess> excess;  // it is to be refused; otherwise it runs until finish()
  };

  explicit UserLimiter(const UserLimits& limits)
      : limits_(limits),
        loop_ms_(limits.loop_ms),
        changes_(limits.changes),
        ring_kb_(limits.ring_kb) {}

  // nullopt: the connection counts, until disconnect().
  std::optional<Excess> connect(Account account, SteadyTime now);
  void disconnect(Account account);

  void enqueue(Job job) { queue_.push_back(std::move(job)); }
  [[nodiscard]] bool has_queue() const { return !queue_.empty(); }
  // Says what it has waited for.
  Excess withdraw(std::uint64_t id, SteadyTime now);
  // Of the jobs that may run, the oldest of the account that has used the least time lately.
  std::optional<Turn> next(SteadyTime now);
  void finish(const Job& job);
  void charge(Account account, std::chrono::nanoseconds cost, SteadyTime now);
  void charge_ring(Account account, std::size_t bytes, SteadyTime now);
  // How long the loop is to be left alone because all users together have had their share.
  std::chrono::milliseconds pause(SteadyTime now) { return loop_ms_.until(0, now); }

 private:
  class Bucket {
   public:
    explicit Bucket(Allowance allowance) : allowance_(allowance), level_(allowance.burst) {}
    double level(SteadyTime now);
    void take(double amount, SteadyTime now) { level_ = level(now) - amount; }
    std::chrono::milliseconds until(double wanted, SteadyTime now);
    bool full(SteadyTime now) { return level(now) >= allowance_.burst; }

   private:
    Allowance allowance_;
    double level_;
    SteadyTime at_;
  };
  struct Usage {
    std::size_t connections{0};
    Bucket requests;
    Bucket loop_ms;
    Bucket changes;
    Bucket ring_kb;
    // The time that it has used, fading; a bucket forgets too soon to tell who is modest.
    double used_ms{0};
    SteadyTime used_at{};

    double recent_ms(SteadyTime now);
  };

  const AccountLimits& limits_of(Account account) const;
  Usage& usage_of(Account account);
  std::optional<Excess> shortage(const Job& job, SteadyTime now);
  bool may_run(const Job& job, SteadyTime now);
  void begin(const Job& job, SteadyTime now);
  void forget_idle(SteadyTime now);

  UserLimits limits_;
  Bucket loop_ms_;
  Bucket changes_;
  Bucket ring_kb_;
  std::map<Account, Usage> usage_;
  std::size_t connections_{0};
  std::list<Job> queue_;
  std::map<std::pair<Account, std::string>, std::size_t> running_;
  std::map<std::string_view, std::size_t> in_pool_;
  std::size_t unanswered_{0};
  SteadyTime next_sweep_;
};

}  // namespace wardom::control
