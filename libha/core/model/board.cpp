#include "libha/core/model/board.hpp"

#include <algorithm>
#include <limits>
#include <tuple>

#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/replicas.hpp"
#include "libha/core/model/unrecorded.hpp"

namespace wardom::core {

const char* to_text(GuestPhase phase) {
  switch (phase) {
    case GuestPhase::assigned: return "assigned";
    case GuestPhase::claimed: return "claimed";
    case GuestPhase::starting: return "starting";
    case GuestPhase::holding: return "holding";
    case GuestPhase::yielded: return "yielded";
    case GuestPhase::refused: return "refused";
    case GuestPhase::claimed_incoming: return "incoming";
  }
  return "?";
}

namespace {

template <class Rank>
const Claim* highest(const std::vector<Claim>& claims, Rank rank) {
  const Claim* best = nullptr;
  for (const auto& claim : claims)
    if (best == nullptr || rank(claim) > rank(*best)) best = &claim;
  return best;
}

}  // namespace

const Claim* GuestFacts::newest() const {
  return highest(claims, [this](const Claim& claim) {
    const auto phase = claim.entry->phase;
    const bool elsewhere =
        never_held(*claim.entry) ||
        (phase == GuestPhase::claimed_incoming && comes_from(claim) != nullptr);
    return std::tuple(!elsewhere, recorded_by(*claim.entry), is_active(phase),
                      !is_tombstone(*claim.entry));
  });
}

const Claim* GuestFacts::record() const {
  return highest(claims, [this](const Claim& claim) {
    const auto& entry = *claim.entry;
    const bool comes = entry.phase == GuestPhase::claimed_incoming && comes_from(claim) != nullptr;
    return std::tuple(comes ? Generation{} : had_by(entry), !is_tombstone(entry), entry.generation);
  });
}

const Claim* GuestFacts::comes_from(const Claim& incoming) const {
  const auto& way = incoming.entry->hand_over;
  for (const auto& claim : claims)
    if (way && claim.host == way->other &&
        (claim.entry->generation == way->generation ||
         claim.entry->held_before == way->generation ||
         (is_tombstone(*claim.entry) && recorded_by(*claim.entry) > way->generation)))
      return &claim;
  return nullptr;
}

Board::Board(std::vector<HostId> members) : members_(std::move(members)) {
  find_proposers();
  wanted_.clear();  // not before the volume can be read
}

void Board::want_words() {
  for (HostId host : proposers()) want_decision(host);
  want_ballots();
}

void Board::want_all() {
  for (HostId host : recorders_) want_table(host);
  for (HostId host : sources_) want_table(host);
  want_words();
}

bool Board::has_last_word(HostId host) const {
  const auto& kept = table(host);
  if (kept.in_doubt()) return true;
  // It has the only trace here of a guest that another domain has taken over.
  const auto last = newest_decision();
  for (const auto& ceded : decision(last.host).record.ceded)
    for (const auto& entry : kept.record.guests)
      if (entry.guest == ceded.guest && !is_void(host, entry)) return true;
  const auto& all = guests();
  return std::any_of(all.begin(), all.end(), [&](const auto& one) {
    const auto& claims = one.second.claims;
    return std::any_of(claims.begin(), claims.end(), [&](const Claim& claim) {
      return claim.host == host && (claim.entry->generation == one.second.top ||
                                    one.second.newest()->host == host ||
                                    one.second.record()->host == host);
    });
  });
}

bool Board::has(HostId host) const {
  return std::find(members_.begin(), members_.end(), host) != members_.end();
}

bool Board::in_directory(HostId host) const {
  const auto& directory = lock_.value.directory;
  return std::any_of(directory.begin(), directory.end(),
                     [&](const Proposer& one) { return one.host == host; });
}

const Kept<Decision>& Board::decision(HostId host) const {
  static const Kept<Decision> never_read;
  const auto* kept = decisions_.find(host);
  return kept == nullptr ? never_read : *kept;
}

const Kept<HostTable>& Board::table(HostId host) const {
  static const Kept<HostTable> never_read;
  const auto* kept = tables_.find(host);
  return kept == nullptr ? never_read : *kept;
}

void Board::want_ballots() {
  for (HostId host : proposers()) wanted_.insert(ballot_cell(host));
}

std::vector<Cell> Board::take_wanted() {
  std::vector<Cell> cells;
  if (wanted_.empty()) return cells;
  cells.reserve(std::min(wanted_.size(), kReadAtMost));
  for (const Region region : {Region::decision, Region::ballot, Region::table})
    for (auto at = wanted_.lower_bound({region, 0});
         at != wanted_.end() && at->region == region && cells.size() < kReadAtMost;
         at = wanted_.erase(at))
      cells.push_back(*at);
  return cells;
}

const Kept<Ballot>& Board::ballot(HostId host) const {
  static const Kept<Ballot> never_read;
  const auto* kept = ballots_.find(host);
  return kept == nullptr ? never_read : *kept;
}

void Board::find_proposers() {
  std::set<HostId> hosts(members_.begin(), members_.end());
  for (const auto& one : lock_.value.directory) hosts.insert(one.host);
  proposers_.assign(hosts.begin(), hosts.end());
  find_recorders();
  for (HostId host : proposers_) {
    ballots_[host];
    if (decisions_.contains(host)) continue;
    decisions_[host];
    tables_[host];
    want_decision(host);
    want_table(host);
    wanted_.insert(ballot_cell(host));
  }
}

void Board::find_recorders() {
  recorders_ = archives_;
  recorders_.insert(proposers_.begin(), proposers_.end());
}

// Nothing is known of them that the next decider will not say again.
void Board::find_sources() {
  const auto* leading = leading_decision();
  if (leading == nullptr) return;
  std::set<HostId> sources;
  for (const auto& takeover : leading->takeovers)
    for (const auto& taken : takeover.guests)
      if (takeover.stands && !taken.here && !decisions_.contains(taken.from) &&
          !archives_.contains(taken.from))
        sources.insert(taken.from);
  for (const auto& bid : leading->bids)
    if (bid.is_live() && !decisions_.contains(bid.from) && !archives_.contains(bid.from))
      sources.insert(bid.from);
  // What was read for a bid is older than the source's yield.
  for (HostId host : sources)
    for (const auto& entry : table(host).record.guests)
      if (entry.hand_over && has(entry.hand_over->other) && !entry.hand_over->done)
        want_table(host);
  if (sources == sources_) return;
  for (HostId host : sources_)
    if (!sources.contains(host) && !decisions_.contains(host) && !archives_.contains(host))
      tables_.erase(host);
  for (HostId host : sources) {
    if (!tables_.contains(host)) want_table(host);
    tables_[host];
  }
  sources_ = std::move(sources);
}

void Board::lock_changed() {
  lock_ = find_lock();
  find_proposers();
  find_sources();
  ++revision_;
}

namespace {

template <class Record>
bool same_write(const Kept<Record>& kept, const CellSeen& cell) {
  return kept.health == cell.health && kept.writer == cell.incarnation &&
         kept.sequence == cell.sequence;
}

// true: what stands there has changed.
template <class Record>
bool keep(Kept<Record>& kept, const CellSeen& cell, Instant issued) {
  const bool same = same_write(kept, cell);
  if (kept.read_issued && issued < *kept.read_issued) return false;  // a newer read has come before
  kept.read_issued = issued;
  kept.health = cell.health;
  kept.error = cell.error;
  kept.level = cell.level;
  if (cell.health == CellHealth::empty) {
    const bool first = !same || kept.sequence != Sequence{};
    kept.record = {};
    kept.sequence = {};
    return first;
  }
  if (cell.health != CellHealth::valid) return true;  // the last known stays
  if (same) return false;
  const auto* record = std::get_if<Record>(&cell.content);
  if (record == nullptr) {
    kept.health = CellHealth::damaged;
    kept.error = "it was read without its content";
    return true;
  }
  // A later boot that began on a rolled-back volume cannot make up for what was lost.
  if (cell.sequence < kept.sequence && cell.incarnation.number > kept.writer.number) {
    kept.promised = {};
  } else if (cell.sequence < kept.sequence) {  // sequences never fall: the newer one cannot be read
    kept.health = CellHealth::damaged;
    kept.error = "an older write is read than was read before";
    return true;
  }
  kept.record = *record;
  kept.writer = cell.incarnation;
  kept.sequence = cell.sequence;
  return true;
}

}  // namespace

// A valid extent that was read before a torn one was seen may be stale. It counts only once it was
// read again, unchanged, after that.
bool Board::keep_ballot(HostId host, const CellSeen& cell, Instant issued) {
  auto& kept = ballots_[host];
  if (host == own_.host && issued < own_.written) return false;
  if (kept.read_issued && issued < *kept.read_issued) return false;  // a newer read has come before
  const auto half = half_read_.find(host);
  if (!cell.twin_damaged || cell.health != CellHealth::valid) {
    if (half != half_read_.end()) half_read_.erase(half);
    if (cell.health != CellHealth::empty || kept.sequence == Sequence{})
      return keep(kept, cell, issued);
    kept.read_issued = issued;
    kept.health = CellHealth::damaged;
    kept.error = "it is empty, and was written before";
    return true;
  }
  const bool again = half != half_read_.end() && half->second == cell.sequence;
  half_read_[host] = cell.sequence;
  if (again) return keep(kept, cell, issued);
  kept.read_issued = issued;
  kept.health = CellHealth::damaged;
  kept.error = "its other extent cannot be judged; it is read again";
  return true;
}

LockWord Board::find_lock() const {
  LockWord word;
  for (const auto& [host, kept] : ballots_) {
    const auto& said = kept.record;
    if (said.decided > word.version) word = {said.decided, said.value, said.released, false};
    if (said.decided != word.version) continue;
    word.released = word.released || said.released;
    word.conflict = word.conflict || said.value != word.value;
  }
  const auto gave = given_up_.find(word.value.owner.host);
  if (gave != given_up_.end() && gave->second.first == word.value.owner &&
      gave->second.second >= word.version)
    word.released = true;
  return word;
}

void Board::wrote_ballot(HostId self, const Ballot& ballot, Sequence sequence, Instant now) {
  auto& kept = ballots_[self];
  kept.record = ballot;
  kept.sequence = std::max(kept.sequence, sequence);
  kept.health = CellHealth::valid;
  kept.error.clear();
  half_read_.erase(self);
  own_ = {self, now};
  lock_changed();
}

// A volume that was moved to one with more room has them elsewhere: where they were, others are.
void Board::set_ballot_base(std::uint32_t base) {
  if (base != ballot_base_)
    std::erase_if(wanted_, [](const Cell& cell) { return cell.region == Region::ballot; });
  ballot_base_ = base;
}

// Not of another domain's table: a decision in the same read may have that one forgotten.
bool Board::has_content(const CellSeen& cell) const {
  const HostId host{static_cast<std::uint16_t>(cell.cell.index)};
  if (cell.health != CellHealth::valid || !decisions_.contains(host)) return false;
  if (cell.cell.region == Region::decision) return same_write(decisions_.at(host), cell);
  return cell.cell.region == Region::table && same_write(tables_.at(host), cell);
}

void Board::on_read(const CellSeen& cell, Instant issued) {
  bool changed = false;
  if (cell.cell.region == Region::ballot) {
    if (cell.cell.index <= ballot_base_) return;
    const HostId host{static_cast<std::uint16_t>(cell.cell.index - ballot_base_)};
    changed = keep_ballot(host, cell, issued);
    if (changed) lock_changed();
    return;
  }
  const HostId host{static_cast<std::uint16_t>(cell.cell.index)};
  if (cell.cell.region == Region::decision && decisions_.contains(host)) {
    auto& kept = decisions_[host];
    changed = keep(kept, cell, issued);
    if (changed) note_verdicts(kept.record);
    if (kept.record.domain != domain_) kept.record = {};
    level_ = std::max(level_, kept.record.level);
    if (changed)
      for (const auto& one : kept.record.retirements) note_retirement(one);
    if (changed) find_sources();
    for (const auto& fence : kept.record.fences) note_fence(fence);
  }
  if (cell.cell.region == Region::table && tables_.contains(host)) {
    changed = keep(tables_[host], cell, issued);
    const auto& fence = tables_[host].record.owner_fence;
    if (fence && decisions_.contains(host)) note_fence(*fence);
  }
  if (changed) ++revision_;
}

bool Board::set_on_other_copy(std::map<HostId, Incarnation> members) {
  on_other_copy_.swap(members);
  return on_other_copy_ != members;
}

void Board::on_given_up(const Owner& life, LockVersion version) {
  if (version == LockVersion{}) return;
  auto& known = given_up_[life.host];
  if (known.first == life && known.second >= version) return;
  known = {life, version};
  if (!lock_.released && life == lock_.value.owner && version >= lock_.version) lock_changed();
}

void Board::promise(HostId host, Sequence decision, Sequence ballot, Sequence table) {
  if (!decisions_.contains(host)) return;
  auto& kept_ballot = ballots_[host];
  kept_ballot.promised = std::max(kept_ballot.promised, ballot);
  if (kept_ballot.behind()) wanted_.insert(ballot_cell(host));
  auto& kept_decision = decisions_[host];
  kept_decision.promised = std::max(kept_decision.promised, decision);
  if (kept_decision.behind()) {
    want_decision(host);
    // It may be the first word of a new owner. In a large domain its own ballot has to tell.
    if (!is_large()) want_ballots();
  }
  auto& kept_table = tables_[host];
  kept_table.promised = std::max(kept_table.promised, table);
  if (kept_table.behind()) want_table(host);
}

void Board::note_verdicts(const Decision& decision) {
  for (const auto& verdict : decision.verdicts) {
    const auto* known = verdicts_.find(verdict.host);
    if (known == nullptr || known->incarnation.number < verdict.incarnation.number)
      verdicts_[verdict.host] = verdict;
  }
}

void Board::note_fence(const StorageFence& fence) {
  const auto* known = fences_.find(fence.host);
  if (known == nullptr || fence.follows(*known)) fences_[fence.host] = fence;
}

void Board::note_retirement(const Retirement& retirement) {
  const HostId host = retirement.host;
  auto& known = retirements_[host];
  if (retirement <= known) return;
  known = retirement;
  if (!known.keeps_records()) {
    archives_.erase(host);
  } else if (archives_.insert(host).second) {
    tables_[host];
    want_table(host);
  }
  find_recorders();
}

// Below format level 4 no retirement is recorded, but a host leaves the directory only when others
// have newer records of all its guests. It is admitted again once it has removed its own.
bool Board::is_void(HostId host, const GuestEntry& entry) const {
  if (is_active(entry.phase) && verdict_on(host, entry.holder) == nullptr) return false;
  if (const auto found = retirements_.find(host); found != retirements_.end())
    return entry.under < found->second.void_below && entry.holder.number <= found->second.void_boot;
  return entry.under < lock_.version && !lock_.value.directory.empty() && !in_directory(host);
}

const StorageFence* Board::decided_fence(HostId host, const Incarnation& boot) const {
  const auto* said = fences_.contains(host) ? last_said() : nullptr;
  if (said != nullptr)
    for (const auto& fence : said->fences)
      if (fence.host == host && fence.boot == boot && fence.stage == FenceStage::fenced)
        return &fence;
  return nullptr;
}

// By the claim's own entry, which cannot change any more.
const StorageFence* Board::fence_over(const Claim& claim) const {
  const auto* fence = decided_fence(claim.host, claim.entry->holder);
  return fence != nullptr && is_ended_by(*claim.entry, *fence) ? fence : nullptr;
}

const UnrecordedDefinition* Board::announced(GuestId guest) const {
  const auto found = announced_.find(guest);
  return found == announced_.end() ? nullptr : &found->second;
}

const GuestDefinition* Board::unrecorded_definition(GuestId guest) const {
  const auto* told = announced(guest);
  return told != nullptr && is_newer_than_record(stamp_of(*told)) ? &told->definition : nullptr;
}

std::vector<DefinitionStamp> Board::unrecorded_stamps() const {
  std::vector<DefinitionStamp> stamps;
  for (const auto& [guest, told] : announced_)
    if (is_newer_than_record(stamp_of(told))) stamps.push_back(stamp_of(told));
  return stamps;
}

bool Board::is_newer_than_record(const DefinitionStamp& stamp) const {
  if (!guests().contains(stamp.guest)) return false;
  const auto& facts = guests().at(stamp.guest);
  const auto* record = facts.record();
  if (record == nullptr) return false;
  // A host that lost the volume between its claim and the start has no record of holding the guest.
  const bool ran_since = had_by(*record->entry) < stamp.generation && stamp.generation <= facts.top;
  return ran_since || is_newer_than(stamp, record->host, *record->entry);
}

Level Board::oldest_level(Level most) const {
  Level oldest = most;
  const auto consider = [&](const auto& kept) {
    const bool says = kept.health == CellHealth::unknown_version ||
                      (kept.health == CellHealth::valid && kept.sequence != Sequence{});
    if (says) oldest = std::min(oldest, kept.level);
  };
  for (HostId host : proposers_) {
    consider(decisions_.at(host));
    consider(ballots_.at(host));
  }
  for (HostId host : recorders_) consider(tables_.at(host));
  return oldest;
}

bool Board::read_since(Instant since) const {
  const auto read = [&](HostId host) {
    const auto& table = tables_.at(host);
    return table.read_issued && *table.read_issued >= since;
  };
  return std::ranges::all_of(recorders_, read) &&
         std::all_of(sources_.begin(), sources_.end(), read) && words_read_since(since);
}

bool Board::words_read_since(Instant since) const {
  return std::all_of(proposers_.begin(), proposers_.end(), [&](HostId host) {
    const auto& decision = decisions_.at(host);
    const auto& kept = ballots_.at(host);
    // The own ballot cell is known without being read.
    const bool own = host == own_.host;
    return decision.read_issued && *decision.read_issued >= since &&
           (own || (kept.read_issued && *kept.read_issued >= since));
  });
}

namespace {

template <class Record>
std::string doubt_about(const char* what, HostId host, const Kept<Record>& kept) {
  const std::string name = what + std::to_string(host.value) + ": ";
  if (!kept.known()) return name + kept.error;
  return name + "its owner has written sequence " + std::to_string(kept.promised.value) +
         ", the newest that can be read is " + std::to_string(kept.sequence.value);
}

}  // namespace

HostId Board::on_other_copy() const {
  for (const auto& [host, boot] : on_other_copy_)
    if (verdict_on(host, boot) == nullptr) return host;
  return kNoHost;
}

std::string Board::unknown_cell() const {
  if (const auto host = on_other_copy(); host != kNoHost)
    return "slot of host " + std::to_string(host.value) +
           ": it lacks the heartbeats which that host writes, so one of the two hosts uses a copy "
           "of the volume";
  if (auto doubt = unknown_word(); !doubt.empty()) return doubt;
  for (HostId host : recorders_)
    if (table(host).in_doubt()) return doubt_about("host table of host ", host, table(host));
  return {};
}

std::string Board::unknown_source() const {
  for (HostId host : sources_)
    if (table(host).in_doubt()) return doubt_about("host table of host ", host, table(host));
  return {};
}

std::string Board::unknown_word() const {
  for (HostId host : proposers())
    if (decision(host).in_doubt())
      return doubt_about("decision cell of host ", host, decision(host));
  for (HostId host : proposers())
    if (!ballot(host).known())
      return "ballot cell of host " + std::to_string(host.value) + ": " + ballot(host).error;
  return conflict();
}

std::string Board::unknown_ballot() const {
  for (HostId host : proposers())
    if (ballot(host).in_doubt()) return doubt_about("ballot cell of host ", host, ballot(host));
  return conflict();
}

bool Board::ballots_known() const {
  return std::ranges::all_of(proposers_, [&](HostId host) { return ballot(host).known(); });
}

std::optional<Instant> Board::ballots_read_issued() const {
  Instant oldest = Instant::never();
  for (HostId host : proposers_) {
    const auto& kept = ballots_.at(host);
    if (host == own_.host) continue;  // known without being read
    if (!kept.read_issued) return std::nullopt;
    oldest = std::min(oldest, *kept.read_issued);
  }
  return oldest;
}

std::string Board::conflict() const {
  if (lock_.conflict)
    return "ballot cells name two owners of lock version " + std::to_string(lock_.version.value);
  return {};
}

const Decision* Board::leading_decision() const {
  const auto* kept = decisions_.find(lock_.value.owner.host);
  if (lock_.conflict || kept == nullptr) return nullptr;
  const bool same_life = kept->writer == lock_.value.owner.incarnation;
  return kept->record.version == lock_.version && same_life ? &kept->record : nullptr;
}

const Maintenance* Board::deferred_maintenance(HostId host) const {
  if (const auto* leading = leading_decision())
    for (const auto& one : leading->maintenances)
      if (one.host == host) return &one.maintenance;
  return nullptr;
}

std::optional<Maintenance> Board::maintenance(HostId host) const {
  const auto* deferred = deferred_maintenance(host);
  return deferred != nullptr ? *deferred : table(host).record.maintenance;
}

bool Board::in_maintenance(HostId host) const {
  const auto& own = table(host).record.maintenance;
  return (own && own->on) || deferred_maintenance(host) != nullptr;
}

const GuestWishes& Board::wishes_of(const GuestEntry& entry) const {
  if (const auto* leading = leading_decision())
    for (const auto& one : leading->wishes)
      if (one.guest == entry.guest) return one.wishes;
  return entry;
}

const Replicas& Board::replicas_of(const GuestEntry& entry) const {
  const auto* newest = &entry.replicas;
  if (const auto facts = guests().find(entry.guest); facts != guests().end())
    for (const auto& claim : facts->second.claims)
      newest = &newer_of(*newest, claim.entry->replicas);
  return *newest;
}

Lead Board::newest_decision() const {
  Lead lead;
  for (const auto& [host, kept] : decisions_)
    if (kept.record.version > lead.version) lead = {kept.record.version, host};
  return lead;
}

const GuestEntry* Board::offered_for(const Bid& bid) const {
  for (const auto& entry : table(bid.from).record.guests)
    if (entry.guest == bid.guest && is_handed_to(entry, bid.to, bid.generation)) return &entry;
  return nullptr;
}

Origin Board::origin_of(const Claim& claim) const {
  const auto* said = decisions_.contains(claim.host) ? nullptr : last_said();
  if (said != nullptr)
    for (const auto& takeover : said->takeovers)
      for (const auto& taken : takeover.guests)
        if (taken.guest == claim.entry->guest && taken.from == claim.host &&
            taken.as == claim.entry->generation)
          return {taken.from, taken.generation};
  return {claim.host, claim.entry->generation};
}

const std::map<GuestId, GuestFacts>& Board::guests() const {
  if (gathered_ != revision_) {
    guests_ = gather();
    gathered_ = revision_;
  }
  return guests_;
}

// As guests that their hosts have given up: nothing of them is left there, not even a late write.
void Board::add_taken(const Decision& leading, std::map<GuestId, GuestFacts>& all) const {
  for (const auto& takeover : leading.takeovers) {
    if (!takeover.stands) continue;
    for (const auto& taken : takeover.guests) {
      const auto* table = tables_.find(taken.from);
      if (taken.here || table == nullptr) continue;
      for (const auto& entry : table->record.guests) {
        if (entry.guest != taken.guest || entry.generation != taken.generation) continue;
        auto& given_up = made_.emplace_back(entry);
        given_up.phase = GuestPhase::yielded;
        given_up.generation = taken.as;
        given_up.held_before = {};
        given_up.parting = false;
        given_up.anew = Anew::no;
        const bool sent_here = taken.bid != BidNumber{} && is_sent(entry) &&
                               has(entry.hand_over->other);
        if (sent_here)
          given_up.hand_over->generation = taken.as.next();
        else
          given_up.hand_over.reset();
        given_up.home = {};
        given_up.recovered_from = kNoHost;
        given_up.recovery = {};
        if (entry.away.from == kNoHost && !sent_here)
          given_up.away = {taken.from, taken.bid != BidNumber{}};
        if (has(given_up.away.from)) given_up.away = {};
        if (!sent_here)
          given_up.reason = taken.bid == BidNumber{} ? "its whole domain is dead"
                                                     : "its domain has no place for it";
        auto& facts = all[entry.guest];
        facts.claims.push_back({taken.from, &given_up});
        facts.top = std::max(facts.top, taken.as);
      }
    }
  }
}

// As another host's, whose claim nothing here can end. Until a host there has had it, what its own
// domain has recorded of it is the only record, and stays.
void Board::add_ceded(const Decision& leading, std::map<GuestId, GuestFacts>& all) const {
  for (const auto& ceded : leading.ceded) {
    const auto found = all.find(ceded.guest);
    const auto* record = found == all.end() ? nullptr : found->second.record();
    if (record == nullptr) continue;
    // A claim or a refusal that came later says nothing of where it is. Nor does an unfinished
    // migration, whose source drops its own record once the guest is ceded.
    const auto& entry = *record->entry;
    const bool incoming = entry.phase == GuestPhase::claimed_incoming && entry.hand_over;
    if ((incoming ? entry.hand_over->generation : had_by(entry)) > ceded.generation) continue;
    auto& theirs = made_.emplace_back(entry);
    theirs.phase = ceded.there ? GuestPhase::holding : GuestPhase::claimed;
    theirs.generation = found->second.top.next();
    theirs.holder = {std::numeric_limits<std::uint64_t>::max(), {}};
    theirs.held_before = theirs.generation;  // whatever its phase, it is known there
    theirs.hand_over.reset();
    theirs.away = {};
    found->second.claims.push_back({ceded.to, &theirs});
    found->second.top = theirs.generation;
  }
}

// Until the next decider has said so again, what the last one said holds.
const Decision* Board::last_said() const {
  const auto* leading = leading_decision();
  const auto last = newest_decision();
  return leading != nullptr || last.host == kNoHost ? leading : &decision(last.host).record;
}

std::map<GuestId, GuestFacts> Board::gather() const {
  std::map<GuestId, GuestFacts> all;
  made_.clear();
  for (const auto& [host, kept] : tables_) {
    // Any other host has left the directory when others had newer records of all its guests. Its
    // claims would never end.
    if (sources_.contains(host) || !recorders_.contains(host)) continue;
    for (const auto& entry : kept.record.guests) {
      if (is_void(host, entry)) continue;
      auto& facts = all[entry.guest];
      facts.claims.push_back({host, &entry});
      facts.top = std::max(facts.top, entry.generation);
    }
  }
  const auto* leading = leading_decision();
  for (const auto& [decider, kept] : decisions_) {
    for (const auto& assignment : kept.record.assignments) {
      auto& facts = all[assignment.guest];
      facts.top = std::max(facts.top, assignment.generation);
      if (&kept.record == leading) facts.standing.push_back({decider, &assignment});
    }
  }
  const auto* said = last_said();
  if (said != nullptr) add_taken(*said, all);
  if (said != nullptr) add_ceded(*said, all);
  return all;
}

}  // namespace wardom::core
