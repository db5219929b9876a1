#include "agents/wardomctl/print_history.hpp"

#include <array>
#include <boost/json.hpp>
#include <cstdio>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

std::string moment(const json::value& from, const char* key, bool date) {
  const auto* value = find(from, {key});
  if (value != nullptr && value->is_string()) return scalar(*value);
  const auto ms = whole(from, key);
  return ms ? clock_text(*ms, date) : "-";
}

// Milliseconds from the first sign, in seconds, so that the points stand in one column.
std::string offset(const json::value& step) {
  const auto ms = whole(step, "t_ms");
  if (!ms) return "-";
  std::array<char, 32> out{};
  std::snprintf(out.data(), out.size(), "%.3f s", static_cast<double>(*ms) / 1000);
  return out.data();
}

}  // namespace

std::string print_why(const json::value& why, const Paint& paint) {
  const auto state = state_cell(text(why, {"state"}));
  std::string out = text(why, {"kind"}) + " " + paint(Colour::strong, text(why, {"about"})) +
                    " is " + paint(state.colour, state.text) + "\n";
  TextTable table({"TIME", "SOURCE", "WHAT"});
  for (const auto& link : field_list(why, "chain"))
    table.add({{moment(link, "at_ms", true), Colour::faint},
               {text(link, {"source"})},
               {text(link, {"what"})}});
  return out + (table.empty() ? "nothing is on record about it\n" : table.print(paint));
}

std::string print_timeline(const json::value& timeline, const Paint& paint) {
  if (!timeline.is_object()) return "no recovery is on record\n";
  const auto* finished = find(timeline, {"finished"});
  std::string out = "recovery " + text(timeline, {"id"}) + " of host " +
                    paint(Colour::strong, text(timeline, {"host"})) + ", " +
                    (find(timeline, {"proof"}) == nullptr ? "no proof yet"
                                                          : "proof " + text(timeline, {"proof"})) +
                    ", first sign " + moment(timeline, "first_sign", true);
  if (finished != nullptr && finished->is_bool())
    out += finished->get_bool() ? ", finished" : ", " + paint(Colour::warning, "still going on");
  out += "\n";
  TextTable steps({"AFTER", "ON", "WHAT", "DETAIL"});
  for (const auto& step : field_list(timeline, "steps")) {
    const auto detail = text(step, {"detail"});
    steps.add({{offset(step), Colour::none, true},
               {text(step, {"on"})},
               {text(step, {"what"})},
               {detail == "-" ? "" : detail}});
  }
  if (!steps.empty()) out += "\n" + steps.print(paint);
  TextTable guests({"GUEST", "FROM", "TO", "DOWN", "RESULT"});
  for (const auto& guest : field_list(timeline, "guests"))
    guests.add({{text(guest, {"name"})},
                {text(guest, {"from"})},
                {text(guest, {"to"})},
                {span(guest, "down_ms"), Colour::none, true},
                state_cell(text(guest, {"result"}))});
  if (!guests.empty()) out += "\n" + guests.print(paint);
  return out;
}

}  // namespace wardom::ctl
