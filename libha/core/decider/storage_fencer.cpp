#include "libha/core/decider/storage_fencer.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/fenceable.hpp"
#include "libha/core/detect/hang.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

constexpr Duration kStoreRetryPause = std::chrono::seconds{1};
// A store's entries can expire or be removed, so a fence is verified at this interval.
constexpr Duration kFenceCheckInterval = std::chrono::seconds{5};

void note_fence(const StorageFence& fence, Severity severity, Step step, std::string text,
                Turn& turn) {
  const auto event = step == Step::storage_fenced ? Event::host_storage_fenced : Event::none;
  turn.note({severity, "decider", fence.host, GuestId{}, fence.recovery, step, std::move(text),
             WallTime{}, event, fence.boot});
}

void report_stage(const StorageFence& fence, Turn& turn) {
  if (fence.stage == FenceStage::fenced)
    note_fence(fence, Severity::warning, Step::storage_fenced,
               "it cannot write to " + stores_text(fence) +
                   ": guests that write only there may start elsewhere; it may still run",
               turn);
}

}  // namespace

std::string StorageFencer::objection(HostId host, Instant since, bool is_owner) const {
  if (!board_.read_since(since)) return "reading what others have recorded";
  if (const auto unknown = board_.unknown_cell(); !unknown.empty())
    return "a cell of the state volume cannot be relied upon: " + unknown;
  const auto& boot = evidence_.of(host).incarnation();
  if (auto why = fence_obstacle(board_, host, boot); !why.empty()) return why;
  if (later_boot(evidence_, host, boot) != LaterBoot::none) return "a later boot of it answers";
  const HostId self = evidence_.self();
  if (auto why = fence_obstacle(board_, self, liveness_.own().incarnation); !why.empty())
    return why;
  const auto& table = board_.table(host).record;
  if (table.access.stores.front().store != board_.table(self).record.access.stores.front().store)
    return "its state volume is on another store than this host's";
  if (died_unrecorded(evidence_, host, boot)) return std::string("it ") + kUnrecordedDeath;
  if (const auto* last = board_.fence_on(host);
      last != nullptr && last->stage != FenceStage::lifted)
    return "its last fence is not lifted yet";
  if (may_be_fenced_itself()) return "another host has begun to fence this one";
  StorageFence planned;
  planned.stores = table.access.stores;
  const auto would_start = [&](const GuestEntry& entry) {
    return is_active(entry.phase) && entry.holder == boot && entry.wanted == Wanted::running &&
           is_ended_by(entry, planned);
  };
  if (is_owner || std::ranges::any_of(table.guests, would_start)) return {};
  return "none of its guests could start elsewhere on that proof";
}

void StorageFencer::begin(HostId host, const RecoveryId& recovery, bool deciding, Turn& turn) {
  const auto* last = board_.fence_on(host);
  const StorageFence fence{host,
                           last == nullptr ? 1 : last->number + 1,
                           FenceStage::intended,
                           evidence_.of(host).incarnation(),
                           board_.lock().version,
                           recovery,
                           board_.table(host).record.access.stores};
  store(fence, deciding, turn.now.at);
  // A candidate does not know of the others.
  if (deciding) work_[host].commands_until = {};
  note_fence(fence, Severity::warning, Step::storage_fence,
             "silent on both links and on disk, and not proved dead: barring it from " +
                 stores_text(fence),
             turn);
}

void StorageFencer::store(const StorageFence& fence, bool deciding, Instant now) {
  work_on(fence, now).own_step = true;
  if (!deciding) {
    owner_fence_ = fence;
    return;
  }
  auto& fences = cell_.change().fences;
  const auto old = std::ranges::find(fences, fence.host, &StorageFence::host);
  (old == fences.end() ? fences.emplace_back() : *old) = fence;
}

StorageFencer::Work& StorageFencer::work_on(const StorageFence& fence, Instant now) {
  auto& work = work_[fence.host];
  if (work.number == fence.number && work.stage == fence.stage) return work;
  const auto until = work.number == fence.number ? work.commands_until : now + kStoreCommandLife;
  work = {fence.number, fence.stage};
  work.commands_until = until;
  if (asked_ && asked_->host == fence.host) {  // its answer would be about another stage
    if (asked_->action != StoreAction::verify) work.commands_until = now + kStoreCommandLife;
    asked_->host = kNoHost;
  }
  return work;
}

void StorageFencer::adopt_recorded() {
  for (const auto& [host, recorded] : board_.fences()) {
    const auto& own = cell_.wanted().fences;
    const auto known = std::ranges::find(own, host, &StorageFence::host);
    if (known != own.end() && !recorded.follows(*known)) continue;
    std::erase_if(cell_.change().fences,
                  [&](const auto& one) { return one.host == recorded.host; });
    cell_.change().fences.push_back(recorded);
    work_.erase(host);
  }
}

void StorageFencer::tick(bool armed, Turn& turn) {
  adopt_recorded();
  if (!cell_.settled() || cell_.wanted().fences.empty()) return;
  // Those that guests wait for come first.
  auto fences = cell_.wanted().fences;
  std::ranges::stable_sort(fences, {}, &StorageFence::stage);
  for (auto& fence : fences)
    if (const auto next = advance(fence, true, armed, turn)) {
      fence.stage = *next;
      store(fence, true, turn.now.at);
    }
}

void StorageFencer::tick_as_candidate(const LockView& lock, bool armed, Turn& turn) {
  // The slot of a removed host is not read, so nothing shows that it has stopped deciding.
  if (!evidence_.has(lock.owner)) return work_.clear();
  const auto is_of_owner = [&](const StorageFence& fence) {
    return fence.host == lock.owner && fence.boot == board_.lock().value.owner.incarnation;
  };
  const auto* recorded = board_.fence_on(lock.owner);
  const bool own = owner_fence_ && is_of_owner(*owner_fence_) &&
                   owner_fence_->version == lock.version &&
                   (recorded == nullptr || !recorded->follows(*owner_fence_));
  if (!own) {
    work_.clear();
    // Whoever began may be gone, and the owner cannot end it if it is barred.
    if (recorded == nullptr || recorded->stage != FenceStage::intended || !is_of_owner(*recorded) ||
        !lock.backup || !lock.owner_awaited || lock.owner == evidence_.self())
      return;
    owner_fence_ = *recorded;
    owner_fence_->version = lock.version;
  }
  if (board_.table(evidence_.self()).record.owner_fence != owner_fence_) return;
  if (const auto* on_self = board_.fence_on(evidence_.self()); may_still_be_listed())
    ask(*on_self, work_on(*on_self, turn.now.at), StoreAction::verify, turn);
  if (advance(*owner_fence_, false, armed, turn) != FenceStage::fenced) return;
  auto fence = *owner_fence_;
  fence.stage = FenceStage::fenced;
  store(fence, false, turn.now.at);
}

std::optional<FenceStage> StorageFencer::advance(const StorageFence& fence, bool deciding,
                                                 bool armed, Turn& turn) {
  const auto now = turn.now.at;
  auto& work = work_on(fence, now);
  if (!work.stored) work.stored = now;
  if (std::exchange(work.own_step, false)) report_stage(fence, turn);
  // Nobody sees a removed host reboot, so a person ends its fence, at the store.
  if (deciding && fence.may_bar() && !evidence_.has(fence.host) && work.answer == StoreState::open)
    return FenceStage::lifting;
  switch (fence.stage) {
    case FenceStage::intended:
      return pursue(fence, work, deciding, armed, turn);
    case FenceStage::fenced:
      return deciding ? uphold(fence, work, turn) : std::nullopt;
    case FenceStage::lifting:
      return lift(fence, work, turn);
    case FenceStage::lifted:
      break;
  }
  return std::nullopt;
}

std::optional<FenceStage> StorageFencer::pursue(const StorageFence& fence, Work& work,
                                                bool deciding, bool armed, Turn& turn) {
  const auto now = turn.now.at;
  if (deciding && later_boot(evidence_, fence.host, fence.boot) != LaterBoot::none)
    return FenceStage::lifting;
  if (work.answer == StoreState::fenced) return confirm(fence, work, deciding);
  // A host that was reset or powered off may boot at any moment, so no further command is sent.
  const auto* verdict = board_.verdict_on(fence.host, fence.boot);
  const bool wanted = armed && (verdict == nullptr || verdict->proof == Proof::operator_word);
  if (work.answer == StoreState::open && deciding && (!wanted || is_back(fence.host, now)))
    return FenceStage::lifting;
  // Of two hosts that intend to fence each other, at least one reads the other's intent here.
  if (!has_read_since(*work.stored)) return std::nullopt;
  const bool bars =
      wanted && is_silent(fence, now) && !may_be_fenced_itself() && !may_still_be_listed();
  ask(fence, work, bars ? StoreAction::fence : StoreAction::verify, turn);
  return std::nullopt;
}

// After the barrier, the volume shows all that the host will ever write.
std::optional<FenceStage> StorageFencer::confirm(const StorageFence& fence, Work& work,
                                                 bool deciding) {
  if (!has_read_since(work.answered)) return std::nullopt;
  if (const auto* recorded = board_.fence_on(fence.host);
      recorded != nullptr && recorded->follows(fence))
    return std::nullopt;
  if (!bars_all_keys(board_, fence)) {
    work.error = "its addresses have changed since the fence began";
    return deciding ? std::optional(FenceStage::lifting) : std::nullopt;
  }
  if (deciding) return FenceStage::fenced;
  // An owner acts for T_F/2 after its last heartbeat.
  const auto& disk = evidence_.of(fence.host).disk;
  const auto acts_for = counted_by_clock(counted_by_clock(evidence_.timing().feed_window / 2));
  const bool stopped = disk.silence.seen_issued >= work.answered && disk.silence.lasted(acts_for);
  return stopped ? std::optional(FenceStage::fenced) : std::nullopt;
}

// The verdict comes first: once the fence is lifted, only that ends the claims of its boot.
std::optional<FenceStage> StorageFencer::uphold(const StorageFence& fence, Work& work, Turn& turn) {
  const auto now = turn.now.at;
  const auto later = later_boot(evidence_, fence.host, fence.boot);
  const bool removed = work.answer == StoreState::open;
  // A person who has replaced the machine ends the fence at the store.
  if (removed && later != LaterBoot::none && board_.verdict_on(fence.host, fence.boot) != nullptr)
    return FenceStage::lifting;
  if (boot_is_over(fence)) {
    // Guests have started without waiting for its writes in flight.
    if (!work.boot_over) work.boot_over = now;
    if (now - *work.boot_over >= late_wait(late_writes_)) return FenceStage::lifting;
  }
  const bool bars_again = removed && later != LaterBoot::known;
  ask(fence, work, bars_again ? StoreAction::fence : StoreAction::verify, turn);
  return std::nullopt;
}

// Until no late command can take effect: one that bars the host again, or one that would end its
// next fence.
std::optional<FenceStage> StorageFencer::lift(const StorageFence& fence, Work& work, Turn& turn) {
  const auto may_be_stalled = [&](HostId host) {
    return !is_back(host, turn.now.at) && !liveness_.condemned(host);
  };
  const bool doubted = work.commands_until != Instant{};
  if (work.answer == StoreState::open && work.answered >= work.commands_until &&
      !(doubted && std::ranges::any_of(evidence_.members(), may_be_stalled)) &&
      !(asked_ && asked_->host == fence.host))
    return FenceStage::lifted;
  ask(fence, work, StoreAction::lift, turn);
  return std::nullopt;
}

void StorageFencer::ask(const StorageFence& fence, const Work& work, StoreAction action,
                        Turn& turn) {
  if (asked_ || turn.now.at < work.next_order) return;
  asked_ = {turn.ticket(), fence.host, action};
  turn.orders.stores.push_back({asked_->ticket, fence.host, action, fence.stores});
}

void StorageFencer::on_answer(const StoreAnswer& answer, Turn& turn) {
  if (!asked_ || asked_->ticket != answer.ticket) return;
  const auto asked = *std::exchange(asked_, std::nullopt);
  const auto found = work_.find(asked.host);
  const auto* fence = board_.fence_on(asked.host);
  if (found == work_.end()) return;
  auto& work = found->second;
  const auto now = turn.now.at;
  const bool unknown = answer.state == StoreState::unknown;
  const bool lost = work.stage == FenceStage::fenced && answer.state == StoreState::open &&
                    fence != nullptr &&
                    later_boot(evidence_, asked.host, fence->boot) == LaterBoot::none;
  if (unknown && asked.action != StoreAction::verify) work.commands_until = now + kStoreCommandLife;
  if (fence != nullptr && unknown && work.error != answer.error)
    note_fence(*fence, Severity::error,
               work.stage == FenceStage::intended ? Step::held : Step::none,
               "storage fencing has failed, and is tried again: " + answer.error, turn);
  if (lost && evidence_.has(asked.host))
    note_fence(*fence, Severity::error, Step::storage_fence,
               "its fence was removed by somebody else: barring it again; if it has run meanwhile, "
               "check the disks of its guests",
               turn);
  if (fence != nullptr && asked.action == StoreAction::lift && !unknown && !work.answer)
    note_fence(*fence, Severity::notice, Step::unfenced,
               "it is no longer barred from " + stores_text(*fence), turn);
  work.error = answer.error;
  const bool presses = unknown || work.stage == FenceStage::intended;
  work.next_order = lost ? now : now + (presses ? kStoreRetryPause : kFenceCheckInterval);
  if (unknown && work.stage != FenceStage::intended) return;
  work.answer = answer.state;
  work.answered = now;
}

bool StorageFencer::has_read_since(Instant since) {
  if (board_.read_since(since) && board_.unknown_cell().empty()) return true;
  if (!board_.wants()) board_.want_all();
  return false;
}

// A watchdog may not fire, and a BMC or a person may be wrong. The fence covers all that for as
// long as it stays, and nothing needs the host's addresses before its next boot.
bool StorageFencer::boot_is_over(const StorageFence& fence) const {
  const auto* verdict = board_.verdict_on(fence.host, fence.boot);
  if (verdict == nullptr) return false;
  const auto later = later_boot(evidence_, fence.host, fence.boot);
  return verdict->proof == Proof::rebooted || later == LaterBoot::known ||
         (later == LaterBoot::unidentified && verdict->proof == Proof::operator_word);
}

bool StorageFencer::is_silent(const StorageFence& fence, Instant now) const {
  const HostId host = fence.host;
  return evidence_.has(host) && evidence_.of(host).incarnation() == fence.boot &&
         later_boot(evidence_, host, fence.boot) == LaterBoot::none &&
         !evidence_.of(host).heard_booting(now, evidence_.timing()) &&
         life_sign(evidence_, host, now).empty() && why_not_due(evidence_, host, now).empty();
}

bool StorageFencer::is_back(HostId host, Instant now) const {
  const auto* member = evidence_.find(host);
  const auto& timing = evidence_.timing();
  return host == evidence_.self() ||
         (member != nullptr && (member->heard(now, timing) ||
                                member->slot_fresh(now, timing, evidence_.read_horizon())));
}

bool StorageFencer::may_be_fenced_itself() const {
  const auto* fence = board_.fence_on(evidence_.self());
  return fence != nullptr && fence->may_bar();
}

// A host reads the volume until its OSDs learn of the blocklist. If it barred another host in that
// time, nobody might be left to lift either fence.
bool StorageFencer::may_still_be_listed() const {
  const auto* fence = board_.fence_on(evidence_.self());
  if (fence == nullptr || fence->stage != FenceStage::lifting) return false;
  const auto work = work_.find(evidence_.self());
  return work == work_.end() || work->second.number != fence->number ||
         work->second.stage < FenceStage::lifting || work->second.answer != StoreState::open;
}

const StorageFence* StorageFencer::find(HostId host, const Incarnation& boot) const {
  const auto* best = board_.fence_on(host);
  const auto consider = [&](const StorageFence& fence) {
    if (fence.host == host && (best == nullptr || fence.follows(*best))) best = &fence;
  };
  for (const auto& fence : cell_.wanted().fences) consider(fence);
  if (owner_fence_) consider(*owner_fence_);
  return best != nullptr && best->boot == boot && best->may_bar() ? best : nullptr;
}

bool StorageFencer::busy() const {
  return std::ranges::any_of(
      work_, [](const auto& one) { return one.second.stage != FenceStage::lifted; });
}

void StorageFencer::add_problems(std::vector<Problem>& list) const {
  for (const auto& [host, work] : work_)
    if (!work.error.empty())
      list.push_back({work.stage == FenceStage::lifting ? "storage-fence-fails/lift"_problem
                                                        : "storage-fence-fails"_problem,
                      about(host),
                      {{"error", Phrase{work.error, false}}}});
}

}  // namespace wardom::core
