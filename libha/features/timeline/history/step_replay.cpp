#include "libha/features/timeline/history/step_replay.hpp"

#include <algorithm>
#include <utility>

namespace wardom::history {
namespace {

constexpr std::size_t kReplayBatch = 10;
// What is sent while the ring changes may miss some hosts. It has settled after this time.
constexpr Duration kRingSettled = std::chrono::seconds{3};

// These are a host's present state, which it tells itself.
bool is_guard_state(const wire::StepMessage& step) {
  return step.step == core::Step::guard_started || step.step == core::Step::guard_stopped;
}

}  // namespace

void StepReplay::on_members(const std::vector<HostId>& daemons, Instant now) {
  const HostId self = loop_.member().evidence().self();
  std::size_t stayed = 1;
  std::size_t joined = 0;
  bool first = true;  // of those that stayed
  for (const HostId host : daemons) {
    if (host == self) continue;
    const bool known = std::ranges::contains(members_, host);
    ++(known ? stayed : joined);
    if (known && host < self) first = false;
  }
  if (std::exchange(members_, daemons) == daemons) return;
  const Scope scope = joined > 0 && stayed >= joined && first ? Scope::all : Scope::own;
  if (joined > stayed || scope == Scope::all) queue(scope);
  repeat_ = std::max(repeat_, scope);
  repeat_at_ = now + kRingSettled;
}

void StepReplay::queue(Scope scope) {
  under_way_ = waiting_.empty() ? scope : std::max(scope, under_way_);
  const bool only_own = under_way_ == Scope::own;
  const auto& evidence = loop_.member().evidence();
  std::vector<const wire::StepMessage*> steps;
  const auto take = [&](const auto& some) {
    for (const auto& step : some)
      if (!is_guard_state(step) && (!only_own || step.teller == evidence.self()))
        steps.push_back(&step);
  };
  for (const auto* recovery : loop_.book().all()) take(recovery->steps);
  for (const HostId host : evidence.members()) take(loop_.book().events(host));
  std::ranges::stable_sort(steps, {}, &wire::StepMessage::at);
  const auto count = std::min(steps.size(), only_own ? kMaxReplayedOwn : kMaxReplayed);
  waiting_.clear();
  for (auto i = steps.size() - count; i < steps.size(); ++i) waiting_.push_back(*steps[i]);
}

void StepReplay::send_some(Instant now) {
  if (repeat_ != Scope::nothing && now >= repeat_at_ && waiting_.empty())
    queue(std::exchange(repeat_, Scope::nothing));
  for (std::size_t i = 0; i < kReplayBatch && !waiting_.empty(); ++i) {
    loop_.say(waiting_.front());
    waiting_.pop_front();
  }
}

}  // namespace wardom::history
