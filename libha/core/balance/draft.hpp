// The plan of a round while it is made, and the conditions that hold for all its migrations. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/balance/deaths.hpp"
#include "libha/core/balance/layout.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::core::balancing {

class Draft {
 public:
  explicit Draft(const BalanceScene& scene);
  Draft(const Draft&) = delete;
  Draft& operator=(const Draft&) = delete;

  // Whoever moves a guest in it for a trial moves it back.
  Layout& layout() { return layout_; }
  const Layout& layout() const { return layout_; }
  const Deaths& deaths() const { return deaths_; }
  const std::vector<Outcome>& outcomes() const { return surveys_.back().exact; }
  // Guests that are moved for a trial have taken no room for deaths, even with a narrow margin.
  bool trial_keeps_room() const;
  const BalancePolicy& policy() const { return layout_.scene().policy; }

  // Each stage has its own share of work, so that none starves those after it.
  void begin_stage();
  bool out_of_work() const;
  // No more migrations are added in this stage.
  bool done() const;
  // Nor in any other.
  void close() { closed_ = true; }
  bool closed() const { return closed_; }

  // It has figures, may migrate, and is not in the plan yet.
  bool movable(Index guest) const;
  // And it has rested.
  bool ready(Index guest) const;
  bool prefers(Index guest, Index host) const;
  // It fits there, and does not give up a preferred host for another.
  bool may_go(Index guest, Index to) const;
  // The hosts where it fits: preferred ones first, then those where it adds least contention.
  std::vector<Index> targets(Index guest) const;

  // Contention that its host would be rid of, and that it would add to another; both with the
  // figures taken as a little less in its favour.
  double relief(Index guest) const;
  double memory_relief(Index guest) const;  // a part of it
  double harm(Index guest, Index to) const;
  // With it the host would not be short of memory.
  bool has_memory_to_spare(Index guest, Index to) const;
  // And far from any contention.
  bool stays_comfortable(Index guest, Index to) const;
  // The seconds over which a gain is counted.
  double horizon() const;
  // Processor seconds.
  double cost(Index guest) const;

  // Adds the migration of a guest that fits there, unless it takes room for deaths, alone or with
  // any others of the plan.
  bool add(Index guest, Index to, BalanceReason reason, std::string why);
  std::size_t size() const { return plan_.moves.size(); }
  // Takes back all but so many migrations.
  void shrink(std::size_t size);
  void add(RuleConflict conflict) { plan_.conflicts.push_back(std::move(conflict)); }
  BalancePlan finish();

 private:
  struct Survey {
    std::vector<Outcome> exact;
    std::vector<Outcome> narrow;
  };

  Survey survey() const;
  Duration migration_time(Index guest) const;
  bool keeps_room(BalanceReason reason);

  Layout layout_;
  Deaths deaths_;
  BalancePlan plan_;
  std::vector<Index> moved_;      // by migration
  std::vector<Survey> surveys_;   // at first, and after each migration
  std::uint64_t stage_began_{0};  // Layout::steps
  bool closed_{false};
};

// For sentences: "87 %", "1.5", "host 3".
std::string percent_text(double share);
std::string cpus_text(double cpus);
std::string name_of(const Layout::Host& host);

}  // namespace wardom::core::balancing
