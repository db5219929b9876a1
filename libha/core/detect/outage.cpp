#include "libha/core/detect/outage.hpp"

#include <algorithm>
#include <functional>

#include "libha/core/base/digest.hpp"

namespace wardom {

std::uint64_t directory_digest(const std::vector<Proposer>& directory) {
  Digest digest;
  for (const auto& one : directory) {
    digest.byte(one.host.value);
    digest.byte(one.host.value >> 8);
    digest.byte(one.guardian ? 1 : 0);
  }
  return digest.value();
}

}  // namespace wardom

namespace wardom::core {
namespace {

// A request's number is the keeper's stamp.
std::uint64_t number_of(Instant stamp) {
  return static_cast<std::uint64_t>(stamp.since_boot.count());
}

std::optional<Instant> if_newer(std::uint64_t request, std::optional<Instant>& last) {
  const Instant stamp{Duration{static_cast<std::int64_t>(request)}};
  if (request == 0 || last >= stamp) return std::nullopt;
  return last = stamp;
}

}  // namespace

void Outage::on_ready(const Incarnation& own) {
  own_ = own;
  stamps_.clear();
  extended_.reset();
  extended_by_terms_.reset();
  extended_by_majority_.reset();
  got_.clear();
}

void Outage::on_stamp(const AskStamp& stamp) {
  while (!stamps_.empty() && stamp.at - stamps_.front() > window_) stamps_.pop_front();
  stamps_.push_back(stamp.at);
}

void Outage::on_rights(const Rights& rights, bool ready, Instant now) {
  const bool late = heartbeats_late(rights, window_, now);
  grants_until_ = rights.lease == LeaseState::none   ? Instant::never()
                  : rights.lease == LeaseState::held ? rights.feed_until
                                                     : Instant{};
  if (rights.lease == LeaseState::released) away_at_.reset();
  if (ready && late) away_at_ = now;
  asks_ = settings_.takes_part && ready && late && rights.lease == LeaseState::held;
  if (!asks_) stamps_.clear();
  if (!rights.granted || rights.lease != LeaseState::held)
    riding_since_.reset();
  else if (!riding_since_)
    riding_since_ = now;
}

void Outage::granted(const Beat& beat, Instant now) {
  ++grants_given_;
  if (!others_.contains(beat.from)) ++grantee_changes_;
  others_[beat.from] = {beat.incarnation, beat.request, beat.request_under, now, beat.level};
}

void Outage::forget_old_requests(Instant now) {
  grantee_changes_ +=
      std::erase_if(others_, [&](const auto& one) { return now - one.second.at > fresh_; });
}

std::vector<HostId> Outage::grantees() const {
  std::vector<HostId> hosts;
  for (const auto& [host, request] : others_) hosts.push_back(host);
  return hosts;
}

void Outage::name_grantees(OutageRecord& record, const Evidence& evidence) const {
  record.grantee_changes = grantee_changes_;
  for (const auto& [host, request] : others_) record.grantees.set(evidence.index_of(host));
}

// Who has not read a version yet takes the asker's word for it: naming it hides no newer one.
void Outage::say(BeatWord& word, HostId host, const std::optional<DirectoryWord>& under,
                 Instant now) const {
  const auto found = others_.find(host);
  if (found == others_.end() || !grants(now, found->second.level) ||
      now - found->second.at > fresh_)
    return;
  word.granted_to = found->second.incarnation;
  word.granted = found->second.number;
  const auto& asked = found->second.under;
  word.granted_under = !under                           ? DirectoryWord{{}, asked.digest}
                       : asked.version > under->version ? asked
                                                        : *under;
}

std::uint64_t Outage::request(const Asking& asking) const {
  if (!asks_ || stamps_.empty() || asking.under.digest == 0) return 0;
  return number_of(stamps_.back());
}

// What was granted under another directory was not granted by all whom this one names.
void Outage::on_beat(const Beat& beat, const Asking& asking) {
  const auto& word = beat.word;
  if (word.granted == 0 || word.granted_to != own_ || asking.under.digest == 0 ||
      word.granted_under.digest != asking.under.digest)
    return;
  if (got_under_ != asking.under.digest) got_.clear();
  got_under_ = asking.under.digest;
  auto& highest = got_[beat.from];
  highest.any = std::max(highest.any, word.granted);
  if (word.granted_under.version != LockVersion{})
    highest.sure = std::max(highest.sure, word.granted);
}

// A grant for a request is one for all earlier ones of the same life.
Outage::Granted Outage::granted_by(HostId host, const Asking& asking) const {
  const auto found = got_.find(host);
  return found == got_.end() || got_under_ != asking.under.digest ? Granted{} : found->second;
}

std::uint64_t Outage::granted_or_off(HostId host, const Asking& asking) const {
  auto newest = granted_by(host, asking).any;
  if (const auto off = asking.off.find(host); off != asking.off.end())
    for (const Instant stamp : stamps_)
      if (stamp <= off->second) newest = std::max(newest, number_of(stamp));
  return newest;
}

std::uint64_t Outage::granted_by_guardian(const Asking& asking) const {
  const auto own = request(asking);
  return std::min(own, asking.by_guardian.value_or(own));
}

std::optional<Instant> Outage::complete(const Asking& asking) {
  if (asking.under.version == LockVersion{}) return std::nullopt;
  std::uint64_t all = granted_by_guardian(asking);
  for (HostId host : asking.asked) all = std::min(all, granted_by(host, asking).sure);
  return if_newer(all, extended_);
}

std::optional<Instant> Outage::by_terms(const Asking& asking) {
  std::uint64_t all = granted_by_guardian(asking);
  for (HostId host : asking.asked) all = std::min(all, granted_or_off(host, asking));
  extended_by_terms_ = granted_by_all();
  return if_newer(all, extended_by_terms_);
}

std::optional<Instant> Outage::stamp_of(std::uint64_t request) const {
  const auto found = std::ranges::find(stamps_, request, number_of);
  return found == stamps_.end() ? std::nullopt : std::optional(*found);
}

// A host that is off does not count here: observers count on a dead host to give no grant.
std::optional<Instant> Outage::by_majority(const Asking& asking) {
  std::vector<std::uint64_t> granted{request(asking)};
  for (HostId host : asking.asked)
    granted.push_back(std::min(granted_by(host, asking).any, granted.front()));
  const std::size_t majority = (granted.size() + asking.unasked.size()) / 2 + 1;
  if (granted.size() < majority) return std::nullopt;
  std::ranges::sort(granted, std::greater{});
  return if_newer(granted[majority - 1], extended_by_majority_);
}

std::vector<HostId> Outage::missing(const Asking& asking, Instant now) const {
  std::vector<HostId> hosts;
  for (HostId host : asking.asked)
    if (granted_or_off(host, asking) < number_of(now - window_ / 4)) hosts.push_back(host);
  return hosts;
}

bool former_member_is_gone(const Evidence& evidence, const Board& board, HostId host) {
  const auto* slot = evidence.former_slot(host);
  return slot != nullptr && (slot->left || slot->incarnation.is_none() ||
                             board.verdict_on(host, slot->incarnation) != nullptr);
}

bool asked_by_all(const Evidence& evidence, const Board& board) {
  if (!board.verdicts().contains(evidence.self())) return true;
  const auto& present = board.lock().value.directory;
  return std::all_of(present.begin(), present.end(), [&](const Proposer& one) {
    if (one.host == evidence.self()) return true;
    const auto* member = evidence.find(one.host);
    if (member == nullptr) return former_member_is_gone(evidence, board, one.host);
    const auto boot = member->incarnation();
    if (!boot.is_none() && board.verdict_on(one.host, boot) != nullptr) return true;
    const auto& slot = member->disk.slot;
    if (slot && slot->state == SlotState::left) return true;
    return member->knows_me && member->knows_me->incarnation == boot;
  });
}

}  // namespace wardom::core
