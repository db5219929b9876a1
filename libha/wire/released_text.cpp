#include "libha/wire/released_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <initializer_list>
#include <utility>
#include <vector>

namespace wardom::wire {
namespace {

bool has_words(std::string_view text, std::string_view words) { return text.contains(words); }

struct FilingRule {
  std::string_view words;
  std::string_view check;
};

// The first that matches counts. A host's state comes with evidence of all kinds, so states lead.
constexpr auto kFilingRules = std::to_array<FilingRule>({
    {"health: ", "health"},
    {"could not leave ", "domain"},
    {"dead: ", "domain"},
    {"suspect: ", "domain"},
    {"daemon-down: ", "services"},
    {"mgmt-lost: ", "links"},
    {"storage-lost: ", "links"},
    {"isolated: ", "links"},
    {"split: ", "links"},
    {"storage-cut: ", "volume"},
    {"migration certificates", "migration"},
    {"migrations are encrypted", "migration"},
    {"travels in clear", "migration"},
    {"fits nowhere", "domain"},
    {"BMC", "bmc"},
    {"outlet", "bmc"},
    {"power device", "bmc"},
    {"watchdog", "watchdog"},
    {"holds no lease", "watchdog"},
    {" hook", "hook"},
    {"libvirt does not answer", "libvirt"},
    {"libvirtd", "libvirt"},
    {"libvirt keeps restarting", "libvirt"},
    {"wardomd keeps restarting", "services"},
    {"cluster's key", "secrets"},
    {"ring is not this domain", "names"},
    {"nodes outside this domain", "names"},
    {"nodelist", "names"},
    {"node names", "names"},
    {"(id ", "names"},
    {"corosync", "ring"},
    {"quorum", "ring"},
    {"state volume", "volume"},
    {"L_late is", "volume"},
    {"host table", "volume"},
    {"wardom-keeper", "services"},
    {"domain is split", "links"},
    {"heartbeats come from", "links"},
    {" link", "links"},
    {"the management network", "links"},
    {"the storage network", "links"},
    {"wardom.toml", "config"},
    {"not shared", "paths"},
});

std::string_view check_of(std::string_view what) {
  for (const auto& [words, check] : kFilingRules)
    if (has_words(what, words)) return check;
  return "domain";
}

// Those that something depends on.
core::ProblemId id_of(std::string_view what) {
  if (what.starts_with("no use of the state volume") && has_words(what, "is held "))
    return "volume-held"_problem;
  if (what.starts_with("holds no lease")) return "no-lease"_problem;
  if (what.starts_with("health: wardom-health does not run"))
    return "health-collector-down"_problem;
  return "unidentified"_problem;
}

bool is_critical(const ShownProblem& problem) {
  if (problem.where == "state volume" || problem.where == "domain lock") return true;
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{
          "disarmed by ", "the domain is split", "no use of the state volume",
          "reads of the state volume", "the state volume is away", "heartbeats are not written",
          "has not come back from a planned hold", "storage-cut: "},
      [&](std::string_view words) { return problem.what.starts_with(words); });
}

bool is_no_name(std::string_view where) {
  return where == "state volume" || where == "the whole domain" || where == "cluster key" ||
         where == "live migration" || where.starts_with("domain ");
}

// `where` is a list: "a, b and 3 more".
void add_subjects(ShownProblem& problem, const IsHost& is_host) {
  constexpr std::string_view kAnd = " and ";
  std::string_view rest = problem.where;
  std::uint32_t more = 0;
  if (const auto at = rest.rfind(kAnd); at != std::string_view::npos && rest.ends_with(" more")) {
    std::from_chars(rest.data() + at + kAnd.size(), rest.data() + rest.size(), more);
    rest = rest.substr(0, at);
  }
  while (!rest.empty()) {
    const auto name = rest.substr(0, rest.find(", "));
    (is_host(name) ? problem.hosts : problem.guests).emplace_back(name);
    rest.remove_prefix(std::min(name.size() + 2, rest.size()));
  }
  if (!problem.guests.empty()) problem.more_guests = more;
}

// The time that follows these words in a yield's reason: "10.0 s", "400ms", "3s" or "2m".
std::optional<std::int64_t> ms_after(std::string_view words, std::string_view text) {
  constexpr double kLongest = 1e9;
  const auto at = text.rfind(words);
  if (at == std::string_view::npos) return std::nullopt;
  text.remove_prefix(at + words.size());
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || !(number >= 0 && number < kLongest)) return std::nullopt;
  const std::string_view unit(end, text.data() + text.size());
  const double scale = unit.starts_with("ms") ? 1 : unit.starts_with('m') ? 60'000 : 1000;
  return static_cast<std::int64_t>(number * scale);
}

}  // namespace

ShownProblem identified(ShownProblem problem, const IsHost& is_host) {
  problem.id = id_of(problem.what).name;
  problem.check = check_of(problem.what);
  if (!problem.is_note() && is_critical(problem)) problem.severity = ProblemSeverity::critical;
  if (!is_no_name(problem.where)) add_subjects(problem, is_host);
  return problem;
}

std::string_view gist_of(std::string_view what) {
  if (what.starts_with("health: ")) return what;
  return what.substr(0, std::min(what.find(": "), what.find("; ")));
}

VolumeFault fault_of_refusal(std::string_view reason) {
  if (has_words(reason, "held for planned work")) return VolumeFault::planned_hold;
  if (has_words(reason, "is held while")) return VolumeFault::change_hold;
  return reason.starts_with("no volume yet") ? VolumeFault::not_opened : VolumeFault::other;
}

core::ProblemId problem_of_trouble(std::string_view what, std::string_view remedy) {
  if (has_words(what, "measure") || has_words(remedy, "measure-watchdog"))
    return "watchdog-unmeasured"_problem;
  if (has_words(what, "watchdog") || what.starts_with("no lease is published"))
    return "keeper-trouble/watchdog"_problem;
  if (has_words(what, "state volume")) return "keeper-trouble/volume"_problem;
  return has_words(what, "wardom.toml") ? "keeper-trouble/config"_problem
                                        : "keeper-trouble"_problem;
}

// The reasons are those of core/guests/stopper.cpp.
YieldCause cause_of_yield(const StepMessage& yielded) {
  static constexpr auto kReasons = std::to_array<std::pair<std::string_view, YieldCause>>({
      {": isolated ", YieldCause::isolation},
      {": has crashed:", YieldCause::crash},
      {": is paused by an I/O error", YieldCause::io_error},
      {": has shut down by itself:", YieldCause::shutdown},
      {": its host shuts down:", YieldCause::host_shutdown},
      {" for maintenance", YieldCause::maintenance},
      {": killed when this host's lease ended", YieldCause::lease_end},
  });
  for (const auto& [words, cause] : kReasons)
    if (has_words(yielded.text, words)) return cause;
  return YieldCause::unknown;
}

std::int64_t ms_until_isolated_stop(const StepMessage& yielded) {
  const auto isolated = ms_after(": isolated for ", yielded.text);
  return isolated ? *isolated + ms_after(", killed after ", yielded.text).value_or(0) : 0;
}

std::optional<bool> reads_on(const StepMessage& power) {
  if (has_words(power.text, " reads off")) return false;
  return has_words(power.text, " reads on") ? std::optional(true) : std::nullopt;
}

bool switches_outlets(const StepMessage& power_off) {
  return has_words(power_off.text, "outlets ");
}

}  // namespace wardom::wire
