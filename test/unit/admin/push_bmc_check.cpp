// Which BMCs a push reads, and what it makes of their answers.
#include <catch2/catch.hpp>
#include <set>
#include <string>

#include "libha/admin/push/bmc_check.hpp"
#include "libha/base/text/join.hpp"
#include "push_samples.hpp"

using namespace wardom;
using namespace wardom::push;
using Catch::Contains;

namespace {

constexpr const char* kGuidOfN2 = "4c4c4544004a10358047b4c04f4d3232";
constexpr const char* kGuidOfN3 = "9d1e7a52c3b84f0681d27e55a0c91b33";

Config site_with_bmcs() {
  auto config = samples::site();
  for (auto& host : config.hosts)
    host.bmc = BmcConfig{host.name + "-bmc", 623, "user", "/etc/password", {}, {}};
  return config;
}

HostPlan verdict_on_n2(const setup::BmcReading& reading, bool runs = true) {
  const auto config = site_with_bmcs();
  core::BmcIdentities identities;
  identities.set_dmi(HostId{2}, parse_bits(kGuidOfN2).value());
  identities.set_dmi(HostId{3}, parse_bits(kGuidOfN3).value());
  HostPlan plan;
  judge_bmc(config, config.hosts[1], runs, reading, identities, plan);
  return plan;
}

}  // namespace

TEST_CASE("each_changed_bmc_is_read_by_the_host_before_it") {
  const auto before = site_with_bmcs();
  auto after = before;
  const auto read_by = [&](std::size_t at, const std::set<std::string>& files = {},
                           const Exceptions& exceptions = {}) {
    std::string names;
    for (const auto* host : bmcs_to_read(&before, after, after.hosts[at], exceptions, files))
      names += host->name;
    return names;
  };
  CHECK(read_by(0).empty());
  CHECK(read_by(0, {"/etc/password"}) == "n2");
  CHECK(read_by(1, {"/etc/password"}, {.skipped = {3}}) == "n3n1");
  after.hosts[0].bmc->user = "other";
  CHECK(read_by(2) == "n1");
  CHECK(read_by(1).empty());
}

TEST_CASE("a_bmc_must_answer_and_be_its_hosts_own") {
  const auto refusal = [](const setup::BmcReading& reading, bool runs = true) {
    return joined(verdict_on_n2(reading, runs).refusals);
  };
  const auto own = verdict_on_n2({.on = true, .guid = kGuidOfN2});
  CHECK((own.refusals.empty() && own.notes.empty()));
  CHECK_THAT(refusal({.error = "password invalid"}), Contains("password invalid"));
  CHECK(refusal({.error = "no answer"}, false).empty());
  CHECK_THAT(refusal({.on = true, .guid = kGuidOfN3}), Contains("is that of n3"));
  CHECK_THAT(refusal({.on = false, .guid = kGuidOfN2}), Contains("reads off"));
  CHECK(refusal({.on = false, .guid = kGuidOfN2}, false).empty());
  CHECK_THAT(refusal({.on = true, .guid = "17b3e0c4a9d24c7f93615be8d40f2a77"}),
             Contains("another machine's GUID"));
  const auto anonymous = verdict_on_n2({.on = true});
  CHECK(anonymous.refusals.empty());
  CHECK_THAT(joined(anonymous.notes), Contains("identify LED"));
}
