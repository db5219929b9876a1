// Setup's questions: flags, defaults, wrong answers, and a wardom.toml that is there already.
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <deque>
#include <sstream>

#include "libha/admin/setup/config_text.hpp"
#include "libha/admin/setup/interview.hpp"
#include "libha/base/proc/descriptor.hpp"
#include "setup_support.hpp"

namespace wardom::setup::test {
namespace {

// The BMC at "bmcN" is that of host N, and its password is "secret".
struct Session {
  Options options;
  Cluster cluster{bare_cluster()};
  VolumeView volume{empty_disk()};
  std::string data_in_volume;
  std::map<std::string, std::string> guids;  // by BMC address, where it is not the host's DMI UUID
  FileContents files;                        // of every host
  std::ostringstream screen;
  ScriptedHosts hosts;

  Session() {
    hosts.answer = [this](const Call& call) -> Result<boost::json::value> {
      if (call.action == "disks")
        return reply_of(Disks{{kDisk, 1}, {"/only/" + std::to_string(call.host), 1}});
      if (call.action == "bmc")
        return reply_of(read(boost::json::value_to<BmcQuery>(call.request)));
      if (call.action == "watchdog") return reply_of(true);
      if (call.action == "files") return reply_of(files);
      if (call.action == "zeros")
        return data_in_volume.empty() ? reply_of(true) : failure(data_in_volume);
      REQUIRE(call.action == "volume");
      return reply_of(call.request == kDisk || call.host != 1 ? volume : VolumeView{});
    };
  }

  [[nodiscard]] BmcReading read(const BmcQuery& query) const {
    const auto address = check_config(query.config).config.find_host(query.host)->bmc->address;
    if (!address.starts_with("bmc")) return {.error = "no answer"};
    if (query.password != "secret") return {.error = "wrong password"};
    if (guids.contains(address)) return {"", true, guids.at(address)};
    return {"", address != "bmc0", dmi_uuid_of(address.back() - '0')};
  }

  Outcome<Goal> unattended() {
    return interview(options, cluster, hosts, {{}, screen}, kFreshUuid);
  }

  // Every line must be asked for.
  Outcome<Goal> typing(std::deque<std::string> lines) {
    const auto next = [&](const std::string& prompt, bool secret) -> std::optional<std::string> {
      if (lines.empty()) return std::nullopt;
      auto line = lines.front();
      lines.pop_front();
      screen << prompt << (secret ? "" : line) << "\n";
      return line;
    };
    auto goal = interview(options, cluster, hosts, {next, screen}, kFreshUuid);
    INFO(screen.str());
    CHECK(lines.empty());
    return goal;
  }

  void give_the_least() {
    options.volume = kDisk;
    options.bmcs = {"none"};
  }

  void give_two_bmcs() {
    options.volume = kDisk;
    options.bmcs = {"n1=bmc1", "n2=bmc2", "n3=none"};
    options.bmc_user = "admin";
    give_password("secret");
  }

  void give_password(const std::string& password) {
    REQUIRE(::ftruncate(password_file.get(), 0) == 0);
    REQUIRE(::pwrite(password_file.get(), password.data(), password.size(), 0) > 0);
    REQUIRE(::fchmod(password_file.get(), S_IRUSR) == 0);
    options.bmc_password_file = "/proc/self/fd/" + std::to_string(password_file.get());
  }

  proc::Descriptor password_file{::memfd_create("password", MFD_CLOEXEC)};
};

Config config_in(const Outcome<Goal>& goal) {
  INFO(why_not(goal));
  REQUIRE(goal);
  return parse_config(goal.value().config_text, "wardom.toml").value();
}

}  // namespace

TEST_CASE_METHOD(Session, "ten_answers_make_a_cluster") {
  const auto goal = typing({"1", "bmc1", "bmc2:624", "none", "", "admin", "secret", "", "", ""});
  const auto config = config_in(goal);
  CHECK(config.guests.protect_new);
  CHECK(config.volume.path == kDisk);
  CHECK(to_uuid(*config.volume.uuid) == kFreshUuid);
  CHECK(config.find_host("n2")->bmc->port == 624);
  CHECK(config.find_host("n2")->storage == "198.51.100.2");
  CHECK_FALSE(config.find_host("n3")->bmc);
  CHECK(goal.value().given_files == FileContents{{kBmcPasswordFile, "secret\n"}});
  CHECK_THAT(screen.str() + goal.value().config_text, !Contains("secret") && !Contains("/only/"));
}

TEST_CASE_METHOD(Session, "every_question_answers_a_question_mark") {
  // The volume, the BMCs, their account, new guests, alerts; then "no" leads to all that has a
  // default.
  std::deque<std::string> answers{"1",      "bmc1", "bmc2", "none", "",  "admin",
                                  "secret", "",     "a@b",  "",     "no"};
  std::vector<std::string> explained;
  std::optional<std::size_t> asked_at;
  const auto next = [&](const std::string& prompt, bool) -> std::optional<std::string> {
    if (!asked_at) {
      asked_at = screen.str().size();
      return "?";
    }
    CAPTURE(prompt);
    CHECK(screen.str().size() > *std::exchange(asked_at, {}) + 40);
    explained.push_back(prompt);
    auto answer = answers.empty() ? "" : answers.front();
    if (!answers.empty()) answers.pop_front();
    return answer;
  };
  const auto config = config_in(interview(options, cluster, hosts, {next, screen}, kFreshUuid));
  CHECK(config.find_host("n2")->bmc->address == "bmc2");
  CHECK(explained.size() > 14);
}

TEST_CASE_METHOD(Session, "a_wrong_answer_is_asked_again_with_the_reason") {
  const auto goal =
      typing({"",         "sdb",  "/dev/sdb", kDisk,                  // the volume
              "http://a", "bmc2", "bmc0",     "gone",                 // the addresses
              "snmp",     "",     "admin",    "secret",               // the account
              "bmc1",     "bmc1", "bmc3",     "",       "",      "",  // one address twice
              "bmc1",     "bmc2", "",         "",       "maybe", "yes"});
  CHECK(config_in(goal).find_host("n2")->bmc->address == "bmc2");
  CHECK_THAT(screen.str(),
             Contains("/dev/sdb: it does not exist on n2") && Contains("give a host name") &&
                 Contains("n1=bmc2: that is the BMC of n2") && Contains("n2=bmc0: it reads off") &&
                 Contains("n3=gone: n1 cannot read it: no answer") &&
                 Contains("snmp: give one of ipmi, redfish") && Contains("already"));
}

TEST_CASE_METHOD(Session, "a_wrong_password_is_asked_again") {
  options.volume = kDisk;
  options.bmcs = {"n1=bmc1", "n2=none", "n3=none"};
  options.bmc_user = "admin";
  const auto goal = typing({std::string(21, 'x'), "secret ", "", "", "", "secret", "", "", ""});
  REQUIRE(goal);
  CHECK(goal.value().given_files.at(kBmcPasswordFile) == "secret\n");
  CHECK_THAT(screen.str(), Contains("1 to 20 bytes") && !Contains("xxx") && !Contains("secret") &&
                               Contains("with a blank"));
}

TEST_CASE_METHOD(Session, "the_defaults_can_be_changed") {
  give_the_least();
  const auto goal = typing({"", "", "no", "1", "fast", "/dev/watchdog1", "5", "5s", "5s", "off",
                            "tcp", "none", "yes", "yes"});
  const auto config = config_in(goal);
  CHECK(config.hosts.front().mgmt == "198.51.100.1");
  CHECK(config.timing.profile == Profile::fast);
  CHECK(config.watchdog.device == "/dev/watchdog1");
  CHECK(config.health.mode == core::HealthMode::off);
  CHECK_FALSE(config.migration);
  CHECK(goal.value().l_late_ms == 5000);
  CHECK(goal.value().pacemaker);
}

TEST_CASE_METHOD(Session, "the_defaults_follow_the_hosts") {
  give_the_least();
  CHECK_FALSE(config_in(unattended()).watchdog.device);
  CHECK(unattended().value().l_late_ms == 10'000);
  CHECK(config_in(unattended()).migration->uri == "qemu+ssh://{address}/system");
  on_each(cluster, [](HostFacts& host) { host.resolves_peer = true; });
  CHECK(config_in(unattended()).migration->uri == "qemu+ssh://{name}/system");
  on_each(cluster, [](HostFacts& host) {
    host.has_watchdog = true;
    host.libvirt_transports = {"tcp", "tls"};
    host.units[unit::kPacemaker] = {true, true};
  });
  cluster.members.back().facts.has_network_mounts = true;
  CHECK(config_in(unattended()).watchdog.device == kDefaultWatchdog);
  CHECK(config_in(unattended()).migration->uri == "qemu+tls://{name}/system");
  CHECK(unattended().value().l_late_ms == 30'000);
  CHECK_FALSE(unattended().value().pacemaker);
  cluster.members.back().facts.has_resources = true;
  CHECK(unattended().value().pacemaker);
  options.pacemaker = "no";
  CHECK_THAT(why_not(unattended()), Contains("--pacemaker no: Pacemaker is in use on n3"));
}

TEST_CASE_METHOD(Session, "without_a_terminal_a_missing_or_wrong_value_names_its_flag") {
  const auto usage_error = [&] {
    const auto goal = unattended();
    return !goal && goal.error().code == kUsage ? goal.error().message : "(no usage error)";
  };
  CHECK_THAT(usage_error(), Contains("--volume is missing"));
  options.volume = kDisk;
  options.bmcs = {"n1=bmc1", "n2=none"};
  CHECK_THAT(usage_error(), Contains("--bmc n3= is missing"));
  options.bmcs.emplace_back("n3=none");
  CHECK_THAT(usage_error(), Contains("--bmc-user is missing"));
  options.bmc_user = "admin";
  CHECK_THAT(usage_error(), Contains("--bmc-password-file is missing"));
  options.bmcs = {"n4=a"};
  CHECK_THAT(usage_error(), Contains("--bmc n4=a: give HOST=ADDRESS"));
  options.l_late = "soon";
  CHECK_THAT(usage_error(), Contains("--l-late soon"));
  options.mgmt_link = options.storage_link = "1";
  CHECK_THAT(usage_error(), Contains("--storage-link 1: give one of 0"));
  options.settings = {"timing.suspect_aftre=1s"};
  CHECK_THAT(usage_error(), Contains("--set") && Contains("suspect_after"));
}

TEST_CASE_METHOD(Session, "the_end_of_the_input_ends_the_interview") {
  CHECK(why_not(typing({"1", "bmc1"})) == "the input has ended");
}

TEST_CASE_METHOD(Session, "a_volume_that_an_earlier_run_has_formatted_keeps_its_times") {
  give_the_least();
  volume = formatted_disk(kOtherUuid, 0);
  volume.t_f_ms = 6000;
  CHECK(config_in(unattended()).timing.profile == Profile::fast);
  CHECK(unattended().value().volume_uuid == kOtherUuid);
  options.l_late = "30s";
  CHECK_THAT(why_not(unattended()), Contains("formatted with 10s"));
}

TEST_CASE_METHOD(Session, "a_file_on_one_host_answers_every_question") {
  give_the_least();
  const auto text = unattended().value().config_text;
  cluster.members.back().facts.config = text;
  volume = formatted_disk(kFreshUuid, 0);
  CHECK(unattended().value().config_text == text);
  options = {};
  CHECK(typing({}).value().config_text == text);
  CHECK(screen.str().empty());

  options.health = "act";
  CHECK_THAT(why_not(unattended()), Contains("--health: the file has advise"));
  give_the_least();
  options.overwrite = true;
  CHECK(config_in(unattended()).health.mode == core::HealthMode::act);
}

TEST_CASE_METHOD(Session, "a_foreign_or_differing_file_stops_it") {
  give_the_least();
  const auto text = unattended().value().config_text;
  auto& first = cluster.members.front().facts.config;
  first = std::string(text).replace(text.find("\"n3\""), 4, "\"n4\"");
  CHECK_THAT(why_not(unattended()), Contains("it lacks the host n3"));
  first = "[cluster";
  CHECK_THAT(why_not(unattended()), Contains("n1: /etc/wardom/wardom.toml:1"));
  first = text;
  cluster.members.back().facts.config = text + "\n";
  CHECK_THAT(why_not(unattended()), Contains("n3: /etc/wardom/wardom.toml differs"));
  CHECK(unattended().error().code == kRefused);
}

TEST_CASE_METHOD(Session, "overwrite_does_not_drop_hosts_that_corosync_lacks") {
  give_the_least();
  cluster.members.front().facts.config = unattended().value().config_text;
  cluster.members.pop_back();
  CHECK_THAT(why_not(unattended()), Contains("does not describe") && !Contains("--overwrite"));
  options.overwrite = true;
  CHECK_THAT(why_not(unattended()), Contains("hosts that corosync.conf lacks, such as n3"));
  CHECK(unattended().error().code == kRefused);
}

TEST_CASE_METHOD(Session, "overwrite_keeps_the_hosts_of_a_used_volume") {
  give_the_least();
  cluster.members.front().facts.config = unattended().value().config_text;
  options.overwrite = true;
  volume = formatted_disk(kFreshUuid, 2);
  const auto with_slot = [&](const UsedSlot& slot) {
    volume.slots = {{1, "n1", 1, false}, slot};
    return why_not(unattended());
  };
  CHECK(with_slot({2, "n2", 1, false}) == "(it was accepted)");
  CHECK(with_slot({4, "n4", 1, true}) == "(it was accepted)");
  CHECK(with_slot({.id = 4, .name = "n4", .domain = 1, .is_dead = true}) == "(it was accepted)");
  CHECK_THAT(with_slot({.id = 4, .name = "n4", .domain = 1, .has_left = true, .guest = "g1"}),
             Contains("host 4 (n4) owns guest g1"));
  CHECK_THAT(with_slot({4, "n4", 1, false}), Contains("host 4 (n4) has not left it"));
  CHECK_THAT(with_slot({4, "", 0, false}), Contains("host 4 has not left it"));
  CHECK_THAT(with_slot({2, "n3", 1, true}), Contains("gives that id to n2"));
  CHECK_THAT(with_slot({2, "n2", 2, true}), Contains("in domain 2"));
}

TEST_CASE_METHOD(Session, "an_existing_file_keeps_the_hosts_of_its_volume") {
  give_the_least();
  cluster.members.front().facts.config = unattended().value().config_text;
  volume = formatted_disk(kFreshUuid, 1);
  const auto with_slot = [&](const UsedSlot& slot) {
    volume.slots = {slot};
    return why_not(unattended());
  };
  CHECK_THAT(with_slot({4, "n4", 1, false}), Contains("host 4 (n4) has neither left"));
  CHECK_THAT(with_slot({2, "old", 1, false}), Contains("gives its id to n2, another machine"));
  CHECK(with_slot({.id = 2, .name = "old", .domain = 1, .is_own = true}) == "(it was accepted)");
  CHECK(with_slot({.id = 4, .name = "n4", .domain = 1, .is_dead = true}) == "(it was accepted)");
  CHECK(with_slot({4, "n4", 1, true}) == "(it was accepted)");
  CHECK(with_slot({4, "n4", 2, false}) == "(it was accepted)");
}

TEST_CASE_METHOD(Session, "overwrite_takes_no_copy_of_the_volume") {
  give_the_least();
  cluster.members.back().facts.config = unattended().value().config_text;
  volume = formatted_disk(kFreshUuid, 3);
  auto old = volume;
  hosts.answer = [&](const Call& call) { return reply_of(call.request == kDisk ? old : volume); };
  options.overwrite = true;
  options.volume = "/dev/disk/by-id/wwn-2";
  old.store = volume.store = "device 1";
  CHECK(unattended().value().notes.empty());
  volume.store = "device 2";
  CHECK_THAT(why_not(unattended()), Contains("a copy of the state volume that n3 uses") &&
                                        Contains(kDisk) && Contains("volume move"));
  old.moved_to = *options.volume;
  CHECK(unattended().value().notes.empty());
  old = {};
  CHECK_THAT(joined(unattended().value().notes), Contains("or an older copy"));
}

TEST_CASE_METHOD(Session, "a_path_edited_in_place_leads_to_no_copy_of_the_volume") {
  give_the_least();
  const auto running = unattended().value().config_text;
  auto edited = running;
  edited.insert(edited.find(kDisk) + std::string(kDisk).size(), "-clone");
  for (auto& member : cluster.members) member.facts.config = edited;
  cluster.members.back().facts.units[unit::kKeeper] = {true, true, running};
  options = {};
  volume = formatted_disk(kFreshUuid, 3);
  auto old = volume;
  hosts.answer = [&, others = hosts.answer](const Call& call) {
    return call.action == "volume" ? reply_of(call.request == kDisk ? old : volume) : others(call);
  };
  old.store = volume.store = "device 1";
  CHECK(why_not(unattended()) == "(it was accepted)");
  volume.moved_to = "/dev/third";
  CHECK_THAT(why_not(unattended()), Contains("moved from there to /dev/third"));
  volume.moved_to.clear();
  volume.store = "device 2";
  CHECK_THAT(why_not(unattended()), Contains("a copy of the state volume that n3 uses"));
  old = {};
  CHECK_THAT(why_not(unattended()), Contains("or an older copy") && Contains("stop wardom-keeper"));
}

TEST_CASE_METHOD(Session, "only_the_person_gives_up_a_quorum_device") {
  give_the_least();
  const auto text = unattended().value().config_text;
  auto& host = cluster.members.back().facts;
  SECTION("in a file") {
    host.corosync_conf = corosync_conf::with_device(host.corosync_conf, {}).value();
  }
  SECTION("in force only") { host.device_in_force = true; }
  CHECK(unattended().value().pacemaker);
  host.config = text;
  volume = formatted_disk(kFreshUuid, 0);
  CHECK(unattended().value().pacemaker);
  options.pacemaker = "no";
  CHECK_FALSE(unattended().value().pacemaker);
}

TEST_CASE_METHOD(Session, "a_volume_with_a_user_or_with_data_inside_is_a_wrong_answer") {
  give_the_least();
  data_in_volume = "holds data in its MiB 4";
  CHECK_THAT(why_not(unattended()), Contains("--volume") && Contains(data_in_volume));
  volume.user = "guest g1";
  CHECK_THAT(why_not(unattended()), Contains("on n1 it is in use by guest g1"));
}

TEST_CASE_METHOD(Session, "a_device_name_that_may_change_gets_a_note") {
  give_the_least();
  CHECK(unattended().value().notes.empty());
  hosts.answer = [&](const Call& call) {
    return call.action == "volume" ? reply_of(volume) : reply_of(true);
  };
  options.volume = "/dev/sdb";
  CHECK_THAT(joined(unattended().value().notes), Contains("another disk after a reboot"));
  options.volume = "/dev/sdgroup/volume";
  CHECK(unattended().value().notes.empty());
}

TEST_CASE_METHOD(Session, "a_short_l_late_must_be_insisted_on") {
  give_the_least();
  cluster.members.back().facts.has_network_mounts = true;
  const auto goal = typing({"", "", "no", "", "", "", "30ms", "10s", "30s", "", "", "", ""});
  CHECK(goal.value().l_late_ms == 30'000);
  CHECK(goal.value().notes.empty());
  CHECK_THAT(screen.str(),
             Contains("30ms: give at least 1s") && Contains("10s: with less than 30s"));
  options.l_late = "10s";
  CHECK_THAT(joined(unattended().value().notes), Contains("L_late is 10s: with less than 30s"));
  options.l_late = "30ms";
  CHECK_THAT(why_not(unattended()), Contains("at least 1s"));
}

TEST_CASE_METHOD(Session, "a_bmc_that_cannot_be_verified_is_noted_and_asked_about") {
  give_two_bmcs();
  CHECK(unattended().value().notes.empty());
  guids = {{"bmc2", ""}, {"bmc9", ""}};
  CHECK_THAT(joined(unattended().value().notes),
             Contains("n2: its BMC cannot be verified") && Contains("identify LED"));
  const auto goal = typing({"", "bmc9", "yes", "", "", ""});
  CHECK(config_in(goal).find_host("n2")->bmc->address == "bmc9");
  CHECK_THAT(screen.str(), Contains("Does bmc2 reach n2?") && !Contains("reach n1"));
}

TEST_CASE_METHOD(Session, "an_unrelated_guid_is_settled_by_the_person") {
  give_two_bmcs();
  guids = {{"bmc2", kOtherUuid}};
  CHECK_THAT(why_not(unattended()),
             Contains("--set host.n2.bmc.guid=") && Contains("identify LED"));
  const auto config = config_in(typing({"yes", "", "", ""}));
  CHECK(config.find_host("n2")->bmc->guid);
  CHECK_FALSE(config.find_host("n1")->bmc->guid);
  guids["bmc1"] = kOtherUuid;
  CHECK_THAT(why_not(unattended()), Contains("the BMC of n2 reports the same system GUID"));
}

TEST_CASE_METHOD(Session, "a_new_password_for_an_existing_file_is_tried_first") {
  give_two_bmcs();
  cluster.members.front().facts.config = unattended().value().config_text;
  volume = formatted_disk(kFreshUuid, 0);
  CHECK(unattended());
  give_password("stale");
  CHECK_THAT(why_not(unattended()), Contains("BMC of n1: n2 cannot read it: wrong password"));
  files[kBmcPasswordFile] = "stale\n";
  CHECK(unattended());
}

TEST_CASE_METHOD(Session, "a_mistyped_transport_is_refused") {
  give_the_least();
  auto text = unattended().value().config_text;
  options.migration_uri = "qemu+tpc://{name}/system";
  CHECK_THAT(why_not(unattended()), Contains("--migration-uri") && Contains("transport is none"));
  options = {};
  cluster.members.front().facts.config = text.replace(text.find("+ssh"), 4, "+shh");
  CHECK_THAT(why_not(unattended()), Contains("`migration.uri` is \"qemu+shh://"));
}

TEST_CASE_METHOD(Session, "a_file_from_another_editor_is_converted_unless_wardom_runs") {
  give_the_least();
  const auto text = unattended().value().config_text;
  const auto saved = as_notepad_saves(text);
  volume = formatted_disk(kFreshUuid, 0);
  auto& first = cluster.members.front().facts;
  auto& last = cluster.members.back().facts;
  first.config = saved;
  last.config = text;
  CHECK(unattended().value().config_text == text);
  last.config = saved;
  last.units[unit::kDaemon].active = true;
  CHECK(unattended().value().config_text == saved);
}

TEST_CASE_METHOD(Session, "swapped_bmcs_are_put_right_by_the_defaults") {
  give_two_bmcs();
  options.bmcs = {"n1=bmc2", "n2=bmc1", "n3=none"};
  SECTION("at once") {
    CHECK(config_in(typing({"", "", "", "", ""})).find_host("n1")->bmc->address == "bmc1");
  }
  SECTION("after the first host has kept the second's") {
    CHECK(config_in(typing({"bmc2", "bmc2", "", "", "", "", ""})).find_host("n1")->bmc->address ==
          "bmc1");
    CHECK_THAT(screen.str(), Contains("n1=bmc2: n2 has that address too"));
  }
  CHECK_THAT(screen.str(), Contains("n2, as ADDRESS[:PORT], or none [bmc2]"));
}

TEST_CASE_METHOD(Session, "a_setting_typed_at_a_bmcs_prompt_keeps_the_answers") {
  give_two_bmcs();
  options.bmcs = {"n1=bmc0", "n2=bmc2", "n3=none"};
  const auto config = config_in(typing({"--set bmc.session_timeout=3s", "bmc1", "", "", ""}));
  CHECK(config.timing.bmc_timeout == std::chrono::seconds{3});
  CHECK(config.find_host("n2")->bmc->address == "bmc2");
}

TEST_CASE_METHOD(Session, "an_address_of_another_machine_is_no_default") {
  give_two_bmcs();
  options.bmcs = {"n1=bmc0", "n2=bmc3", "n3=none"};
  CHECK(typing({"", "bmc1", "", "bmc2", "", "", ""}));
  CHECK_THAT(screen.str(), !Contains("[bmc"));
}

TEST_CASE_METHOD(Session, "overwrite_asks_nothing_and_replaces_nothing_while_wardom_runs") {
  give_two_bmcs();
  const auto text = unattended().value().config_text;
  volume = formatted_disk(kFreshUuid, 3);
  on_each(cluster, [&](HostFacts& host) { host.config = text; });
  cluster.members.back().facts.units[unit::kKeeper].active = true;
  options = {.bmcs = {"none"}, .overwrite = true};
  CHECK_THAT(why_not(unattended()),
             Contains("no file while Wardom runs on n3") && !Contains("--volume"));
  CHECK(unattended().error().code == kRefused);
  // As when a script is run again.
  give_two_bmcs();
  const auto goal = typing({});
  CHECK(goal.value().config_text == text);
  CHECK_THAT(joined(goal.value().notes), Contains("--overwrite replaces no file"));
}

}  // namespace wardom::setup::test
