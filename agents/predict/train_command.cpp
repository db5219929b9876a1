// wardom-predict train: a new model from a table, or a better one from a site's history.
#include <boost/json.hpp>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "agents/predict/booster.hpp"
#include "agents/predict/command_inputs.hpp"
#include "agents/predict/disk_commands.hpp"
#include "agents/predict/evaluation.hpp"
#include "agents/predict/evaluation_text.hpp"
#include "agents/predict/retraining.hpp"
#include "agents/predict/training.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/config/config.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/health/model/model_choice.hpp"

namespace wardom::predict {
namespace {

struct TrainOptions {
  DriveSource source{};
  std::string output{};
  unsigned held_out_percent{kSiteHeldOutPercent};
  std::string credit{"not stated"};
  bool by_timer{false};
  std::string config{kDefaultConfigFile};
  bool as_json{false};
};

struct TrainOutcome {
  std::string result{};  // written, kept, too-little-history, off
  std::string why{};
  std::optional<Evaluation> held_out{};
  std::optional<Evaluation> present{};
};
BOOST_DESCRIBE_STRUCT(TrainOutcome, (), (result, why, held_out, present))
void json_keys(mapping::Keys<TrainOutcome>& keys) {
  keys.omit_default(&TrainOutcome::held_out, &TrainOutcome::present);
}

int print_outcome(const TrainOptions& options, const TrainOutcome& outcome) {
  if (!options.as_json) {
    const Evaluation* present = outcome.present ? &*outcome.present : nullptr;
    return print_result(
        (outcome.held_out ? evaluation_text(*outcome.held_out, present) + "\n" : "") + outcome.why +
        "\n");
  }
  return print_result(boost::json::serialize(mapping::write(outcome)) + "\n");
}

// For the timer this is the usual case, and no failure.
int refuse_too_little(const TrainOptions& options, const std::string& numbers) {
  const std::string why = "too little history to train on: " + numbers +
                          "; give more hard disks, such as those of all hosts. No model is changed";
  if (!options.as_json && !options.by_timer) return fail(kRefused, why);
  const int code = print_outcome(options, {"too-little-history", why});
  return options.by_timer ? code : fail(kRefused, why);
}

// Before the work, so that none is lost; and a slip of the hand does not replace the input.
Result<void> check_output(const TrainOptions& options) {
  namespace fs = std::filesystem;
  const std::string name = "--output " + input::printable(options.output);
  std::error_code error;
  if (!fs::is_directory(fs::absolute(options.output, error).parent_path(), error))
    return failure(name + ": its folder does not exist; create it");
  if (fs::exists(options.output, error) && !fs::is_regular_file(options.output, error))
    return failure(name + " is no regular file; name one");
  auto inputs = options.source.histories;
  inputs.push_back(options.source.table);
  for (const auto& path : inputs)
    if (fs::equivalent(path, options.output, error))
      return failure(name + " is also the input; name another file");
  return success();
}

int write_model(const TrainOptions& options, const health_model::ModelFile& file,
                TrainOutcome outcome) {
  const std::string text = health_model::model_text(file);
  if (const auto again = health_model::parse_model(text); !again)
    return fail(kFailed, "the new model is not written, since it " + again.error().message);
  if (const auto written = proc::replace_file(options.output, text, proc::Flush::all); !written)
    return fail(kFailed, written.error().message);
  outcome.result = "written";
  outcome.why = "wrote " + input::printable(options.output) + ": " + outcome.why;
  return print_outcome(options, outcome);
}

int train_from_table(const TrainOptions& options) {
  if (options.output.empty()) return fail(kUsage, "train needs --output MODEL, the file to write");
  if (const auto usable = check_output(options); !usable)
    return fail(kUsage, usable.error().message);
  if (const auto loaded = load_booster(); !loaded) return fail(kFailed, loaded.error().message);
  const auto drives = options.source.read();
  if (!drives) return fail(kUsage, drives.error().message);
  const DriveSplit split = split_drives(drives.value(), options.held_out_percent);
  if (const auto numbers = too_few_to_fit(split.fit); !numbers.empty())
    return refuse_too_little(options, numbers);

  const auto file =
      train_model(split.fit, {options.held_out_percent, "a table", options.credit, nullptr, tell});
  if (!file) return fail(kFailed, file.error().message);
  TrainOutcome outcome;
  outcome.why = "fitted to " + drives_text(split.fit) + "; held out " + drives_text(split.held_out);
  if (failures_in(split.held_out) > 0)
    outcome.held_out = evaluate_model(file.value().model, split.held_out);
  return write_model(options, file.value(), outcome);
}

int train_from_history(TrainOptions options) {
  if (options.output.empty()) options.output = health_model::kSiteModelFile;
  if (options.by_timer) {
    const auto config = load_config(options.config);
    if (!config) return fail(kUsage, config.error().message);
    if (!config.value().health.retrain)
      return print_outcome(options, {"off", "not retraining, since [health] retrain is false"});
    std::erase_if(options.source.histories, [](const std::string& path) {
      std::error_code error;
      return !std::filesystem::exists(path, error) && !error;
    });
    if (options.source.histories.empty())
      return refuse_too_little(options, "wardom-health has recorded none yet");
  }
  const auto drives = options.source.read();
  if (!drives) return fail(kUsage, drives.error().message);
  const DriveSplit split = split_drives(drives.value(), kSiteHeldOutPercent);
  if (const auto numbers = too_few_to_retrain(split); !numbers.empty())
    return refuse_too_little(options, numbers);
  if (const auto usable = check_output(options); !usable)
    return fail(kUsage, usable.error().message);

  const auto file = train_model(split.fit, {kSiteHeldOutPercent, "a site's history", "the site",
                                            &health_model::shipped_model(), tell});
  if (!file) return fail(kFailed, file.error().message);
  const health_model::ModelChoice present(options.output);
  if (!present.problem().empty()) tell(present.problem());
  TrainOutcome outcome;
  outcome.held_out = evaluate_model(file.value().model, split.held_out);
  outcome.present = evaluate_model(present.file().model, split.held_out);
  const Comparison comparison = compare_models(*outcome.held_out, *outcome.present);
  outcome.why = comparison.why;
  if (comparison.better) return write_model(options, file.value(), outcome);
  outcome.result = "kept";
  outcome.why = "kept the present model: " + outcome.why;
  return print_outcome(options, outcome);
}

}  // namespace

Command add_train_command(CLI::App& app) {
  auto options = std::make_shared<TrainOptions>();
  auto* command = app.add_subcommand(
      "train",
      "Fit a disk model to a table of histories, or improve the site's by its own history");
  auto* history = options->source.add_options(*command);
  command
      ->add_option("-o,--output", options->output,
                   std::string("The model file to write. With --history only a better model "
                               "replaces it, and the default is ") +
                       health_model::kSiteModelFile)
      ->type_name("MODEL");
  command
      ->add_option("--hold-out", options->held_out_percent,
                   "Percent of the drives to keep out of the fit, and to evaluate it on")
      ->check(CLI::Range(0, 90))
      ->capture_default_str()
      ->excludes(history);
  command->add_option("--credit", options->credit, "Whose data it is; kept in the model file")
      ->excludes(history);
  auto* timer = command
                    ->add_flag("--timer", options->by_timer,
                               "Honour [health] retrain, and take too little history for no error")
                    ->needs(history);
  command->add_option("--config", options->config, "Configuration file")
      ->capture_default_str()
      ->needs(timer);
  command->add_flag("--json", options->as_json, "Print JSON");
  return {command, [options] {
            return options->source.histories.empty() ? train_from_table(*options)
                                                     : train_from_history(*options);
          }};
}

}  // namespace wardom::predict
