#include "libha/core/migration/transport.hpp"

#include <catch2/catch.hpp>

using namespace wardom;
using namespace wardom::core;

namespace {

constexpr HypervisorVersions kBookworm{9'000'000, 7'002'022};
constexpr HypervisorVersions kRecent{11'006'000, 10'001'000};
constexpr TransportFacts kManyCores{.idle_cores = 32};

}  // namespace

TEST_CASE("streams_follow_the_rate_and_the_idle_cores", "[transport]") {
  const auto streams = [](std::uint64_t rate_mib, const TransportFacts& facts) {
    return choose_transport({.rate_mib = rate_mib}, {}, facts, kBookworm).streams;
  };
  CHECK(streams(0, kManyCores) == 1);
  CHECK(streams(1000, kManyCores) == 1);
  CHECK(streams(2000, kManyCores) == 2);
  CHECK(streams(4000, kManyCores) == 4);
  CHECK(streams(4000, {.idle_cores = 2}) == 1);
  CHECK(streams(100'000, kManyCores) == 8);
}

TEST_CASE("what_auto_cannot_have_is_not_complained_of", "[transport]") {
  const auto chosen = choose_transport({.rate_mib = 4000}, {}, kManyCores, {});
  CHECK(chosen.plain());
  CHECK(chosen.unmet.empty());
}

TEST_CASE("zstd_needs_both_hosts_to_have_it", "[transport]") {
  const MigrationPolicy policy{.compression = MigrationCompression::zstd};
  const auto chosen = choose_transport({}, policy, {}, kRecent);
  CHECK(chosen.compression == MigrationCompression::zstd);
  CHECK(chosen.streams == 2);
  CHECK(unmet_transport(policy, kRecent).empty());

  const auto mixed = older_of(kRecent, kBookworm);
  CHECK(choose_transport({}, policy, {}, mixed).plain());
  const auto unmet = unmet_transport(policy, mixed);
  REQUIRE(unmet.size() == 1);
  CHECK_THAT(unmet[0].message, Catch::Contains("libvirt 9.4") && Catch::Contains("one has 9.0"));
}

TEST_CASE("post_copy_has_one_stream_before_qemu_10_1", "[transport]") {
  const MigrationSpec spec{.method = MigrationMethod::post_copy};
  const MigrationPolicy policy{.streams = 4};
  const auto chosen = choose_transport(spec, policy, {}, kBookworm);
  CHECK(chosen.plain());
  REQUIRE(chosen.unmet.size() == 1);
  CHECK_THAT(chosen.unmet[0].message, Catch::Contains("post-copy") && Catch::Contains("QEMU 10.1"));
  CHECK(choose_transport(spec, policy, {}, kRecent).streams == 4);
  CHECK(choose_transport({}, policy, {}, kBookworm).streams == 4);
}

TEST_CASE("xbzrle_has_one_stream", "[transport]") {
  const auto chosen = choose_transport(
      {.rate_mib = 4000}, {.compression = MigrationCompression::xbzrle}, kManyCores, kBookworm);
  CHECK(chosen.compression == MigrationCompression::xbzrle);
  CHECK(chosen.streams == 1);
}

TEST_CASE("an_encrypted_job_that_may_reach_a_change_of_key_has_two_streams", "[transport]") {
  const auto versions =
      GENERATE(as<HypervisorVersions>{}, kBookworm, kRecent, HypervisorVersions{});
  const TransportFacts facts{.encrypted = true, .memory_bytes = 1ULL << 30};
  CHECK(choose_transport({}, {}, facts, versions).streams == 2);
  CHECK_FALSE(risks_tls_rekey({}, {}, facts, versions));
  CHECK(choose_transport({}, {}, {.memory_bytes = 1ULL << 40}, versions).plain());
  CHECK(choose_transport({}, {}, {.encrypted = true, .memory_bytes = 1 << 29}, versions).plain());
}

TEST_CASE("one_encrypted_stream_by_request_is_a_risk_or_is_overruled", "[transport]") {
  const auto policy = GENERATE(MigrationPolicy{.streams = 1},
                               MigrationPolicy{.compression = MigrationCompression::xbzrle});
  TransportFacts facts{.encrypted = true, .memory_bytes = 8ULL << 30};
  CHECK(choose_transport({}, policy, facts, kBookworm).streams == 1);
  CHECK(risks_tls_rekey({}, policy, facts, kBookworm));
  CHECK(risks_tls_rekey({}, policy, facts, {}));
  CHECK_FALSE(risks_tls_rekey({}, policy, facts, kRecent));
  facts.memory_bytes = 32ULL << 30;
  const auto chosen = choose_transport({}, policy, facts, kBookworm);
  CHECK(chosen.streams == 2);
  CHECK(chosen.compression == MigrationCompression::none);
  CHECK(chosen.unmet.size() == 1);
}

TEST_CASE("encrypted_post_copy_of_a_large_guest_is_a_risk", "[transport]") {
  CHECK(post_copy_faults(kBookworm, kBookworm, 16ULL << 30).empty());
  CHECK(post_copy_faults(kBookworm, kBookworm, 32ULL << 30).size() == 1);
  CHECK(post_copy_faults(kRecent, kRecent, 32ULL << 30) == post_copy_faults(kRecent, kRecent));
}
