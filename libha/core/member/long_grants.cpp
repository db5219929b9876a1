#include "libha/core/member/long_grants.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/detect/majority.hpp"

namespace wardom::core {
namespace {

bool sender_has_volume(const Beat& beat) { return beat.volume_ok && !beat.outage.heartbeats_late; }

bool bmc_is_doubted(const Evidence& evidence, HostId host) {
  return evidence.of(host).bmc_distrusted() || evidence.identities().of(host).disabled();
}

}  // namespace

// Nothing tells what an earlier boot has promised.
void LongGrants::start(Instant now) {
  if (std::exchange(started_, true)) return;
  lacked_volume_at_ = dropped_at_ = now;
  for (const HostId host : settings_.members) promise(host, now);
}

void LongGrants::recall(const BootJournal& journal, Instant now) {
  start(now);
  for (const auto& one : journal.hosts) evidence_.set_promised(one.host, one.promised_until);
  if (evidence_.has(journal.long_grant_from))
    note_taken(journal.long_grant_from, journal.long_grant_at);
}

void LongGrants::write(BootJournal& journal) const {
  for (auto& one : journal.hosts) one.promised_until = evidence_.of(one.host).promised_until;
  journal.long_grant_from = stands() ? taken_from_ : kNoHost;
  journal.long_grant_at = taken_at_;
}

// In steps, since each change is written to the journal.
void LongGrants::promise(HostId to, Instant now) {
  const Instant until = now + counted_by_clock(counted_by_clock(settings_.boot_timeout));
  if (settings_.speaks.newest >= kFourthLevel && evidence_.of(to).promised_until < until)
    evidence_.set_promised(to, until + settings_.timing.feed_window / 4);
}

void LongGrants::on_sending(const Beat& beat, const std::vector<BeatWord>& words, Instant now) {
  if (sender_has_volume(beat)) return;
  lacked_volume_at_ = now;
  for (const auto& word : words)
    if (word.granted != 0 || word.fence_reply.token != 0) promise(word.to, now);
}

void LongGrants::on_beat(const Beat& beat, Instant now) {
  if (sender_has_volume(beat)) {
    dropped_at_ = now;
    taken_from_ = kNoHost;
    taken_at_ = {};
  }
  if (now < evidence_.of(beat.from).promised_until &&
      echoed_time(beat, evidence_.own(), now) > lacked_volume_at_)
    evidence_.set_promised(beat.from, now);
}

HostId LongGrants::partner() const {
  const auto& hosts = evidence_.directory();
  if (hosts.size() != 2 || !settings_.ride_out) return kNoHost;
  const HostId other = hosts[0] == settings_.self ? hosts[1] : hosts[0];
  const bool pair = evidence_.majority_terms().directory == pair_digest(settings_.self, other);
  return pair ? other : kNoHost;
}

void LongGrants::take(HostId from, Instant at) {
  if (from == partner() && at > std::max(dropped_at_, taken_at_)) note_taken(from, at);
}

void LongGrants::note_taken(HostId from, Instant at) {
  taken_from_ = from;
  taken_at_ = at;
  taken_in_ = evidence_.of(from).newest_boot();
  bmc_was_doubted_ = bmc_is_doubted(evidence_, from);
}

// A later boot may be of another machine, which began before the old one's last off reading.
bool LongGrants::stands() const {
  return taken_from_ != kNoHost && evidence_.of(taken_from_).newest_boot() == taken_in_ &&
         (bmc_was_doubted_ || !bmc_is_doubted(evidence_, taken_from_));
}

std::optional<Instant> LongGrants::lasts_until() const {
  if (!stands() || taken_from_ != partner()) return std::nullopt;
  return taken_at_ + settings_.boot_timeout;
}

}  // namespace wardom::core
