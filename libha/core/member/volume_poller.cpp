#include "libha/core/member/volume_poller.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "libha/core/member/peers.hpp"

namespace wardom::core {
namespace {

// So many reads in a row may leave a cell in doubt, since its newest write was under way. After
// that there is a pause between reads.
constexpr int kDoubtfulReads = 3;
// How often the decider and its backup read one decision cell, each in turn, without any other
// cause: a block that has gone bad at rest is reported before it is needed.
constexpr Duration kScrubInterval = std::chrono::seconds{4};

// At the slow pace, reads have failed once the newest is older than this.
Duration seldom_read_limit(const Timing& timing) {
  return seldom_read_interval(timing) + volume_patience(timing);
}

}  // namespace

void VolumePoller::abandon_reads() {
  slot_read_.reset();
  record_read_.reset();
  whole_reads_due_ = std::max(whole_reads_due_, 1);
}

std::optional<Instant> VolumePoller::slot_read_issued(Ticket ticket) const {
  if (!slot_read_ || slot_read_->ticket != ticket) return std::nullopt;
  return slot_read_->issued;
}

std::optional<Instant> VolumePoller::record_read_issued(Ticket ticket) const {
  if (!record_read_ || record_read_->ticket != ticket) return std::nullopt;
  return record_read_->issued;
}

bool VolumePoller::on_slots(const CellsRead& read, bool delayed, Instant now) {
  const Instant issued = slot_read_->issued;
  slot_read_.reset();
  bool any_readable = false;
  bool notable = false;
  for (const auto& cell : read.cells) {
    any_readable = any_readable || cell.health != CellHealth::unreadable;
    const auto news = evidence_.on_slot(cell, issued, now);
    notable = notable || is_notable(cell, news, now);
  }
  evidence_.on_former_slots(read.cells);
  std::map<HostId, Incarnation> on_other_copy;
  for (HostId host : evidence_.members())
    if (const auto& member = evidence_.of(host); member.announced.go_elsewhere())
      on_other_copy[host] = member.incarnation();
  notable = board_.set_on_other_copy(std::move(on_other_copy)) || notable;
  slots_readable_ = any_readable;
  if (!any_readable) return notable;
  slots_read_at_ = delayed ? issued : now;
  whole_reads_due_ = std::max(whole_reads_due_ - 1, 0);
  if (whole_reads_due_ > 0 && board_.is_large() && !scope_.whole())
    next_slot_read_ = now + 2 * timing_.disk_interval;
  return notable;
}

// Every read shows one more heartbeat of a host that is heard, and none of a host that is dead.
bool VolumePoller::is_notable(const CellSeen& slot, SlotNews news, Instant now) const {
  const HostId host{static_cast<std::uint16_t>(slot.cell.index)};
  if (!evidence_.has(host)) return false;
  if (news == SlotNews::changed) return true;
  const bool heard = host == evidence_.self() || evidence_.of(host).heard(now, timing_);
  if (news == SlotNews::grew) return !heard;
  return heard || !peer_has_verdict(evidence_, board_, host);
}

void VolumePoller::store_records(const CellsRead& read, Instant issued) {
  for (const auto& cell : read.cells) {
    board_.on_read(cell, issued);
    if (cell.cell.region != Region::decision) continue;
    const HostId host{static_cast<std::uint16_t>(cell.cell.index)};
    for (const auto& liar : board_.decision(host).record.lying_bmcs) evidence_.on_lying_bmc(liar);
  }
  evidence_.set_observed_bmcs(board_.decision(board_.newest_decision().host).record.observed_bmcs);
}

void VolumePoller::on_records_read(Instant now) {
  record_read_.reset();
  if (cut_short_) return;  // the cells that are left may end the doubt
  doubtful_reads_ = board_.unknown_cell().empty() ? 0 : doubtful_reads_ + 1;
  if (doubtful_reads_ >= kDoubtfulReads) next_record_read_ = now + timing_.disk_interval;
}

// The decider and its backup always watch the slots, that is, read them at every disk interval.
// The others do so only while a member is silent, nobody decides, or the caller needs it. Otherwise
// beats say all that slots do, and reads by every host would load the volume for nothing.
void VolumePoller::set_pace(const LockView& lock, bool busy, Instant now) {
  const bool watch = lock.mine || lock.backup || lock.decider == kNoHost || busy ||
                     any_peer_silent(evidence_, board_, now);
  if (watch && !watching_since_) {
    watching_since_ = now;
    next_slot_read_ = std::min(next_slot_read_, now);
  } else if (!watch) {
    watching_since_.reset();
  }
  scope_.update(lock, watch);
  if (!scope_.whole()) {
    whole_since_.reset();
  } else if (!whole_since_) {
    whole_since_ = next_slot_sweep_ = now;
    next_slot_read_ = std::min(next_slot_read_, now);
  }
  // A share that was lost with its read comes again in the next sweep.
  if (board_.is_large() && (!whole_since_ || now - *whole_since_ <= disk_silent_after(timing_)))
    return evidence_.set_read_horizon(3 * sweep_time(), true);
  // What was read at the slow pace is not stale before the fast one has had its time.
  const bool settled = watching_since_ && now - *watching_since_ > disk_silent_after(timing_);
  evidence_.set_read_horizon(settled ? disk_silent_after(timing_) : seldom_read_limit(timing_));
}

Duration VolumePoller::sweep_time() const {
  return static_cast<std::int64_t>(scope_.sweep_rounds()) * seldom_read_interval(timing_);
}

bool VolumePoller::decision_due(HostId host, Instant now) const {
  const bool unheard = host != evidence_.self() && !evidence_.of(host).heard(now, timing_);
  return (unheard && !peer_has_verdict(evidence_, board_, host)) ||
         board_.decision(host).in_doubt();
}

// The last write of a host lands up to L_late after its end.
bool VolumePoller::table_due(HostId host, Instant now) const {
  const auto& member = evidence_.of(host);
  const auto& table = board_.table(host);
  if (table.in_doubt()) return true;
  if (host == evidence_.self() || member.heard(now, timing_) || !member.disk.slot) return false;
  const auto& silence = member.disk.silence;
  const auto late = lease_.joined().late_writes;
  return !silence.lasted(late + 2 * kRereadInterval) || table.read_issued < *silence.since + late;
}

// A host that is heard announces every acknowledged write of its cells with each beat. One that is
// not may take and give up guests meanwhile.
void VolumePoller::request_unannounced(const LockView& lock, Sequence own_decision, Instant now) {
  if (now < next_reread_) return;
  next_reread_ = now + kRereadInterval;
  const auto& members = evidence_.members();
  if (own_decision > board_.decision(evidence_.self()).sequence)
    board_.want_decision(evidence_.self());
  auto due = members;
  std::erase_if(due,
                [&](HostId host) { return !decision_due(host, now) && !table_due(host, now); });
  for (HostId host : scope_.whole() ? due : scope_.some_records(due)) {
    if (decision_due(host, now)) board_.want_decision(host);
    if (table_due(host, now)) board_.want_table(host);
  }
  for (HostId host : board_.proposers()) {
    if (evidence_.has(host)) continue;  // only the beats of members are accepted
    board_.want_decision(host);
    board_.want_table(host);
  }
  for (HostId host : board_.archives())
    if (board_.table(host).in_doubt()) board_.want_table(host);
  if (now < next_scrub_ || !(lock.mine || lock.backup)) return;
  next_scrub_ = now + kScrubInterval;
  board_.want_decision(members[scrubs_++ % members.size()]);
}

// While all hosts are heard, beats announce a new owner of the lock, since it writes a decision at
// once. While the owner is not heard, another host may take the lock at any moment.
void VolumePoller::request_ballots(const LockView& lock, Instant now) {
  const auto* decider = evidence_.find(lock.decider);
  const bool settled =
      lock.decider == evidence_.self() ||
      (decider != nullptr && decider->heard(now, timing_) && !decider->beats.newest->leaving);
  if (!settled) next_ballot_read_ = std::min(next_ballot_read_, now + timing_.disk_interval);
  if (!lease_.ready() || now < next_ballot_read_) return;
  // Ballots are read before tables, and those of a large domain fill a read by themselves.
  if (cut_short_) {
    next_ballot_read_ = now + timing_.beat_interval;
    return;
  }
  next_ballot_read_ =
      now + (any_peer_silent(evidence_, board_, now) ? kRereadInterval : timing_.feed_window);
  if (scope_.whole()) return board_.want_ballots();
  want_some_ballots(now);
}

// Members that are heard announce their ballots.
void VolumePoller::want_some_ballots(Instant now) {
  const auto want = [&](HostId host) { board_.want(board_.ballot_cell(host)); };
  std::vector<HostId> due;
  for (HostId host : board_.proposers()) {
    const auto* member = evidence_.find(host);
    if (member == nullptr || board_.ballot(host).in_doubt() ||
        (host != evidence_.self() && !member->heard(now, timing_) &&
         !peer_has_verdict(evidence_, board_, host)))
      due.push_back(host);
  }
  if (!due.empty()) next_ballot_read_ = std::min(next_ballot_read_, now + kRereadInterval);
  std::ranges::for_each(scope_.some_ballots(std::move(due)), want);
  if (now < next_ballot_sweep_) return;
  next_ballot_sweep_ = now + timing_.feed_window;
  std::ranges::for_each(scope_.sweep_ballots(), want);
}

// It is not heard, its beats are of another life than its slot, or they tell of trouble.
bool VolumePoller::slot_may_tell_more(HostId host, Instant now) const {
  if (host == evidence_.self()) return false;
  const auto& member = evidence_.of(host);
  if (!member.heard(now, timing_)) return true;  // one that is dead may boot behind a split
  const auto& beat = *member.beats.newest;
  return !beat.volume_ok || !member.disk.grew || beat.incarnation != member.disk.incarnation ||
         beat.epoch != member.disk.slot->daemon_epoch;
}

std::vector<HostId> VolumePoller::members_with_news(Instant now) const {
  auto hosts = evidence_.members();
  std::erase_if(hosts, [&](HostId host) { return !slot_may_tell_more(host, now); });
  return hosts;
}

// A sweep and the members with news are read apart: the cells between them would be read too.
std::vector<HostId> VolumePoller::slots_due(Instant now) {
  if (!board_.is_large()) return board_.proposers();
  if (whole_reads_due_ == 0 && now - *slots_read_at_ > sweep_time()) whole_reads_due_ = 1;
  const bool sweeps = now >= next_slot_sweep_;
  if (sweeps)
    next_slot_sweep_ =
        now + (scope_.whole() ? timing_.disk_interval : seldom_read_interval(timing_));
  if (whole_reads_due_ > 0 || (sweeps && scope_.whole())) return board_.proposers();
  auto hosts = members_with_news(now);
  if (sweeps && !hosts.empty()) next_slot_read_ = now;
  hosts = sweeps ? scope_.sweep_slots() : scope_.some_slots(std::move(hosts));
  // The own slot shows that reads complete.
  if (!sweeps && (hosts.empty() || !slots_readable_)) hosts.push_back(evidence_.self());
  for (HostId host : board_.proposers())
    if (!evidence_.has(host)) hosts.push_back(host);  // each read replaces what is known of these
  return hosts;
}

void VolumePoller::read_slots(bool urgent, Turn& turn) {
  const Instant now = turn.now.at;
  if (slot_read_ && now - slot_read_->issued > volume_patience(timing_)) slot_read_.reset();
  if (urgent) next_slot_read_ = std::min(next_slot_read_, now + inquiry_interval(timing_));
  if (!lease_.ready() || slot_read_ || now < next_slot_read_) return;
  next_slot_read_ = now + (urgent            ? inquiry_interval(timing_)
                           : watching_since_ ? timing_.disk_interval
                                             : seldom_read_interval(timing_));
  slot_read_ = PendingRead{turn.ticket(), now};
  ReadCells read{slot_read_->ticket, {}};
  const auto hosts = slots_due(now);
  read.cells.reserve(hosts.size());
  for (HostId host : hosts) read.cells.push_back({Region::slot, host.value});
  turn.orders.reads.push_back(std::move(read));
}

void VolumePoller::read_records(Turn& turn) {
  const Instant now = turn.now.at;
  if (record_read_ && now - record_read_->issued > volume_patience(timing_)) {
    record_read_.reset();
    ++doubtful_reads_;
    for (const Cell& cell : records_asked_) board_.want(cell);
  }
  if (lease_.volume_may_be_old(now)) next_record_read_ = now + timing_.beat_interval;
  if (!lease_.ready() || record_read_ || now < next_record_read_) return;
  auto cells = board_.take_wanted();
  cut_short_ = board_.wants();
  if (cells.empty()) return;
  record_read_ = PendingRead{turn.ticket(), now};
  records_asked_ = cells;
  turn.orders.reads.push_back({record_read_->ticket, std::move(cells)});
}

bool VolumePoller::reads_ok(Instant now) const {
  const auto limit = watching_since_ ? disk_silent_after(timing_) : seldom_read_limit(timing_);
  return lease_.ready() && slots_read_at_ && now - *slots_read_at_ <= limit;
}

bool VolumePoller::doubt_may_pass() const {
  return (record_read_ || board_.wants()) && doubtful_reads_ < kDoubtfulReads;
}

bool VolumePoller::catching_up(Instant now) const {
  return lease_.ready() && slots_read_at_ && watching_since_ && !reads_ok(now) &&
         now - *watching_since_ <= disk_silent_after(timing_);
}

bool VolumePoller::has_failed(Instant now) const {
  const bool pace_changed = catching_up(now) && now - *slots_read_at_ <= seldom_read_limit(timing_);
  return now >= lease_.act_until() || !(reads_ok(now) || pace_changed);
}

bool VolumePoller::may_act(Instant now) const { return now < lease_.act_until() && reads_ok(now); }

bool VolumePoller::may_time(Instant now) const {
  const auto interval = watching_since_ ? Duration::zero() : seldom_read_interval(timing_);
  return now < lease_.act_until() && slots_read_at_ &&
         now - *slots_read_at_ <= interval + volume_patience(timing_);
}

Instant VolumePoller::next_deadline() const {
  if (!lease_.ready()) return next_reread_;
  auto next = std::min(next_reread_, next_ballot_read_);
  if (!slot_read_) next = std::min(next, next_slot_read_);
  if (!record_read_ && board_.wants()) next = std::min(next, next_record_read_);
  return next;
}

}  // namespace wardom::core
