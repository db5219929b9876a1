#include "agents/predict/read_command.hpp"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/text/join.hpp"
#include "libha/base/text/table.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/health/host_judge.hpp"
#include "libha/features/health/bmc/sources.hpp"
#include "libha/features/health/linux/saved.hpp"
#include "libha/features/health/model/model_choice.hpp"
#include "libha/features/health/protocol/messages.hpp"
#include "libha/features/health/protocol/plain_text.hpp"

namespace wardom::predict {
namespace {

struct ReadOptions {
  std::string kind;
  std::string path;
  bool json{false};
};

struct Judged {
  core::HostHealth health;
  std::vector<core::Part> parts;
  std::vector<std::string> rejected;
  std::string why;  // of the state `unknown`
  bool unreadable{false};
};

Judged judge_saved(const ReadOptions& options) {
  constexpr std::size_t kMaxMessageBytes = 8192;
  Judged judged;
  std::vector<core::Sample> samples;
  if (options.kind == "redfish") {
    samples.push_back(health_bmc::read_redfish_capture(options.path));
  } else if (options.kind == "sysfs") {
    samples = health_linux::read_saved_tree(options.path);
  } else {
    auto output = options.kind == "nvme" ? health_linux::read_saved_nvme(options.path)
                                         : health_linux::read_saved_smartctl(options.path);
    samples.push_back(std::move(output.sample));
    judged.why = output.why_unknown;
  }
  const health_model::ModelChoice model;
  if (!model.problem().empty()) tell(model.problem());
  judged.health = core::judge_once(samples, model.model());

  judged.unreadable = std::ranges::none_of(samples, &std::string::empty, &core::Sample::failure);
  for (const auto& sample : samples) {
    judged.parts.insert(judged.parts.end(), sample.parts.begin(), sample.parts.end());
    for (const auto& rejected : sample.rejected)
      judged.rejected.push_back(health::plain_text(rejected, kMaxMessageBytes));
    if (sample.failure.empty()) continue;
    const auto failure = health::plain_text(sample.failure, kMaxMessageBytes);
    (judged.unreadable ? judged.why : judged.rejected.emplace_back()) = failure;
  }
  // The question is about this input, so what is sound does not vouch for the rest of it. But
  // every BMC has resources that tell nothing.
  auto& state = judged.health.state;
  const bool doubtful = !judged.why.empty() || !judged.rejected.empty();
  if (state == core::HealthState::healthy && doubtful && options.kind != "redfish")
    state = core::HealthState::unknown;
  if (state != core::HealthState::unknown)
    judged.why.clear();
  else if (judged.why.empty())
    judged.why = judged.rejected.empty() ? "no part tells its state" : "input was rejected";
  return judged;
}

const char* condition_text(core::Condition condition) {
  switch (condition) {
    case core::Condition::unknown:
      break;
    case core::Condition::ok:
      return "ok";
    case core::Condition::warning:
      return "warning";
    case core::Condition::predicts_failure:
      return "predicts_failure";
    case core::Condition::failed:
      return "failed";
    case core::Condition::no_feed:
      return "no_feed";
    case core::Condition::absent:
      return "absent";
  }
  return "unknown";
}

const char* need_text(core::Need need) {
  switch (need) {
    case core::Need::unknown:
      break;
    case core::Need::none:
      return "none";
    case core::Need::redundant:
      return "redundant";
    case core::Need::essential:
      return "essential";
  }
  return "unknown";
}

// Boost would write 37 as 3.7E1.
boost::json::value number_json(double value) {
  constexpr double kExact = 0x1p53;
  if (std::abs(value) < kExact && value == std::floor(value))
    return static_cast<std::int64_t>(value);
  return value;
}

struct PrintedPart {
  std::string component, name, model, serial, condition, says, need;
  boost::json::object measures{};
};
BOOST_DESCRIBE_STRUCT(PrintedPart, (),
                      (component, name, model, serial, condition, says, need, measures))
void json_keys(mapping::Keys<PrintedPart>& keys) {
  keys.null_if_default(&PrintedPart::model, &PrintedPart::serial, &PrintedPart::says);
}

struct PrintedVerdict {
  core::HealthState state;
  std::string why;
  std::vector<core::Finding> findings;
  std::vector<PrintedPart> parts;
  std::vector<std::string> rejected;
};
BOOST_DESCRIBE_STRUCT(PrintedVerdict, (), (state, why, findings, parts, rejected))
void json_keys(mapping::Keys<PrintedVerdict>& keys) { keys.null_if_default(&PrintedVerdict::why); }

std::string judged_json(const Judged& judged) {
  PrintedVerdict all{judged.health.state, judged.why, judged.health.findings, {}, judged.rejected};
  for (auto& finding : all.findings) finding = health::bounded(std::move(finding));
  for (const auto& part : judged.parts) {
    all.parts.push_back({to_text(part.component), part.name, part.model, part.serial,
                         condition_text(part.condition), part.says, need_text(part.need)});
    for (const auto& measure : part.measures)
      all.parts.back().measures[measure.metric.name] = number_json(measure.value);
  }
  return boost::json::serialize(mapping::write(all)) + "\n";
}

std::string measures_text(const core::Part& part) {
  constexpr int kDigits = 10;
  std::vector<std::string> words;
  for (const auto& [metric, value, limits] : part.measures) {
    std::ostringstream text;
    text.precision(kDigits);
    text << metric.name << ' ' << std::round(value * 100) / 100;
    if (!metric.unit.empty()) text << ' ' << metric.unit;
    words.push_back(text.str());
  }
  return joined(words);
}

std::string judged_text(const Judged& judged) {
  std::string text = to_text(judged.health.state);
  if (!judged.why.empty() && !judged.unreadable) text += ": " + printable(judged.why);
  text += "\n";
  for (const auto& finding : judged.health.findings)
    text += std::string("  ") + to_text(finding.calls_for) + ": " + printable(finding.what) + "\n";
  TextTable table({"COMPONENT", "PART", "CONDITION", "READINGS"});
  for (const auto& part : judged.parts)
    table.add({{to_text(part.component)},
               {printable(part.name)},
               {condition_text(part.condition)},
               {measures_text(part)}});
  return table.empty() ? text : text + "\n" + table.print(Paint(stdout_takes_colours()));
}

int run_read(const ReadOptions& options) {
  const auto judged = judge_saved(options);
  for (const auto& rejected : judged.rejected) tell("rejected: " + printable(rejected));
  std::fputs((options.json ? judged_json(judged) : judged_text(judged)).c_str(), stdout);
  return judged.unreadable ? fail(kFailed, printable(judged.why)) : kDone;
}

}  // namespace

Command add_read_command(CLI::App& app) {
  const auto options = std::make_shared<ReadOptions>();
  auto* command = app.add_subcommand(
      "read", "Judge saved output of a drive, a BMC or the kernel, as wardom-health would");
  command->add_option("KIND", options->kind, "What PATH holds")
      ->required()
      ->check(CLI::IsMember({"smartctl", "nvme", "redfish", "sysfs"}));
  command
      ->add_option("PATH", options->path,
                   "A file of JSON, or - for standard input; for redfish and sysfs a directory")
      ->required();
  command->add_flag("--json", options->json, "Print JSON");
  return {command, [options] { return run_read(*options); }};
}

}  // namespace wardom::predict
