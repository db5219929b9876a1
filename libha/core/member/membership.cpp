#include "libha/core/member/membership.hpp"

#include <algorithm>
#include <string>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/decider/decider.hpp"
#include "libha/core/detect/outage.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/member/peers.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

constexpr const char* kOtherMembers =
    "its wardom.toml names other hosts or addresses than this host's";
constexpr const char* kOtherFile =
    "its wardom.toml is not the same file as this host's, though both name the same hosts";

// They would count again in the directory. An earlier release never removes them.
bool has_entries_to_remove(const MemberEvidence& member, const Board& board) {
  const auto& beat = member.beats.newest;
  return beat && beat->speaks.newest >= kFourthLevel &&
         std::ranges::any_of(board.table(member.host).record.guests, [&](const GuestEntry& entry) {
           return board.is_void(member.host, entry);
         });
}

}  // namespace

void Membership::on_beat(const Beat& beat, Turn& turn) {
  const auto* known = digests_.find(beat.from);
  const auto before = known == nullptr ? settings_.config_digest : *known;
  digests_[beat.from] = beat.config_digest;
  if (before == beat.config_digest) return;
  const bool other_members = has_other_members(beat.from);
  const char* text = other_members ? kOtherMembers
                     : has_other_file(beat.from)
                         ? kOtherFile
                         : "its wardom.toml is the same file as this host's";
  turn.note(
      host_note(other_members ? Severity::error : Severity::notice, "beats", beat.from, text));
}

bool Membership::has_other_file(HostId host) const {
  const auto* digest = digests_.find(host);
  return digest != nullptr && *digest != settings_.config_digest;
}

bool Membership::has_other_members(HostId host) const {
  const auto* digest = digests_.find(host);
  return digest != nullptr && !same_members(*digest, settings_.config_digest);
}

// The hosts that are not known to agree on the members.
std::vector<HostId> Membership::unconfirmed_hosts(Instant now) const {
  std::vector<HostId> hosts;
  for (HostId host : settings_.members) {
    if (host == settings_.self) continue;
    const bool heard = evidence_.of(host).heard(now, settings_.timing);
    // A silent host that is not in the directory owns nothing yet; it is added once it is heard.
    const bool silent =
        !heard && !peer_is_gone(evidence_, board_, host) && board_.in_directory(host);
    if (silent || (heard && has_other_members(host))) hosts.push_back(host);
  }
  return hosts;
}

// The hosts of the directory that this host's file no longer names.
std::vector<HostId> Membership::former_members() const {
  std::vector<HostId> hosts;
  for (const auto& one : board_.lock().value.directory)
    if (!evidence_.has(one.host)) hosts.push_back(one.host);
  return hosts;
}

std::vector<HostId> Membership::former_members_that_may_run() const {
  auto hosts = former_members();
  std::erase_if(hosts, [&](HostId host) { return former_member_is_gone(evidence_, board_, host); });
  return hosts;
}

// A former member stays until its retirement is recorded. If it cannot retire, it stays while its
// table has the newest record of some guest.
bool Membership::is_needed(HostId former) const {
  const auto due = due_retirement(evidence_, board_, former);
  if (!due) return board_.has_last_word(former);
  const auto* leading = board_.leading_decision();
  return leading == nullptr || !std::ranges::contains(leading->retirements, *due);
}

std::vector<Proposer> Membership::wanted_directory(const Decider& decider, Instant now) const {
  if (!unconfirmed_hosts(now).empty() || !asked_by_all(evidence_, board_)) return {};
  // The records of a host that is dropped must have been read first: nobody reads them later.
  if (!decider.knows_all(board_.lock().version)) return {};
  const auto& present = board_.lock().value.directory;
  std::vector<Proposer> wanted;
  wanted.reserve(settings_.members.size());
  for (const auto& one : present)
    if (evidence_.has(one.host) || decider.awaits_claims_of(one.host) || is_needed(one.host))
      wanted.push_back(one);
  // New members get the room that is left: a ballot with a larger directory cannot be written.
  for (HostId host : settings_.members)
    if (!board_.in_directory(host) && wanted.size() < kMaxProposers &&
        (host == settings_.self || evidence_.of(host).heard(now, settings_.timing)) &&
        !has_entries_to_remove(evidence_.of(host), board_))
      wanted.push_back({host, false, 1});
  std::ranges::sort(wanted, {}, &Proposer::host);
  return wanted;
}

void Membership::add_file_problems(std::vector<Problem>& list) const {
  for (HostId host : settings_.members)
    if (has_other_file(host))
      list.push_back(
          {has_other_members(host) ? "config-differs/members"_problem : "config-differs"_problem,
           about(host)});
}

void Membership::add_directory_problems(std::vector<Problem>& list, Instant now) const {
  const auto& lock = board_.lock();
  if (lock.version == LockVersion{}) return;
  const auto unconfirmed = unconfirmed_hosts(now);
  for (HostId host : settings_.members) {
    if (board_.in_directory(host)) continue;
    const bool heard = host == settings_.self || evidence_.of(host).heard(now, settings_.timing);
    if (!heard)
      list.push_back({"host-not-admitted"_problem, about(host)});
    else if (!unconfirmed.empty())
      list.push_back(
          {"host-not-admitted/unconfirmed"_problem, about(host), {{"others", unconfirmed}}});
    else if (lock.value.directory.size() >= kMaxProposers)
      list.push_back({"host-not-admitted/full"_problem,
                      about(host),
                      {{"most", kMaxProposers}, {"others", former_members()}}});
    else if (const auto former = former_members_that_may_run();
             !former.empty() && board_.verdicts().contains(lock.value.owner.host))  // asked_by_all
      list.push_back({"host-not-admitted/removed"_problem, about(host), {{"others", former}}});
  }
  for (const auto& one : lock.value.directory) {
    if (evidence_.has(one.host)) continue;
    std::string names;
    for (const auto& entry : board_.table(one.host).record.guests)
      if (is_active(entry.phase) && !holder_is_dead(board_, {one.host, &entry}))
        names += (names.empty() ? "" : ", ") + entry.name;
    if (!names.empty())
      list.push_back({"removed-host-owns-guests"_problem, about(one.host), {{"names", names}}});
  }
}

}  // namespace wardom::core
