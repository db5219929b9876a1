#include "libha/core/member/grant_exchange.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/detect/majority.hpp"
#include "libha/core/member/identity_reply.hpp"
#include "libha/core/member/peers.hpp"
#include "libha/core/model/host_note.hpp"
#include "libha/core/site/ward_replies.hpp"

namespace wardom::core {

GrantExchange::GrantExchange(const MemberSettings& settings, Evidence& evidence, const Board& board,
                             const DomainLock& domain_lock, const OwnLease& lease,
                             const SelfFencePolicy& policy, const OutageOverride& by_operator)
    : settings_(settings),
      evidence_(evidence),
      board_(board),
      domain_lock_(domain_lock),
      lease_(lease),
      policy_(policy),
      by_operator_(by_operator),
      outage_({settings.self, settings.ride_out || settings.majority_timeout != Duration{},
               settings.grants_always},
              settings.timing),
      long_grants_(settings, evidence),
      guardian_(settings, evidence, board) {}

void GrantExchange::recall(const BootJournal& journal, Instant now) {
  recalled_directory_ = journal.directory;
  long_grants_.recall(journal, now);
}

void GrantExchange::forget_recalled() {
  recalled_directory_.clear();
  set_directory();
}

void GrantExchange::write(BootJournal& journal) const {
  journal.directory = last_directory();
  long_grants_.write(journal);
}

const std::vector<Proposer>& GrantExchange::last_directory() const {
  const auto& read = board_.lock().value.directory;
  return read.empty() ? recalled_directory_ : read;
}

bool GrantExchange::has_own_verdict() const {
  const auto& known = evidence_.of(settings_.self).recalled;
  return lease_.has_verdict() || (known.has_verdict && known.newest == lease_.incarnation());
}

void GrantExchange::on_ready(const VolumeReady& ready) {
  if (ready.incarnation != evidence_.own()) {
    // It is not known yet that the others ask a new incarnation.
    evidence_.set_asked_since(std::nullopt);
    directory_seen_ = {};
  }
  outage_.on_ready(ready.incarnation);
}

// The requester's silence is timed from zero before it can have the grant: beats leave at the end
// of the turn.
void GrantExchange::on_beat(const Beat& beat, Instant now) {
  outage_.on_rights(lease_.rights(), lease_.ready(), now);
  long_grants_.on_beat(beat, now);
  guardian_.on_beat(beat, now);
  if (beat.word.granted != 0) {
    outage_.on_beat(beat, whom_to_ask(now));
    if (beat.word.granted_to == lease_.incarnation() && beat.level >= kFourthLevel)
      take_long_grant(beat.from, outage_.stamp_of(beat.word.granted));
  }
  if (beat.request == 0 || !outage_.grants(now, beat.level) || is_blocklisted(beat)) return;
  if (!lease_.ready() && beat.level >= kFourthLevel) to_answer_[beat.from] = beat.request;
  evidence_.grant(beat.from);
  outage_.granted(beat, now);
}

void GrantExchange::on_identity_reply(const Beat& beat) {
  const auto* member = evidence_.find(beat.from);
  const auto stamp = outage_.stamp_of(beat.word.fence_reply.token);
  if (member == nullptr || !stamp || beat.volume_ok) return;
  const bool is_that_host =
      beat.incarnation.is_none()
          ? member->machine_is_known() && is_from_its_machine(beat.word.fence_reply, *member)
          : beat.incarnation == member->newest_boot();
  if (!is_that_host) return;
  answered_[beat.from] = std::max(answered_[beat.from], *stamp);
}

// As with a grant to a member, a host that may be proved dead speaks for nobody else. Nor does one
// that knows the directory only from wardom.toml.
GuardianReply GrantExchange::reply_to(const WardRequest& request, Instant now) {
  GuardianReply reply{settings_.self, request.from, request.incarnation, request.at};
  outage_.on_rights(lease_.rights(), lease_.ready(), now);
  if (lease_.ready() && outage_.grants(now, kFourthLevel) && !last_directory().empty() &&
      !has_own_verdict())
    speak_for_domain(reply, evidence_, dead_proposers());
  return reply;
}

void GrantExchange::ask_guardian(const Outage::Asking& asking, Turn& turn) {
  if (settings_.guard.guardian == DomainId{}) return;
  const auto now = turn.now.at;
  const auto lease = lease_.rights().lease;
  const bool takes_part = settings_.ride_out && lease_.ready() && lease_.level() >= kFourthLevel &&
                          (lease == LeaseState::held || lease == LeaseState::none);
  const auto request = policy_.asks(now) ? outage_.request(asking) : 0;
  const bool misses_member = request != 0 && !outage_.missing(asking, now).empty();
  guardian_.tick({takes_part, request, policy_.guest_disks(), misses_member}, turn);
}

// Below that level the other host may boot a release that knows of no long grants.
void GrantExchange::take_long_grant(HostId from, std::optional<Instant> at) {
  if (at && lease_.level() >= kFourthLevel) long_grants_.take(from, *at);
}

std::optional<Duration> GrantExchange::long_grant_left(Instant now) const {
  const auto until = long_grants_.lasts_until();
  return until && *until > now && outage_.asks() ? std::optional(*until - now) : std::nullopt;
}

// Its guests run elsewhere, and its lease is to end.
bool GrantExchange::is_blocklisted(const Beat& beat) const {
  const auto* fence = board_.fence_on(beat.from);
  return fence != nullptr && fence->stage == FenceStage::fenced && fence->boot == beat.incarnation;
}

// A host that is asked under one version is asked under the next one too, if that also names it. A
// version that this host has not seen may not have named it: then it times every silence from zero.
void GrantExchange::follow_directory(Instant now) {
  long_grants_.start(now);
  const auto& lock = board_.lock();
  const bool named = std::ranges::any_of(lock.value.directory, [&](const Proposer& one) {
    return one.host == settings_.self && !one.guardian;
  });
  if (!named || lock.conflict || lock.version == LockVersion{}) {
    evidence_.set_asked_since(std::nullopt);
  } else if (lock.version != directory_seen_) {
    const bool next = lock.version == directory_seen_.next() && directory_seen_ != LockVersion{};
    if (!next || !evidence_.asked_since()) evidence_.set_asked_since(now);
  }
  if (lock.version != directory_seen_ || lease_.level() != level_seen_) set_directory();
  directory_seen_ = lock.version;
  level_seen_ = lease_.level();
  if ((named || (outage_.asks() && !recalled_directory_.empty())) && !first_seen_)
    first_seen_ = now;
  for (const HostId host : settings_.members)
    evidence_.set_dead(host, machine_is_dead(board_, evidence_.of(host)), now);
}

// The terms name the directory even without a timeout: others' terms are compared with it.
// If no daemon of this boot has read it, the members stand in for it: they are mostly the same
// hosts.
void GrantExchange::set_directory() {
  auto directory = last_directory();
  if (directory.empty())
    for (const HostId host : settings_.members) directory.push_back({host, false});
  std::vector<HostId> hosts;
  hosts.reserve(directory.size());
  for (const auto& one : directory) hosts.push_back(one.host);
  MajorityTerms terms;
  const bool named = std::ranges::contains(hosts, settings_.self);
  if (named) evidence_.note_own_directory(directory_digest(directory));
  if (named && lease_.level() >= kThirdLevel)
    terms = {static_cast<std::uint32_t>(whole_ms(settings_.majority_timeout)),
             directory_digest(directory)};
  evidence_.set_directory(std::move(hosts), terms);
}

void GrantExchange::tick(Turn& turn) {
  outage_.on_rights(lease_.rights(), lease_.ready(), turn.now.at);
  outage_.forget_old_requests(turn.now.at);
  auto asking = whom_to_ask(turn.now.at);
  asking.by_guardian = guardian_.granted();
  const DomainId guardian = settings_.guard.guardian;
  // An operator's word may be a mistake, and has to end when it is withdrawn.
  for (const auto& [host, off] : asking.off)
    if (!by_operator_.stays_off(host)) take_long_grant(host, off);
  if (const auto until = long_grants_.lasts_until()) {
    auto& off = asking.off[long_grants_.partner()];
    off = std::max(off, *until);
  }
  ask_guardian(asking, turn);
  const auto& terms = evidence_.majority_terms();
  if (const auto stamp = outage_.complete(asking); stamp && settings_.ride_out)
    turn.orders.extends.push_back({*stamp, asking.unasked, 0, 0, guardian});
  if (settings_.ride_out && terms.directory != 0)
    if (const auto stamp = outage_.by_terms(asking))
      turn.orders.extends.push_back({*stamp, asking.unasked, 0, asking.under.digest, guardian});
  if (const auto stamp = outage_.by_majority(asking); stamp && terms.timeout_ms != 0)
    turn.orders.extends.push_back({*stamp, {}, asking.under.digest});
  const auto since = outage_.riding_since();
  if (since.has_value() == reported_since_.has_value()) return;
  if (since)
    turn.note(host_note(Severity::warning, "disk", settings_.self,
                        "the state volume is away: this host lives on by the grants of others, "
                        "keeps its guests, starts and decides nothing"));
  else if (lease_.rights().lease == LeaseState::held)
    turn.note(host_note(Severity::notice, "disk", settings_.self,
                        "heartbeats are written again, after " +
                            std::to_string(whole_ms(turn.now.at - *reported_since_) / 1000) +
                            " s on the grants of the others"));
  reported_since_ = since;
}

void GrantExchange::add_request(Beat& beat, Instant now) const {
  beat.grants_given = outage_.grants_given();
  outage_.name_grantees(beat.outage, evidence_);
  beat.outage.heartbeats_late = lease_.heartbeats_late(now);
  // In whole seconds, since each new echo of it costs a full tick.
  beat.outage.clock = Instant{std::chrono::floor<std::chrono::seconds>(now.since_boot)};
  beat.outage.by_operator = by_operator_.record(now);
  beat.outage.guardian = guardian_.record(now);
  const auto asking = whom_to_ask(now);
  beat.request = policy_.asks(now) ? outage_.request(asking) : 0;
  beat.request_under = beat.request == 0 ? DirectoryWord{} : asking.under;
}

std::vector<BeatWord> GrantExchange::replies(const Beat& beat, Instant now) {
  std::vector<BeatWord> replies;
  replies.reserve(settings_.members.size());
  const auto under = sure_of_directory() ? std::optional(known_directory()) : std::nullopt;
  // A hold must not end the lease of a host that cannot read of it. But a host that is proved dead
  // must grant nothing, and under a hold only its reset can see to that.
  const bool lives = lease_.ready() || (lease_.under_hold() && !lease_.joined().stays_up);
  const bool may_grant = lives && (under || lease_.level() >= kThirdLevel);
  const bool echoes = lease_.heartbeats_late(now) || evidence_.directory().size() == 2;
  for (HostId host : settings_.members) {
    if (host == settings_.self) continue;
    BeatWord reply;
    reply.to = host;
    const auto& peer = evidence_.of(host);
    reply.knows = peer.incarnation().number;
    if (const auto& heard = peer.beats.newest;
        heard && heard->incarnation.number == reply.knows && echoes)
      reply.echo = heard->outage.clock;
    if (!has_known_verdict(evidence_, board_, host)) {
      if (may_grant) outage_.say(reply, host, under, now);
      guardian_.pass_on(reply);
      if (const auto asked = to_answer_.find(host); asked != to_answer_.end())
        reply.fence_reply = identity_reply(asked->second, settings_.identity);
    }
    replies.push_back(reply);
  }
  to_answer_.clear();
  long_grants_.on_sending(beat, replies, now);
  return replies;
}

std::vector<HostId> GrantExchange::dead_proposers() const {
  std::vector<HostId> dead;
  if (!settings_.ride_out) return dead;
  for (const auto& one : last_directory())
    if (dead.size() < kMaxUnasked && one.host != settings_.self && evidence_.has(one.host) &&
        has_known_verdict(evidence_, board_, one.host))
      dead.push_back(one.host);
  return dead;
}

std::vector<HostId> GrantExchange::hosts_on_grants(Instant now) const {
  if (outage_.riding_since() && now >= lease_.act_until()) return {settings_.self};
  return lease_.heartbeats_late(now) ? std::vector<HostId>{} : outage_.grantees();
}

bool GrantExchange::sure_of_directory() const {
  return !board_.lock().conflict && domain_lock_.quiet();
}

DirectoryWord GrantExchange::known_directory() const {
  const auto& lock = board_.lock();
  if (lock.version == LockVersion{}) return {};
  return {lock.version, directory_digest(lock.value.directory)};
}

Outage::Asking GrantExchange::whom_to_ask(Instant now) const {
  Outage::Asking asking;
  const auto& lock = board_.lock();
  if (!outage_.asks() || has_own_verdict()) return asking;
  const auto& terms = evidence_.majority_terms();
  if (sure_of_directory() && lock.version != LockVersion{}) {
    asking.under = known_directory();
    for (const auto& one : lock.value.directory) asking.asked.push_back(one.host);
  } else if (terms.directory != 0) {
    asking.under.digest = terms.directory;
    asking.asked = evidence_.directory();
  } else {
    return asking;
  }
  // A verdict may have been read before the ballot that made its author the owner. It may name a
  // host that has changed the directory since and will not answer; that host is asked all the same.
  if (board_.newest_decision().version <= lock.version) asking.unasked = dead_proposers();
  std::erase_if(asking.asked, [&](HostId host) {
    return host == settings_.self || std::ranges::contains(asking.unasked, host);
  });
  if (terms.directory == 0) return asking;
  for (const HostId host : asking.asked) {
    if (const auto off = credibly_off_at(evidence_, host, now)) asking.off[host] = *off;
    if (const auto answer = answered_.find(host); answer != answered_.end())
      asking.off[host] = std::max(asking.off[host], answer->second);
    if (by_operator_.stays_off(host)) asking.off[host] = now;
  }
  return asking;
}

// A daemon that has just started has not heard everybody yet.
std::optional<OutageLimit> GrantExchange::limit(Instant now) const {
  if (!lease_.ready() || !first_seen_ || now - *first_seen_ < volume_patience(settings_.timing))
    return std::nullopt;
  auto unasked = dead_proposers();
  for (const HostId host : settings_.members) {
    const auto answer = answered_.find(host);
    const bool answers =
        answer != answered_.end() && now - answer->second <= settings_.timing.feed_window / 4;
    if ((answers || by_operator_.stays_off(host)) && !std::ranges::contains(unasked, host))
      unasked.push_back(host);
  }
  auto limit = outage_limit(settings_, evidence_, board_, unasked, now);
  if (limit.longest && long_grant_left(now)) limit.longest = settings_.boot_timeout;
  add_guardian_limit(limit, now);
  return limit;
}

// A keeper of an earlier release rides out nothing without limit in a cluster with any guardian.
void GrantExchange::add_guardian_limit(OutageLimit& limit, Instant now) const {
  const auto& guard = settings_.guard;
  if (!settings_.ride_out || guard.others.empty()) return;
  const auto& slot = evidence_.of(settings_.self).disk.slot;
  limit.awaits_upgrade =
      lease_.level() < kFourthLevel && (guard.guardian != DomainId{} || (slot && !slot->rides_out));
  limit.guardian = guardian_.fault(now);
  if (limit.awaits_upgrade || limit.guardian) limit.longest = limit.without_all;
}

// For how long, and why, this host's guests live on.
void GrantExchange::add_countdown(std::vector<Problem>& list, Instant now) const {
  auto alone = outage_.asks() ? policy_.problem(now) : std::nullopt;
  const auto since = outage_.riding_since();
  if (since && policy_.asks(now)) {
    const auto window = settings_.timing.feed_window;
    const auto written = lease_.rights().act_until - window / 2;
    const auto by_all = std::max(written, outage_.granted_by_all().value_or(written));
    const auto by_any = lease_.rights().feed_until - window;
    RideOut ride{now - *since, now - by_all, now - by_any, outage_.missing(whom_to_ask(now), now),
                 long_grant_left(now)};
    ride.awaits_takeover = guardian_.awaits_takeover(now);
    if (ride.awaits_takeover || guardian_.fault(now)) ride.long_grant_left.reset();
    if (alone)
      add_time_left(*alone, settings_, ride);
    else
      list.push_back(ride_out_problem(settings_, ride));
  }
  if (alone) list.push_back(std::move(*alone));
}

void GrantExchange::add_problems(std::vector<Problem>& list, Instant now) const {
  const auto before = limit(now);
  if (before && !long_grant_left(now)) add_outage_problems(list, *before, settings_, evidence_);
  add_countdown(list, now);
  if (!outage_.asks() || !policy_.asks(now)) return;
  const auto asking = whom_to_ask(now);
  const auto missing = outage_.missing(asking, now);
  const bool majority_grants =
      evidence_.majority_terms().timeout_ms != 0 &&
      2 * (asking.asked.size() + 1 - missing.size()) > evidence_.directory().size();
  if (asking.under.digest == 0)
    list.push_back({"lease-not-extended/no-lock"_problem, about(settings_.self)});
  else if (!missing.empty() && !majority_grants && !long_grant_left(now))
    list.push_back({"lease-not-extended"_problem, about(settings_.self), {{"others", missing}}});
}

}  // namespace wardom::core
