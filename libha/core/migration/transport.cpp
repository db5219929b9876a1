#include "libha/core/migration/transport.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace wardom::core {
namespace {

// What one core is taken to send, in MiB/s.
constexpr std::uint64_t kStreamMib = 1200;
constexpr unsigned kMostAutomaticStreams = 8;
constexpr unsigned kZstdStreams = 2;
// How often pre-copy is taken to send a busy guest's memory. The throttle ends it in about ten.
constexpr std::uint64_t kMostFullPasses = 30;

bool may_reach_rekey(const MigrationSpec& spec, const TransportFacts& facts) {
  return spec.method == MigrationMethod::pre_copy &&
         facts.encrypted_bytes() >= kTlsRekeyBytes / kMostFullPasses;
}

unsigned automatic_streams(const MigrationSpec& spec, const MigrationPolicy& policy,
                           const TransportFacts& facts) {
  std::uint64_t rate = spec.rate_mib > 0 ? spec.rate_mib : policy.bandwidth_mib;
  if (rate == 0) rate = policy.link_rate_mib;
  const auto streams = std::min<std::uint64_t>(
      {(rate + kStreamMib - 1) / kStreamMib, facts.idle_cores / 2, kMostAutomaticStreams});
  // On every version: a guest's QEMU may be older than the installed one.
  return std::max(static_cast<unsigned>(streams), may_reach_rekey(spec, facts) ? 2U : 1U);
}

}  // namespace

Transport wanted_transport(const MigrationSpec& spec, const MigrationPolicy& policy,
                           const TransportFacts& facts) {
  const bool post_copy = spec.method == MigrationMethod::post_copy;
  Transport wanted;
  // A post-copy job sends each page once, and most of them outside the parallel streams.
  if (!post_copy && policy.compression != MigrationCompression::automatic)
    wanted.compression = policy.compression;
  if (policy.streams > 0)
    wanted.streams = policy.streams;
  else if (wanted.compression == MigrationCompression::zstd)
    wanted.streams = std::max(automatic_streams(spec, policy, facts), kZstdStreams);
  else if (!post_copy && wanted.compression == MigrationCompression::none)
    wanted.streams = automatic_streams(spec, policy, facts);
  // Its first pass alone can crash it, and nobody reads a warning during an evacuation.
  if (!post_copy && wanted.streams == 1 && facts.encrypted_bytes() >= kTlsRekeyBytes)
    return {.streams = 2,
            .unmet = {{std::string("two uncompressed streams are used in spite of `streams` and "
                                   "`compression`: ") +
                       kTlsRekeyFault}}};
  return wanted;
}

Transport choose_transport(const MigrationSpec& spec, const MigrationPolicy& policy,
                           const TransportFacts& facts, const HypervisorVersions& versions) {
  Transport chosen = wanted_transport(spec, policy, facts);
  const auto report = [&](const std::string& setting, const std::string& lack) {
    chosen.unmet.push_back(with_remedy("`" + setting + "` of [migration] is not used: " + lack,
                                       "upgrade, or set it to \"auto\""));
  };
  if (chosen.compression != MigrationCompression::none) {
    const bool zstd = chosen.compression == MigrationCompression::zstd;
    if (const auto lack = version_lack(versions, zstd ? Capability::zstd : Capability::xbzrle);
        !lack.empty()) {
      report(zstd ? "compression = \"zstd\"" : "compression = \"xbzrle\"", lack);
      chosen.compression = MigrationCompression::none;
      if (policy.streams == 0) chosen.streams = automatic_streams(spec, policy, facts);
    }
  }
  // If a host lacks streams the job fails, which is better than a crash.
  if (chosen.streams == 1 || (!versions.known() && may_reach_rekey(spec, facts))) return chosen;
  auto needed = facts.encrypted ? Capability::encrypted_streams : Capability::streams;
  const bool post_copy = spec.method == MigrationMethod::post_copy;
  if (post_copy) needed = Capability::post_copy_streams;
  const auto lack = version_lack(versions, needed);
  if (lack.empty()) return chosen;
  if (policy.streams > 0)
    report("streams = " + std::to_string(policy.streams),
           (post_copy ? "with post-copy " : "") + lack);
  else if (chosen.compression == MigrationCompression::zstd)
    report("compression = \"zstd\"", lack);
  chosen.streams = 1;
  chosen.compression = MigrationCompression::none;
  return chosen;
}

bool risks_tls_rekey(const MigrationSpec& spec, const MigrationPolicy& policy,
                     const TransportFacts& facts, const HypervisorVersions& versions) {
  // Unknown versions would drop xbzrle here, while the job asks for them and keeps it.
  const auto transport = versions.known() ? choose_transport(spec, policy, facts, versions)
                                          : wanted_transport(spec, policy, facts);
  return transport.streams == 1 && may_reach_rekey(spec, facts) &&
         !has_capability(versions, Capability::survives_tls_rekey);
}

std::vector<Error> unmet_transport(const MigrationPolicy& policy,
                                   const HypervisorVersions& versions) {
  return choose_transport({}, policy, {}, versions).unmet;
}

}  // namespace wardom::core
