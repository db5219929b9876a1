// What the subcommands of `wardomctl volume` share.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/config/config.hpp"
#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/admin/volume/audit_log.hpp"
#include "libha/admin/volume/outcome.hpp"

namespace wardom::ctl {

inline constexpr const char* kDefaultAuditFile = "/var/lib/wardom/audit.jsonl";

// What the command line said; one of the subcommands runs.
struct VolumeOptions {
  std::string path;
  std::string config{kDefaultConfigFile};
  std::string socket{kDefaultSocket};
  bool as_json{false};
  // format
  std::uint32_t hosts{0};
  std::uint32_t domains{0};
  std::string profile;  // empty: as wardom.toml says
  std::uint64_t table_bytes{0};      // 0: from guests_per_host
  std::uint32_t guests_per_host{0};  // 0: from table_bytes
  std::string cluster;
  double late_s{-1};
  double late_after_off_s{-1};
  bool force{false};
  bool destroy_living{false};
  bool dry_run{false};
  bool sparse{false};
  // dump and repair
  std::string region;
  std::uint16_t host{0};    // 0: any
  std::uint16_t domain{0};  // 0: any
  bool raw{false};
  std::string audit_file{kDefaultAuditFile};
  std::string run_dir{"/run/wardom"};  // restore
  // move, profile and hold
  std::string hold_for;
  bool no_wait{false};
  std::string from;  // empty: volume.path
  std::string new_profile;
  bool abandon{false};
  bool other_is_gone{false};
  std::vector<std::uint16_t> gone;  // hosts
};

struct OpenedVolume {
  std::string path;
  std::unique_ptr<disk::VolumeFile> volume;
};
// The volume that the command line names, or the one of the configuration.
Result<OpenedVolume> open_volume(const VolumeOptions& options, disk::Access access);
// The user is not root, and may not read wardom.toml or the volume that it names.
bool is_own_volume_denied();

// The one cell that --region with --host and --domain name; nullopt: they name several. It may lie
// outside the geometry.
std::optional<Cell> named_cell(const VolumeOptions& options, Region region,
                               const Geometry& geometry);

// fast, default or tolerant.
Profile profile_named(const std::string& name);

// The audit file of the command line, with a copy of each line in the system's log.
volume_admin::AuditLog audit_log(const VolumeOptions& options);
// On standard error.
void print_notice(volume_admin::Notice notice, const std::string& text);
// Likewise, where the volume is put on such a device all the same.
void warn_if_it_may_split(const std::string& path);
// Prints the message on standard error. Returns the exit code.
int fail_with(const volume_admin::AdminError& error);
// Prints the audit entry for --json, or else `text`. Returns the exit code.
int print_repaired(const VolumeOptions& options, const volume_admin::RepairEntry& audit_entry,
                   const std::string& text);

// Where no two superblocks say the same. nullopt: they do not contradict each other.
std::optional<int> settle_contradiction(const VolumeOptions& options);

// The hosts as the local wardomd sees them; none if it does not answer. Error: it answers, and may
// hear a host, but is not understood.
Result<std::vector<api::Host>> hosts_by_daemon(const VolumeOptions& options,
                                               std::chrono::milliseconds timeout);

int volume_format(const VolumeOptions& options);
int volume_show(const VolumeOptions& options);
int volume_check(const VolumeOptions& options);
int volume_dump(const VolumeOptions& options);
int volume_repair(const VolumeOptions& options);
int volume_restore(const VolumeOptions& options);
int volume_move(const VolumeOptions& options);
int volume_profile(const VolumeOptions& options);
int volume_hold(const VolumeOptions& options);
int volume_resume(const VolumeOptions& options);

}  // namespace wardom::ctl
