#include "libha/core/lock/quorum_vote.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/digest.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/lease/vote_statement.hpp"

namespace wardom::core {
namespace {

// A vote that corosync did not take is given again after this, unless a new ring comes first.
constexpr Duration kVoteAgain = std::chrono::milliseconds{200};
// A read of the ballots that left a doubt is repeated after this.
constexpr Duration kReadAgain = std::chrono::milliseconds{200};

static_assert(counted_by_two_clocks(kDeviceTimeoutMax * 3 / 2 + kSyncTimeoutMax) <= kLongestVote);

std::string ring_text(const RingId& ring) {
  return "ring " + std::to_string(ring.node) + "." + std::to_string(ring.sequence);
}

bool within(Duration value, Duration least, Duration most) {
  return value >= least && value <= most;
}

std::uint64_t digest_of(const DeviceSet& device) {
  Digest digest;
  digest.word(static_cast<std::uint64_t>(device.timeout.count()));
  digest.word(static_cast<std::uint64_t>(device.sync_timeout.count()));
  digest.word(device.votes ? std::uint64_t{*device.votes} + 1 : 0);
  digest.word(device.wait_for_all ? 1 : 0);
  for (HostId node : device.nodes) digest.word(node.value);
  return std::max<std::uint64_t>(digest.value(), 1);
}

}  // namespace

std::string QuorumVote::Reason::text() const {
  if (!lock) return fixed + made;
  return version_text(lock->version) + " of the domain lock is of " + host_text(lock->host) +
         ", which " + fixed;
}

bool QuorumVote::Ring::has(HostId host) const {
  return std::find(formed.nodes.begin(), formed.nodes.end(), host) != formed.nodes.end();
}

// A registration of the same device goes on where it was: only its times may be others.
void QuorumVote::on_device(const DeviceSet& device) {
  declaration_.on_device(vote_lasts(device, timing_));
  device_ = device;
  device_digest_ = digest_of(device);
}

void QuorumVote::on_device_lost(const DeviceLost& lost, Turn& turn) {
  device_.reset();
  device_digest_ = 0;
  ring_.reset();
  lost_ = lost.reason;
  declaration_.on_device_lost(lost.forgotten);
  tell(false, lost_, turn);
}

void QuorumVote::on_ring(const RingFormed& formed, Instant now) {
  if (ring_ && ring_->formed.ring == formed.ring) return;
  ring_ = Ring{formed, now, std::nullopt, {}, {}, false, {}};
  next_poll_ = now;
  asked_.reset();
}

void QuorumVote::on_taken(const VoteTaken& taken, Instant now) {
  if (ring_ && ring_->cast && taken.ticket == ring_->ticket) {
    ring_->took = taken.taken;
    ring_->untaken = taken.error;
  }
  if (!taken.taken) {
    next_poll_ = std::min(next_poll_, now + kVoteAgain);
    return;
  }
  declaration_.on_taken(taken.ticket);
}

bool QuorumVote::read_since(Instant since) const {
  const auto issued = board_.ballots_read_issued();
  return issued && *issued >= since;
}

// Why the device is not served as it is set up; empty: it is.
std::string QuorumVote::refusal() const {
  if (!within(device_->timeout, kDeviceTimeoutMin, kDeviceTimeoutMax))
    return "quorum.device.timeout is " + wardom::to_text(device_->timeout) + "; give from " +
           wardom::to_text(kDeviceTimeoutMin) + " to " + wardom::to_text(kDeviceTimeoutMax) +
           " in corosync.conf";
  if (!within(device_->sync_timeout, kSyncTimeoutMin, kSyncTimeoutMax))
    return "quorum.device.sync_timeout is " + wardom::to_text(device_->sync_timeout) +
           "; give from " + wardom::to_text(kSyncTimeoutMin) + " to " +
           wardom::to_text(kSyncTimeoutMax) + " in corosync.conf";
  // With fewer votes a majority is quorate without the lock's owner.
  if (device_->votes && *device_->votes + 1 != device_->nodes.size())
    return "quorum.device.votes is " + std::to_string(*device_->votes) +
           "; take it out of corosync.conf, and it is one less than there are nodes";
  // Another domain's owner would give the same vote to another ring.
  for (HostId node : device_->nodes)
    if (std::find(members_.begin(), members_.end(), node) == members_.end())
      return "corosync's node " + std::to_string(node.value) +
             " is no host of this domain; the quorum device serves one domain alone";
  return {};
}

// What the ballots say about the owner and this ring.
QuorumVote::Answer QuorumVote::about_owner(const VoteStanding& standing) const {
  const auto& word = board_.lock();
  const auto owner = word.value.owner.host;
  if (const auto doubt = board_.unknown_ballot(); !doubt.empty())
    return {Kind::unsure, doubt};
  if (word.version == LockVersion{})
    return {Kind::unsure, "nobody has owned the domain lock yet"};
  const Lead lock = board_.lead();
  if (word.released) return {Kind::unsure, {lock, "has given it up"}};
  if (standing.owner_gone)
    return {Kind::unsure, {lock, owner == self_ ? "cannot decide now" : "is gone"}};
  if (!ring_->has(owner)) return {Kind::no, {lock, "is outside this ring"}};
  return {Kind::yes, {lock, "is in this ring"}, true};
}

// When a read must have been issued to count for a vote now. One that was ordered for this poll may
// have taken long.
Instant QuorumVote::reads_from(Instant now) const {
  const Instant shortly = now - poll_interval(*device_);
  if (!asked_) return shortly;
  return std::min(shortly, std::max(*asked_, now - read_counts(*device_, timing_)));
}

QuorumVote::Answer QuorumVote::answer(const VoteStanding& standing, Instant now) const {
  if (leaving_) return {Kind::no, "wardomd stops here"};
  if (standing.condemned) return {Kind::no, "this host was pronounced dead"};
  if (auto why = refusal(); !why.empty()) return {Kind::no, std::move(why)};
  if (!standing.able)
    return {Kind::unsure, "this host cannot use the state volume now"};
  if (!read_since(ring_->told))
    return {Kind::unsure, "the ballots were not read in this ring yet", false, true};
  auto found = about_owner(standing);
  if (found.kind != Kind::yes) return found;
  const auto wait = [&](Reason why, bool reads) {
    return Answer{Kind::unsure, std::move(why), true, reads};
  };
  if (auto why = stale_.why_waiting(now); !why.empty()) return wait(std::move(why), false);
  const auto declared = declaration_.covers_since(stale_.version());
  if (!declared) return wait("this host's slot does not state yet that it casts", false);
  if (!read_since(std::max(*declared, reads_from(now))))
    return wait("the ballots have to be read anew", true);
  return found;
}

Instant QuorumVote::ask_again() const {
  if (!asked_) return {};
  return *asked_ + (read_since(*asked_) ? kReadAgain : volume_patience(timing_));
}

void QuorumVote::ask(Instant now) {
  if (now < ask_again()) return;
  asked_ = now;
  board_.want_ballots();
}

// Until then doubt leaves the vote as it is. corosync keeps the last one for `timeout`.
Instant QuorumVote::unsure_until() const {
  const auto most = device_->timeout * 3 / 4;
  if (ring_->cast) return *ring_->cast ? ring_->ordered + most : Instant{};
  return ring_->told + (ring_->formed.syncing ? kRingDecides : most);
}

void QuorumVote::vote(bool cast, const Reason& why, Turn& turn, std::vector<Vote>& votes) {
  const auto interval = poll_interval(*device_);
  Vote vote{turn.ticket(), ring_->formed.ring, cast, turn.now.at + interval};
  if (cast) {
    vote.until =
        std::min(*board_.ballots_read_issued(), turn.now.at) + read_counts(*device_, timing_);
    asked_.reset();
    declaration_.on_cast(vote.ticket, stale_.version(), vote_lasts(*device_, timing_), turn.now.at);
  } else {
    declaration_.on_not_cast(vote.ticket);
  }
  ring_->cast = cast;
  ring_->ordered = turn.now.at;
  ring_->ticket = vote.ticket;
  next_poll_ = turn.now.at + interval;
  votes.push_back(vote);
  tell(cast, why, turn);
}

void QuorumVote::tell(bool casts, const Reason& why, Turn& turn) {
  if (std::exchange(told_casts_, casts) == casts) return;
  const auto where = ring_ ? " in " + ring_text(ring_->formed.ring) : std::string{};
  turn.note({casts ? Severity::notice : Severity::warning, "quorum", self_, {}, {}, {},
             (casts ? "casts the quorum device's vote" : "casts the quorum device's vote no more") +
                 where + ": " + why.text(),
             {}});
}

std::vector<Vote> QuorumVote::tick(const VoteStanding& standing, Turn& turn) {
  const Instant now = turn.now.at;
  std::vector<Vote> votes;
  stale_.advance(board_.lock().version,
                 device_ ? std::optional(vote_lasts(*device_, timing_)) : std::nullopt, now);
  declaration_.expire(device_.has_value(), now);
  deadline_ = Instant::never();
  if (!device_ || !ring_) {
    why_ = device_ ? "corosync has told of no ring yet" : lost_;
    declaration_.update(false, stale_.version());
    return votes;
  }
  stale_.check(standing.others, ring_->formed.nodes, standing.cleared);
  auto found = answer(standing, now);
  declaration_.update(found.claims, stale_.version());
  const bool casting = ring_->cast.value_or(false);
  const bool due = !ring_->cast || now >= next_poll_;
  const bool wants = due || (found.reads && !casting);
  // In a large domain a new owner is learnt of as without the device (decision 0076).
  const bool asks = wants && found.kind != Kind::yes && standing.able &&
                    (found.reads || !board_.is_large() || !board_.ballots_known());
  if (asks) ask(now);
  switch (found.kind) {
    case Kind::yes:
      if (due || !casting) vote(true, found.why, turn, votes);
      break;
    case Kind::no:
      if (due || casting) vote(false, found.why, turn, votes);
      break;
    case Kind::unsure:
      if (due && now >= unsure_until()) vote(false, found.why, turn, votes);
      break;
  }
  why_ = std::move(found.why);
  deadline_ = next_poll_ > now ? next_poll_ : std::max(unsure_until(), now);
  if (asks) deadline_ = std::min(deadline_, ask_again());
  return votes;
}

QuorumVoteView QuorumVote::view() const {
  QuorumVoteView view;
  view.set_up = device_.has_value();
  const bool ordered = view.set_up && ring_ && ring_->cast.value_or(false);
  view.casts = ordered && ring_->took;
  view.refused = view.set_up && !refusal().empty();
  view.why = view.refused ? refusal() : why_.text();
  if (ordered && !ring_->took)
    view.why = ring_->untaken.empty() ? "corosync has not taken the vote yet"
                                      : "corosync did not take the vote: " + ring_->untaken;
  if (ring_) view.ring = ring_->formed.ring;
  if (ordered) view.version = declaration_.cast_under();
  return view;
}

std::vector<Problem> QuorumVote::problems() const {
  std::vector<Problem> list;
  if (!device_) return list;
  if (auto why = refusal(); !why.empty())
    list.push_back({"quorum-device-config"_problem, about(self_), {{"why", Phrase{why}}}});
  std::vector<HostId> missing;
  for (HostId host : members_)
    if (std::find(device_->nodes.begin(), device_->nodes.end(), host) == device_->nodes.end())
      missing.push_back(host);
  // Nobody is without quorum for that: such a host has the lock only where nobody else can.
  if (!missing.empty())
    list.push_back({"quorum-device-config/nodelist"_problem, about(self_), {{"others", missing}}});
  if (device_->wait_for_all)
    list.push_back({"quorum-device-config/wait-for-all"_problem, about(self_)});
  return list;
}

}  // namespace wardom::core
