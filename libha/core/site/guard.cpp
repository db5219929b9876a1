#include "libha/core/site/guard.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/majority.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/detect/write_delay.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// How soon another domain's cells are read again that have not said what is waited for.
constexpr Duration kAskAgainInterval = std::chrono::milliseconds{250};

std::string domain_text(DomainId domain) { return "domain " + std::to_string(domain.value); }

// The highest by which a domain lists the guest as taken over.
Generation listed_as(const Decision& said, GuestId guest) {
  Generation as;
  for (const auto& takeover : said.takeovers)
    for (const auto& taken : takeover.guests)
      if (takeover.stands && taken.guest == guest) as = std::max(as, taken.as);
  return as;
}

// This domain has since taken the guest back from the dead guardian, which has not read that yet.
// `said` is the guardian's decision.
bool is_taken_back(const TakenGuest& taken, const Decision& said, const Decision& mine) {
  for (const auto& takeover : mine.takeovers) {
    const bool unread = said.version <= takeover.version || said.looks_back;
    if (takeover.domain != mine.guardian || !takeover.stands || !unread) continue;
    for (const auto& own : takeover.guests)
      if (own.guest == taken.guest && own.as > taken.as) return true;
  }
  return false;
}

// The guest has since returned to the domain of `origin`, by way of a third one, and left it again.
bool is_ceded_anew(const TakenGuest& taken, const Decision& origin) {
  return taken.here && std::ranges::any_of(origin.ceded, [&](const CededGuest& ceded) {
           return ceded.guest == taken.guest && ceded.generation > taken.as;
         });
}

}  // namespace

void Guard::on_ready(const VolumeReady& ready) {
  me_ = ready;
  company_ = {};
  requests_ = {};  // on another volume the incarnations are numbered anew
  rest();
}

void Guard::pause(Instant now) {
  forget_wards();
  others_.end_sessions();
  wait_to_resume(now);
}

void Guard::wait_to_resume(Instant now) {
  if (!evidence_.resumes(now)) others_.close_all();
}

bool Guard::on_request(const WardRequest& request, Instant now) {
  const auto domain = others_.domain_of(request.from);
  if (!domain || !requests_.is_new(request.from, request.incarnation, request.at)) return false;
  if (auto* seen = others_.find(*domain)) seen->on_request(request, now);
  if (request.for_grant) granted_at_[*domain] = now;
  changes_.take(*domain, request.unrecorded);
  return true;
}

void Guard::add_grant_problems(std::vector<Problem>& list, Instant now) const {
  for (const auto& [domain, at] : granted_at_)
    if (now - at < evidence_.timing().feed_window / 2)
      list.push_back({"ward-rides-out"_problem, about(domain)});
}

bool Guard::could_take_over(HostId host, Instant now) const {
  const auto domain = others_.domain_of(host).value_or(DomainId{});
  const auto* seen = others_.find(domain);
  const auto ward = wards_.find(domain);
  return std::ranges::count(settings_.wards, domain) != 0 && seen != nullptr &&
         ward != wards_.end() && !ward->second.obstacle && seen->leases_can_expire(now) &&
         wards_must_ask(evidence_, board_) && !overflow_.lacks_room(domain);
}

void Guard::rest() {
  others_.close_all();
  forget_wards();
}

void Guard::forget_wards() {
  wards_.clear();
  overflow_.rest();
  gone_since_.clear();
  look_back_.reset();
  next_ = Instant::never();
}

bool Guard::has_bid(const Decision& said) const {
  const auto* seen = said.seeks.empty() ? nullptr : others_.find(settings_.guardian);
  return seen != nullptr && overflow_.has_bid(settings_.guardian, *seen, said);
}

void Guard::offer(OwnCell<Decision>& cell, std::vector<GuestId> unplaced, bool certain,
                  Turn& turn) {
  if (settings_.guardian == DomainId{}) unplaced.clear();
  overflow_.give(cell, std::move(unplaced), settings_.guardian, others_.find(settings_.guardian),
                 certain, turn);
}

void Guard::note_company(bool able, Instant now) {
  const auto& word = board_.lock();
  const auto& owner = word.value.owner;
  if (!able || word.version == LockVersion{} || word.released || word.conflict) return;
  if (owner.host == evidence_.self()) {
    const bool mine = owner.incarnation == me_.incarnation && owner.epoch == me_.epoch;
    if (mine) company_ = word.version;
    return;
  }
  const auto* member = evidence_.find(owner.host);
  if (member == nullptr || !member->heard(now, evidence_.timing())) return;
  const auto& beat = *member->beats.newest;
  const bool same_life = beat.incarnation == owner.incarnation && beat.epoch == owner.epoch;
  if (same_life && beat.volume_ok && !beat.released) company_ = word.version;
}

// By which generation this domain knows the record that its guardian has taken over. What was a
// third domain's before counts here by another one than there.
Generation Guard::counted_here(const TakenGuest& taken) const {
  // The table that had the record may have dropped it since.
  for (const auto& takeover : board_.decision(board_.newest_decision().host).record.takeovers)
    for (const auto& own : takeover.guests)
      if (own.guest == taken.guest && own.from == taken.from && !board_.has(own.from) &&
          own.generation == taken.generation)
        return own.as;
  const auto found = board_.guests().find(taken.guest);
  if (found != board_.guests().end())
    for (const auto& claim : found->second.claims)
      if (const auto origin = board_.origin_of(claim);
          origin.host == taken.from && origin.generation == taken.generation)
        return claim.entry->generation;
  return taken.generation;
}

// What the guardian has taken over since the last decision, if anything, is known only when the
// word of its decider was read after this domain's lock had gone on.
void Guard::look_back(OwnCell<Decision>& cell, Turn& turn) {
  const auto guardian = cell.wanted().guardian;
  auto* seen = others_.open(guardian, turn.now.at);
  if (seen == nullptr) return;
  const auto now = turn.now.at;
  if (!look_back_) look_back_ = LookBack{now, now};
  if (now - look_back_->began > volume_patience(evidence_.timing())) others_.need_proof(guardian);
  auto& since = look_back_->since;
  wake_at(now + kAskAgainInterval);
  seen->read(true, turn);
  if (now < since) return;
  const auto again = [&] {  // what is read from then on
    since = now + kAskAgainInterval;
    look_back_->asked = false;
  };
  if (!std::exchange(look_back_->asked, true)) {
    seen->board().want_words();
    seen->read(true, turn);
  }
  if (!seen->words_known_since(since)) {
    if (seen->board().words_read_since(since)) again();  // a cell cannot be relied upon
    return;
  }
  // Whoever decides there next asks anew. Until then nothing that a dead decider wrote lands late.
  const auto gone = seen->gone();
  const bool over = gone && since >= *gone + counted_by_clock(me_.late_writes);
  const auto& board = seen->board();
  const auto* said = board.leading_decision();
  if (said == nullptr && (over || board.highest_version() == LockVersion{}))
    said = &board.decision(board.newest_decision().host).record;
  if (said == nullptr) return again();
  std::vector<CededGuest> ceded;
  for (const auto& takeover : said->takeovers) {
    if (takeover.domain != settings_.own) continue;
    if (!takeover.stands && !over) return again();
    for (const auto& taken : takeover.guests)
      if (!is_taken_back(taken, *said, cell.wanted()) && !is_ceded_anew(taken, cell.wanted()))
        ceded.push_back({taken.guest, counted_here(taken), guardian, board.lead().host, taken.here,
                         taken.bid});
  }
  auto& mine = cell.change();
  for (const auto& one : ceded) {
    std::erase_if(mine.ceded, [&](const CededGuest& old) { return old.guest == one.guest; });
    mine.ceded.push_back(one);
    // Its disk may be newer than a copy that waits in another domain.
    std::erase_if(mine.assignments, [&](const Assignment& open) {
      return open.guest == one.guest && open.leaves_domain();
    });
    // It may have been the guardian's own before, and found no place here in time. A third domain's
    // stays listed: that one is to find it here.
    for (auto& takeover : mine.takeovers)
      if (takeover.domain == guardian) std::erase_if(takeover.guests,
                    [&](const TakenGuest& taken) { return taken.guest == one.guest; });
  }
  mine.looks_back = false;
  look_back_.reset();
  if (!ceded.empty())
    turn.note({Severity::warning, "guard", {}, {}, {}, {},
               "all hosts were dead: " + domain_text(guardian) + " has taken over " +
                   std::to_string(ceded.size()) + " guests, which stay there"});
}

void Guard::tick(OwnCell<Decision>& cell, bool armed, std::set<GuestId> unplaced,
                 const FindRoom& room, Turn& turn) {
  unplaced_ = std::move(unplaced);
  const bool asked = !others_.empty() && wards_must_ask(evidence_, board_);
  if (asked || others_.empty() || settings_.wards.empty()) asked_at_ = turn.now.at;
  left_out_by_ = turn.now.at - asked_at_.value_or(turn.now.at) > evidence_.timing().feed_window
                     ? member_that_leaves_out(evidence_, board_)
                     : kNoHost;
  others_.on_observer(asked, turn.now.at);
  if (cell.wanted().looks_back) return look_back(cell, turn);
  for (const auto& stamp : cell.wanted().ward_changes)
    if (const auto domain = others_.domain_of(stamp.host)) changes_.recall(*domain, stamp);
  if (cell.wanted().guardian != settings_.guardian) cell.change().guardian = settings_.guardian;
  std::set<DomainId> theirs, ours;
  for (const auto& one : cell.wanted().ceded) theirs.insert(one.domain);
  for (const auto& one : cell.wanted().takeovers) ours.insert(one.domain);
  for (const auto domain : theirs) settle_ceded(domain, cell, turn);
  for (const auto domain : settings_.wards) ours.insert(domain);
  const auto unguarded = [&](const Bid& bid) {
    return !bid.is_live() && !ours.contains(bid.domain);
  };
  const auto& bids = cell.wanted().bids;
  if (std::any_of(bids.begin(), bids.end(), unguarded))
    std::erase_if(cell.change().bids, unguarded);
  for (const auto domain : ours) watch(domain, cell, armed, room, turn);
  auto* guardian =
      cell.wanted().seeks.empty() ? nullptr : others_.open(settings_.guardian, turn.now.at);
  if (guardian != nullptr) wake_at(overflow_.await_bids(*guardian, turn));
}

void Guard::watch(DomainId domain, OwnCell<Decision>& cell, bool armed, const FindRoom& room,
                  Turn& turn) {
  auto* seen = others_.open(domain, turn.now.at);
  if (seen == nullptr) return;
  auto& ward = wards_[domain];
  const auto now = turn.now.at;
  seen->read(true, turn);
  wake_at(now + kWatchInterval);
  settle_taken(domain, *seen, cell, turn.now.at);
  const auto asked = [&] {
    const auto& all = cell.wanted().takeovers;
    return std::find_if(all.begin(), all.end(), [&](const Takeover& one) {
      return one.domain == domain && !one.stands;
    });
  };
  const auto& wards = settings_.wards;
  const bool guarded = std::find(wards.begin(), wards.end(), domain) != wards.end();
  if (armed && guarded) others_.need_proof(domain);
  if (armed && guarded && !seen->life().empty()) overflow_.check_room(domain, *seen, room, now);
  if (!armed || !guarded)
    overflow_.drop_bids(domain, cell);
  else if (!seen->life().empty())
    wake_at(overflow_.help(domain, *seen, cell, room, turn));
  if (!seen->life().empty() || !armed) {
    if (const auto at = asked(); at != cell.wanted().takeovers.end()) {
      auto& all = cell.change().takeovers;
      std::erase_if(all, [&](const Takeover& one) { return one.domain == domain && !one.stands; });
      turn.note({Severity::notice, "guard", {}, {}, {}, {},
                 "the guests of " + domain_text(domain) + " are left to it: " +
                     (armed ? seen->life() : "this domain is disarmed")});
    }
    ward = {};
    return;
  }
  if (!guarded) return;
  const auto waits_for = [&](ProblemId id) { return ward.obstacle && ward.obstacle->id == id; };
  const bool has_room = cell.wanted().takeovers.size() < kMaxTakeovers;
  if (waits_for("takeover-waits/copy"_problem) ||
      (waits_for("takeover-waits/full"_problem) && has_room)) {
    ward.obstacle.reset();
    ward.seen_to = false;
  }
  // On a copy of the volume every other domain is silent.
  for (const HostId host : evidence_.members()) {
    if (!may_use_other_copy(evidence_, host, now)) continue;
    ward.obstacle = Problem{"takeover-waits/copy"_problem, about(domain), {{"other", host}}};
    return;
  }
  const bool ever_lived = seen->board().highest_version() != LockVersion{};
  if (ever_lived && !std::exchange(ward.told, true))
    turn.note({Severity::warning, "guard", {}, {}, {}, {},
               "every host of " + domain_text(domain) + " is dead or has left"});
  // What they had under way may still land, also in the cells that are to be read.
  const auto drained = drained_at(*seen, now);
  if (now < drained) return wake_at(drained);
  if (ward.seen_to || !cell.settled()) return;
  if (!ward.reads_from) {
    ward.reads_from = now;
    seen->look_again();
    seen->read(true, turn);
  }
  const bool read = seen->known_since(*ward.reads_from) && seen->slots_issued() &&
                    *seen->slots_issued() >= *ward.reads_from;
  if (!read) {
    const auto unknown = seen->board().unknown_cell();
    if (!unknown.empty())
      ward.obstacle =
          Problem{"takeover-waits/unreadable"_problem, about(domain), {{"cell", Phrase{unknown}}}};
    if (!seen->board().wants() && !unknown.empty()) seen->board().want_all();
    seen->read(true, turn);
    return wake_at(now + kAskAgainInterval);
  }
  ward.reads_from.reset();
  ward.obstacle.reset();
  record_changes(*seen, cell);
  const auto at = asked();
  if (at == cell.wanted().takeovers.end())
    ask(domain, ward, *seen, cell, turn);
  else
    take(ward, *seen, cell, static_cast<std::size_t>(at - cell.wanted().takeovers.begin()), turn);
}

// A dead ward cannot name them again, and its guests may wait for longer than this daemon runs.
void Guard::record_changes(const OtherDomain& seen, OwnCell<Decision>& cell) {
  if (cell.wanted().level < kFourthLevel) return;
  auto list = changes_.unrecorded(seen.domain(), seen.board());
  for (const auto& stamp : cell.wanted().ward_changes) {
    const auto domain = others_.domain_of(stamp.host);
    if (domain && domain != seen.domain()) list.push_back(stamp);
  }
  list.resize(std::min(list.size(), kMaxRecordedStamps));
  std::ranges::sort(list, {}, &DefinitionStamp::guest);
  if (list != cell.wanted().ward_changes) cell.change().ward_changes = std::move(list);
}

// A storage that has stalled may hold the writes of hosts that are off.
Instant Guard::drained_at(const OtherDomain& seen, Instant now) const {
  const auto delay = seen.write_delay(me_.late_writes);
  const auto drained = *seen.gone() + late_wait(delay);
  if (delay >= me_.late_writes) return drained;
  const auto after_stall = stall_drained_at(evidence_, me_.late_writes);
  return std::max(drained, after_stall.value_or(now + late_wait(me_.late_writes)));
}

// The record of a guest that was ceded to this domain, and that this one has not taken, or has left
// to that domain again; nullptr: it is not so.
const Claim* Guard::given_in_vain(GuestId guest, const OtherDomain& seen,
                                  const std::vector<Takeover>& standing) const {
  const auto& said = seen.board().decision(seen.board().newest_decision().host).record;
  for (const auto& ceded : said.ceded) {
    if (ceded.guest != guest || ceded.domain != settings_.own || ceded.there) continue;
    for (const auto& takeover : standing)
      for (const auto& taken : takeover.guests)
        if (takeover.stands && taken.guest == guest && taken.bid == ceded.bid) return nullptr;
    return record_of(seen.board(), ceded);
  }
  return nullptr;
}

// What no host of that domain can run any more, and nobody else has. `standing`: what was taken
// over before.
std::vector<TakenGuest> Guard::lost_guests(const OtherDomain& seen,
                                           const std::vector<Takeover>& standing) const {
  std::vector<TakenGuest> lost;
  const auto& said = seen.board().decision(seen.board().newest_decision().host).record;
  const auto has = [&](GuestId guest, const Origin& origin) {
    for (const auto& takeover : standing)
      for (const auto& taken : takeover.guests)
        if (takeover.stands && taken.guest == guest && taken.from == origin.host &&
            taken.generation == origin.generation)
          return true;
    return false;
  };
  for (const auto& [guest, facts] : seen.board().guests()) {
    const auto* record = facts.record();
    // Of a host that is not of that domain: it was ceded, or taken over there and had no place yet.
    if (record != nullptr && !seen.board().has(record->host) &&
        record->entry->phase != GuestPhase::yielded)
      record = given_in_vain(guest, seen, standing);
    if (record == nullptr) continue;
    const auto& entry = *record->entry;
    const auto origin = seen.board().origin_of(*record);
    if (has(guest, origin)) continue;
    if (entry.wanted != Wanted::running || entry.manager != Manager::wardom || entry.xml.empty() ||
        lost.size() >= kMaxCeded)
      continue;
    // It may have been this domain's before: a record of then must not outlast this one, nor that
    // domain's entry for it, by is_taken_back().
    const auto before = std::max(overflow_.last_of(guest), listed_as(said, guest));
    lost.push_back({guest, origin.generation, origin.host,
                    std::max(before.next(), entry.generation), board_.has(origin.host)});
  }
  return lost;
}

// A guest with an outdated record is left to its own domain, whose hosts know the change.
std::vector<TakenGuest> Guard::guests_to_take(Ward& ward, const OtherDomain& seen,
                                              const std::vector<Takeover>& standing) const {
  std::vector<TakenGuest> guests;
  ward.outdated.clear();
  for (const auto& lost : lost_guests(seen, standing)) {
    if (!ward.overrides_outdated &&
        (seen.has_outdated_record(lost.guest, settings_.outdated_record_waits) ||
         changes_.is_unrecorded(seen.domain(), seen.board(), lost.guest)))
      ward.outdated.push_back(seen.board().guests().at(lost.guest).record()->entry->name);
    else
      guests.push_back(lost);
  }
  return guests;
}

void Guard::ask(DomainId domain, Ward& ward, OtherDomain& seen, OwnCell<Decision>& cell,
                Turn& turn) {
  const auto last = seen.board().newest_decision();
  const auto& said = seen.board().decision(last.host).record;
  const bool ours = last.host != kNoHost && said.guardian == settings_.own;
  ward.seen_to = true;
  if (guests_to_take(ward, seen, cell.wanted().takeovers).empty()) return;
  // Its hosts would not look for a takeover when they return, so nobody may override this.
  if (!ours)
    ward.obstacle = Problem{"takeover-waits/not-recorded"_problem, about(domain)};
  else if (said.disarmed && !ward.overrides_disarm)
    ward.obstacle = Problem{"takeover-waits/disarmed"_problem, about(domain), seen.any_boot()};
  else if (cell.wanted().takeovers.size() >= kMaxTakeovers)
    ward.obstacle = Problem{"takeover-waits/full"_problem, about(domain)};
  if (ward.obstacle) return;
  ward.seen_to = false;
  cell.change().takeovers.push_back({domain, seen.board().highest_version(), false, {}});
  turn.note({Severity::notice, "guard", {}, {}, {}, {},
             "the guests of " + domain_text(domain) + " are asked for"});
}

// The asking stands, and nobody of that domain has taken its lock before.
void Guard::take(Ward& ward, OtherDomain& seen, OwnCell<Decision>& cell, std::size_t at,
                 Turn& turn) {
  ward.seen_to = true;
  auto& takeover = cell.change().takeovers[at];
  const auto domain = takeover.domain;
  if (seen.board().highest_version() != takeover.version) {
    cell.change().takeovers.erase(cell.change().takeovers.begin() +
                                  static_cast<std::ptrdiff_t>(at));
    ward.seen_to = false;
    return;
  }
  takeover.guests = guests_to_take(ward, seen, cell.wanted().takeovers);
  takeover.stands = true;
  std::erase_if(cell.change().bids, [&](const Bid& bid) { return bid.domain == domain; });
  // What it had taken over of this domain's is this domain's again, and so is what it had not taken
  // yet. What was there and is not wanted stays its own.
  const auto& theirs = seen.board().decision(seen.board().newest_decision().host).record.takeovers;
  std::erase_if(cell.change().ceded, [&](const CededGuest& ceded) {
    const bool left = ceded.domain == domain && !ceded.there &&
                      std::none_of(theirs.begin(), theirs.end(), [&](const Takeover& one) {
                        return one.domain == settings_.own && tells_of(one.guests, ceded.guest);
                      });
    return left || tells_of(takeover.guests, ceded.guest);
  });
  turn.note({Severity::error, "guard", {}, {}, {}, {},
             domain_text(domain) + " is dead: this domain takes over its " +
                 std::to_string(takeover.guests.size()) + " guests"});
}

// A guest is here once a host of this domain has had it. Its own domain is told by that, and once
// it has taken note of all, the takeover is over. What found no place here until a host of its own
// domain is back is left to that.
void Guard::settle_taken(DomainId domain, OtherDomain& seen, OwnCell<Decision>& cell, Instant now) {
  const auto& guests = board_.guests();
  const auto known_of = [&](const TakenGuest& taken) -> const Claim* {
    const auto found = guests.find(taken.guest);
    return found == guests.end() ? nullptr : found->second.record();
  };
  const auto arrived = [&](const TakenGuest& taken) {
    const auto* record = known_of(taken);
    return record != nullptr && record->host != taken.from && had_by(*record->entry) > taken.as &&
           record->entry->phase != GuestPhase::claimed_incoming &&
           (board_.has(record->host) || record->entry->phase == GuestPhase::holding);
  };
  const auto assigned = [&](const TakenGuest& taken) {
    const auto& open = cell.wanted().assignments;
    return std::any_of(open.begin(), open.end(),
                       [&](const Assignment& one) { return one.guest == taken.guest; });
  };
  const auto unplaced = [&](const TakenGuest& taken) {
    const auto* record = known_of(taken);
    return !taken.here && !assigned(taken) && unplaced_.contains(taken.guest) &&
           record != nullptr && record->host == taken.from;
  };
  const auto concerns = [&](const Takeover& one) { return one.domain == domain && one.stands; };
  const auto& all = cell.wanted().takeovers;
  if (std::none_of(all.begin(), all.end(), concerns)) return;
  for (std::size_t i = 0; i < all.size(); ++i)
    for (std::size_t k = 0; concerns(all[i]) && k < all[i].guests.size(); ++k)
      if (!all[i].guests[k].here && arrived(all[i].guests[k]))
        cell.change().takeovers[i].guests[k].here = true;
  if (!seen.lives()) return;  // there is nobody to take note
  wake_at(seen.poll_words(now));
  const auto* leading = seen.word();
  if (leading == nullptr || leading->looks_back) return;
  // As of now nobody here has it, or can claim it any more.
  const bool known = cell.settled() && cell.acknowledged_at() &&
                     board_.read_since(*cell.acknowledged_at()) && board_.unknown_cell().empty();
  for (std::size_t i = 0; known && i < all.size(); ++i) {
    if (!concerns(all[i]) || leading->version <= all[i].version) continue;
    std::vector<CededGuest> home;  // what hosts here have refused is no record of it any more
    for (const auto& taken : all[i].guests)
      if (unplaced(taken))
        home.push_back({taken.guest, guests.at(taken.guest).top, domain, seen.board().lead().host,
                        true});
    for (const auto& one : home) overflow_.went_home(one.guest, now);
    if (home.empty()) continue;
    auto& mine = cell.change();
    std::erase_if(mine.takeovers[i].guests, unplaced);
    std::erase_if(mine.ceded, [&](const CededGuest& old) {
      return std::any_of(home.begin(), home.end(),
                         [&](const CededGuest& one) { return one.guest == old.guest; });
    });
    mine.ceded.insert(mine.ceded.end(), home.begin(), home.end());
  }
  const auto noted = [&](const TakenGuest& taken) {
    if (is_ceded_anew(taken, *leading)) return true;
    return taken.here && std::any_of(leading->ceded.begin(), leading->ceded.end(),
                                     [&](const CededGuest& ceded) {
                                       return ceded.guest == taken.guest && ceded.there &&
                                              ceded.bid == taken.bid;
                                     });
  };
  const auto is_told = [&](const Takeover& one) {
    return concerns(one) && leading->version > one.version;
  };
  for (std::size_t i = 0; i < all.size(); ++i)
    if (is_told(all[i]) && std::ranges::any_of(all[i].guests, noted))
      std::erase_if(cell.change().takeovers[i].guests, noted);
  const auto over = [&](const Takeover& one) { return is_told(one) && one.guests.empty(); };
  if (std::any_of(all.begin(), all.end(), over)) std::erase_if(cell.change().takeovers, over);
}

// What was ceded, and whether a host there has had it. What is not on that domain's list any more
// it has left to this one, or it is forgotten when nothing here tells of it.
void Guard::settle_ceded(DomainId domain, OwnCell<Decision>& cell, Turn& turn) {
  auto* seen = others_.open(domain, turn.now.at);
  if (seen == nullptr) return;
  wake_at(seen->poll_words(turn.now.at));
  const auto on_its_way = [&](const CededGuest& one) { return one.domain == domain && !one.there; };
  const bool awaited = std::ranges::any_of(cell.wanted().ceded, on_its_way);
  if (awaited) others_.need_proof(domain);
  seen->read(awaited, turn);
  wake_at(overflow_.ask_back(domain, *seen, cell, counted_by_clock(me_.late_writes), turn));
  const auto* leading = seen->word();
  if (leading == nullptr) return;
  const auto taken = [&](const CededGuest& ceded) -> const TakenGuest* {
    for (const auto& takeover : leading->takeovers)
      for (const auto& one : takeover.guests)
        if (takeover.domain == settings_.own && one.guest == ceded.guest && one.bid == ceded.bid)
          return &one;
    return nullptr;
  };
  const auto bidden = [&](const CededGuest& ceded) {
    return std::any_of(leading->bids.begin(), leading->bids.end(), [&](const Bid& bid) {
      return bid.domain == settings_.own && bid.number == ceded.bid;
    });
  };
  const auto& guests = board_.guests();
  const auto over = [&](const CededGuest& ceded) {
    if (ceded.domain != domain || taken(ceded) != nullptr || bidden(ceded)) return false;
    if (!ceded.there) return true;
    // A claim of a host that is cut off may still land.
    const auto since = gone_since_.try_emplace(ceded.guest, turn.now.at).first->second;
    const auto most = lease_silence(evidence_.timing()) + longest_majority_delay(evidence_) +
                      counted_by_clock(me_.late_writes);
    return turn.now.at >= since + most && !guests.contains(ceded.guest) &&
           board_.unknown_cell().empty();
  };
  const auto& all = cell.wanted().ceded;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (const auto* one = taken(all[i]);
        all[i].domain == domain && one != nullptr && one->here && !all[i].there)
      cell.change().ceded[i].there = true;
  if (std::any_of(all.begin(), all.end(), over)) std::erase_if(cell.change().ceded, over);
}

// The confirmation is not stored: a takeover that follows from it is. If the decider changes before
// that, the problem returns.
void Guard::confirm_dead(const OperatorAsk& command, bool armed, Turn& turn) {
  const auto answer = [&](int exit_code, const std::string& text) {
    turn.orders.operator_answers.push_back(
        {command.from, command.request, exit_code, host_text(command.host) + text});
  };
  const auto domain = others_.domain_of(command.host).value_or(DomainId{});
  auto* seen = others_.find(domain);
  if (seen == nullptr)
    return answer(kRefused, " is of a domain that this one does not wait for; run this on a host "
                            "of that domain, or of its guardian");
  if (!armed)
    return answer(kRefused, " is not confirmed dead: this domain is disarmed; run `wardomctl arm`");
  if (const auto refusal = seen->confirm_dead(command, turn.now.at))
    return answer(kRefused, " is not confirmed dead: " + *refusal);
  turn.note({Severity::notice, "operator", command.host, {}, {}, Step::confirm_dead,
             "incarnation " + to_text(command.incarnation) + " was seen off, says " + command.by});
  auto& ward = wards_[domain];
  if (!ward.obstacle && ward.seen_to && !ward.outdated.empty()) {
    ward.overrides_outdated = true;
    ward.seen_to = false;
    return answer(0, " counts as dead, and its domain's guests start from their outdated records");
  }
  if (!ward.obstacle || ward.obstacle->id != "takeover-waits/disarmed"_problem)
    return answer(0, " counts as dead; `wardomctl status` shows what else its domain's guests "
                     "wait for");
  ward.overrides_disarm = true;
  ward.seen_to = false;
  answer(0, " counts as dead, and the guests of its disarmed domain are taken over");
}

// Guests that were left to another domain, which fell silent before it started them.
void Guard::add_ceded_problems(const Decision& said, std::vector<Problem>& list) const {
  std::map<DomainId, std::vector<std::string>> waiting;
  for (const auto& ceded : said.ceded)
    if (const auto* record = ceded.there ? nullptr : record_of(board_, ceded))
      waiting[ceded.domain].push_back(record->entry->name);
  for (const auto& [domain, names] : waiting) {
    const auto* seen = others_.find(domain);
    if (settings_.others.contains(domain) && (seen == nullptr || !seen->silent())) continue;
    list.push_back({"takeover-waits/ceded"_problem, {{}, names, domain}});
    if (seen != nullptr) seen->add_awaited_hosts(list);
  }
}

void Guard::add_problems(const Decision& said, std::vector<Problem>& list) const {
  if (said.looks_back) {
    const bool named = settings_.others.contains(said.guardian);
    list.push_back({named ? "takeover-waits"_problem : "takeover-waits/no-guardian"_problem,
                    about(said.guardian)});
    if (const auto* seen = others_.find(said.guardian)) seen->add_awaited_hosts(list);
    return;
  }
  add_ceded_problems(said, list);
  others_.add_level_problems(said.level, list);
  for (const auto domain : settings_.wards) {
    const auto* seen = others_.find(domain);
    if (left_out_by_ != kNoHost)
      list.push_back({"takeover-waits/left-out"_problem, about(domain), {{"other", left_out_by_}}});
    if (seen == nullptr || !seen->silent()) continue;
    if (const auto ward = wards_.find(domain); ward != wards_.end() && ward->second.obstacle)
      list.push_back(*ward->second.obstacle);
    else if (ward != wards_.end() && ward->second.seen_to && !ward->second.outdated.empty())
      list.push_back({"takeover-waits/outdated"_problem,
                      {{}, ward->second.outdated, domain},
                      seen->any_boot()});
    if (seen->board().unknown_cell().empty() && lost_guests(*seen, said.takeovers).empty())
      continue;
    if (said.disarmed)
      list.push_back({"takeover-waits/guardian-disarmed"_problem, about(domain)});
    else
      seen->add_awaited_hosts(list);
  }
  if (const auto unknown = board_.unknown_source(); !unknown.empty())
    list.push_back(
        {"takeover-waits/unreadable"_problem, about(settings_.own), {{"cell", Phrase{unknown}}}});
}

}  // namespace wardom::core
