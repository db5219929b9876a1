// What libvirt is asked for in one migration: its flags and parameters. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/migration/transport.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::libvirt {

struct MigrationWay {
  std::string uri;       // of the target's libvirtd, as this host's libvirtd reaches it
  std::string data_uri;  // where QEMU sends the guest's memory: tcp://ADDRESS
  std::string name{};    // the target's in wardom.toml, which its certificate must bear
};

struct MigrationOptions {
  std::map<std::pair<HostId, Link>, MigrationWay> ways;  // by target; empty: no guest is migrated
  core::MigrationPolicy policy{};                        // for what a spec leaves unset
  // Asked at each job's begin, in its thread. A job that is to be encrypted and cannot be fails.
  std::function<bool()> encrypts{};
  std::string pid_dir{};     // the hypervisor's
  std::string marker_dir{};  // for HaltWatch
};

// What is found out at a job's begin.
struct JobFacts {
  bool encrypted{false};
  std::uint64_t memory_bytes{0};
  std::string definition{};  // for the target to keep
  core::Transport transport{};
};

struct MigrationPlan {
  using Value = std::variant<std::string, std::uint64_t, int>;
  unsigned flags{0};
  std::vector<std::pair<std::string, Value>> parameters;  // a list repeats its name
};

// libvirt's own "no limit". It remembers a running guest's last limit, so every job names one.
inline constexpr std::uint64_t kNoRateLimitMib = INT64_MAX / (1024 * 1024);

// In MiB/s; 0: none.
inline std::uint64_t rate_limit(std::uint64_t asked_mib, const core::MigrationPolicy& policy) {
  return asked_mib > 0 ? asked_mib : policy.bandwidth_mib;
}

MigrationPlan plan_migration(const core::MigrationSpec& spec, const core::MigrationPolicy& policy,
                             const MigrationWay& way, const JobFacts& facts);

}  // namespace wardom::libvirt
