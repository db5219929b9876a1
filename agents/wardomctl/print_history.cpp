#include "agents/wardomctl/print_history.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>
#include <vector>

#include "agents/wardomctl/print_problems.hpp"

namespace wardom::ctl {
namespace {

std::string moment(Partial<WallTime> time) {
  const auto known = time.value();
  return known ? clock_text(known->ms, true) : "-";
}

// Milliseconds from the first sign, in seconds, so that the points stand in one column.
std::string offset(Partial<api::TimelineStep> step) {
  const auto ms = step[&api::TimelineStep::t_ms].value();
  if (!ms) return "-";
  std::array<char, 32> out{};
  std::snprintf(out.data(), out.size(), "%.3f s", static_cast<double>(*ms) / 1000);
  return out.data();
}

// Empty where the down time is exact, or the daemon does not tell.
std::string bound_words(Partial<api::DownBound> bound) {
  if (bound.is(api::DownBound::at_most)) return "at most";
  return bound.is(api::DownBound::at_least) ? "at least" : "";
}

// What the down times are counted from, below their table: once for all guests that share it.
std::string down_time_notes(const std::vector<Partial<api::GuestOutage>>& guests) {
  std::vector<std::pair<std::string, std::vector<std::string>>> notes;
  for (const auto& guest : guests) {
    if (!guest[&api::GuestOutage::down_since] || !guest[&api::GuestOutage::down_ms].value())
      continue;
    const auto bound = bound_words(guest[&api::GuestOutage::down_bound]);
    const auto note = (bound.empty() ? "" : bound + " that long, ") + "counted from " +
                      guest[&api::GuestOutage::down_since].text();
    auto found = std::ranges::find(notes, note, &decltype(notes)::value_type::first);
    if (found == notes.end()) found = notes.insert(found, {note, {}});
    found->second.push_back(guest[&api::GuestOutage::name].text());
  }
  std::string out;
  for (const auto& [note, names] : notes)
    out += "down time of " + joined(names) + ": " + note + "\n";
  return out.empty() ? out : "\n" + out;
}

std::string some_names(const std::vector<Partial<std::string>>& names) {
  constexpr std::size_t kMostNamed = 4;
  std::vector<std::string> shown;
  for (std::size_t i = 0; i < std::min(names.size(), kMostNamed); ++i)
    shown.push_back(names[i].text());
  if (shown.empty()) return "none";
  const auto more = names.size() - shown.size();
  return joined(shown) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

TextCell longest_down(Partial<api::ListedRecovery> recovery) {
  const auto bound = bound_words(recovery[&api::ListedRecovery::down_bound]);
  const auto longest = (bound.empty() ? "" : bound + " ") +
                       span(recovery[&api::ListedRecovery::longest_down_ms].value());
  auto left = recovery[&api::ListedRecovery::not_restarted].items();
  for (const auto& lost : recovery[&api::ListedRecovery::unprotected].items()) left.push_back(lost);
  if (left.empty()) return {longest};
  return {(longest == "-" ? "" : longest + "; ") + "not restarted: " + some_names(left),
          Colour::bad};
}

}  // namespace

std::string print_why(Partial<api::Why> why, bool verbose, const Paint& paint) {
  constexpr std::ptrdiff_t kLastFacts = 6;
  const auto about = why[&api::Why::about].text();
  std::string out;
  for (const auto& line : why[&api::Why::answer].items())
    out += (out.empty() ? paint(Colour::strong, line.text()) : line.text()) + "\n";
  if (out.empty())
    out = why[&api::Why::kind].text() + " " + about + " is " + why[&api::Why::state].text() + "\n";
  out += print_problems(why[&api::Why::problems], paint) + "\n";
  auto chain = why[&api::Why::chain].items();
  if (!verbose && std::ssize(chain) > kLastFacts) {
    out += "the last " + std::to_string(kLastFacts) + " of " + std::to_string(chain.size()) +
           " facts; --verbose shows all:\n";
    chain.erase(chain.begin(), chain.end() - kLastFacts);
  }
  const bool tellers = !chain.empty() && chain.front()[&api::WhyFact::on];
  std::vector<std::string> titles{"TIME", "SOURCE", "WHAT"};
  if (tellers) titles.insert(titles.begin() + 1, "ON");
  TextTable table(std::move(titles));
  for (const auto& link : chain) {
    std::vector<TextCell> row{{moment(link[&api::WhyFact::at_ms]), Colour::faint},
                              {link[&api::WhyFact::source].text()},
                              {link[&api::WhyFact::what].text()}};
    if (tellers) row.insert(row.begin() + 1, TextCell{link[&api::WhyFact::on].text()});
    table.add(std::move(row));
  }
  return out + (table.empty() ? "nothing is on record about it\n" : table.print(paint));
}

std::string print_timeline(Partial<api::Timeline> timeline, const Paint& paint) {
  if (!timeline.json().is_object()) return "no recovery is on record\n";
  const auto proof = timeline[&api::Timeline::proof];
  std::string out = "recovery " + timeline[&api::Timeline::id].text() + " of host " +
                    paint(Colour::strong, timeline[&api::Timeline::host].text()) + ", " +
                    (proof ? "proof " + proof.text() : "no proof yet") + ", first sign " +
                    moment(timeline[&api::Timeline::first_sign]);
  if (const auto finished = timeline[&api::Timeline::finished].value())
    out += *finished ? ", finished" : ", " + paint(Colour::warning, "still going on");
  out += "\n";
  if (timeline[&api::Timeline::cause_text])
    out += "cause: " + timeline[&api::Timeline::cause_text].text() + "\n";
  if (const auto lost = timeline[&api::Timeline::unprotected].items(); !lost.empty())
    out += paint(Colour::bad, "not protected, and went down with it: " + some_names(lost)) + "\n";
  TextTable steps({"AFTER", "ON", "WHAT", "DETAIL"});
  for (const auto& step : timeline[&api::Timeline::steps].items()) {
    const auto plain = step[&api::TimelineStep::text];
    steps.add({{offset(step), Colour::none, true},
               {step[&api::TimelineStep::on].text()},
               {step[&api::TimelineStep::what].text()},
               {(plain ? plain : step[&api::TimelineStep::detail]).text("")}});
  }
  if (!steps.empty()) out += "\n" + steps.print(paint);
  TextTable guests({"GUEST", "FROM", "TO", "DOWN", "RESULT"});
  for (const auto& guest : timeline[&api::Timeline::guests].items())
    guests.add({{guest[&api::GuestOutage::name].text()},
                {guest[&api::GuestOutage::from].text()},
                {guest[&api::GuestOutage::to].text()},
                {span(guest[&api::GuestOutage::down_ms].value()), Colour::none, true},
                state_cell(guest[&api::GuestOutage::result].text())});
  if (!guests.empty()) out += "\n" + guests.print(paint);
  return out + down_time_notes(timeline[&api::Timeline::guests].items());
}

std::string print_timeline_list(Partial<std::vector<api::ListedRecovery>> list,
                                const Paint& paint) {
  constexpr std::size_t kIdDigits = 12;
  if (list.items().empty()) return "no recovery is on record\n";
  TextTable table({"ID", "WHEN", "HOST", "CAUSE", "PROOF", "GUESTS", "LONGEST DOWN"});
  for (const auto& recovery : list.items()) {
    const auto when = moment(recovery[&api::ListedRecovery::first_sign]);
    table.add({{recovery[&api::ListedRecovery::id].text().substr(0, kIdDigits)},
               {when.substr(0, when.rfind('.'))},
               {recovery[&api::ListedRecovery::host].text()},
               {recovery[&api::ListedRecovery::cause].text()},
               {recovery[&api::ListedRecovery::proof].text()},
               {some_names(recovery[&api::ListedRecovery::guests].items())},
               longest_down(recovery)});
  }
  return table.print(paint);
}

}  // namespace wardom::ctl
