#include "agents/wardomctl/balance_text.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/migration_text.hpp"
#include "agents/wardomctl/result_fields.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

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

std::int64_t percent_of(const json::value& host, const char* when, const char* what) {
  const auto* use = find(host, {when});
  return use == nullptr ? 0 : whole(*use, what).value_or(0);
}

std::string load_table(const json::value& plan, const Paint& paint, bool unicode) {
  const bool changes = !field_list(plan, "moves").empty();
  TextTable table(changes
                      ? std::vector<std::string>{"HOST", "CPU", "BEFORE", "CPU", "AFTER", "MEMORY"}
                      : std::vector<std::string>{"HOST", "CPU", "", "MEMORY"});
  for (const auto& host : field_list(plan, "hosts")) {
    if (find(host, {"before"}) == nullptr) continue;
    std::vector<TextCell> row{{field_text(host, "name")}};
    std::vector<std::string> memory;
    for (const char* when : {"before", "after"}) {
      const auto cpu = percent_of(host, when, "cpu_percent");
      row.push_back({std::to_string(cpu) + "%", Colour::none, true});
      row.push_back({load_bar(cpu, unicode), cpu > 100 ? Colour::bad : Colour::none});
      const auto used = std::to_string(percent_of(host, when, "memory_percent")) + "%";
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

std::string move_table(const json::array& moves, const Paint& paint) {
  TextTable table({"GUEST", "FROM", "TO", "REASON", "GAIN", "COST", "TAKES"});
  std::string reasons;
  for (const auto& move : moves) {
    table.add({{field_text(move, "guest")},
               {field_text(move, "from")},
               {field_text(move, "to")},
               {field_text(move, "reason")},
               {text(move, {"gain_cpu_s"}) + " s", Colour::none, true},
               {text(move, {"cost_cpu_s"}) + " s", Colour::none, true},
               {span(move, "time_ms"), Colour::none, true}});
    reasons += field_text(move, "guest") + ": " + field_text(move, "why") + "\n";
  }
  return table.print(paint) + "gain and cost are processor time\n\n" + reasons;
}

std::string conflict_lines(const json::value& plan, const Paint& paint) {
  std::string out;
  for (const auto& conflict : field_list(plan, "conflicts"))
    out += paint(Colour::bad, "conflict") + "  " + field_text(conflict, "what") + "\n";
  return out;
}

// Hosts with one reason share a line.
std::string left_out_lines(const json::value& plan, const Paint& paint) {
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& host : field_list(plan, "hosts"))
    if (find(host, {"why"}) != nullptr)
      by_reason[field_text(host, "why")].push_back(field_text(host, "name"));
  std::string out;
  for (const auto& [why, hosts] : by_reason)
    out += paint(Colour::warning, "left out") + "  " + joined(hosts) + ": " + why + "\n";
  return out;
}

std::string mode_meaning(const json::value& state) {
  const auto mode = field_text(state, "mode");
  if (field_text(state, "in_force") == "true") return "Wardom migrates guests by itself";
  if (find(state, {"kept_from_acting_by"}) != nullptr)
    return "only advice, since " + field_text(state, "kept_from_acting_by") + " has another mode";
  return mode == "act" ? "only advice so far" : "only `wardomctl balance apply` migrates";
}

std::string balance_headline(const json::value& state, const Paint& paint) {
  std::string out = "mode " + field_text(state, "mode") + ", goal " + field_text(state, "goal") +
                    ", eagerness " + field_text(state, "eagerness") + ": " + mode_meaning(state) +
                    "\n";
  if (const auto* held = find(state, {"held"}); held != nullptr && field_text(*held, "by") != "off")
    out += paint(Colour::warning, "held back") + ": " + field_text(*held, "why") + "\n";
  return out;
}

std::string nothing_to_move(const json::value& plan) {
  const auto known = std::ranges::count_if(field_list(plan, "hosts"), [](const json::value& host) {
    return find(host, {"before"}) != nullptr;
  });
  return known < 2 ? "nothing to migrate: that takes two hosts with fresh figures\n"
                   : "nothing to migrate: no guest that is free to go would gain enough\n";
}

std::string moved_table(const json::value& status, const Paint& paint) {
  TextTable table({"AGO", "GUEST", "FROM", "TO", "BY", "STATE", "WHY"});
  const auto now = whole(status, "now_ms").value_or(0);
  for (const auto& one : field_list(status, "moved")) {
    const auto at = whole(one, "ended_at_ms").value_or(whole(one, "asked_at_ms").value_or(now));
    const auto outcome = field_text(one, "why");
    table.add({{span_text(std::max<std::int64_t>(now - at, 0)), Colour::none, true},
               {field_text(one, "guest")},
               {field_text(one, "from")},
               {field_text(one, "to", "-")},
               {field_text(one, "by", "Wardom")},
               migration_state_cell(field_text(one, "state")),
               {field_text(one, "reason") + (outcome.empty() ? "" : " (" + outcome + ")")}});
  }
  return (table.empty() ? "no migration for balance is on record\n" : table.print(paint)) +
         silent_hosts_text(status, paint);
}

// An empty line between those that have text.
std::string paragraphs(std::vector<std::string> parts) {
  std::erase(parts, "");
  return joined(parts, "\n");
}

}  // namespace

std::string print_balance_moves(const json::value& plan, const Paint& paint) {
  const auto& moves = field_list(plan, "moves");
  return paragraphs({moves.empty() ? nothing_to_move(plan) : move_table(moves, paint),
                     conflict_lines(plan, paint) + left_out_lines(plan, paint)});
}

std::string print_balance_plan(const json::value& plan, const Paint& paint, bool unicode) {
  const bool busy = !field_list(plan, "round").empty();
  return paragraphs(
      {balance_headline(plan, paint) +
           (busy ? "a round is under way; `wardomctl balance status` shows it\n" : ""),
       load_table(plan, paint, unicode), print_balance_moves(plan, paint)});
}

std::string print_balance_status(const json::value& status, const Paint& paint) {
  std::vector<std::string> parts{balance_headline(status, paint)};
  if (const auto& round = field_list(status, "round"); !round.empty())
    parts.push_back(paint(Colour::strong, "the round under way") + "\n" + move_table(round, paint));
  if (const auto* advice = find(status, {"advice"})) {
    const auto advised = field_list(*advice, "moves").size();
    if (advised > 0 && field_text(status, "in_force") != "true")
      parts.push_back(std::to_string(advised) +
                      (advised == 1 ? " migration is" : " migrations are") +
                      " advised; see `wardomctl balance plan`\n");
    parts.push_back(conflict_lines(*advice, paint));
  }
  parts.push_back(moved_table(status, paint));
  return paragraphs(std::move(parts));
}

}  // namespace wardom::ctl
