// Which units a change restarts, and which changes are refused.
#include <catch2/catch.hpp>
#include <set>
#include <string>

#include "libha/admin/push/changes.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/base/text/join.hpp"
#include "libha/config/changed_tables.hpp"
#include "push_samples.hpp"

using namespace wardom;
using namespace wardom::push;
using Catch::Contains;
using samples::site;
using samples::site_text;

namespace {

HostPlan member_plan(const Config& before, const Config& after, const std::set<HostId>& down = {}) {
  HostPlan plan;
  judge_member_change(before, after, after.hosts[0], down, plan);
  return plan;
}

std::string refusal_of(const Config& before, const Config& after) {
  return joined(member_plan(before, after).refusals);
}

}  // namespace

TEST_CASE("keeper_restarts_only_for_what_it_reads") {
  const auto affected = [](const Config& after) {
    return keeper_is_affected(site(), after, after.hosts[0]);
  };
  CHECK_FALSE(affected(site("[placement]\ntolerate = 1\n")));
  CHECK_FALSE(affected(site("[timing]\nsuspect_after = \"1s\"\n")));
  CHECK_FALSE(affected(site("", 4)));
  CHECK(affected(site("[timing]\ndisk_interval = \"300ms\"\n")));
  CHECK(affected(site("[watchdog]\ndevice = \"/dev/watchdog0\"\n")));
  CHECK(affected(site("outage = \"fence\"\n")));
  auto renamed = site();
  renamed.hosts[1].name = "other";
  CHECK_FALSE(affected(renamed));
  renamed.hosts[0].name = "own";
  CHECK(affected(renamed));
}

TEST_CASE("changed_keys_are_named_without_their_values") {
  using Keys = std::set<std::string>;
  const auto tolerant = site_text("[placement]\ntolerate = 1\n");
  CHECK(changed_keys(site_text(), site_text("# a comment\n")).empty());
  CHECK(changed_keys(tolerant, site_text("[placement]\ntolerate = 2\n")) ==
        Keys{"placement.tolerate"});
  CHECK(changed_keys(tolerant, site_text() + "nova_host = \"compute3\"\n") ==
        Keys{"host.n3.nova_host", "placement.tolerate"});
}

TEST_CASE("health_restarts_only_for_what_it_reads") {
  const auto affected = [](const std::string& after, unsigned host) {
    return health_is_affected(changed_tables(site_text(), after, host));
  };
  CHECK(changed_tables(site_text(), site_text("# a comment\n"), 1).empty());
  CHECK_FALSE(affected(site_text("[placement]\ntolerate = 1\n"), 1));
  CHECK(affected(site_text("[health]\nmode = \"act\"\n"), 1));
  CHECK(affected(site_text() + "nova_host = \"compute3\"\n", 3));
  CHECK_FALSE(affected(site_text() + "nova_host = \"compute3\"\n", 1));
}

TEST_CASE("intervals_that_old_and_new_hosts_would_take_for_silence_need_two_pushes") {
  const auto slow = site("[timing]\nbeat_interval = \"500ms\"\nsuspect_after = \"2s\"\n");
  const auto between = site("[timing]\nsuspect_after = \"1500ms\"\n");
  CHECK_THAT(refusal_of(site(), slow), Contains("first raise suspect_after to 1500ms"));
  CHECK_THAT(refusal_of(slow, site()), Contains("with suspect_after at 1500ms"));
  for (const auto& end : {site(), slow}) {
    CHECK(refusal_of(end, between).empty());
    CHECK(refusal_of(between, end).empty());
  }
  CHECK_THAT(refusal_of(site(), site("[timing]\ndisk_interval = \"700ms\"\n")),
             Contains("first raise suspect_after to 1400ms"));
}

TEST_CASE("addresses_change_on_one_network_at_a_time") {
  auto after = site();
  after.hosts[0].mgmt = "10.1.9.1";
  const auto plan = member_plan(site(), after);
  CHECK(plan.refusals.empty());
  CHECK(plan.changing_link == "mgmt");
  CHECK(plan.readdressed);
  after.hosts[1].storage = "10.2.9.2";
  CHECK_THAT(refusal_of(site(), after), Contains("both networks"));
  after.hosts[1].mgmt = "10.1.9.2";
  CHECK_THAT(refusal_of(site(), after), Contains("both networks"));
  CHECK(member_plan(site(), after, {HostId{2}}).refusals.empty());
}

TEST_CASE("port_domain_name_and_watchdog_are_refused") {
  CHECK_THAT(refusal_of(site(), site("[beats]\nport = 6000\n")), Contains("volume hold"));
  CHECK_THAT(refusal_of(site("", 4, 2), site("", 4, 3)), Contains("n3 changes its domain"));
  const auto guarded = site("[watchdog]\ndevice = \"/dev/watchdog0\"\n");
  const auto judged = [](const Config& before, const Config& after, bool has_watchdog) {
    HostPlan plan;
    judge_keeper_change(before, after, has_watchdog, plan);
    return plan;
  };
  CHECK_THAT(joined(judged(guarded, site(), true).refusals), Contains("watchdog.device"));
  CHECK(judged(guarded, site(), false).refusals.empty());
  CHECK_THAT(joined(judged(site(), guarded, false).notes), Contains("measure-watchdog"));
  auto renamed = site();
  renamed.cluster.name = "other";
  CHECK_THAT(joined(judged(site(), renamed, false).refusals), Contains("cluster.name"));
}

TEST_CASE("each_named_file_is_listed_once") {
  auto config = site();
  for (auto& host : config.hosts)
    host.bmc = BmcConfig{"bmc", 443, "user", "/etc/password", {}, {}, {}, {}, {}, "/etc/ca.pem"};
  const auto listed = [&config] {
    std::string paths;
    for (const auto& file : named_files(config)) paths += file.path + (file.secret ? "! " : " ");
    return paths;
  };
  CHECK(listed() == "/etc/password! /etc/wardom/key! ");  // IPMI reads no certificate
  for (auto& host : config.hosts) host.bmc->protocol = BmcProtocol::redfish;
  CHECK(listed() == "/etc/ca.pem /etc/password! /etc/wardom/key! ");
}

TEST_CASE("requests_carry_any_bytes_and_nothing_else_is_taken_for_one") {
  Request request;
  for (int byte = 0; byte < 256; ++byte) request.payload.text += static_cast<char>(byte);
  const auto sent = encode(request);
  REQUIRE(decode_request(sent));
  CHECK(decode_request(sent).value().payload.text == request.payload.text);
  for (std::size_t size = 0; size < sent.size(); ++size)
    CHECK_FALSE(decode_request(sent.substr(0, size)));
  CHECK_FALSE(decode_request("{}"));
  CHECK_FALSE(decode_reply(remote::parse_message(sent)));
}
