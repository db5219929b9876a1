#include "agents/keeper/join_attempts.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace wardom::keeper {

JoinAttempts::JoinAttempts(const Options& options, const Identity& identity, RunLock& lock,
                           disk::Completions& completions, std::function<void(JoinResult)> done)
    : options_(options),
      identity_(identity),
      lock_(lock),
      completions_(completions),
      done_(std::move(done)) {}

void JoinAttempts::tick(Instant now) {
  if (joining_ || now < next_) return;
  if (!lock_.try_to_hold()) return retry("the previous wardom-keeper's I/O hangs in the storage");
  if (!std::exchange(locked_, true)) opened_ = disk::raw_now();
  next_ = now + backoff_;
  auto work = [this] {
    auto result = std::make_shared<JoinResult>(join(options_, identity_, stop_));
    completions_.post([this, result] {
      joining_ = false;
      done_(std::move(*result));
    });
  };
  if (!lane_.submit(std::move(work))) return retry("no thread for joining the volume");
  joining_ = true;
}

std::optional<Instant> JoinAttempts::next_deadline() const {
  return joining_ ? std::nullopt : std::optional(next_);
}

void JoinAttempts::retry(const std::string& why) {
  why_ = why;
  trouble_.present(why + "; tries again", disk::raw_now());
  next_ = disk::raw_now() + backoff_;
  // Where the volume was in use before, the window of a lease runs: what comes late costs guests.
  const bool again = !used_.empty() || !locked_;
  backoff_ = std::min(backoff_ * 2, again ? options_.disk_interval : kJoinBackoffMax);
}

void JoinAttempts::succeeded() {
  backoff_ = kJoinBackoffMin;
  trouble_.gone("the volume can be used again");
}

void JoinAttempts::begin_again(std::string why, std::map<Cell, Sequence> used, Instant now) {
  why_ = std::move(why);
  used_ = std::move(used);
  opened_ = next_ = now;
}

}  // namespace wardom::keeper
