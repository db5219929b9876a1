// The flags and parameters that libvirt gets for a migration.
#include <libvirt/libvirt.h>

#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "libha/adapters/libvirt/migration_plan.hpp"

namespace {

namespace core = wardom::core;
using wardom::libvirt::JobFacts;
using wardom::libvirt::MigrationPlan;

MigrationPlan plan_of(const core::MigrationSpec& spec, const core::MigrationPolicy& policy = {},
                      const JobFacts& facts = {}) {
  return wardom::libvirt::plan_migration(spec, policy, {"uri", "tcp://192.0.2.2", "n2"}, facts);
}

template <class T>
std::optional<T> planned(const MigrationPlan& plan, const std::string& name) {
  const auto found =
      std::ranges::find_if(plan.parameters, [&](const auto& one) { return one.first == name; });
  if (found == plan.parameters.end()) return std::nullopt;
  return std::get<T>(found->second);
}

}  // namespace

TEST_CASE("a_pre_copy_job_arrives_paused_and_throttles_only_where_allowed") {
  constexpr unsigned kAlways = VIR_MIGRATE_LIVE | VIR_MIGRATE_PEER2PEER | VIR_MIGRATE_PERSIST_DEST |
                               VIR_MIGRATE_ABORT_ON_ERROR | VIR_MIGRATE_PAUSED;
  CHECK(plan_of({.allow_post_copy = true}).flags == (kAlways | VIR_MIGRATE_AUTO_CONVERGE));
  CHECK(planned<int>(plan_of({}), VIR_MIGRATE_PARAM_AUTO_CONVERGE_INITIAL) == 10);
  const auto unthrottled = plan_of({}, {.auto_converge = false});
  CHECK(unthrottled.flags == kAlways);
  CHECK_FALSE(planned<int>(unthrottled, VIR_MIGRATE_PARAM_AUTO_CONVERGE_INITIAL).has_value());
}

TEST_CASE("every_job_names_its_rate_limit") {
  const auto limit = [](std::uint64_t of_spec, std::uint64_t of_policy) {
    return planned<std::uint64_t>(plan_of({.rate_mib = of_spec}, {.bandwidth_mib = of_policy}),
                                  VIR_MIGRATE_PARAM_BANDWIDTH);
  };
  CHECK(limit(30, 100) == 30U);
  CHECK(limit(0, 100) == 100U);
  CHECK(limit(0, 0) == wardom::libvirt::kNoRateLimitMib);
}

TEST_CASE("an_encrypted_job_verifies_the_targets_name") {
  const auto plan = plan_of({}, {}, {.encrypted = true});
  CHECK((plan.flags & VIR_MIGRATE_TLS) != 0);
  CHECK(planned<std::string>(plan, VIR_MIGRATE_PARAM_TLS_DESTINATION) == "n2");
}

TEST_CASE("the_transport_reaches_libvirt") {
  const auto zstd = plan_of({}, {}, {.transport = {4, core::MigrationCompression::zstd}});
  CHECK((zstd.flags & VIR_MIGRATE_PARALLEL) != 0);
  CHECK(planned<int>(zstd, VIR_MIGRATE_PARAM_PARALLEL_CONNECTIONS) == 4);
  CHECK(planned<std::string>(zstd, VIR_MIGRATE_PARAM_COMPRESSION) == "zstd");
  const auto xbzrle = plan_of(
      {}, {}, {.memory_bytes = 3000U << 20, .transport = {1, core::MigrationCompression::xbzrle}});
  CHECK((xbzrle.flags & VIR_MIGRATE_PARALLEL) == 0);
  CHECK(planned<std::uint64_t>(xbzrle, VIR_MIGRATE_PARAM_COMPRESSION_XBZRLE_CACHE) == 512U << 20);
}
