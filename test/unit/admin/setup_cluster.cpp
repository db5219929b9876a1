// What setup makes of corosync.conf, of the hosts' facts, of --set, and of a volume.
#include "libha/admin/setup/config_text.hpp"
#include "libha/admin/setup/volume_rules.hpp"
#include "setup_support.hpp"

namespace wardom::setup::test {
namespace {

std::string fault_of_nodes(const std::string& nodes) {
  return why_not(ring_of(corosync_text(node_text(1) + nodes)));
}

std::string obstacle_with(const std::function<void(HostFacts&)>& change) {
  auto second = bare_host(2);
  change(second);
  return why_not(
      cluster_of(ring_of(corosync_text()).value(), {bare_host(1), second, bare_host(3)}));
}

Config config_with_disk(const std::string& uuid = "") {
  return config_of(bare_cluster(), {.volume = kDisk, .volume_uuid = uuid}).value();
}

std::string fault_if_n3_sees(const std::function<void(VolumeView&)>& change) {
  std::vector views(3, empty_disk());
  change(views.back());
  return why_not(judge_volume(bare_cluster(), config_with_disk(), views));
}

}  // namespace

TEST_CASE("the_ring_is_sorted_by_id_and_takes_names_and_ipv6") {
  const auto ring = ring_of(corosync_text(
      node_text("nodeid: 7\nring0_addr: b.example\nring1_addr: 2001:DB8::2\n") + node_text(1)));
  REQUIRE(ring);
  CHECK(ring.value().cluster == "rack-a");
  CHECK(ring.value().nodes.front().name == "n1");
  CHECK(ring.value().nodes.back().name == "b.example");
}

TEST_CASE("a_ring_that_wardom_cannot_use_is_refused_with_the_reason") {
  const std::string links = "ring0_addr: 192.0.2.2\nring1_addr: 198.51.100.2\n";
  CHECK_THAT(fault_of_nodes(""), Contains("fewer than two nodes"));
  CHECK_THAT(fault_of_nodes(node_text(links)), Contains("needs a nodeid"));
  CHECK_THAT(fault_of_nodes(node_text("nodeid: 2001\n" + links)), Contains("1 to 2000"));
  CHECK_THAT(fault_of_nodes(node_text("nodeid: 1\n" + links)), Contains("two nodes have"));
  CHECK_THAT(fault_of_nodes(node_text("nodeid: 2\nring0_addr: b\n")), Contains("two links"));
  CHECK_THAT(fault_of_nodes(node_text("nodeid: 2\nring0_addr: b\nring2_addr: c\n")),
             Contains("other links"));
  CHECK_THAT(fault_of_nodes(node_text("nodeid: 2\nname: -v\n" + links)), Contains("no host name"));
}

TEST_CASE("every_host_that_stands_in_the_way_is_named") {
  const auto both = cluster_of(ring_of(corosync_text()).value(),
                               {bare_host(1), failure("host n2: away"), failure("host n3: old")});
  CHECK_THAT(why_not(both), Contains("n2: away") && Contains("n3: old"));
  CHECK(both.error().code == kRefused);
  CHECK_THAT(obstacle_with([](auto& host) { host.corosync_conf = corosync_text(node_text(2)); }),
             Contains("n2: its /etc/corosync/corosync.conf differs"));
  CHECK_THAT(obstacle_with([](auto& host) { host.addresses.back().clear(); }),
             Contains("ring1_addr, 198.51.100.2, is not an address"));
  CHECK_THAT(obstacle_with([](auto& host) { host.corosync_fault = "no authkey"; }),
             Contains("would not start there: no authkey"));
  CHECK_THAT(obstacle_with([](auto& host) { host.name = "n1"; }), Contains("as on another host"));
  CHECK_THAT(obstacle_with([](auto& host) { host.units[unit::kDaemon].active = true; }),
             Contains("without a wardom.toml") && Contains("`wardomctl config push` on a host"));
}

TEST_CASE("comments_and_wardoms_own_device_make_no_other_corosync_conf") {
  CHECK(obstacle_with([](auto& host) {
          host.corosync_conf = "# n2\n" + corosync_conf::with_device(corosync_text(), {}).value();
        }) == "(it was accepted)");
}

TEST_CASE("set_adds_any_key_and_finds_it_again") {
  const auto cluster = bare_cluster();
  Choices choices{.volume = kDisk, .bmcs = {{"n2", "192.0.2.102"}}, .bmc_user = "a\"b"};
  for (const char* text : {"timing.suspect_after=1s", "metrics.port = 9177", "cluster.name=x",
                           "host.n2.labels=[\"ssd\"]", "host.n2.bmc.cipher_suite=3"})
    choices.settings.push_back(setting_of(text, cluster).value());
  const auto config = config_of(cluster, choices);
  REQUIRE(config);
  CHECK(config.value().timing.suspect_after == std::chrono::seconds{1});
  CHECK(config.value().metrics->port == 9177);
  CHECK(config.value().cluster.name == "x");
  const auto& host = *config.value().find_host("n2");
  CHECK(host.labels == std::vector<std::string>{"ssd"});
  CHECK(host.bmc->cipher_suite == 3U);
  CHECK(host.bmc->user == "a\"b");
  const auto text = config_text(cluster, choices);
  for (const auto& setting : choices.settings) CHECK(has_setting(text, setting));
  CHECK_FALSE(has_setting(text, setting_of("host.n3.labels=[\"ssd\"]", cluster).value()));
  CHECK_FALSE(has_setting(text, setting_of("metrics.port=917", cluster).value()));
}

TEST_CASE("set_refuses_what_is_no_setting_or_has_an_option") {
  const auto fault = [](const char* text) { return why_not(setting_of(text, bare_cluster())); };
  CHECK_THAT(fault("timing=1"), Contains("TABLE.KEY=VALUE"));
  CHECK_THAT(fault("timing.profile"), Contains("TABLE.KEY=VALUE"));
  CHECK_THAT(fault("host.n9.labels=[]"), Contains("no host"));
  CHECK_THAT(fault("volume.path=/dev/sda"), Contains("--volume"));
  CHECK_THAT(fault("beats.port=\"1\"\n[volume]"), Contains("one line"));
}

TEST_CASE("a_volume_must_be_the_same_storage_on_all_hosts") {
  CHECK(fault_if_n3_sees([](auto&) {}) == "(it was accepted)");
  CHECK_THAT(fault_if_n3_sees([](auto& view) { view = {}; }), Contains("does not exist on n3"));
  CHECK_THAT(fault_if_n3_sees([](auto& view) { view.identity = "naa.2"; }),
             Contains("not the same storage on n1 and n3") && Contains("naa.2"));
  CHECK_THAT(fault_if_n3_sees([](auto& view) { view.bytes /= 2; }), Contains("not the same"));
  CHECK_THAT(fault_if_n3_sees([](auto& view) { view.uuid = kOtherUuid; }),
             Contains("not the same"));
  CHECK_THAT(fault_if_n3_sees([](auto& view) { view.local_file_system = "xfs"; }),
             Contains("on n3 it is on a local file system"));
  CHECK_THAT(fault_if_n3_sees([](auto& view) { view = {.local_file_system = "xfs"}; }),
             Contains("on n3 it does not exist, and a new file would be on a local file system"));
}

TEST_CASE("only_an_empty_an_unused_or_the_clusters_own_volume_is_taken") {
  auto cluster = bare_cluster();
  const auto judged = [&](const VolumeView& view, const std::string& named = "") {
    return why_not(judge_volume(cluster, config_with_disk(named), std::vector(3, view)));
  };
  auto view = empty_disk();
  view.foreign_data = "a signature of ext4";
  CHECK_THAT(judged(view), Contains("it holds a signature of ext4"));
  view = formatted_disk(kOtherUuid, 0);
  CHECK(judged(view) == "(it was accepted)");
  CHECK_THAT(judged(view, kFreshUuid), Contains("wardom.toml names the volume"));
  CHECK_THAT(judged(empty_disk(), kFreshUuid), Contains("it holds nothing"));
  view.cluster = "other";
  CHECK_THAT(judged(view), Contains("of cluster other"));
  CHECK_THAT(judged(formatted_disk(kOtherUuid, 1)), Contains("hosts have used"));
  cluster.members.back().facts.config =
      config_text(cluster, {.volume = kDisk, .volume_uuid = kOtherUuid});
  CHECK(judged(formatted_disk(kOtherUuid, 1)) == "(it was accepted)");
}

TEST_CASE("a_small_disk_gets_less_room_to_grow") {
  auto view = empty_disk();
  const auto order = [&] { return volume_order(config_with_disk(), view, kFreshUuid, 0); };
  CHECK(order().value().hosts == 16);
  view.bytes = 8 * 1024 * 1024;
  CHECK(order().value().hosts == 4);
  view.bytes /= 2;
  CHECK_THAT(why_not(order()), Contains("it has 4 MiB, and these hosts need 6 MiB"));
}

}  // namespace wardom::setup::test
