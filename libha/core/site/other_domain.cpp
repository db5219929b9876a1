#include "libha/core/site/other_domain.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/outdated_record.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/detect/write_delay.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// How often the records of a silent domain are read again while a proof is missing.
constexpr Duration kSilentRecordsInterval = std::chrono::seconds{10};

}  // namespace

OtherDomain::OtherDomain(DomainId domain, const std::vector<HostId>& hosts,
                         const OtherDevices& devices, DomainId observer, const Timing& timing,
                         const VolumeReady& volume)
    : domain_(domain),
      timing_(timing),
      evidence_(hosts, kNoHost, timing),
      board_(hosts),
      power_(devices, evidence_) {
  evidence_.set_observing_domain(observer);
  evidence_.set_late_after_off(volume.late_writes_after_off);
  board_.set_domain(domain);
  board_.set_ballot_base(std::uint32_t{domain.value} * volume.volume_hosts);
  board_.want_all();
}

void OtherDomain::read(bool watched, Turn& turn) {
  const auto now = turn.now.at;
  if (reading_ && now - reading_->issued > volume_patience(timing_)) {
    reading_.reset();
    board_.want_all();
  }
  if (reading_) return;
  std::vector<Cell> cells;
  const bool slots = watched && now >= next_slots_;
  if (slots) {
    next_slots_ = now + kWatchInterval;
    for (HostId host : evidence_.members()) cells.push_back({Region::slot, host.value});
  } else {
    cells = board_.take_wanted();
  }
  if (cells.empty()) return;
  reading_ = Reading{turn.ticket(), now, slots};
  turn.orders.reads.push_back({reading_->ticket, std::move(cells)});
}

void OtherDomain::look_again() {
  next_slots_ = {};
  board_.want_all();
}

Instant OtherDomain::poll_words(Instant now, Duration interval) {
  if (!words_polled_ || now >= *words_polled_ + interval) {
    words_polled_ = now;
    board_.want_words();
  }
  return *words_polled_ + interval;
}

const Decision* OtherDomain::word() const {
  const auto* leading = board_.leading_decision();
  if (leading == nullptr || !board_.unknown_word().empty()) return nullptr;
  const auto lock_read = board_.ballots_read_issued();
  const auto said_read = board_.decision(board_.lead().host).read_issued;
  return lock_read && said_read && *lock_read >= *said_read ? leading : nullptr;
}

bool OtherDomain::on_read(const CellsRead& read, Instant now) {
  if (!reading_ || reading_->ticket != read.ticket) return false;
  const auto [ticket, issued, slots] = *reading_;
  reading_.reset();
  for (const auto& cell : read.cells)
    if (slots)
      evidence_.on_slot(cell, issued, now);
    else
      board_.on_read(cell, issued);
  if (slots) {
    slots_issued_ = issued;
    power_.on_slots(now);
    judge_slots(now);
    lives_ = seeks_ = false;
    for (HostId host : evidence_.members()) {
      const auto& disk = evidence_.of(host).disk;
      if (!disk.grew || disk.silence.lasted(disk_silent_after(timing_))) continue;
      lives_ = true;
      seeks_ = seeks_ || (disk.slot && disk.slot->seeks);
    }
    if (!life_.empty())
      gone_.reset();
    else if (!gone_)
      gone_ = now;
  }
  return true;
}

// Nothing follows before the next read of the slots, which ends the silence or lets it go on.
void OtherDomain::on_stall(Instant now, Duration length) {
  evidence_.on_stall(now, length);
  const auto gone = gone_;
  begin_anew("this host was stalled, and has not read the slots there since");
  if (gone) gone_ = std::min(*gone + length, now);
  reading_.reset();
  look_again();
}

void OtherDomain::begin_anew(std::string why) {
  life_ = std::move(why);
  lives_ = seeks_ = silent_ = false;
  awaited_.clear();
  gone_.reset();
}

void OtherDomain::on_observer(bool fit, bool asked, Instant now) {
  evidence_.on_observer(fit);
  if (!fit) begin_anew("this host cannot time anybody's silence now");
  if (asked != evidence_.asked_since().has_value())
    evidence_.set_asked_since(asked ? std::optional(now) : std::nullopt);
}

void OtherDomain::on_request(const WardRequest& request, Instant now) {
  evidence_.on_heard_elsewhere(request.from, now);
  powered_off_.erase(request.from);
  heard_ = {request.from, now};
  if (!request.for_grant) return;
  evidence_.grant_domain(now);
  granted_ = heard_;
  if (silent_) begin_anew(sign_of_life(now));
}

// kNoHost: none. A ward that asks for no grant sends a request every T_F/4.
HostId OtherDomain::heard_host(Instant now) const {
  return heard_ && now - heard_->at <= timing_.feed_window * 3 / 8 ? heard_->host : kNoHost;
}

// Also those that are proved dead: each may be a witness of another's power-off.
Instant OtherDomain::poll_power(std::set<HostId>& sessions, Turn& turn) {
  if (awaited_.empty()) return Instant::never();
  auto hosts = evidence_.members();
  std::erase_if(hosts, [&](HostId host) {
    const auto& slot = evidence_.of(host).disk.slot;
    return !slot || slot->state == SlotState::left;
  });
  return power_.poll(hosts, sessions, turn);
}

// A proof needs a read of the slots after the readings.
bool OtherDomain::on_power(const PowerSeen& answer, Instant now) {
  if (!power_.on_power(answer, now)) return false;
  if (evidence_.of(answer.host).power.offs == 2) next_slots_ = {};
  return true;
}

bool OtherDomain::on_outlets(const OutletAnswer& answer, Instant now) {
  if (!power_.on_outlets(answer, now)) return false;
  if (answer.state == OutletState::off) next_slots_ = {};
  return true;
}

bool OtherDomain::may_live(Instant now) const {
  return !silent_ && slots_issued_ && now - *slots_issued_ <= 2 * kWatchInterval;
}

bool OtherDomain::known_since(Instant since) const {
  return board_.read_since(since) && board_.unknown_cell().empty();
}

bool OtherDomain::words_known_since(Instant since) const {
  return board_.words_read_since(since) && board_.unknown_word().empty();
}

// Of a host that wardom.toml names no more, so that nobody can tell whether it is dead. Guests that
// have gone to another domain do not count.
bool OtherDomain::stranger_may_have_guests(HostId host) const {
  const auto& table = board_.table(host);
  const auto& ceded = board_.decision(board_.newest_decision().host).record.ceded;
  return !table.known() || std::ranges::any_of(table.record.guests, [&](const GuestEntry& entry) {
    return is_active(entry.phase) && board_.verdict_on(host, entry.holder) == nullptr &&
           std::ranges::count(ceded, entry.guest, &CededGuest::guest) == 0;
  });
}

// Why nothing can be proved of that host; none: something can.
std::optional<Problem> OtherDomain::unknown_host(HostId host) const {
  const auto* member = evidence_.find(host);
  if (member == nullptr) {
    if (!stranger_may_have_guests(host)) return std::nullopt;
    return Problem{"takeover-waits/removed"_problem, about(domain_), {{"other", host}}};
  }
  const auto& disk = member->disk;
  const bool readable = disk.health == CellHealth::valid || disk.health == CellHealth::empty;
  if (readable && (disk.slot || disk.empty_issued)) return std::nullopt;
  return Problem{"takeover-waits/unreadable"_problem, about(domain_),
                 {{"cell", Phrase{"slot of " + host_text(host)}}}};
}

// Such a proof is kept, since the devices are not read any more once all are proved dead.
void OtherDomain::note_powered_off(Instant now) {
  const auto& said = board_.decision(board_.newest_decision().host).record;
  for (const auto& liar : said.lying_bmcs) evidence_.on_lying_bmc(liar);
  evidence_.set_observed_bmcs(said.observed_bmcs);
  for (HostId host : evidence_.members()) {
    const auto& disk = evidence_.of(host).disk;
    const auto proof = power_proof(evidence_, host, now);
    if (proof.complete && disk.slot && (proof.device == 0 || power_.has_asked_all(host)))
      powered_off_[host] = {disk.incarnation, disk.sequence};
  }
}

bool OtherDomain::is_powered_off(HostId host) const {
  const auto& disk = evidence_.of(host).disk;
  const auto found = powered_off_.find(host);
  return found != powered_off_.end() && found->second == std::pair(disk.incarnation, disk.sequence);
}

// Of a host whose slot is not seen to grow: it is dead, has left, or was never there.
bool OtherDomain::is_gone(HostId host, Instant now) const {
  if (!evidence_.has(host)) return true;
  const auto& disk = evidence_.of(host).disk;
  if (!disk.slot || disk.slot->state == SlotState::left || is_powered_off(host)) return true;
  // The extent that cannot be read may be of a later boot than the verdict's.
  if (!disk.twin_damaged && board_.verdict_on(host, disk.incarnation) != nullptr) return true;
  const auto proof = proof_about(evidence_, host, disk.incarnation, now);
  // Its watchdog has failed, or it writes to a copy of the volume.
  if (proof.proof == Proof::lease_expired && heard_host(now) == host) return false;
  return proof.stands() && proof.proof != Proof::power_off;
}

bool OtherDomain::leases_can_expire(Instant now) const {
  return std::ranges::all_of(board_.proposers(), [&](HostId host) {
    if (unknown_host(host)) return false;
    if (is_gone(host, now)) return true;
    const auto& slot = *evidence_.of(host).disk.slot;
    return published_lease(slot, timing_) &&
           (!slot.rides_out || slot.guardian == evidence_.observing_domain());
  });
}

Problem OtherDomain::awaited_problem(const std::vector<HostId>& hosts, Instant now) const {
  std::string names;
  std::string boots;
  Duration left{};
  std::string obstacle;
  std::vector<HostId> powered;
  const auto heard = heard_host(now);
  for (HostId host : hosts) {
    const auto& member = evidence_.of(host);
    names += (names.empty() ? "" : ",") + host_text(host);
    boots += (boots.empty() ? "" : ",") + to_text(member.disk.incarnation);
    if (member.power.last == Power::on) powered.push_back(host);
    const auto proof = proof_about(evidence_, host, member.disk.incarnation, now);
    left = std::max(left, proof.lacks.lease_left);
    if (proof.lacks.lease != nullptr && obstacle.empty())
      obstacle = "no lease of " + host_text(host) + " can expire: " + proof.lacks.lease;
  }
  return {"takeover-waits/host"_problem,
          about(domain_),
          {{"others", hosts},
           {"one", Flag{hosts.size() == 1}},
           {"several", Flag{hosts.size() > 1}},
           {"names", Phrase{names}},
           {"boot", boots},
           {"left", obstacle.empty() ? seconds_text(left) : ""},
           {"why", Phrase{obstacle}},
           {"powered", powered},
           {"heard", heard == kNoHost ? std::vector<HostId>{} : std::vector{heard}}}};
}

// Empty: there is none. One that has released its guests may live all the same.
std::string OtherDomain::sign_of_life(Instant now) const {
  if (granted_ && now - granted_->at <= timing_.feed_window / 4)
    return host_text(granted_->host) + " is heard";
  const auto writer = std::ranges::find_if(evidence_.members(), [&](HostId host) {
    const auto& disk = evidence_.of(host).disk;
    return (disk.health == CellHealth::valid || disk.health == CellHealth::empty) && disk.slot &&
           !disk.silence.lasted(disk_silent_after(timing_));
  });
  return writer == evidence_.members().end() ? "" : host_text(*writer) + " lives";
}

void OtherDomain::judge_slots(Instant now) {
  life_ = sign_of_life(now);
  awaited_.clear();
  silent_ = life_.empty();
  if (!silent_) {
    next_records_ = {};
    return power_.forget_readings();
  }
  note_powered_off(now);
  std::vector<HostId> unproved;
  for (HostId host : board_.proposers()) {
    if (auto unknown = unknown_host(host))
      awaited_.push_back(std::move(*unknown));
    else if (!is_gone(host, now))
      unproved.push_back(host);
    else
      continue;
    life_ = host_text(host) + " is not proved dead";
  }
  if (!unproved.empty()) awaited_.push_back(awaited_problem(unproved, now));
  // Its verdicts and guests are not followed while it lives.
  if (awaited_.empty() || now < next_records_) return;
  next_records_ = now + kSilentRecordsInterval;
  board_.want_all();
}

Duration OtherDomain::write_delay(Duration late) const {
  const auto delay_of = [&](HostId host) {
    if (!evidence_.has(host)) return late;
    const auto& disk = evidence_.of(host).disk;
    if (!disk.slot) return Duration{};
    if (disk.slot->state == SlotState::left) return disk.stood() >= late ? Duration{} : late;
    const auto* verdict = board_.verdict_on(host, disk.incarnation);
    const bool judged = verdict != nullptr && verdict->incarnation == disk.incarnation;
    const auto proof = is_powered_off(host) ? Proof::power_off
                       : judged             ? verdict->proof
                                            : Proof::none;
    return core::write_delay(evidence_, host, disk.incarnation, proof, late);
  };
  Duration longest{};
  for (HostId host : board_.proposers()) longest = std::max(longest, delay_of(host));
  return longest;
}

std::optional<OtherDomain::Reader> OtherDomain::oldest_reader(Level most) const {
  if (!slots_issued_) return std::nullopt;
  Reader oldest{most, kNoHost};
  for (HostId host : evidence_.members()) {
    const auto& disk = evidence_.of(host).disk;
    if (!disk.slot && disk.health == CellHealth::unreadable) return Reader{Level{}, host};
    if (disk.slot && disk.speaks.newest < oldest.level) oldest = {disk.speaks.newest, host};
  }
  return oldest;
}

// A domain may be both ward and guardian of this one, and awaited as each.
void OtherDomain::add_awaited_hosts(std::vector<Problem>& list) const {
  for (const auto& problem : awaited_)
    if (std::ranges::count(list, problem) == 0) list.push_back(problem);
}

bool OtherDomain::has_outdated_record(GuestId guest, bool in_doubt) const {
  const auto& record = *board_.guests().at(guest).record();
  if (is_outdated(evidence_, board_, record)) return true;
  if (!in_doubt || !is_active(record.entry->phase)) return false;
  const auto& boot = record.entry->holder;
  if (const auto* verdict = board_.verdict_on(record.host, boot)) return verdict->unrecorded;
  return evidence_.has(record.host) && died_unrecorded(evidence_, record.host, boot);
}

std::vector<Argument> OtherDomain::any_boot() const {
  for (HostId host : evidence_.members())
    if (const auto& disk = evidence_.of(host).disk; disk.slot)
      return {{"other", host}, {"boot", to_text(disk.incarnation)}};
  return {};
}

std::optional<std::string> OtherDomain::confirm_dead(const OperatorAsk& command, Instant now) {
  if (!slots_issued_ || now - *slots_issued_ > kWatchInterval + volume_patience(timing_))
    return "the decider here has not read its disk heartbeat lately; see `wardomctl status`";
  if (!silent_)
    return "its domain is not silent (" + life_ + "); run this on a host of that domain";
  if (const auto heard = heard_host(now); heard != kNoHost)
    return host_text(heard) + " of its domain was heard a moment ago; check again that it is off";
  const auto& disk = evidence_.of(command.host).disk;
  if (disk.health != CellHealth::valid || !disk.slot)
    return "it has no disk heartbeat that can be read; see `wardomctl status --all`";
  // The host that took the command knows only the digits that are printed.
  if (to_text(disk.incarnation) != to_text(command.incarnation))
    return "its last boot is " + to_text(disk.incarnation) + ", not " +
           to_text(command.incarnation) + "; check again that it is off";
  evidence_.on_operator(command.host, disk.incarnation, command.by);
  return std::nullopt;
}

}  // namespace wardom::core
