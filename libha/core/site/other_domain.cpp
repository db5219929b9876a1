#include "libha/core/site/other_domain.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {

OtherDomain::OtherDomain(DomainId domain, const std::vector<HostId>& hosts, const Timing& timing,
                         const VolumeReady& volume)
    : timing_(timing), evidence_(hosts, kNoHost, timing), board_(hosts) {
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
    life_ = find_life(now);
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
  lives_ = seeks_ = false;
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

// Of a host that wardom.toml names no more, so that nobody can tell whether it is dead; empty: it
// has none, but for those that have gone to another domain.
std::string OtherDomain::guests_of_stranger(HostId host) const {
  const auto& table = board_.table(host);
  if (!table.known()) return "the table of " + host_text(host) + " was not read yet";
  const auto& ceded = board_.decision(board_.newest_decision().host).record.ceded;
  for (const auto& entry : table.record.guests)
    if (is_active(entry.phase) &&
        std::none_of(ceded.begin(), ceded.end(),
                     [&](const CededGuest& one) { return one.guest == entry.guest; }))
      return host_text(host) + " may have " + entry.name +
             ", and wardom.toml names that host no more";
  return {};
}

std::string OtherDomain::find_life(Instant now) const {
  for (HostId host : board_.proposers()) {
    const auto* member = evidence_.find(host);
    if (member == nullptr) {
      if (auto why = guests_of_stranger(host); !why.empty()) return why;
      continue;
    }
    const auto& disk = member->disk;
    if (disk.health != CellHealth::valid && disk.health != CellHealth::empty)
      return "the slot of " + host_text(host) + " cannot be read";
    if (!disk.slot) {
      if (disk.empty_issued) continue;  // it was never there
      return "the slot of " + host_text(host) + " was not read yet";
    }
    // One that has released its guests may live all the same.
    if (!disk.silence.lasted(disk_silent_after(timing_))) return host_text(host) + " lives";
    if (disk.slot->state == SlotState::left) continue;
    const auto proof = proof_about(evidence_, host, disk.incarnation, now);
    if (!proof.stands()) return host_text(host) + " is not proved dead: " + proof.missing();
  }
  return {};
}

}  // namespace wardom::core
