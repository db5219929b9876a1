#include "libha/core/member/guardian_grants.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace wardom::core {
namespace {

// As often as the keeper makes a new request; without one, only to know that the guardian answers.
Duration round_interval(const Timing& timing, bool has_requests) {
  return timing.feed_window / (has_requests ? 16 : 4);
}

// One round may be lost on both links.
Duration answers_last(const Timing& timing) { return timing.feed_window * 5 / 8; }

// While no host gets an answer, each tries for so long.
Duration turn_length(const Timing& timing) { return timing.feed_window / 2; }

}  // namespace

GuardianGrants::GuardianGrants(const MemberSettings& settings, const Evidence& evidence,
                               const Board& board)
    : settings_(settings), evidence_(evidence), board_(board) {
  const auto found = settings.guard.others.find(settings.guard.guardian);
  if (found == settings.guard.others.end()) return;
  hosts_ = found->second;
  std::vector<Proposer> directory;
  directory.reserve(hosts_.size());
  for (const HostId host : hosts_) directory.push_back({host, false});
  directory_ = directory_digest(directory);
}

// nullptr: it is not heard, or has another guardian.
const Beat* GuardianGrants::beat_of(HostId member, Instant now) const {
  const auto& seen = evidence_.of(member);
  const auto& beat = seen.beats.newest;
  const bool counts = beat && seen.heard(now, settings_.timing) &&
                      beat->outage.guardian.domain == settings_.guard.guardian;
  return counts ? &*beat : nullptr;
}

bool GuardianGrants::answers_here(Instant now) const {
  return answered_here_ && now - *answered_here_ <= answers_last(settings_.timing);
}

// Whoever gets answers goes on, and of two the first. Else the hosts take turns, so that one which
// alone is cut off from the guardian harms nobody.
bool GuardianGrants::has_turn(Instant now) const {
  std::int64_t before = 0;
  std::int64_t count = 1;
  for (const HostId member : settings_.members) {
    const auto* beat = beat_of(member, now);
    if (beat == nullptr || beat->incarnation.is_none()) continue;
    if (beat->outage.guardian.answers && (member < settings_.self || !answers_here(now)))
      return false;
    ++count;
    if (member < settings_.self) ++before;
  }
  return answers_here(now) ||
         (now - answered_anywhere_) / turn_length(settings_.timing) % count == before;
}

GuardianGrants::Requests GuardianGrants::open_requests(std::uint64_t own, Instant now) const {
  Requests requests;
  if (gives_up(now)) return requests;
  if (own != 0) requests[settings_.self] = {evidence_.own(), own};
  for (const HostId member : settings_.members)
    if (const auto* beat = beat_of(member, now); beat != nullptr && beat->request != 0)
      requests[member] = {beat->incarnation, beat->request};
  return requests;
}

bool GuardianGrants::awaits_takeover(Instant now) const {
  return gives_up(now) || std::ranges::any_of(settings_.members, [&](HostId member) {
           const auto* beat = beat_of(member, now);
           return beat != nullptr && beat->outage.guardian.awaits_takeover;
         });
}

// A guardian that shares the outage takes some time to notice it.
bool GuardianGrants::gives_up(Instant now) const {
  const auto& timing = settings_.timing;
  if (!taker_ || now - taker_->at > answers_last(timing) ||
      taker_->at - disks_worked_ < timing.feed_window / 2)
    return false;
  bool lost = own_disks_ == GuestDisks::lost;
  bool work = own_disks_ == GuestDisks::work;
  for (const HostId member : settings_.members)
    if (const auto* beat = beat_of(member, now)) {
      lost = lost || beat->outage.guardian.disks == GuestDisks::lost;
      work = work || beat->outage.guardian.disks == GuestDisks::work;
    }
  return lost && !work;
}

void GuardianGrants::tick(const Own& own, Turn& turn) {
  if (hosts_.empty()) return;
  const auto now = turn.now.at;
  const auto& timing = settings_.timing;
  own_disks_ = own.disks;
  if (own.disks == GuestDisks::work) disks_worked_ = now;
  if (answers_here(now) || !own.takes_part) answered_anywhere_ = now;
  while (!rounds_.empty() && now - rounds_.front().at > timing.feed_window / 4) {
    note_missing(rounds_.front(), now);
    rounds_.pop_front();
  }
  if (!own.takes_part || now - last_round_ < round_interval(timing, true) || !has_turn(now)) return;
  auto requests = open_requests(own.request, now);
  if (now - last_round_ < round_interval(timing, !requests.empty())) return;
  last_round_ = now;
  // Each grant restarts the guardian's wait, which must not outlast the guests for nothing.
  if (own.misses_member || !answers_here(now)) requests.clear();
  const auto stamps = next_stamps();
  for (const HostId host : hosts_)
    turn.orders.domain_messages.emplace_back(
        WardRequest{settings_.self, host, evidence_.own(), now, !requests.empty(), stamps});
  rounds_.push_back({now, std::move(requests)});
}

std::vector<DefinitionStamp> GuardianGrants::next_stamps() {
  const auto all = board_.unrecorded_stamps();
  std::vector<DefinitionStamp> some(std::min(all.size(), kMaxStampsInRequest));
  for (auto& stamp : some) stamp = all.at(stamps_sent_++ % all.size());
  return some;
}

HostId GuardianGrants::first_missing(const Round& round, const std::vector<HostId>& unasked) const {
  const auto found = std::ranges::find_if(hosts_, [&](HostId host) {
    return !round.replies.contains(host) && !std::ranges::contains(unasked, host);
  });
  return found == hosts_.end() ? kNoHost : *found;
}

// Some host of the guardian says who can time this domain, and all of those have replied.
bool GuardianGrants::is_complete(const Round& round) const {
  return std::ranges::any_of(round.replies, [&](const auto& one) {
    return one.second.directory == directory_ &&
           first_missing(round, one.second.unasked) == kNoHost;
  });
}

void GuardianGrants::note_missing(const Round& round, Instant now) {
  std::vector<HostId> dead;
  for (const auto& [host, reply] : round.replies)
    dead.insert(dead.end(), reply.unasked.begin(), reply.unasked.end());
  missing_ = first_missing(round, dead);
  missed_here_ = now;
}

void GuardianGrants::on_reply(const GuardianReply& reply, Instant now) {
  if (reply.incarnation != evidence_.own() || !std::ranges::binary_search(hosts_, reply.from))
    return;
  if (reply.at == last_round_ && (reply.could_take_over || (taker_ && taker_->from == reply.from)))
    taker_ = reply.could_take_over ? std::optional(reply) : std::nullopt;
  const auto round = std::ranges::find(rounds_, reply.at, &Round::at);
  if (round == rounds_.end()) return;
  round->replies.try_emplace(reply.from, reply);
  if (!is_complete(*round)) return;
  answered_here_ = answered_anywhere_ = now;
  missing_ = kNoHost;
  for (const auto& [host, request] : round->requests) passed_on_[host] = request;
  if (const auto own = round->requests.find(settings_.self); own != round->requests.end())
    granted_ = std::max(granted_, own->second.number);
  rounds_.erase(rounds_.begin(), std::next(round));
}

void GuardianGrants::on_beat(const Beat& beat, Instant now) {
  const auto& said = beat.outage.guardian;
  if (hosts_.empty() || said.domain != settings_.guard.guardian) return;
  if (said.answers) answered_anywhere_ = now;
  if (said.missing != kNoHost) missing_ = said.missing;
  if (beat.word.granted_to == evidence_.own())
    granted_ = std::max(granted_, beat.word.guardian_granted);
}

std::optional<std::uint64_t> GuardianGrants::granted() const {
  return settings_.guard.guardian == DomainId{} ? std::nullopt : std::optional(granted_);
}

GuardianRecord GuardianGrants::record(Instant now) const {
  if (hosts_.empty()) return {};
  const bool missed = now - missed_here_ <= turn_length(settings_.timing);
  return {settings_.guard.guardian, answers_here(now), missed ? missing_ : kNoHost, own_disks_,
          gives_up(now)};
}

void GuardianGrants::pass_on(BeatWord& word) const {
  const auto found = passed_on_.find(word.to);
  if (found != passed_on_.end() && word.granted != 0 &&
      found->second.incarnation == word.granted_to)
    word.guardian_granted = found->second.number;
}

std::optional<GuardianFault> GuardianGrants::fault(Instant now) const {
  if (settings_.guard.guardian == DomainId{} ||
      now - answered_anywhere_ <= 2 * turn_length(settings_.timing))
    return std::nullopt;
  return GuardianFault{settings_.guard.guardian, missing_};
}

}  // namespace wardom::core
