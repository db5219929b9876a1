#include "agents/wardomctl/push_command.hpp"

#include <unistd.h>

#include <functional>
#include <iostream>
#include <memory>
#include <string>

#include "agents/wardomctl/audit_record.hpp"
#include "agents/wardomctl/command.hpp"
#include "libha/admin/push/report.hpp"
#include "libha/admin/push/session.hpp"
#include "libha/admin/push/step.hpp"
#include "libha/admin/remote/flags.hpp"
#include "libha/base/input/text.hpp"

namespace wardom::ctl {
namespace {

void record_push_step(const std::string& host, const std::string& detail,
                      const std::function<Result<void>()>& change) {
  audited("config-apply", host, detail, [&] {
    const auto changed = change();
    return changed ? kDone : fail(kFailed, changed.error().message);
  });
}

int serve_push_step() {
  if (::geteuid() != 0) return fail(kRefused, "only root can push");
  const auto text = input::read_bytes(std::cin, push::kMaxRequestBytes);
  if (!text) return fail(kUsage, "standard input: " + text.error().message);
  const auto request = push::decode_request(text.value());
  if (!request) return fail(kUsage, "standard input is no request of this release's `config push`");
  std::cout << encode(push::run_step(request.value(), record_push_step)) << "\n";
  return kDone;
}

}  // namespace

void add_push_commands(CLI::App& config, int& exit_code) {
  const auto options = std::make_shared<push::PushOptions>();
  auto* command = config.add_subcommand(
      "push", "Copy the file to all hosts over ssh, and restart Wardom on one after the other");
  command->add_option("FILE", options->file, "The new wardom.toml")->capture_default_str();
  add_json_flag<push::Report>(*command, options->as_json);
  command->add_flag("--dry-run", options->dry_run, "Check it on all hosts, show the plan, and end");
  command->add_flag("--yes", options->yes, "Do not ask");
  command->add_option("--skip", options->skip, "Leave out hosts that are down: HOST[,HOST...]")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->add_flag("--replace-files", options->replace_files,
                    "Also replace password and certificate files that differ from this host's");
  command->add_flag("--no-bmc-check", options->no_bmc_check,
                    "Do not try the BMCs whose settings or password change");
  command->add_flag("--risk-quorum", options->risk_quorum,
                    "Restart hosts even if their quorum depends on Wardom's vote");
  add_time_option(*command, "--wait", options->wait,
                  "Before each host, for recoveries and migrations to end");
  add_time_option(*command, "--timeout", options->timeout,
                  "For a restarted host to be healthy, before it gets its old file again");
  remote::add_ssh_flags(*command, options->ssh);
  command->callback([options, command, &exit_code] {
    options->user = who();
    options->file_is_named = command->count("FILE") > 0;
    exit_code = audited(*command, [&] { return push::run_push(*options, fail); });
  });
  config.add_subcommand("push-step", "One host's part of a push")
      ->group("")
      ->callback([&exit_code] { exit_code = serve_push_step(); });
}

}  // namespace wardom::ctl
