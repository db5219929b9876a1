// wardom-predict: trains, evaluates and applies the disk model, and judges saved readings.
#include <CLI/CLI.hpp>
#include <memory>
#include <vector>

#include "agents/predict/command.hpp"
#include "agents/predict/disk_commands.hpp"
#include "agents/predict/read_command.hpp"
#include "libha/base/text/help.hpp"
#include "libha/core/base/exit_codes.hpp"

int main(int argc, char** argv) {
  using namespace wardom::predict;
  CLI::App app{"Trains, evaluates and applies Wardom's model of disk failures."};
  app.formatter(std::make_shared<wardom::HelpFormatter>());
  app.set_version_flag("--version", "wardom-predict " WARDOM_VERSION);
  app.require_subcommand(1);
  std::vector<Command> commands{add_score_disks_command(app), add_train_command(app),
                                add_evaluate_command(app), add_read_command(app)};
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? wardom::kDone : wardom::kUsage;
  }
  for (const Command& command : commands)
    if (command.app->parsed()) return command.run();
  return wardom::kUsage;
}
