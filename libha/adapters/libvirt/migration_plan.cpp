#include "libha/adapters/libvirt/migration_plan.hpp"

#include <libvirt/libvirt.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "libha/core/migration/steering.hpp"

namespace wardom::libvirt {
namespace {

constexpr std::uint64_t kLeastXbzrleCache = std::uint64_t{1} << 20;
constexpr std::uint64_t kMostXbzrleCache = std::uint64_t{1} << 30;

void plan_pre_copy(MigrationPlan& plan, std::uint64_t rate_mib, const core::MigrationPolicy& policy,
                   const JobFacts& facts) {
  plan.flags |= VIR_MIGRATE_PAUSED;  // decision 0021
  if (!policy.auto_converge) return;
  const auto steps = core::throttle_steps(
      facts.memory_bytes, rate_mib > 0 ? rate_mib : policy.link_rate_mib, policy.max_throttle_time);
  plan.flags |= VIR_MIGRATE_AUTO_CONVERGE;
  plan.parameters.emplace_back(VIR_MIGRATE_PARAM_AUTO_CONVERGE_INITIAL, steps.initial_percent);
  plan.parameters.emplace_back(VIR_MIGRATE_PARAM_AUTO_CONVERGE_INCREMENT, steps.increment_percent);
}

// Until its switch the job sends at the lowest rate, so that it cannot converge (decision 0047).
void plan_post_copy(MigrationPlan& plan, const core::MigrationSpec& spec, std::uint64_t rate_mib) {
  plan.flags &= ~static_cast<unsigned>(VIR_MIGRATE_PEER2PEER);
  plan.flags |= VIR_MIGRATE_POSTCOPY;
  if (spec.continues) plan.flags |= VIR_MIGRATE_POSTCOPY_RESUME;
  std::erase_if(plan.parameters, [&](const auto& one) {
    return one.first == VIR_MIGRATE_PARAM_BANDWIDTH ||
           (spec.continues && one.first == VIR_MIGRATE_PARAM_PERSIST_XML);
  });
  plan.parameters.emplace_back(VIR_MIGRATE_PARAM_BANDWIDTH, std::uint64_t{1});
  plan.parameters.emplace_back(VIR_MIGRATE_PARAM_BANDWIDTH_POSTCOPY,
                               rate_mib > 0 ? rate_mib : kNoRateLimitMib);
}

// A quarter of the guest's memory at most; QEMU takes only powers of two.
std::uint64_t xbzrle_cache(std::uint64_t memory_bytes) {
  std::uint64_t size = kLeastXbzrleCache;
  while (size * 2 <= std::min(memory_bytes / 4, kMostXbzrleCache)) size *= 2;
  return size;
}

void plan_transport(MigrationPlan& plan, const JobFacts& facts) {
  const auto& transport = facts.transport;
  if (transport.streams > 1) {
    plan.flags |= VIR_MIGRATE_PARALLEL;
    plan.parameters.emplace_back(VIR_MIGRATE_PARAM_PARALLEL_CONNECTIONS,
                                 static_cast<int>(transport.streams));
  }
  if (transport.compression == core::MigrationCompression::none) return;
  const bool zstd = transport.compression == core::MigrationCompression::zstd;
  plan.flags |= VIR_MIGRATE_COMPRESSED;
  plan.parameters.emplace_back(VIR_MIGRATE_PARAM_COMPRESSION,
                               std::string(zstd ? "zstd" : "xbzrle"));
  if (!zstd)
    plan.parameters.emplace_back(VIR_MIGRATE_PARAM_COMPRESSION_XBZRLE_CACHE,
                                 xbzrle_cache(facts.memory_bytes));
}

}  // namespace

MigrationPlan plan_migration(const core::MigrationSpec& spec, const core::MigrationPolicy& policy,
                             const MigrationWay& way, const JobFacts& facts) {
  const auto rate_mib = rate_limit(spec.rate_mib, policy);
  MigrationPlan plan;
  plan.flags = VIR_MIGRATE_LIVE | VIR_MIGRATE_PEER2PEER | VIR_MIGRATE_PERSIST_DEST |
               VIR_MIGRATE_ABORT_ON_ERROR;
  // libvirt gives each disk the whole limit. MigrationJob restores it once memory is sent.
  const auto share_mib =
      std::max<std::uint64_t>(rate_mib / std::max<std::size_t>(spec.copy_images.size(), 1), 1);
  plan.parameters = {{VIR_MIGRATE_PARAM_URI, way.data_uri},
                     {VIR_MIGRATE_PARAM_PERSIST_XML, facts.definition},
                     {VIR_MIGRATE_PARAM_BANDWIDTH, rate_mib > 0 ? share_mib : kNoRateLimitMib}};
  if (spec.method == core::MigrationMethod::pre_copy) plan_pre_copy(plan, rate_mib, policy, facts);
  if (spec.method == core::MigrationMethod::post_copy) plan_post_copy(plan, spec, rate_mib);
  if (facts.encrypted) {
    plan.flags |= VIR_MIGRATE_TLS;
    plan.parameters.emplace_back(VIR_MIGRATE_PARAM_TLS_DESTINATION, way.name);
  }
  // Without the list, libvirt would copy every writable disk, the shared ones onto themselves.
  for (const auto& image : spec.copy_images) {
    plan.flags |= VIR_MIGRATE_NON_SHARED_DISK;
    plan.parameters.emplace_back(VIR_MIGRATE_PARAM_MIGRATE_DISKS, image.target);
  }
  plan_transport(plan, facts);
  return plan;
}

}  // namespace wardom::libvirt
