#include "libha/core/site/other_domain.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/outdated_record.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// How often the records of a silent domain are read again while a proof is missing.
constexpr Duration kSilentRecordsInterval = std::chrono::seconds{10};

}  // namespace

OtherDomain::OtherDomain(DomainId domain, const std::vector<HostId>& hosts, const Timing& timing,
                         const VolumeReady& volume)
    : domain_(domain), timing_(timing), evidence_(hosts, kNoHost, timing), board_(hosts) {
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

void OtherDomain::on_observer(bool fit) {
  evidence_.on_observer(fit);
  if (!fit) begin_anew("this host cannot time anybody's silence now");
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

// Of a host whose slot is not seen to grow. None: it is dead, has left, or was never there.
std::optional<Problem> OtherDomain::missing_proof(HostId host, Instant now) const {
  const auto* member = evidence_.find(host);
  if (member == nullptr) {
    if (!stranger_may_have_guests(host)) return std::nullopt;
    return Problem{"takeover-waits/removed"_problem, about(domain_), {{"other", host}}};
  }
  const auto& disk = member->disk;
  const bool readable = disk.health == CellHealth::valid || disk.health == CellHealth::empty;
  if (!readable || (!disk.slot && !disk.empty_issued))
    return Problem{"takeover-waits/unreadable"_problem, about(domain_),
                   {{"cell", Phrase{"slot of " + host_text(host)}}}};
  if (!disk.slot || disk.slot->state == SlotState::left) return std::nullopt;
  // The extent that cannot be read may be of a later boot than the verdict's.
  if (!disk.twin_damaged && board_.verdict_on(host, disk.incarnation) != nullptr)
    return std::nullopt;
  const auto proof = proof_about(evidence_, host, disk.incarnation, now);
  if (proof.stands()) return std::nullopt;
  const auto left = std::max(proof.lacks.lease_left, Duration{});
  return Problem{"takeover-waits/host"_problem,
                 about(domain_),
                 {{"other", host},
                  {"boot", to_text(disk.incarnation)},
                  {"left", proof.lease_expires ? seconds_text(left) : ""},
                  {"no_lease", Flag{!proof.lease_expires}}}};
}

void OtherDomain::judge_slots(Instant now) {
  life_.clear();
  awaited_.clear();
  // One that has released its guests may live all the same.
  const auto writer = std::ranges::find_if(evidence_.members(), [&](HostId host) {
    const auto& disk = evidence_.of(host).disk;
    return (disk.health == CellHealth::valid || disk.health == CellHealth::empty) && disk.slot &&
           !disk.silence.lasted(disk_silent_after(timing_));
  });
  silent_ = writer == evidence_.members().end();
  if (!silent_) {
    life_ = host_text(*writer) + " lives";
    next_records_ = {};
    return;
  }
  for (HostId host : board_.proposers())
    if (auto missing = missing_proof(host, now)) {
      life_ = host_text(host) + " is not proved dead";
      awaited_.push_back(std::move(*missing));
    }
  // Its verdicts and guests are not followed while it lives.
  if (awaited_.empty() || now < next_records_) return;
  next_records_ = now + kSilentRecordsInterval;
  board_.want_all();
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
