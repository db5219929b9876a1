// GuestsRig in a domain of format level 2 whose health rulings are in force.
#pragma once

#include <utility>
#include <vector>

#include "core/guests/guests_rig.hpp"
#include "libha/core/base/second_level.hpp"

namespace wardom::core::sample {

struct HealthRig : GuestsRig {
  OwnHealth health;
  HealthResponse response{table, health, queue, idle};
  Evacuator evacuator{timing, board, table, guests, stopper, queue, idle, true};

  explicit HealthRig(HealthMode mode = HealthMode::act) : health{board, table, {mode}} {
    decision.level = kSecondLevel;
    decision.health.in_force = true;
  }

  static Finding failure(HealthState calls_for = HealthState::evacuating) {
    return {Component::power, "PSU 2", "lost", Basis::fact, calls_for, "PSU 2 is lost"};
  }
  void start(std::vector<GuestEntry> entries = {}) {
    load(std::move(entries));
    for (const auto& own : table.entries()) see(Running::yes, Stopped::none, own.guest.bytes[0]);
    health.on_table_loaded(turn);
    follow();
  }
  void report(std::vector<Finding> findings, std::vector<GuestLoad> loads = {}) {
    const auto state = findings.empty() ? HealthState::healthy : findings.front().calls_for;
    health.on_report({state, std::move(findings), std::move(loads)}, turn);
    follow();
  }
  void rule(HostId host, HealthState state, bool sheds = false) {
    std::erase_if(decision.health.hosts, [&](const HostRuling& one) { return one.host == host; });
    if (state != HealthState::healthy)
      decision.health.hosts.push_back(
          {host, state, state, HealthBrake::none, Component::power, sheds});
    read();
    follow();
  }
  // As Target does, and with the table written.
  void follow() {
    health.tick(turn);
    response.tick(turn);
    health.store(now());
    if (!table.settled()) write();
  }
  void follow_after(Duration time) {
    turn.now.at = now() + time;
    follow();
  }
  HealthRecord recorded() { return stored[kSelf].health.value(); }
  auto told(Event event) const { return std::ranges::count(orders.notes, event, &Note::event); }
};

}  // namespace wardom::core::sample
