#include "agents/wardomctl/print_history.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cstdio>
#include <utility>
#include <vector>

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

// Empty where the down time is exact, or the daemon does not tell.
std::string bound_words(const json::value& from) {
  const auto bound = text(from, {"down_bound"});
  return bound == "at-most" ? "at most" : bound == "at-least" ? "at least" : "";
}

// What the down times are counted from, below their table: once for all guests that share it.
std::string down_time_notes(const json::array& guests) {
  std::vector<std::pair<std::string, std::vector<std::string>>> notes;
  for (const auto& guest : guests) {
    if (find(guest, {"down_since"}) == nullptr || !whole(guest, "down_ms")) continue;
    const auto bound = bound_words(guest);
    const auto note = (bound.empty() ? "" : bound + " that long, ") + "counted from " +
                      text(guest, {"down_since"});
    auto found = std::ranges::find(notes, note, &decltype(notes)::value_type::first);
    if (found == notes.end()) found = notes.insert(found, {note, {}});
    found->second.push_back(text(guest, {"name"}));
  }
  std::string out;
  for (const auto& [note, names] : notes)
    out += "down time of " + joined(names) + ": " + note + "\n";
  return out.empty() ? out : "\n" + out;
}

std::string some_names(const json::array& names) {
  constexpr std::size_t kMostNamed = 4;
  std::vector<std::string> shown;
  for (std::size_t i = 0; i < std::min(names.size(), kMostNamed); ++i)
    shown.push_back(scalar(names[i]));
  if (shown.empty()) return "none";
  const auto more = names.size() - shown.size();
  return joined(shown) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

TextCell longest_down(const json::value& recovery) {
  const auto bound = bound_words(recovery);
  const auto longest = (bound.empty() ? "" : bound + " ") + span(recovery, "longest_down_ms");
  const auto& left = field_list(recovery, "not_restarted");
  if (left.empty()) return {longest};
  return {(longest == "-" ? "" : longest + "; ") + "not restarted: " + some_names(left),
          Colour::bad};
}

}  // namespace

std::string print_why(const json::value& why, const Paint& paint) {
  const auto state = state_cell(text(why, {"state"}));
  std::string out = text(why, {"kind"}) + " " + paint(Colour::strong, text(why, {"about"})) +
                    " is " + paint(state.colour, state.text) + "\n";
  const auto& chain = field_list(why, "chain");
  const bool tellers = !chain.empty() && find(chain.front(), {"on"}) != nullptr;
  std::vector<std::string> titles{"TIME", "SOURCE", "WHAT"};
  if (tellers) titles.insert(titles.begin() + 1, "ON");
  TextTable table(std::move(titles));
  for (const auto& link : chain) {
    std::vector<TextCell> row{{moment(link, "at_ms", true), Colour::faint},
                              {text(link, {"source"})},
                              {text(link, {"what"})}};
    if (tellers) row.insert(row.begin() + 1, TextCell{text(link, {"on"})});
    table.add(std::move(row));
  }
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
  if (find(timeline, {"cause_text"}) != nullptr)
    out += "cause: " + text(timeline, {"cause_text"}) + "\n";
  TextTable steps({"AFTER", "ON", "WHAT", "DETAIL"});
  for (const auto& step : field_list(timeline, "steps")) {
    const auto detail = text(step, {find(step, {"text"}) != nullptr ? "text" : "detail"});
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
  return out + down_time_notes(field_list(timeline, "guests"));
}

std::string print_timeline_list(const json::value& list, const Paint& paint) {
  constexpr std::size_t kIdDigits = 12;
  if (!list.is_array() || list.get_array().empty()) return "no recovery is on record\n";
  TextTable table({"ID", "WHEN", "HOST", "CAUSE", "PROOF", "GUESTS", "LONGEST DOWN"});
  for (const auto& recovery : list.get_array()) {
    const auto when = moment(recovery, "first_sign", true);
    table.add({{text(recovery, {"id"}).substr(0, kIdDigits)},
               {when.substr(0, when.rfind('.'))},
               {text(recovery, {"host"})},
               {text(recovery, {"cause"})},
               {text(recovery, {"proof"})},
               {some_names(field_list(recovery, "guests"))},
               longest_down(recovery)});
  }
  return table.print(paint);
}

}  // namespace wardom::ctl
