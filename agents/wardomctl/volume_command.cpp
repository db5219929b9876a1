#include "agents/wardomctl/volume_command.hpp"

#include "agents/wardomctl/audit_record.hpp"
#include "agents/wardomctl/volume_common.hpp"
#include "agents/wardomctl/volume_output.hpp"
#include "agents/wardomctl/volume_service.hpp"
#include "libha/wire/layout.hpp"

namespace wardom::ctl {
namespace {

// "30s" is taken for 30.
std::string without_unit(std::string seconds) {
  if (seconds.ends_with('s')) seconds.pop_back();
  return seconds;
}

void add_format(CLI::App& command, VolumeOptions& options) {
  command.add_option("--hosts", options.hosts, "The highest host id")
      ->required()
      ->check(CLI::Range(2u, wire::kMaxHosts));
  command.add_option("--domains", options.domains, "The highest domain id")
      ->required()
      ->check(CLI::Range(1u, wire::kMaxDomains));
  command
      .add_option("--profile", options.profile, "The lease times; default: timing.profile")
      ->check(CLI::IsMember({"fast", "default", "tolerant"}));
  auto* table =
      command.add_option("--table-size", options.table_bytes, "One host's table (default 256KiB)");
  table->transform(CLI::AsSizeValue(false))
      ->check(CLI::Range(wire::kMinTableBlocks * wire::kBlockBytes,
                         wire::kMaxTableBlocks * wire::kBlockBytes));
  command
      .add_option("--guests-per-host", options.guests_per_host,
                  "Instead of --table-size: so many guests on one host, those of a dead "
                  "neighbour included")
      ->check(CLI::Range(1u, static_cast<unsigned>(kMaxGuestsPerHost)))
      ->excludes(table);
  command.add_option("--cluster", options.cluster, "Its name; default: cluster.name");
  command
      .add_option("--l-late", options.late_s,
                  "Seconds: the longest life of a write in the storage path after its writer "
                  "stopped (default 10, on NFS 30)")
      ->transform(without_unit)
      ->check(CLI::Range(0.0, 3600.0));
  command
      .add_option("--l-late-after-off", options.late_after_off_s,
                  "Seconds: the same after a power-off or a reset (default 0)")
      ->transform(without_unit)
      ->check(CLI::Range(0.0, 3600.0));
  command.add_flag("--force", options.force, "Format also what is not empty");
  command.add_flag("--destroy-living-cluster", options.destroy_living,
                   "With --force: format also a volume that a cluster is using now");
  command.add_flag("--dry-run", options.dry_run,
                   "Print the sizes, and what would prevent formatting");
  command.add_flag("--sparse", options.sparse,
                   "A file takes room only as it is written; it may then run out of it");
}

void add_cell_options(CLI::App& command, VolumeOptions& options) {
  command.add_option("--region", options.region, "Which region")
      ->check(CLI::IsMember({"superblock", "slot", "directory", "ballot", "decision", "table"}));
  command.add_option("--host", options.host, "Whose cells: a host id")
      ->check(CLI::Range(1u, wire::kMaxHosts));
  command.add_option("--domain", options.domain, "Of which domain: its id")
      ->check(CLI::Range(1u, wire::kMaxDomains));
}

void add_dump(CLI::App& command, VolumeOptions& options) {
  add_cell_options(command, options);
  command.add_flag("--raw", options.raw, "The bytes too, in hexadecimal");
}

void add_repair(CLI::App& command, VolumeOptions& options) {
  add_cell_options(command, options);
  command.get_option("--region")->required();
  command.add_option("--audit-file", options.audit_file, "Where the repair is put on record")
      ->capture_default_str();
}

void add_change(CLI::App& command, VolumeOptions& options) {
  command.add_flag("--abandon", options.abandon,
                   "Undo a change that was interrupted and is not decided yet");
  command.add_flag("--other-is-gone", options.other_is_gone,
                   "The command that began the change, on another host or before its reboot, has "
                   "ended for certain");
  command
      .add_option("--gone", options.gone,
                  "A host, by its id, that is gone for good and did not leave in order")
      ->check(CLI::Range(1u, wire::kMaxHosts));
  command.add_option("--audit-file", options.audit_file, "Where the change is put on record")
      ->capture_default_str();
}

void add_move(CLI::App& command, VolumeOptions& options) {
  add_change(command, options);
  command.get_option("PATH")->description("The new block device or file");
  command.add_option("--from", options.from, "The volume to move; default: volume.path");
  command.add_option("--hosts", options.hosts, "The new one has room for host ids up to this one")
      ->check(CLI::Range(2u, wire::kMaxHosts));
  command.add_option("--domains", options.domains, "And for domain ids up to this one")
      ->check(CLI::Range(1u, wire::kMaxDomains));
  command.add_flag("--force", options.force, "Also onto what is not empty");
  command.add_flag("--sparse", options.sparse,
                   "A file takes room only as it is written; it may then run out of it");
}

void add_profile(CLI::App& command, VolumeOptions& options) {
  add_change(command, options);
  command.remove_option(command.get_option("PATH"));
  command.add_option("PROFILE", options.new_profile, "fast, default or tolerant")
      ->check(CLI::IsMember({"fast", "default", "tolerant"}));
  command.add_option("PATH", options.path, "Block device or file; default: volume.path");
  command.add_option("--l-late", options.late_s, "Seconds: the new L_late, as in `volume format`")
      ->transform(without_unit)
      ->check(CLI::Range(0.0, 3600.0));
  command
      .add_option("--l-late-after-off", options.late_after_off_s,
                  "Seconds: the same after a power-off or a reset")
      ->transform(without_unit)
      ->check(CLI::Range(0.0, 3600.0));
}

void add_resume(CLI::App& command, VolumeOptions& options) {
  command.add_flag("--no-wait", options.no_wait,
                   "During an outage: only tell the hosts over the network, and return");
  command.add_option("--audit-file", options.audit_file, "Where the hold is put on record")
      ->capture_default_str();
}

void add_hold(CLI::App& command, VolumeOptions& options) {
  add_resume(command, options);
  command.add_option("--for", options.hold_for, "Resume by itself after this time, such as 1h")
      ->required();
  command
      .add_option("--gone", options.gone,
                  "A host, by its id, that is gone for good and did not leave in order")
      ->check(CLI::Range(1u, wire::kMaxHosts));
}

void add_restore(CLI::App& command, VolumeOptions& options) {
  command.add_flag("--force", options.force,
                   "Also over a file system or partition table, or in another place");
  command.add_option("--run-dir", options.run_dir, "Of wardom-keeper, which keeps the copies")
      ->capture_default_str();
  command.add_option("--audit-file", options.audit_file, "Where it is put on record")
      ->capture_default_str();
}

}  // namespace

void add_volume_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<VolumeOptions>();
  auto* volume = app.add_subcommand("volume", "The state volume that the cluster shares");
  volume->require_subcommand(1);

  const auto subcommand = [&](const char* name, const char* help, bool path_needed,
                              int (*run)(const VolumeOptions&),
                              void (*add_json)(CLI::App&, bool&)) {
    auto* command = volume->add_subcommand(name, help);
    command
        ->add_option("PATH", options->path,
                     path_needed ? "Block device or file"
                                 : "Block device or file; default: volume.path")
        ->required(path_needed);
    command->add_option("--config", options->config, "The cluster's configuration")
        ->capture_default_str();
    add_json(*command, options->as_json);
    const bool only_reads = run == volume_show || run == volume_check || run == volume_dump;
    command->callback([options, command, only_reads, &socket, &exit_code, run, name] {
      options->socket = socket;
      if (const auto passed_on = volume_through_daemon(name, *options))
        exit_code = *passed_on;
      else
        exit_code = only_reads ? run(*options) : audited(*command, [&] { return run(*options); });
    });
    return command;
  };
  subcommand("show", "Show its size, lease times, heartbeats, locks and guests", false,
             volume_show, add_json_flag<ShownVolume>);
  subcommand("check", "Check every block; exit 1 when any is damaged", false, volume_check,
             add_json_flag<CheckedVolume>);
  add_dump(
      *subcommand("dump", "Print cells whole: all, or those that are named", false, volume_dump,
                  add_json_flag<DumpedExtent>),
      *options);
  add_repair(*subcommand("repair", "Rewrite a damaged cell of a dead or removed host", true,
                         volume_repair, add_json_flag<volume_admin::RepairEntry>),
             *options);
  add_restore(*subcommand("restore", "Restore its contents after a rollback or a wipe", false,
                          volume_restore, add_json_flag<volume_admin::RepairEntry>),
              *options);

  add_move(*subcommand("move", "Move it to another device or file, while guests run", false,
                       volume_move, add_json_flag<ChangedVolume>),
           *options);
  add_profile(*subcommand("profile", "Change the lease times while guests run",
                          false, volume_profile, add_json_flag<ChangedVolume>),
              *options);
  add_hold(*subcommand("hold", "Suspend all leases, for work on the storage or on Wardom itself",
                       false, volume_hold, add_json_flag<ChangedVolume, api::Done>),
           *options);
  add_resume(*subcommand("resume", "End a hold: guests are protected again", false, volume_resume,
                         add_json_flag<ChangedVolume, api::Done>),
             *options);

  add_format(*subcommand("format", "Format a new state volume", true, volume_format,
                         add_json_flag<VolumeGeometry>),
             *options);
  // For wardom-volume@.service alone.
  auto* serve = volume->add_subcommand("serve")->group("");
  serve->callback([&exit_code] { exit_code = volume_serve(); });
}

}  // namespace wardom::ctl
