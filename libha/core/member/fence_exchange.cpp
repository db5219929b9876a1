#include "libha/core/member/fence_exchange.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/fenceable.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/member/identity_reply.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

constexpr Duration kWordLasts = std::chrono::seconds{5};

ProblemId fence_problem(const Evidence& evidence, const Board& board, const StorageFence& fence) {
  if (!evidence.has(fence.host)) return "host-storage-fenced/removed"_problem;
  const auto* verdict = board.verdict_on(fence.host, fence.boot);
  const auto later = later_boot(evidence, fence.host, fence.boot);
  if (later == LaterBoot::none)
    return verdict == nullptr ? "host-storage-fenced"_problem : "host-storage-fenced/dead"_problem;
  if (later == LaterBoot::known || (verdict != nullptr && verdict->proof == Proof::operator_word))
    return "host-storage-fenced/rebooted"_problem;
  return "host-storage-fenced/unidentified"_problem;
}

}  // namespace

void FenceExchange::on_beat(const Beat& beat, Turn& turn) {
  if (!evidence_.has(beat.from) || beat.from == settings_.self) return;
  if (beat.word.fence.token != 0) on_word(beat.from, beat.word.fence, turn);
  if (beat.word.fence_reply.token != 0) on_reply(beat.from, beat.word.fence_reply, turn.now.at);
}

void FenceExchange::on_word(HostId from, const FenceWord& word, Turn& turn) {
  const auto& own = settings_.identity;
  if (own.boot_id.is_zero()) return;
  told_[from] = {word.token, turn.now.at, word.boot != 0};
  if (word.boot != digest_of_ids({own.boot_id})) return;
  if (!lease_.storage_fenced())
    turn.note(with_topic(NoteTopic::self_fence,
                         host_note(Severity::error, "beats", settings_.self,
                                   "this host is barred from its storage, says " + host_text(from) +
                                       ": guests that may run elsewhere are ended; reboot it")));
  lease_.on_storage_fenced();
  const auto* seen = target_.seen(word.guest);
  if (seen == nullptr || !has_process(seen->running) || turn.now.at < next_kill_[word.guest])
    return;
  next_kill_[word.guest] = turn.now.at + kActRetryPause;
  order_act(Act::kill, word.guest, seen->name, turn);
  turn.note({Severity::error, "target", settings_.self, word.guest, RecoveryId{}, Step::none,
             seen->name + " is ended here: this host is barred from its disks"});
}

// The reply was made after the slot's boot had begun. A machine runs one boot at a time.
void FenceExchange::on_reply(HostId from, const FenceReply& reply, Instant now) {
  const auto asked = questions_.find(from);
  if (asked == questions_.end() || asked->second.token != reply.token) return;
  const auto* slot = slot_of(from, asked->second.boot);
  if (slot == nullptr || reply.boot == digest_of_ids({slot->boot_id})) return;
  // While a boot that has joined shows life, the reply may be a clone's.
  const auto& member = evidence_.of(from);
  if (!member.disk.silence.lasted(disk_silent_after(settings_.timing)) ||
      (member.heard(now, settings_.timing) && !member.beats.newest->incarnation.is_none()))
    return;
  evidence_.on_successor(from, {asked->second.boot, is_from_its_machine(reply, member)});
}

const Slot* FenceExchange::slot_of(HostId host, const Incarnation& boot) const {
  const auto& disk = evidence_.of(host).disk;
  return disk.slot && disk.incarnation == boot ? &*disk.slot : nullptr;
}

FenceWord FenceExchange::word_for(HostId host, Turn& turn) {
  const auto* recorded = board_.fence_on(host);
  if (recorded == nullptr || recorded->stage == FenceStage::lifted) return {};
  const auto& boot = evidence_.of(host).disk.incarnation;
  const auto* slot = slot_of(host, boot);
  if (slot == nullptr) return {};
  auto& question = questions_[host];
  if (question.boot != boot) question = {boot, turn.random.next() | 1};
  // A fence at any stage may bar the host, also in a later boot, so that only a reply can show its
  // next reboot. A word without a boot asks for just that.
  if (board_.decided_fence(host, boot) == nullptr) return {question.token, 0, GuestId{}};
  std::vector<GuestId> ended;
  for (const auto& entry : board_.table(host).record.guests)
    if (is_active(entry.phase) && holder_is_dead(board_, {host, &entry}))
      ended.push_back(entry.guest);
  return {question.token, digest_of_ids({slot->boot_id}),
          ended.empty() ? GuestId{} : ended[question.turn++ % ended.size()]};
}

void FenceExchange::add_words(std::vector<BeatWord>& words, Turn& turn) {
  const auto& own = settings_.identity;
  std::erase_if(told_, [&](const auto& one) { return turn.now.at - one.second.at > kWordLasts; });
  for (auto& word : words) {
    word.fence = word_for(word.to, turn);
    if (const auto told = told_.find(word.to); told != told_.end())
      word.fence_reply = identity_reply(told->second.token, own);
  }
}

void FenceExchange::add_fence_problems(const StorageFence& fence,
                                       std::vector<Problem>& list) const {
  const HostId host = fence.host;
  const auto addresses = fence.stores.empty() ? Words{} : Words{fence.stores.front().keys};
  list.push_back({fence_problem(evidence_, board_, fence),
                  about(host),
                  {{"stores", stores_text(fence)},
                   {"address", addresses.words.empty() ? "" : addresses.words.front()},
                   {"addresses", addresses}}});
  std::vector<std::string> left;
  for (const auto& entry : board_.table(host).record.guests)
    if (is_active(entry.phase) && entry.wanted == Wanted::running &&
        !holder_is_dead(board_, {host, &entry}))
      left.push_back(entry.name);
  if (!left.empty())
    list.push_back({"guest-on-fenced-host"_problem, about_guests(left), {{"fenced", host}}});
}

void FenceExchange::add_problems(std::vector<Problem>& list, Instant now) const {
  const HostId self = settings_.self;
  const auto says_fenced = [&](const auto& told) {
    return told.second.fenced && now - told.second.at <= kWordLasts;
  };
  if (lease_.storage_fenced())
    list.push_back({"host-storage-fenced"_problem, about(self)});
  else if (std::ranges::any_of(told_, says_fenced))
    list.push_back({"host-storage-fenced/rebooted"_problem, about(self)});
  for (const auto& [host, fence] : board_.fences())
    if (host != self && board_.decided_fence(host, fence.boot) != nullptr)
      add_fence_problems(fence, list);
  const auto& own = board_.table(self).record;
  if (!lease_.ready() || !offers_fence(board_, self) || own.access_of != lease_.incarnation())
    return;
  if (const auto why = fence_obstacle(board_, self, own.access_of); !why.empty())
    list.push_back({"storage-fence-unusable"_problem, about(self), {{"why", Phrase{why}}}});
}

}  // namespace wardom::core
