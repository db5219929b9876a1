#include "agents/wardomctl/host_commands.hpp"

#include <unistd.h>

#include <csignal>
#include <iostream>
#include <memory>
#include <optional>
#include <vector>

#include "agents/wardomctl/audit_record.hpp"
#include "agents/wardomctl/command.hpp"
#include "libha/admin/hosts/membership.hpp"
#include "libha/admin/hosts/reboot.hpp"
#include "libha/admin/hosts/shutdown.hpp"
#include "libha/admin/hosts/update.hpp"
#include "libha/admin/hosts/update_plan.hpp"
#include "libha/admin/remote/flags.hpp"
#include "libha/admin/setup/execution.hpp"
#include "libha/control/client/operation.hpp"

namespace wardom::ctl {
namespace {

template <class Output>
void add_common_flags(CLI::App& command, host_admin::CommonOptions& options, bool& as_json) {
  add_json_flag<Output>(command, as_json);
  command.add_flag("--dry-run", options.dry_run, "Check all that can be checked; change nothing");
  command.add_flag("--yes", options.yes, "Do not ask");
  remote::add_ssh_flags(command, options.ssh);
}

int fail_at_stop(const setup::Stop& why) {
  return fail(why.code, setup::printable_lines(why.message));
}

// ---- update -------------------------------------------------------------------------------------

struct UpdateWords : host_admin::UpdateOptions {
  bool all{false};
  bool status{false};
  bool as_json{false};
};

struct UpdatedHost {
  std::string name{};
  host_admin::UpdateStage stage{};
  bool skipped{false};
  std::string kernel_before{};  // empty: not known yet
  std::string kernel_after{};
};
BOOST_DESCRIBE_STRUCT(UpdatedHost, (), (name, stage, skipped, kernel_before, kernel_after))
void json_keys(mapping::Keys<UpdatedHost>& keys) {
  keys.may_lack().require(&UpdatedHost::name, &UpdatedHost::stage);
}

struct UpdateProgress {
  bool complete{false};
  std::vector<UpdatedHost> hosts{};
  std::optional<std::string> error{};
};
BOOST_DESCRIBE_STRUCT(UpdateProgress, (), (complete, hosts, error))

void print_update(const host_admin::UpdateRecord& record, bool as_json) {
  UpdateProgress shown{!record.hosts.empty() && record.is_complete()};
  if (!record.error.empty()) shown.error = record.error;
  TextTable table({"HOST", "STAGE", "KERNEL BEFORE", "KERNEL AFTER"});
  for (const auto& host : record.hosts) {
    shown.hosts.push_back(
        {host.name, host.stage, host.skipped, host.kernel_before, host.kernel_after});
    const auto kernel = [](const std::string& name) {
      return name.empty() ? "-" : printable(name);
    };
    const bool has_stopped = shown.error && host.stage != host_admin::UpdateStage::waiting &&
                             host.stage != host_admin::UpdateStage::done;
    const std::string stage = host.skipped ? "skipped" : mapping::word_of(host.stage);
    table.add({{host.name},
               {has_stopped ? "stopped while " + stage : stage},
               {kernel(host.kernel_before)},
               {kernel(host.kernel_after)}});
  }
  if (as_json)
    print_json(mapping::write(shown));
  else if (!table.empty())
    std::cout << table.print(Paint(stdout_takes_colours()));
}

std::string update_elsewhere() {
  const auto status = call<api::GetStatus>(kDefaultSocket, {}, kAskPatience).reply;
  for (const auto& one : status ? status->operations : std::vector<api::Operation>{})
    if (one.kind == "host-update")
      return printable("one by " + one.by + " is under way (" + one.step + "); ask there");
  for (const auto& one : status ? status->problems : std::vector<api::Problem>{})
    if (one.id == ("update-stopped"_problem).name)
      return printable(one.where + ": " + one.what + "; " + one.do_);
  return "ask where it was typed";
}

int show_update(bool as_json) {
  if (::geteuid() != 0) return fail(kRefused, "host update --status needs root; run it with sudo");
  auto record = host_admin::load_update();
  if (!record) return fail(kFailed, "no update was run on this host; " + update_elsewhere());
  if (host_admin::was_interrupted(*record))
    record->error = "an interruption; run the command again to go on";
  if (!as_json && !record->error.empty())
    std::cout << "stopped at " << setup::printable_lines(record->error) << "\n\n";
  print_update(*record, as_json);
  return kDone;
}

int update(const UpdateWords& words) {
  if (words.status) return show_update(words.as_json);
  if (!words.resume && words.all == !words.hosts.empty())
    return fail(kUsage,
                words.all ? "name hosts or give --all, not both" : "name a host, or give --all");
  if (!words.resume && words.command.empty() && !words.may_reboot())
    return fail(kUsage, "host update: give --run COMMAND, --reboot, or both");
  const auto run = [&] {
    host_admin::UpdateRecord record;
    const auto updated = host_admin::update_hosts(words, record);
    if (!updated && record.error.empty()) record.error = updated.error().message;
    if (updated && words.dry_run && !words.as_json)
      std::cout << host_admin::plan_text(record);
    else if (updated || words.as_json)
      print_update(record, words.as_json);
    return updated ? kDone : fail_at_stop(updated.error());
  };
  if (words.dry_run) return run();
  std::signal(SIGHUP, SIG_IGN);  // the person's connection may not last as long
  // Not the command, which may hold a secret.
  return audited("host-update", joined(words.hosts, ","),
                 words.resume             ? "goes on after the reboot"
                 : words.reboot           ? "reboot"
                 : words.reboot_if_needed ? "reboot if needed"
                                          : "",
                 run);
}

void add_update(CLI::App& host, int& exit_code) {
  const auto words = std::make_shared<UpdateWords>();
  auto* command = host.add_subcommand(
      "update", "Patch hosts one after the other, while their guests run on the others");
  auto* hosts = command->add_option("HOST", words->hosts, "Their names in wardom.toml");
  auto* all = command->add_flag("--all", words->all, "All hosts of the domain");
  command->add_option("--run", words->command, "What to run on each, as root, by sh")
      ->type_name("COMMAND");
  command->add_option("--if", words->condition, "Skip a host on which this exits with 1")
      ->type_name("COMMAND");
  command->add_option("--before", words->before, "What to run on each before its guests leave")
      ->type_name("COMMAND");
  command->add_option("--after", words->after, "What to run on each once its guests are back")
      ->type_name("COMMAND");
  auto* reboot = command->add_flag("--reboot", words->reboot, "Reboot each after the command");
  command
      ->add_flag("--reboot-if-needed", words->reboot_if_needed,
                 "Only if it has a new kernel, or its packages ask for it")
      ->excludes(reboot);
  command->add_flag("--stop-in-place", words->stop_in_place,
                    "Stop guests that can run nowhere else for their host's reboot");
  command->add_flag("--restart", words->restart,
                    "Shut down guests that cannot migrate, and start them elsewhere");
  command->add_flag("--stop-unprotected", words->stop_unprotected,
                    "Reboot a host even if guests run there that are not protected");
  add_time_option(*command, "--timeout", words->timeout,
                  "For a host's migrations, its command, and its reboot");
  command->add_flag("--status", words->status, "Show how far the last update has come")
      ->excludes(hosts)
      ->excludes(all);
  command->add_flag("--resume", words->resume)->group("");
  add_common_flags<UpdateProgress>(*command, *words, words->as_json);
  command->callback([words, &exit_code] { exit_code = update(*words); });
}

// For wardom-reboot.service.
void add_reboot_steps(CLI::App& host, int& exit_code) {
  for (const auto& [name, step] : {std::pair{"before-reboot", &host_admin::leave_for_reboot},
                                   std::pair{"after-reboot", &host_admin::return_after_reboot}})
    host.add_subcommand(name)->group("")->callback([step = step, &exit_code] {
      const auto done = step();
      exit_code = done ? kDone : fail_at_stop(done.error());
    });
}

// ---- add, remove and replace --------------------------------------------------------------------

struct MembershipWords : host_admin::CommonOptions {
  host_admin::HostEntry entry{};
  std::string old{};  // of a replacement
  bool restart{false};
  bool as_json{false};
};

struct ChangedMembership {
  std::string host{};
  unsigned id{0};
  bool dry_run{false};
  std::vector<std::string> notes{};
};
BOOST_DESCRIBE_STRUCT(ChangedMembership, (), (host, id, dry_run, notes))

void add_membership_flags(CLI::App& command, MembershipWords& words) {
  command
      .add_option("--skip", words.skip,
                  "Leave out hosts of other domains that are down: HOST[,HOST...]")
      ->delimiter(',')
      ->allow_extra_args(false);
  add_common_flags<ChangedMembership>(command, words, words.as_json);
}

int print_membership(const MembershipWords& words, const std::string& done,
                     const setup::Outcome<host_admin::MembershipResult>& outcome) {
  if (!outcome) return fail_at_stop(outcome.error());
  const auto& [id, notes] = outcome.value();
  if (words.as_json) {
    print_json(mapping::write(ChangedMembership{words.entry.name, id, words.dry_run, notes}));
    return kDone;
  }
  std::cout << "host " << words.entry.name << " (id " << id << ") "
            << (words.dry_run ? "can be " : "is ") << done << "\n";
  for (const auto& note : notes) std::cout << "note: " << printable(note) << "\n";
  return kDone;
}

void add_membership(CLI::App& host, int& exit_code) {
  const auto words = std::make_shared<MembershipWords>();
  auto& entry = words->entry;
  auto* add = host.add_subcommand("add", "Add a machine that has the package to this domain");
  add->add_option("NAME", entry.name, "As `uname -n` says there")->required();
  add->add_option("--mgmt", entry.mgmt, "Its IP address on the management network")->required();
  add->add_option("--storage", entry.storage, "Its IP address on the storage network")->required();
  add->add_option("--bmc", entry.bmc, "The address of its BMC");
  add->add_option("--label", entry.labels, "Its labels, such as rack-2")
      ->delimiter(',')
      ->allow_extra_args(false);
  add->add_option("--id", entry.id, "Default: the lowest one that was never used")
      ->check(CLI::Range(1U, unsigned{kMaxHostId}));
  add_membership_flags(*add, *words);
  add->callback([words, add, &exit_code] {
    exit_code = audited(*add, [&] {
      return print_membership(*words, "added", host_admin::add_host(*words, words->entry));
    });
  });

  auto* remove = host.add_subcommand("remove", "Empty a host, and take it out of the cluster");
  remove->add_option("HOST", entry.name, "Its name in wardom.toml")->required();
  remove->add_flag("--restart", words->restart,
                   "Shut down guests that cannot migrate, and start them elsewhere");
  add_membership_flags(*remove, *words);
  remove->callback([words, remove, &exit_code] {
    exit_code = audited(*remove, [&] {
      return print_membership(*words, "removed",
                              host_admin::remove_host(*words, words->entry.name, words->restart));
    });
  });
}

void add_replace(CLI::App& host, int& exit_code) {
  const auto words = std::make_shared<MembershipWords>();
  auto& entry = words->entry;
  auto* command = host.add_subcommand(
      "replace", "Put a new or reinstalled machine in a host's place, with its labels and rules");
  command->add_option("HOST", words->old, "Its name in wardom.toml")->required();
  command->add_option("--as", entry.name, "The successor's name; default: the same")
      ->type_name("NAME");
  command->add_option("--mgmt", entry.mgmt, "Its management address; default: the same");
  command->add_option("--storage", entry.storage, "Its storage address; default: the same");
  command->add_option("--bmc", entry.bmc, "Its BMC's address; default: the same, without --as");
  command->add_option("--id", entry.id, "Default: the lowest one that was never used")
      ->check(CLI::Range(1U, unsigned{kMaxHostId}));
  command->add_flag("--restart", words->restart,
                    "Shut down guests that cannot migrate, and start them elsewhere");
  add_membership_flags(*command, *words);
  command->callback([words, command, &exit_code] {
    if (words->entry.name.empty()) words->entry.name = words->old;
    std::signal(SIGHUP, SIG_IGN);  // Pacemaker may be paused until the end
    exit_code = audited(*command, [&] {
      return print_membership(
          *words, "the successor of " + printable(words->old),
          host_admin::replace_host(*words, words->old, words->entry, words->restart));
    });
  });
}

// ---- power --------------------------------------------------------------------------------------

struct PowerWords {
  std::string change;
  std::string host;
  bool force{false};
  bool as_json{false};
};

struct SwitchedHost {
  std::string host{};
  api::Power power{};
};
BOOST_DESCRIBE_STRUCT(SwitchedHost, (), (host, power))

int switch_power(const std::string& socket, const PowerWords& words) {
  constexpr std::chrono::seconds kPowerTimeout{70};
  for (const auto power : {api::Power::off, api::Power::on}) {
    if (words.change != api::word_of(power) && words.change != "cycle") continue;
    const auto answer =
        call<api::SwitchPower>(socket, {words.host, power, words.force}, kPowerTimeout, who());
    if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
    if (words.as_json) continue;
    const auto how = printable(answer.reply->how.value_or(""));
    const bool on = power == api::Power::on;
    std::cout << "host " << words.host << (on ? " is being powered on" : " is off, by ")
              << (on && !how.empty() ? ": " : "") << how << "\n"
              << std::flush;
  }
  if (words.as_json)
    print_json(mapping::write(
        SwitchedHost{words.host, words.change == "off" ? api::Power::off : api::Power::on}));
  return kDone;
}

void add_power(CLI::App& host, const std::string& socket, int& exit_code) {
  const auto words = std::make_shared<PowerWords>();
  auto* command = host.add_subcommand("power", "Switch a host by its BMC or its outlets");
  add_json_flag<SwitchedHost>(*command, words->as_json);
  command->add_option("on|off|cycle", words->change)
      ->required()
      ->check(CLI::IsMember({"on", "off", "cycle"}));
  command->add_option("HOST", words->host, "Its name in wardom.toml")->required();
  command->add_flag("--force", words->force,
                    "Cut the power even if the host is in service; its guests restart elsewhere");
  command->callback([words, &socket, &exit_code] { exit_code = switch_power(socket, *words); });
}

// ---- shutdown -----------------------------------------------------------------------------------

struct ShutdownWords : host_admin::ShutdownOptions {
  bool as_json{false};
};

struct ShutdownOrder {
  bool dry_run{false};
  std::vector<std::vector<std::string>> guests{};  // wave by wave
  std::vector<std::string> hosts{};
  bool stays_disarmed{false};
  std::vector<std::string> errors{};
  std::vector<std::string> killed{};  // guests
  std::vector<std::string> stayed_on{};
};
BOOST_DESCRIBE_STRUCT(ShutdownOrder, (),
                      (dry_run, guests, hosts, stays_disarmed, errors, killed, stayed_on))
void json_keys(mapping::Keys<ShutdownOrder>& keys) {
  keys.may_lack(&ShutdownOrder::killed, &ShutdownOrder::stayed_on);
}

int shut_down(const ShutdownWords& words) {
  if (words.deadline < host_admin::kShortestShutdown || words.deadline > std::chrono::hours{1})
    return fail(kUsage, "--deadline: give a time from 10s to 1h");
  std::signal(SIGHUP, SIG_IGN);
  std::optional<RunningOperation> operation;
  if (!words.dry_run) operation.emplace("domain-shutdown");
  const auto outcome = host_admin::shut_down_domain(words);
  if (!outcome) return fail_at_stop(outcome.error());
  const auto& [waves, hosts, killed, stayed_on, errors, stays_disarmed] = outcome.value();
  std::vector<std::vector<std::string>> order;
  std::string text;
  for (const auto& wave : waves) {
    std::vector<std::string> names;
    names.reserve(wave.size());
    for (const auto& guest : wave) names.push_back(guest.name);
    order.push_back(names);
    text += std::to_string(order.size()) + ". shut down " + printable(joined(names)) + "\n";
  }
  if (!hosts.empty())
    text += std::to_string(order.size() + 1) + ". power off " + joined(hosts) + "\n";
  if (words.as_json)
    print_json(mapping::write(
        ShutdownOrder{words.dry_run, order, hosts, stays_disarmed, errors, killed, stayed_on}));
  else if (words.dry_run)
    std::cout << "the domain can be shut down, in this order:\n" << text;
  else if (errors.empty())
    std::cout << "Wardom's guests are off, and start again "
              << (stays_disarmed ? "only" : "when the hosts have booted, or")
              << " after `wardomctl arm`\n"
              << (words.guests_only ? "Unprotected guests and Pacemaker's were not stopped\n" : "");
  for (const auto& error : errors) fail(kFailed, setup::printable_lines(error));
  if (!killed.empty())
    fail(kFailed, "killed, for not shutting down in time: " + printable(joined(killed)) +
                      "; see that each obeys its power button, or raise --deadline");
  return errors.empty() && killed.empty() ? kDone : kFailed;
}

}  // namespace

void add_host_admin_commands(CLI::App& host, const std::string& socket, int& exit_code) {
  add_update(host, exit_code);
  add_reboot_steps(host, exit_code);
  add_membership(host, exit_code);
  add_replace(host, exit_code);
  add_power(host, socket, exit_code);
}

void add_shutdown_command(CLI::App& domain, int& exit_code) {
  const auto words = std::make_shared<ShutdownWords>();
  auto* command = domain.add_subcommand(
      "shutdown", "Shut down all guests and then all hosts; they come back with the power");
  add_time_option(*command, "--deadline", words->deadline,
                  "By then the guests are off or killed, and the hosts are told to power off");
  command->add_flag("--guests-only", words->guests_only, "Leave the hosts running");
  command->add_flag("--for-power-off", words->for_power_off)->group("");
  add_common_flags<ShutdownOrder>(*command, *words, words->as_json);
  command->callback([words, &exit_code] { exit_code = shut_down(*words); });
}

}  // namespace wardom::ctl
