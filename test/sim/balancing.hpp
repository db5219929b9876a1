// Balancing in the simulated domain: the planner's thread, loads and rules that are drawn at
// random, and what holds for every move.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "libha/core/model/inputs.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct Host;

// `act`, with times that fit into a schedule.
core::BalancePolicy acting_balance();

class Balancing {
 public:
  explicit Balancing(Domain& domain) : d_(domain) {}

  // The real planner, whose answer takes a while.
  void plan(Host& host, const core::PlanBalance& order);
  // Until a round's faults are healed; then no host is overloaded.
  void begin_drawing();
  // As `wardomctl guest set` does on the guest's host.
  void set(GuestId guest, const core::GuestChange& change);

  // BalanceRisksNothing
  void check_migration(const Host& host, const core::MigrationSpec& spec);
  // BalanceBreaksNoRule, BalanceDelaysNothing
  void check_decision(const Host& host, const Decision& decision);

 private:
  void draw_rules();
  void draw_load(Host& host, Stream stream);
  void check_granted(const Host& host, const Decision& decision, const core::BalanceMove& move);

  Domain& d_;
  std::map<HostId, Decision> decisions_;  // as ordered last
  std::uint64_t requests_{0};
};

}  // namespace wardom::sim
