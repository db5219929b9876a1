#include "libha/core/member/grant_exchange.hpp"

#include <algorithm>
#include <string>

#include "libha/core/base/host_text.hpp"
#include "libha/core/member/host_note.hpp"
#include "libha/core/member/peers.hpp"

namespace wardom::core {

GrantExchange::GrantExchange(const MemberSettings& settings, Evidence& evidence, const Board& board,
                             const DomainLock& domain_lock, const OwnLease& lease)
    : settings_(settings),
      evidence_(evidence),
      board_(board),
      domain_lock_(domain_lock),
      lease_(lease),
      outage_({settings.self, settings.ride_out, settings.grants_always}, settings.timing) {}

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
  if (beat.word.granted != 0) outage_.on_beat(beat, whom_to_ask());
  if (beat.request == 0 || !outage_.grants(now)) return;
  evidence_.grant(beat.from);
  outage_.granted(beat, now);
}

// A host that is asked under one version is asked under the next one too, if that also names it. A
// version that this host has not seen may not have named it: then it times every silence from zero.
void GrantExchange::follow_directory(Instant now) {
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
  directory_seen_ = lock.version;
}

void GrantExchange::tick(Turn& turn) {
  outage_.on_rights(lease_.rights(), lease_.ready(), turn.now.at);
  const auto asking = whom_to_ask();
  if (const auto stamp = outage_.complete(asking))
    turn.orders.extends.push_back({*stamp, asking.unasked});
  const auto since = outage_.riding_since();
  if (since.has_value() == reported_since_.has_value()) return;
  if (since)
    turn.note(host_note(Severity::warning, "disk", settings_.self,
                        "the state volume is away for every host: this one lives on by the grants "
                        "of the others, keeps its guests, starts and decides nothing"));
  else if (lease_.rights().lease == LeaseState::held)
    turn.note(host_note(Severity::notice, "disk", settings_.self,
                        "heartbeats are written again, after " +
                            std::to_string(whole_ms(turn.now.at - *reported_since_) / 1000) +
                            " s on the grants of the others"));
  reported_since_ = since;
}

void GrantExchange::add_request(Beat& beat) const {
  const auto asking = whom_to_ask();
  beat.request = outage_.request(asking);
  beat.request_under = beat.request == 0 ? DirectoryWord{} : asking.under;
}

std::vector<BeatWord> GrantExchange::replies(Instant now) const {
  std::vector<BeatWord> replies;
  replies.reserve(settings_.members.size());
  const auto under = known_directory();
  const bool may_grant = lease_.ready() && !board_.lock().conflict && domain_lock_.quiet();
  for (HostId host : settings_.members) {
    if (host == settings_.self) continue;
    BeatWord reply;
    reply.to = host;
    reply.knows = evidence_.of(host).incarnation().number;
    if (may_grant && !peer_has_verdict(evidence_, board_, host))
      outage_.say(reply, host, under, now);
    replies.push_back(reply);
  }
  return replies;
}

std::vector<HostId> GrantExchange::dead_proposers() const {
  auto dead = proposers_with_verdict();
  if (dead.size() > kMaxUnasked) dead.resize(kMaxUnasked);
  return dead;
}

std::vector<HostId> GrantExchange::proposers_with_verdict() const {
  std::vector<HostId> dead;
  if (!settings_.ride_out) return dead;
  for (const auto& one : board_.lock().value.directory)
    if (one.host != settings_.self && evidence_.has(one.host) &&
        peer_has_verdict(evidence_, board_, one.host))
      dead.push_back(one.host);
  return dead;
}

DirectoryWord GrantExchange::known_directory() const {
  const auto& lock = board_.lock();
  if (lock.version == LockVersion{}) return {};
  return {lock.version, directory_digest(lock.value.directory)};
}

Outage::Asking GrantExchange::whom_to_ask() const {
  Outage::Asking asking;
  const auto& lock = board_.lock();
  if (!outage_.asks() || lock.conflict || !domain_lock_.quiet() || lease_.has_verdict())
    return asking;
  asking.under = known_directory();
  // A verdict may have been read before the ballot that made its author the owner. It may name a
  // host that has changed the directory since and will not answer; that host is asked all the same.
  if (board_.newest_decision().version <= lock.version) asking.unasked = dead_proposers();
  const auto& dead = asking.unasked;
  for (const auto& one : lock.value.directory)
    if (one.host != settings_.self && std::ranges::find(dead, one.host) == dead.end())
      asking.asked.push_back(one.host);
  return asking;
}

// Before an outage: hosts of the directory that would be asked, and cannot grant.
void GrantExchange::add_ride_out_problems(std::vector<Problem>& list) const {
  if (!settings_.ride_out || !lease_.ready()) return;
  const auto cost = "an outage of the state volume longer than " +
                    wardom::to_text(settings_.timing.feed_window * 3 / 4) +
                    " kills all protected guests and resets their hosts";
  if (const auto dead = proposers_with_verdict().size(); dead > kMaxUnasked)
    list.push_back({std::to_string(dead) + " hosts are dead, and ride-out works with at most " +
                        std::to_string(kMaxUnasked) + ": " + cost,
                    "state volume",
                    "start at least " + std::to_string(dead - kMaxUnasked) +
                        " of them again, or remove as many from wardom.toml",
                    false, Scope::domain});
  for (const auto& one : board_.lock().value.directory) {
    const auto* member = evidence_.find(one.host);
    if (member == nullptr)
      list.push_back(
          {"is no longer a member, but still in the lock's directory, and cannot grant: " + cost,
           host_text(one.host),
           "if this stays once all hosts have the same wardom.toml, name it there in this domain "
           "again: a member that is `dead` need not grant",
           true, Scope::viewpoint});
    // The first directory has all configured hosts.
    else if (member->disk.empty_issued && member->incarnation().is_none())
      list.push_back({"has never started, and cannot grant: " + cost, host_text(one.host),
                      "start Wardom there, or remove it from wardom.toml until it is installed",
                      true, Scope::viewpoint});
  }
}

void GrantExchange::add_problems(std::vector<Problem>& list, Instant now) const {
  add_ride_out_problems(list);
  if (const auto since = outage_.riding_since())
    list.push_back({"the state volume is away for every host: the domain has lived on grants for " +
                        std::to_string(whole_ms(now - *since) / 1000) +
                        " s; guests run on, nothing is started or decided",
                    "state volume",
                    "bring the volume's store back; until then a host that loses its links, its "
                    "wardomd or its wardom-keeper is reset",
                    false, Scope::domain});
  if (!outage_.asks()) return;
  const auto where = host_text(settings_.self);
  const auto asking = whom_to_ask();
  const auto missing = outage_.missing(asking, now);
  if (asking.under.version == LockVersion{})
    list.push_back(
        {"heartbeats are not written, and this host cannot ask the others to live on: "
         "it does not know for certain who owns the domain lock",
         where, "look at this host's path to the state volume: it is reset soon"});
  else if (!missing.empty())
    list.push_back(
        {"heartbeats are not written, and no grant to live on comes from " + hosts_text(missing),
         where,
         "look at this host's path to the state volume, and at its links: it is reset "
         "soon. A host that can use the volume grants nothing"});
}

}  // namespace wardom::core
