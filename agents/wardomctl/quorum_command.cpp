#include "agents/wardomctl/quorum_command.hpp"

#include <unistd.h>

#include <iostream>
#include <memory>

#include "agents/wardomctl/audit_record.hpp"
#include "agents/wardomctl/command.hpp"
#include "libha/base/proc/child.hpp"

namespace wardom::corosync_conf {
BOOST_DESCRIBE_STRUCT(DeviceSection, (), (model, timeout_ms, sync_timeout_ms, votes))
}  // namespace wardom::corosync_conf

namespace wardom::ctl {
namespace {

using corosync_conf::DeviceSection;

constexpr int kWaitMostSeconds = 600;

// --- this host's file alone: needs no daemon

struct QuorumFileChange {
  std::string file{};
  bool changed{false};
  std::optional<std::string> backup{};
};
BOOST_DESCRIBE_STRUCT(QuorumFileChange, (), (file, changed, backup))

int change(const QuorumOptions& options, const corosync_conf::Wish& wish) {
  const auto plan = corosync_conf::plan(options.file, wish);
  if (!plan) return fail(kFailed, plan.error().message);
  if (options.print) {
    std::cout << plan.value().after;
    return kDone;
  }
  std::optional<std::string> backup;
  const bool changes = plan.value().changes();
  if (changes) {
    const auto done = corosync_conf::carry_out(plan.value());
    if (!done) return fail(kFailed, done.error().message);
    backup = done.value();
  }
  if (options.as_json)
    print_json(mapping::write(QuorumFileChange{options.file, changes, backup}));
  else if (changes)
    std::cout << options.file << ": changed; as it was: " << *backup << "\n"
              << "The same on every host first; then, once, on one of them: corosync-cfgtool -R\n";
  else
    std::cout << options.file << ": nothing to change\n";
  return kDone;
}

int change_here(const QuorumOptions& options, const corosync_conf::Wish& wish) {
  if (wish) {
    if (const auto other = corosync_conf::other_device(); !other.empty())
      return fail(kFailed, other);
    if (const auto warning = corosync_conf::sbd_warning(*wish); !warning.empty())
      std::cerr << "wardomctl: " << warning << "\n";
  }
  if (options.print) return change(options, wish);
  const corosync_conf::Turn turn(options.file);
  if (!turn.trouble().empty()) return fail(kFailed, turn.trouble());
  return change(options, wish);
}

std::string times_text(const DeviceSection& device) {
  const auto value = [](const std::optional<unsigned>& ms, const char* otherwise) {
    return ms ? std::to_string(*ms) + " ms" : std::string(otherwise);
  };
  return "timeout " + value(device.timeout_ms, "10000 ms") + ", sync_timeout " +
         value(device.sync_timeout_ms, "30000 ms");
}

int show_here(const QuorumOptions& options) {
  const auto text = corosync_conf::read_text(options.file);
  if (!text) return fail(kFailed, text.error().message);
  const auto found = corosync_conf::device_section(text.value());
  if (!found) return fail(kFailed, options.file + ": " + found.error().message);
  const auto& device = found.value();
  if (options.as_json) {
    print_json(mapping::write(device));
    return kDone;
  }
  std::cout << options.file << ": ";
  if (!device)
    std::cout << "no quorum device\n";
  else if (device->model != corosync_conf::kDeviceModel)
    std::cout << "another quorum device, model " << device->model << "\n";
  else
    std::cout << "Wardom is the quorum device, " << times_text(*device)
              << (device->votes ? "; \"votes: " + *device->votes + "\" has to be taken out" : "")
              << "\nWhether this host casts its vote: wardomctl status\n";
  return kDone;
}

// --- the commands

// pcs needs a corosync-qdevice.service with any quorum device. Wherever wardomd runs, systemd calls
// the same program when corosync.conf changes.
void update_qdevice_unit() {
  constexpr const char* kProgram = "/usr/libexec/wardom/wardom-qdevice-unit";
  constexpr std::chrono::seconds kTimeout{30};
  if (::access(kProgram, X_OK) != 0) return;
  const auto ran = proc::run_child({kProgram}, kTimeout);
  if (ran.code != 0) std::cerr << "wardomctl: " << kProgram << " failed\n" << ran.said;
}

int apply_wish(const QuorumOptions& options, const corosync_conf::Wish& wish) {
  const int code =
      options.alone() ? change_here(options, wish) : change_quorum_on_all(options, wish);
  if (code == kDone && !options.print && !options.one_file) update_qdevice_unit();
  return code;
}

int setup(const QuorumOptions& options) { return apply_wish(options, options.times); }

int remove(const QuorumOptions& options) { return apply_wish(options, std::nullopt); }

int status(const QuorumOptions& options) {
  return options.alone() ? show_here(options) : show_quorum_of_all(options);
}

void add_times(CLI::App& command, corosync_conf::DeviceTimes& times) {
  using namespace corosync_conf;
  command
      .add_option("--timeout", times.timeout_ms,
                  "Milliseconds after which corosync forgets a vote")
      ->check(CLI::Range(kTimeoutMinMs, kTimeoutMaxMs))
      ->capture_default_str();
  command
      .add_option("--sync-timeout", times.sync_timeout_ms,
                  "Milliseconds that a new ring waits for a vote, at most")
      ->check(CLI::Range(kTimeoutMinMs, kSyncTimeoutMaxMs))
      ->capture_default_str();
}

}  // namespace

void add_quorum_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  auto options = std::make_shared<QuorumOptions>(socket);
  auto* quorum = app.add_subcommand("quorum", "Wardom as corosync's quorum device");
  quorum->require_subcommand(1);
  const auto command = [&](const char* name, const char* help, int (*run)(const QuorumOptions&)) {
    auto* made = quorum->add_subcommand(name, help);
    auto* here = made->add_flag("--this-host", options->this_host,
                                "This host's file alone; needs no wardomd");
    auto* file = made->add_option("--file", options->file, "The same for another file")
                     ->capture_default_str();
    if (made->get_name() == "status")
      add_json_flag<api::DeviceRound, std::optional<DeviceSection>>(*made, options->as_json);
    else
      add_json_flag<QuorumChange, QuorumFileChange>(*made, options->as_json);
    made->callback([options, made, file, run, &exit_code] {
      options->one_file = file->count() > 0;
      const bool direct = made->get_name() != "status" && (options->one_file || options->this_host);
      exit_code = direct ? audited(*made, [&] { return run(*options); }) : run(*options);
    });
    return std::pair(made, here);
  };
  const auto [set, set_here] =
      command("setup", "Add the device to corosync.conf on all hosts, and reload corosync", setup);
  add_times(*set, options->times);
  set->add_option("--without", options->without,
                  "A host that does not answer and stays as it is for now; may be repeated")
      ->excludes(set_here);
  const auto [out, out_here] =
      command("remove", "Remove the device on all hosts, and reload corosync", remove);
  for (auto* each : {set, out}) {
    each->add_flag("--print", options->print,
                   "Print what this host's file would be, and change nothing")
        ->excludes("--json");
    each->add_option("--wait", options->wait_s,
                     "Seconds for a wardomd that is restarted meanwhile, and for corosync")
        ->check(CLI::Range(0, kWaitMostSeconds))
        ->capture_default_str();
  }
  command("status", "Compare every host's corosync.conf with what corosync uses", status);
}

}  // namespace wardom::ctl
