#include "agents/wardomctl/balance_text.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "agents/wardomctl/migration_text.hpp"
#include "agents/wardomctl/result_fields.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::ctl {
namespace {

// A bar has a mark at 100 %, and room for half as much again.
constexpr std::int64_t kPercentPerCell = 10;
constexpr std::int64_t kCellsToMark = 10;
constexpr std::int64_t kBarCells = 15;

std::string load_bar(std::int64_t percent, bool unicode) {
  const auto full = (percent + kPercentPerCell / 2) / kPercentPerCell;
  const char* used = unicode ? "█" : "#";
  const char* unused = unicode ? "░" : ".";
  std::string bar;
  for (std::int64_t cell = 0; cell < kCellsToMark; ++cell) bar += cell < full ? used : unused;
  bar += "|";
  for (std::int64_t cell = kCellsToMark; cell < std::min(full, kBarCells); ++cell)
    bar += cell == kBarCells - 1 && full > kBarCells ? ">" : used;
  return bar;
}

std::string load_table(const api::BalancePlan& plan, const Paint& paint, bool unicode) {
  const bool changes = !plan.moves.empty();
  TextTable table(changes
                      ? std::vector<std::string>{"HOST", "CPU", "BEFORE", "CPU", "AFTER", "MEMORY"}
                      : std::vector<std::string>{"HOST", "CPU", "", "MEMORY"});
  for (const auto& host : plan.hosts) {
    if (!host.before || !host.after) continue;
    std::vector<TextCell> row{{printable(host.name)}};
    std::vector<std::string> memory;
    for (const auto& load : {*host.before, *host.after}) {
      const auto cpu = load.cpu_percent;
      row.push_back({std::to_string(cpu) + "%", Colour::none, true});
      row.push_back({load_bar(cpu, unicode), cpu > 100 ? Colour::bad : Colour::none});
      const auto used = std::to_string(load.memory_percent) + "%";
      if (memory.empty() || memory.front() != used) memory.push_back(used);
      if (!changes) break;
    }
    row.push_back({joined(memory, " -> ")});
    table.add(std::move(row));
  }
  return table.empty() ? ""
                       : table.print(paint) +
                             "CPU is what is asked of a host; beyond the |, "
                             "guests wait\n";
}

std::string move_table(const std::vector<api::BalanceMove>& moves, const Paint& paint) {
  TextTable table({"GUEST", "FROM", "TO", "REASON", "GAIN", "COST", "TAKES"});
  std::string reasons;
  for (const auto& move : moves) {
    table.add({{printable(move.guest)},
               {printable(move.route.from)},
               {printable(move.route.to)},
               {printable(move.reason)},
               {scalar(move.gain_cpu_s) + " s", Colour::none, true},
               {scalar(move.cost_cpu_s) + " s", Colour::none, true},
               {span_text(move.time_ms), Colour::none, true}});
    reasons += printable(move.guest) + ": " + printable(move.why) + "\n";
  }
  return table.print(paint) + "gain and cost are processor time\n\n" + reasons;
}

std::string conflict_lines(const api::BalanceAdvice& plan, const Paint& paint) {
  std::string out;
  for (const auto& conflict : plan.conflicts)
    out += paint(Colour::bad, "conflict") + "  " + printable(conflict.what) + "\n";
  return out;
}

// Hosts with one reason share a line.
std::string left_out_lines(const api::BalancePlan& plan, const Paint& paint) {
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& host : plan.hosts)
    if (host.why) by_reason[printable(*host.why)].push_back(printable(host.name));
  std::string out;
  for (const auto& [why, hosts] : by_reason)
    out += paint(Colour::warning, "left out") + "  " + joined(hosts) + ": " + why + "\n";
  return out;
}

std::string mode_meaning(const api::BalanceSummary& state) {
  if (state.in_force) return "Wardom migrates guests by itself";
  if (state.kept_from_acting_by)
    return "only advice, since " + printable(*state.kept_from_acting_by) + " has another mode";
  return state.mode == "act" ? "only advice so far" : "only `wardomctl balance apply` migrates";
}

std::string balance_headline(const api::BalanceSummary& state, const Paint& paint) {
  std::string out = "mode " + printable(state.mode) + ", goal " + printable(state.goal) +
                    ", eagerness " + std::to_string(state.eagerness) + ": " + mode_meaning(state) +
                    "\n";
  if (state.held && state.held->by != "off")
    out += paint(Colour::warning, "held back") + ": " + printable(state.held->why) + "\n";
  return out;
}

std::string nothing_to_move(const api::BalancePlan& plan) {
  const auto known = std::ranges::count_if(
      plan.hosts, [](const api::BalanceHost& host) { return host.before.has_value(); });
  if (!plan.postponed.empty() || !plan.conflicts.empty())
    return "nothing to migrate now, although a rule is broken\n";
  return known < 2 ? "nothing to migrate: that takes two hosts with fresh figures\n"
                   : "nothing to migrate: no guest that is free to go would gain enough\n";
}

std::string moved_table(const api::BalanceStatus& status, const Paint& paint) {
  TextTable table({"AGO", "GUEST", "FROM", "TO", "BY", "STATE", "WHY"});
  for (const auto& moved : status.moved) {
    const auto& one = moved.record;
    const auto ago = status.now_ms.ms - one.ended_at.value_or(one.asked_at).ms;
    table.add({{span_text(std::max<std::int64_t>(ago, 0)), Colour::none, true},
               {printable(one.name)},
               {printable(one.from)},
               {one.to.empty() ? "-" : printable(one.to)},
               {one.by.empty() ? "Wardom" : printable(one.by)},
               migration_state_cell(one.state),
               {printable(one.reason) + (one.why.empty() ? "" : " (" + printable(one.why) + ")")}});
  }
  return (table.empty() ? "no migration for balance is on record\n" : table.print(paint)) +
         silent_hosts_text(status.silent, paint);
}

// An empty line between those that have text.
std::string paragraphs(std::vector<std::string> parts) {
  std::erase(parts, "");
  return joined(parts, "\n");
}

}  // namespace

std::string print_balance_moves(const api::BalancePlan& plan, const Paint& paint) {
  const auto& moves = plan.moves;
  auto answer = moves.empty()       ? nothing_to_move(plan)
                : moves.size() == 1 ? "1 migration is advised\n"
                                    : std::to_string(moves.size()) + " migrations are advised\n";
  answer += conflict_lines(plan, paint);
  for (const auto& rule : plan.postponed)
    answer += paint(Colour::warning, "postponed") + "  " + printable(rule.what) + "\n";
  return paragraphs(
      {answer, moves.empty() ? "" : move_table(moves, paint), left_out_lines(plan, paint)});
}

std::string print_balance_plan(const api::BalancePlan& plan, const Paint& paint, bool unicode) {
  const bool busy = !plan.round.empty();
  return paragraphs(
      {print_balance_moves(plan, paint), load_table(plan, paint, unicode),
       balance_headline(plan, paint) +
           (busy ? "a round is under way; `wardomctl balance status` shows it\n" : "")});
}

std::string print_balance_status(const api::BalanceStatus& status, const Paint& paint) {
  std::vector<std::string> parts{balance_headline(status, paint)};
  if (const auto& round = status.round; !round.empty())
    parts.push_back(paint(Colour::strong, "the round under way") + "\n" + move_table(round, paint));
  if (const auto& advice = status.advice) {
    const auto advised = advice->moves.size();
    if (advised > 0 && !status.in_force)
      parts.push_back(std::to_string(advised) +
                      (advised == 1 ? " migration is" : " migrations are") +
                      " advised; see `wardomctl balance plan`\n");
    parts.push_back(conflict_lines(*advice, paint));
  }
  parts.push_back(moved_table(status, paint));
  return paragraphs(std::move(parts));
}

}  // namespace wardom::ctl
