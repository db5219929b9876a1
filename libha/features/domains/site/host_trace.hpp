// What is kept of one host's cells between two looks at the state volume. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/model/image_ids.hpp"
#include "libha/core/model/records.hpp"
#include "libha/wire/keeper_protocol.hpp"
#include "libha/wire/table.hpp"

namespace wardom::site {

// A guest's entry, without its definition.
struct GuestRecord {
  GuestId guest;
  std::string name;
  GuestPhase phase{GuestPhase::assigned};
  Incarnation holder;
  Wanted wanted{Wanted::running};
  WallTime since;
  bool is_protected{false};
  bool migrates{false};
  // Within a domain, the highest knows the guest best (core/model/board.hpp, GuestFacts::newest).
  std::tuple<bool, Generation, bool, bool> rank;
  std::string reason;
  std::string images{};  // ImageIds::text()
};

struct TableRecord {
  std::vector<GuestRecord> guests;
  std::optional<Maintenance> maintenance;
  std::string gravest_finding;  // of its health
};

template <class Record>
struct KeptCell {
  wire::ExtentState state{wire::ExtentState::empty};
  Incarnation incarnation;
  Sequence sequence;
  std::optional<Record> record;
  std::string fault;  // why a cell that is not empty has no record
};

// Whether a host's disk heartbeat goes on.
enum class Pulse : std::uint8_t { never, checking, beats, daemon_down, stands };

class HostTrace {
 public:
  // When a slot was read: between these two.
  struct Reading {
    Instant began;
    Instant ended;
  };

  // Each returns whether anything has changed that a picture of the site shows.
  // `window`: a heartbeat that has not moved for so long stands.
  bool take_slot(const wire::CellView& view, Reading reading, Duration window);
  bool take_ballot(const wire::CellView& view);
  bool take_decision(const wire::CellView& view);
  bool take_table(const wire::CellView& view, wire::TablePacker& packer);
  // After a pause in the readings, a slot that has changed is no sign of present life.
  void interrupt() { continuous_ = moves_ = false; }

  [[nodiscard]] Pulse pulse() const { return pulse_; }
  [[nodiscard]] const KeptCell<Slot>& slot() const { return slot_; }
  [[nodiscard]] const KeptCell<Ballot>& ballot() const { return ballot_; }
  [[nodiscard]] const KeptCell<Decision>& decision() const { return decision_; }
  [[nodiscard]] const KeptCell<TableRecord>& table() const { return table_; }

 private:
  [[nodiscard]] Pulse pulse_at(Instant read, Duration window) const;

  KeptCell<Slot> slot_;
  KeptCell<Ballot> ballot_;
  KeptCell<Decision> decision_;
  KeptCell<TableRecord> table_;
  Pulse pulse_{Pulse::never};
  bool continuous_{false};
  bool moves_{false};
  Instant slot_since_;      // it has been seen with this sequence
  Instant progress_since_;  // and with this progress of its wardomd
};

}  // namespace wardom::site
