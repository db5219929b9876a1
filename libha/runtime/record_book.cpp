#include "libha/runtime/record_book.hpp"

#include <algorithm>

#include "libha/wire/step_proof.hpp"

namespace wardom::runtime {
namespace {

// Kept in the order of time, also when a peer's word comes late.
void push(std::deque<Fact>& chain, Fact fact) {
  const auto place =
      std::upper_bound(chain.begin(), chain.end(), fact,
                       [](const Fact& a, const Fact& b) { return a.at < b.at; });
  chain.insert(place, std::move(fact));
  if (chain.size() > kMaxChain) chain.pop_front();
}

const std::deque<Fact> kNothing;

// In the order of time. A step that has come back over the ring has its text cut.
template <class Steps>
bool insert_once(Steps& steps, const wire::StepMessage& step) {
  constexpr auto kCompared = wire::kMaxStepTextBytes - 4;  // it is cut between characters
  const auto same_time = std::ranges::equal_range(steps, step.at, {}, &wire::StepMessage::at);
  for (const auto& known : same_time)
    if (known.teller == step.teller && known.host == step.host && known.guest == step.guest &&
        known.step == step.step && known.text.compare(0, kCompared, step.text, 0, kCompared) == 0)
      return false;
  steps.insert(same_time.end(), step);
  return true;
}

}  // namespace

HostId Recovery::victim() const {
  for (const auto& step : steps)
    if (step.step == core::Step::last_sign || wire::is_ground(step)) return step.host;
  return kNoHost;
}

WallTime Recovery::first_sign() const {
  for (const auto& step : steps)
    if (step.step == core::Step::last_sign) return step.at;
  return steps.empty() ? WallTime{} : steps.front().at;
}

void RecordBook::chain(HostId host, const GuestId& guest, const Fact& fact) {
  if (host != kNoHost) push(hosts_[host], fact);
  if (!guest.is_zero() && (guests_.size() < kMaxChains || guests_.contains(guest)))
    push(guests_[guest], fact);
}

void RecordBook::add(const core::Note& note, WallTime now) {
  chain(note.host, note.guest, {note.at.ms != 0 ? note.at : now, note.source, note.text});
}

bool RecordBook::learn(const wire::StepMessage& step) {
  if (!add(step)) return false;
  const bool of_guest_alone = step.recovery.is_zero() && !step.guest.is_zero();
  chain(of_guest_alone ? kNoHost : step.host, step.guest,
        {step.at, step.source, step.text, step.teller});
  return true;
}

bool RecordBook::add(const wire::StepMessage& step) {
  if (step.recovery.is_zero()) return add_event(step);
  auto [found, fresh] = recoveries_.try_emplace(step.recovery);
  auto& recovery = found->second;
  if (fresh) {
    recovery.id = step.recovery;
    recovery.order = ++order_;
  }
  if (recovery.steps.size() >= kMaxSteps || !insert_once(recovery.steps, step)) return false;
  if (step.step == core::Step::finished) recovery.finished = true;
  if (wire::is_ground(step))
    recovery.grounded = std::min(step.at, recovery.grounded.value_or(step.at));
  if (recoveries_.size() > kMaxRecoveries && (fresh || wire::is_ground(step))) drop_oldest();
  return true;
}

bool RecordBook::add_event(const wire::StepMessage& event) {
  auto& events = events_[event.host];
  if (events.size() >= kMaxEvents && event.at < events.front().at) return false;
  if (!insert_once(events, event)) return false;
  if (events.size() > kMaxEvents) events.pop_front();
  return true;
}

// Inquiries about a host whose link flaps must not push out recoveries.
void RecordBook::drop_oldest() {
  const auto with_ground = grounded();
  if (with_ground.size() > kMaxRecoveries) {
    recoveries_.erase(RecoveryId{with_ground.front()->id});
  } else if (recoveries_.size() - with_ground.size() > kMaxRecoveries) {
    const auto list = all();
    const auto oldest = std::ranges::find_if(list, [](auto* one) { return !one->grounded; });
    recoveries_.erase(RecoveryId{(*oldest)->id});
  }
}

const std::deque<Fact>& RecordBook::about(HostId host) const {
  const auto found = hosts_.find(host);
  return found == hosts_.end() ? kNothing : found->second;
}

const std::deque<Fact>& RecordBook::about(const GuestId& guest) const {
  const auto found = guests_.find(guest);
  return found == guests_.end() ? kNothing : found->second;
}

const Recovery* RecordBook::find(const RecoveryId& id) const {
  const auto found = recoveries_.find(id);
  return found == recoveries_.end() ? nullptr : &found->second;
}

const std::deque<wire::StepMessage>& RecordBook::events(HostId host) const {
  static const std::deque<wire::StepMessage> kNoEvents;
  const auto found = events_.find(host);
  return found == events_.end() ? kNoEvents : found->second;
}

std::vector<const Recovery*> RecordBook::grounded() const {
  std::vector<const Recovery*> list;
  for (const auto& [id, recovery] : recoveries_)
    if (recovery.grounded) list.push_back(&recovery);
  std::ranges::stable_sort(list, {}, &Recovery::grounded);
  return list;
}

const Recovery* RecordBook::last() const {
  const auto list = grounded();
  return list.empty() ? nullptr : list.back();
}

std::vector<const Recovery*> RecordBook::all() const {
  std::vector<const Recovery*> list;
  for (const auto& [id, recovery] : recoveries_) list.push_back(&recovery);
  std::sort(list.begin(), list.end(), [](auto* a, auto* b) { return a->order < b->order; });
  return list;
}

}  // namespace wardom::runtime
