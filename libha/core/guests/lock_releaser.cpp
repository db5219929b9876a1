#include "libha/core/guests/lock_releaser.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/fenceable.hpp"

namespace wardom::core {
namespace {

// No usual lease is longer, and the longer a host is silent, the likelier it runs without Wardom.
constexpr Duration kReleaseUsefulFor = std::chrono::minutes{2};

void note_release(const Verdict& verdict, Step step, std::string text, Turn& turn) {
  turn.note({step == Step::locks_kept ? Severity::warning : Severity::notice, "decider",
             verdict.host, GuestId{}, verdict.recovery, step, std::move(text)});
}

void note_kept(const Verdict& verdict, const std::string& server, const std::string& why,
               Turn& turn) {
  note_release(verdict, Step::locks_kept,
               "NFS server " + server + " may keep its locks until their lease ends: " + why, turn);
}

}  // namespace

void LockReleaser::on_table_loaded(Instant now) {
  releases_.clear();
  for (const auto& record : table_.content().lock_releases)
    if (record.host != table_.self())
      releases_.push_back({.record = record, .ends = now + counted_by_clock(kLockReleaseLife)});
}

void LockReleaser::tick(Turn& turn) {
  if (board_.level() < kFourthLevel) return;
  publish_clients();
  if (std::exchange(board_revision_, board_.revision()) != board_revision_) begin_due(turn.now.at);
  for (auto at = releases_.begin(); at != releases_.end();) {
    if (!advance(*at, turn)) {
      ++at;
      continue;
    }
    auto& records = table_.change().lock_releases;
    if (const auto record = std::ranges::find(records, at->record); record != records.end())
      records.erase(record);
    at = releases_.erase(at);
  }
}

void LockReleaser::publish_clients() {
  if (clients_ && *clients_ != table_.content().nfs_clients)
    table_.change().nfs_clients = *clients_;
}

void LockReleaser::begin_due(Instant now) {
  for (const auto& [host, verdict] : board_.verdicts()) {
    const auto boot = verdict.incarnation.number;
    if (std::exchange(considered_[host], boot) == boot || !is_due(verdict, now)) continue;
    const LockRelease record{host, table_.me().incarnation, table_.me().epoch};
    table_.change().lock_releases.push_back(record);
    releases_.push_back({record, verdict, Stage::recording, now, table_.revision()});
  }
}

// After `rebooted` the host has released them itself, and after `released` it lives. If an operator
// is wrong about a death, the locks are all that protects the guests' disks.
bool LockReleaser::is_due(const Verdict& verdict, Instant now) const {
  if (verdict.proof != Proof::power_off && verdict.proof != Proof::lease_expired) return false;
  if (board_.lead().host != table_.self() || verdict.version != board_.lead().version) return false;
  if (later_boot(evidence_, verdict.host, verdict.incarnation) != LaterBoot::none) return false;
  const auto* member = evidence_.find(verdict.host);
  const auto alive = member == nullptr ? std::nullopt : member->last_activity();
  return alive && now - *alive < kReleaseUsefulFor &&
         table_.content().lock_releases.size() < kMaxLockReleases / 2 &&
         !board_.table(verdict.host).record.nfs_clients.empty();
}

// true: it is over.
bool LockReleaser::advance(Release& release, Turn& turn) {
  const auto now = turn.now.at;
  if (release.stage == Stage::recording && table_.acknowledged() >= release.revision) {
    release.stage = Stage::checking;
    release.recorded = now;
    board_.want_table(release.record.host);
  }
  if (release.stage == Stage::checking &&
      board_.table(release.record.host).read_issued >= release.recorded)
    send(release, turn);
  return release.stage == Stage::sent && release.unanswered.empty() && now >= release.ends;
}

void LockReleaser::send(Release& release, Turn& turn) {
  const auto& verdict = release.verdict;
  release.stage = Stage::sent;
  const auto objected = objection(release, turn.now.at);
  for (const auto& client : board_.table(verdict.host).record.nfs_clients) {
    if (!objected.empty()) {
      note_kept(verdict, client.server, objected, turn);
    } else if (const HostId other = namesake(verdict.host, client); other != kNoHost) {
      note_kept(verdict, client.server, host_text(other) + " has the same NFS client name", turn);
    } else {
      const auto ticket = turn.ticket();
      release.unanswered[ticket] = client.server;
      turn.orders.lock_releases.push_back({ticket, client});
    }
  }
}

std::string LockReleaser::objection(const Release& release, Instant now) const {
  const HostId host = release.verdict.host;
  const auto& boot = release.verdict.incarnation;
  const auto& table = board_.table(host);
  if (table.in_doubt()) return "its table on the state volume cannot be read";
  const auto& member = evidence_.of(host);
  if (table.writer.number > boot.number || later_boot(evidence_, host, boot) != LaterBoot::none ||
      (member.boots && member.boots >= member.last_activity()))
    return "it has booted again, and then releases them itself";
  if (now - release.begun > kLockReleaseTimeout) return "the state volume was too slow";
  return {};
}

// By the owner string alone, since one server may have several addresses.
HostId LockReleaser::namesake(HostId host, const NfsClient& client) const {
  for (const HostId other : board_.proposers())
    if (other != host &&
        std::ranges::count(board_.table(other).record.nfs_clients, client.owner, &NfsClient::owner))
      return other;
  return kNoHost;
}

void LockReleaser::on_answer(const LocksReleased& answer, Turn& turn) {
  for (auto& release : releases_) {
    const auto asked = release.unanswered.extract(answer.ticket);
    if (asked.empty()) continue;
    const auto& server = asked.mapped();
    if (answer.outcome == ReleaseOutcome::unanswered)
      release.ends = turn.now.at + counted_by_clock(kLockReleaseLife);
    if (answer.outcome == ReleaseOutcome::released)
      note_release(release.verdict, Step::locks_released,
                   "NFS server " + server + " has dropped its locks", turn);
    else if (answer.outcome == ReleaseOutcome::no_client)
      note_kept(release.verdict, server, "it does not know its client name", turn);
    else
      note_kept(release.verdict, server, answer.error, turn);
  }
}

Instant LockReleaser::next_deadline() const {
  auto next = Instant::never();
  for (const auto& release : releases_)
    if (release.stage == Stage::sent && release.unanswered.empty())
      next = std::min(next, release.ends);
  return next;
}

void LockReleaser::add_problems(std::vector<Problem>& list) const {
  for (const auto& client : table_.content().nfs_clients)
    if (const HostId other = namesake(table_.self(), client); other != kNoHost)
      return list.push_back({"nfs-same-client"_problem,
                             about(table_.self()),
                             {{"other", other}, {"owner", client.owner}}});
}

}  // namespace wardom::core
