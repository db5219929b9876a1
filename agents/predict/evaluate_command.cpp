// wardom-predict evaluate: how many failures a model catches, beside the plain SMART rule.
#include <boost/json.hpp>
#include <memory>
#include <string>

#include "agents/predict/command_inputs.hpp"
#include "agents/predict/disk_commands.hpp"
#include "agents/predict/evaluation.hpp"
#include "agents/predict/evaluation_text.hpp"
#include "libha/base/input/text.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::predict {
namespace {

struct EvaluateOptions {
  DriveSource source{};
  std::string model{};
  bool as_json{false};
};

struct EvaluatedModel {
  Evaluation evaluation;
  bool outside_fit;
  std::string model, made, credit;
};
BOOST_DESCRIBE_STRUCT(EvaluatedModel, (), (evaluation, outside_fit, model, made, credit))
void json_keys(mapping::Keys<EvaluatedModel>& keys) { keys.flatten(&EvaluatedModel::evaluation); }

int evaluate_drives(const EvaluateOptions& options) {
  const auto chosen = chosen_model(options.model);
  if (!chosen) return fail(kUsage, chosen.error().message);
  const auto drives = options.source.read();
  if (!drives) return fail(kUsage, drives.error().message);
  const auto& file = chosen.value().file;
  const auto name = input::printable(chosen.value().name);
  const FairDrives fair = fair_drives(file, drives.value());
  if (failures_in(fair.drives) == 0)
    return fail(kRefused, "too little history to evaluate: " + drives_text(fair.drives) +
                              "; give hard disks of which some have failed");
  if (!fair.outside_fit)
    tell(
        "the model was fitted to these drives, so the figures flatter it; give other drives, or "
        "see those of `wardom-predict train --hold-out 30`");

  const Evaluation evaluation = evaluate_model(file.model, fair.drives);
  if (!options.as_json)
    return print_result(
        "Model:  " + name + ", made " + file.made + "\nCredit: " + file.credit +
        "\nDrives: " + drives_text(fair.drives) +
        (fair.outside_fit ? ", outside the fit\n\n" : ", to which it was fitted\n\n") +
        evaluation_text(evaluation));
  const EvaluatedModel result{evaluation, fair.outside_fit, name, file.made, file.credit};
  return print_result(boost::json::serialize(mapping::write(result)) + "\n");
}

}  // namespace

Command add_evaluate_command(CLI::App& app) {
  auto options = std::make_shared<EvaluateOptions>();
  auto* command = app.add_subcommand(
      "evaluate", "Show how many failures a model catches, beside the plain SMART rule");
  options->source.add_options(*command);
  add_model_option(*command, options->model);
  command->add_flag("--json", options->as_json, "Print JSON");
  return {command, [options] { return evaluate_drives(*options); }};
}

}  // namespace wardom::predict
