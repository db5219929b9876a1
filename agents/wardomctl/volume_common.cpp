#include "agents/wardomctl/volume_common.hpp"

#include <syslog.h>

#include <iostream>
#include <memory>

#include "libha/adapters/volume/disk/device_stack.hpp"
#include "libha/admin/doctor/permissions.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/wire/layout.hpp"

namespace wardom::ctl {

Result<OpenedVolume> open_volume(const VolumeOptions& options, disk::Access access) {
  OpenedVolume opened{options.path, nullptr};
  if (opened.path.empty()) {
    auto config = load_config(options.config);
    if (!config) return failure(config.error().message);
    opened.path = config.value().volume.path.string();
  }
  auto volume = disk::VolumeFile::open(opened.path, access, {});
  if (!volume) return failure(volume.error().message);
  opened.volume = std::make_unique<disk::VolumeFile>(std::move(volume).value());
  return opened;
}

bool is_own_volume_denied() {
  if (!doctor::is_user_of_host()) return false;
  if (doctor::is_denied(kDefaultConfigFile)) return true;
  const auto config = load_config(kDefaultConfigFile);
  return config && doctor::is_denied(config.value().volume.path);
}

std::optional<Cell> named_cell(const VolumeOptions& options, Region region, const Geometry& g) {
  switch (region) {
    case Region::superblock:
      return wire::superblock_cell();
    case Region::directory:
      if (options.domain == 0) return std::nullopt;
      return wire::directory_cell(DomainId{options.domain});
    case Region::ballot:
      if (options.domain == 0 || options.host == 0) return std::nullopt;
      return wire::ballot_cell(g, DomainId{options.domain}, HostId{options.host});
    case Region::slot:
    case Region::decision:
    case Region::table:
      break;
  }
  if (options.host == 0) return std::nullopt;
  return Cell{region, options.host};
}

Profile profile_named(const std::string& name) {
  return name == "fast" ? Profile::fast : name == "tolerant" ? Profile::tolerant : Profile::normal;
}

volume_admin::AuditLog audit_log(const VolumeOptions& options) {
  return {options.audit_file, [](const std::string& line) {
            ::openlog("wardomctl", LOG_PID, LOG_AUTHPRIV);
            ::syslog(LOG_WARNING, "%s", line.c_str());
          }};
}

void print_notice(volume_admin::Notice notice, const std::string& text) {
  std::cerr << (notice == volume_admin::Notice::status ? "" : "wardomctl: ") << text << "\n";
}

void warn_if_it_may_split(const std::string& path) {
  if (const auto why = disk::why_may_split(path); !why.empty())
    std::cerr << "wardomctl: warning: " << path << " " << why << "; use "
              << disk::kStorageWithOneCopy << "\n";
}

int fail_with(const volume_admin::AdminError& error) {
  switch (error.kind) {
    case volume_admin::ErrorKind::invalid:
      return fail(kUsage, error.message);
    case volume_admin::ErrorKind::refused:
      return fail(kRefused, error.message);
    case volume_admin::ErrorKind::failed:
      break;
  }
  return fail(kFailed, error.message);
}

int print_repaired(const VolumeOptions& options, const volume_admin::RepairEntry& audit_entry,
                   const std::string& text) {
  if (options.as_json)
    std::cout << mapping::write(audit_entry) << "\n";
  else
    std::cout << text << "\n";
  return kDone;
}

Result<std::vector<api::Host>> hosts_by_daemon(const VolumeOptions& options,
                                               std::chrono::milliseconds timeout) {
  const auto answer = ask(options.socket, api::request_of<api::ListHosts>({}), timeout);
  if (answer.exit_code != kDone) return std::vector<api::Host>{};
  return api::reply_in<api::ListHosts>(answer.result);
}

}  // namespace wardom::ctl
