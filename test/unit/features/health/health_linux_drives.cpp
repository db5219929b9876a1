// The outputs of smartctl and nvme-cli, and the source that runs smartctl. The outputs are made up.
#include <catch2/catch.hpp>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "health_linux_fixture.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/core/health/disk_features.hpp"
#include "libha/features/health/linux/block_devices.hpp"
#include "libha/features/health/linux/drive_output.hpp"

using namespace wardom;
using namespace wardom::health_linux;
using namespace wardom::health_linux::testing;
using namespace wardom::core::metric;
using Catch::Contains;
using core::Condition;
using core::Need;

namespace {

constexpr const char* kPassed = R"("smart_status":{"passed":true})";

std::string output(const std::string& protocol, const std::string& members) {
  return R"({"json_format_version":[1,0],"device":{"name":"/dev/sda","protocol":")" + protocol +
         "\"}," + members + "}";
}

std::string attribute(int id, const std::string& name, std::uint64_t raw, int value = 100,
                      const std::string& more = R"("when_failed":"")") {
  return R"({"id":)" + std::to_string(id) + R"(,"name":")" + name + R"(","value":)" +
         std::to_string(value) + R"(,"thresh":10,"raw":{"value":)" + std::to_string(raw) + "}," +
         more + "}";
}

std::string ata(const std::vector<std::string>& attributes,
                const std::string& more = R"("rotation_rate":7200)") {
  std::string table;
  for (const auto& row : attributes) table += (table.empty() ? "" : ",") + row;
  return output("ATA",
                kPassed + ("," + more) + R"(,"ata_smart_attributes":{"table":[)" + table + "]}");
}

core::Part drive_in(const std::string& text) {
  const auto sample = parse_smartctl(text).sample;
  INFO(sample.failure);
  REQUIRE(sample.parts.size() == 1);
  return sample.parts[0];
}

core::Part nvme_with(const std::string& log) {
  return drive_in(output("NVMe", R"("nvme_smart_health_information_log":{)" + log + "}"));
}

// A smartctl that prints the file that is named like its device, and notes its arguments.
class Smartctl : public Files {
 public:
  Smartctl() {
    write("smartctl", "#!/bin/sh\ncd " + root() + R"sh(
echo "$*" >> calls
for last; do :; done
name=${last##*/}
[ "$1" = --scan-open ] && name=scan
[ -e "$name.hangs" ] && exec sleep 600
cat "$name.json"
exit 68)sh");
    std::filesystem::permissions(place("smartctl"), std::filesystem::perms::owner_all);
  }
  void lists(const std::string& devices) const {
    write("scan.json", R"({"json_format_version":[1,0],"devices":[)" + devices + "]}");
  }
  auto source() const { return drive_source({.root = root(), .smartctl = place("smartctl")}); }
  std::string calls() const { return proc::read_file(place("calls")).value_or(""); }
};

}  // namespace

TEST_CASE("hard_disk_gets_its_counts_out_of_packed_raw_values") {
  const auto part = drive_in(ata(
      {attribute(5, "Reallocated_Sector_Ct", 0x70003), attribute(10, "Spin_Retry_Count", 0),
       attribute(188, "Command_Timeout", 0x200020005), attribute(197, "Pending", 70000),
       attribute(194, "Temperature_Celsius", 0x2d0012001f),
       R"({"id":9,"name":"Power_On_Hours","raw":{"value":99887766554433,"string":"812h+03m"}})"}));
  CHECK(part.condition == Condition::ok);
  CHECK(value_of(part, kSmart5) == 3);
  CHECK(value_of(part, kSmart188) == 5);
  CHECK(value_of(part, kSmart197) == 70000);
  CHECK(value_of(part, kTemperature) == 31);
  CHECK(value_of(part, kPowerOnHours) == 812);
  CHECK(core::disk_reading_of(part));
}

TEST_CASE("only_a_hard_disk_gets_the_measures_of_the_disk_model") {
  const std::vector common{attribute(5, "Reallocated_Sector_Ct", 9),
                           attribute(3, "Spin_Up_Time", 0), attribute(7, "Seek_Error_Rate", 0),
                           attribute(233, "Media_Wearout_Indicator", 0, 70)};
  const auto ssd = drive_in(ata(common, R"("rotation_rate":0)"));
  CHECK(value_of(ssd, kSmart5) == kNone);
  CHECK(value_of(ssd, kLifeUsed) == 30);
  CHECK(value_of(drive_in(ata(common, R"("trim":{"supported":true})")), kSmart5) == kNone);
  CHECK(value_of(drive_in(ata(common, R"("model_name":"old")")), kSmart5) == 9);
  CHECK(value_of(drive_in(ata(common, R"("rotation_rate":0,"in_smartctl_database":false)")),
                 kLifeUsed) == kNone);
  // This one counts up from 0.
  CHECK(value_of(drive_in(ata({attribute(230, "Media_Wearout_Indicator", 0, 1)},
                              R"("rotation_rate":0)")),
                 kLifeUsed) == kNone);
}

TEST_CASE("ssd_tells_its_damage_where_the_attribute_has_the_right_name") {
  const auto ssd = [](const std::string& fifth, const std::string& pending) {
    return drive_in(ata({attribute(5, fifth, 3000), attribute(187, "Reported_Uncorrect", 2),
                         attribute(197, pending, 500)},
                        R"("rotation_rate":0,"power_on_time":{"hours":9})"));
  };
  const auto damaged = ssd("Reallocated_Sector_Ct", "Current_Pending_Sector");
  CHECK(value_of(damaged, kGrownDefects) == 3000);
  CHECK(value_of(damaged, kMediaErrors) == 502);
  CHECK_FALSE(core::disk_reading_of(damaged));
  const auto other = ssd("Unknown_Attribute", "Current_Pending_ECC_Cnt");
  CHECK(value_of(other, kGrownDefects) == kNone);
  CHECK(value_of(other, kMediaErrors) == 2);
}

TEST_CASE("self_test_that_ends_in_an_unknown_error_warns") {
  const auto with = [](const std::string& value) {
    return drive_in(ata({}, R"("ata_smart_data":{"self_test":{"status":{"value":)" + value + "}}}"))
        .condition;
  };
  CHECK(with("48") == Condition::warning);
  CHECK(with("249") == Condition::ok);  // in progress
  CHECK(drive_in(output("SCSI", R"("scsi_self_test_0":{"result":{"value":3}})")).condition ==
        Condition::warning);
}

TEST_CASE("warning_of_an_endurance_group") {
  const auto with = [](const std::string& bits) {
    return parse_nvme_cli(R"({"critical_warning":0,"endurance_grp_critical_warning_summary":)" +
                          bits + "}")
        .sample.parts.at(0)
        .condition;
  };
  CHECK(with("0") == Condition::ok);
  CHECK(with("8") == Condition::warning);
}

TEST_CASE("ata_verdicts") {
  const auto with = [](int id, const std::string& when, bool prefailure) {
    return drive_in(ata({attribute(id, "Some_Count", 0, 4,
                                   R"("when_failed":")" + when + R"(","flags":{"prefailure":)" +
                                       (prefailure ? "true}" : "false}"))}));
  };
  CHECK(with(5, "now", true).condition == Condition::predicts_failure);
  CHECK(with(5, "now", true).says == "attribute 5 Some_Count is at 4, its threshold 10");
  CHECK(with(184, "now", false).condition == Condition::warning);
  CHECK(with(5, "past", true).condition == Condition::warning);
  CHECK(with(190, "past", false).condition == Condition::ok);
  CHECK(drive_in(output("ATA", R"("smart_status":{"passed":false})")).says ==
        "SMART status FAILED");
  CHECK(drive_in(output("ATA", R"("smartctl":{"exit_status":8})")).condition ==
        Condition::predicts_failure);
  CHECK(drive_in(ata({}, R"("smartctl":{"exit_status":68})")).condition == Condition::ok);
  const auto silent = parse_smartctl(output("ATA", R"("temperature":{"current":30})"));
  CHECK(silent.sample.parts.at(0).condition == Condition::unknown);
  CHECK_THAT(silent.why_unknown, Contains("--health"));
}

TEST_CASE("failed_self_test_counts_until_one_as_thorough_passes") {
  const auto after_test = [](const std::string& newest) {
    return drive_in(
               ata({}, R"("ata_smart_self_test_log":{"standard":{"table":[)" + newest +
                           R"(,{"type":{"value":2},"status":{"value":121,"passed":false}}]}})"))
        .condition;
  };
  CHECK(after_test(R"({"type":{"value":1},"status":{"value":0,"passed":true}})") ==
        Condition::warning);
  CHECK(after_test(R"({"type":{"value":2},"status":{"value":25,"passed":true}})") ==
        Condition::warning);
  CHECK(after_test(R"({"type":{"value":2},"status":{"value":0,"passed":true}})") == Condition::ok);
  CHECK(drive_in(output("SCSI", R"("scsi_self_test_0":{"result":{"value":7}})")).condition ==
        Condition::warning);
  CHECK(drive_in(
            output("NVMe", R"("nvme_self_test_log":{"table":[{"self_test_result":{"value":5}}]})"))
            .condition == Condition::warning);
}

TEST_CASE("nvme_verdicts") {
  CHECK(nvme_with(R"("critical_warning":0)").condition == Condition::ok);
  CHECK(nvme_with(R"("critical_warning":2)").condition == Condition::warning);
  CHECK(nvme_with(R"("critical_warning":4)").condition == Condition::predicts_failure);
  CHECK(nvme_with(R"("critical_warning":9)").condition == Condition::failed);
  const auto with_spare = [](const std::string& threshold) {
    return nvme_with(R"("critical_warning":0,"available_spare":9,"available_spare_threshold":)" +
                     threshold);
  };
  CHECK(with_spare("10").condition == Condition::predicts_failure);
  CHECK(with_spare("9").condition == Condition::ok);
  CHECK(with_spare("255").condition == Condition::ok);
}

TEST_CASE("an_nvme_drive_that_is_degraded_only_by_its_rated_life_is_worn_and_not_failing") {
  const auto with = [](int warning, int used, int spare, int errors) {
    return nvme_with(R"("critical_warning":)" + std::to_string(warning) + R"(,"percentage_used":)" +
                     std::to_string(used) + R"(,"available_spare":)" + std::to_string(spare) +
                     R"(,"media_errors":)" + std::to_string(errors));
  };
  CHECK(with(4, 130, 100, 0).condition == Condition::ok);
  CHECK(value_of(with(4, 130, 100, 0), kLifeUsed) == 130);
  CHECK(with(4, 99, 100, 0).condition == Condition::predicts_failure);
  CHECK(with(4, 130, 80, 0).condition == Condition::predicts_failure);
  CHECK(with(4, 130, 100, 1).condition == Condition::predicts_failure);
  CHECK(with(5, 130, 100, 0).condition == Condition::predicts_failure);
}

TEST_CASE("scsi_verdicts_counters_and_limits") {
  const auto with = [](int asc) {
    return drive_in(output("SCSI", R"("smart_status":{"passed":false,"scsi":{"asc":)" +
                                       std::to_string(asc) + R"(,"ascq":1,"ie_string":"why"}})"));
  };
  CHECK(with(0x5d).condition == Condition::predicts_failure);
  CHECK(with(0x5d).says == "SMART status: why");
  CHECK(with(0x0b).condition == Condition::warning);
  const auto part = drive_in(output("SCSI", kPassed + std::string(R"(,"scsi_grown_defect_list":7,
      "temperature":{"current":40,"drive_trip":65,"op_limit_max":0},"scsi_error_counter_log":{
      "read":{"total_errors_corrected":90000,"total_uncorrected_errors":1},
      "write":{"total_uncorrected_errors":2}})")));
  CHECK(value_of(part, kMediaErrors) == 3);
  CHECK(value_of(part, kGrownDefects) == 7);
  CHECK((measure_of(part, kTemperature)->limits == core::Limits{.upper_critical = 65}));
}

TEST_CASE("nvme_cli_numbers_in_every_form") {
  const auto log = GENERATE(
      R"({"critical_warning":4,"temperature":300,"percent_used":7,"media_errors":1200})",
      R"({"critical_warning":4.0,"temperature":300.0,"percent_used":7.0,"media_errors":1.2e3})",
      R"({"critical_warning":"0x04","temperature":"300","percent_used":"7%",)"
      R"("media_errors":"1,200"})",
      R"({"critical_warning":{"value":4},"temperature":300,"percent_used":7,)"
      R"("media_errors":"1200"})");
  const auto part = parse_nvme_cli(log).sample.parts.at(0);
  CHECK(part.condition == Condition::predicts_failure);
  CHECK(value_of(part, kTemperature) == 27);
  CHECK(value_of(part, kLifeUsed) == 7);
  CHECK(value_of(part, kMediaErrors) == 1200);
}

TEST_CASE("bad_output_is_named_and_unknown") {
  const auto whole = ata({attribute(5, "Reallocated_Sector_Ct", 0)});
  for (std::size_t size = 1; size < whole.size(); ++size)
    REQUIRE(parse_smartctl(whole.substr(0, size)).sample.failure ==
            "the output of smartctl is cut short");
  const auto failure_of = [](const std::string& text) {
    return parse_smartctl(text).sample.failure;
  };
  CHECK(failure_of(R"({"json_format_version":[0,1],"smart_status":{"passed":true}})").empty());
  CHECK_THAT(failure_of(""), Contains("is empty"));
  CHECK_THAT(failure_of("smartctl 6.6\n=======> UNRECOGNIZED OPTION: json\n"), Contains("no JSON"));
  CHECK_THAT(failure_of(R"({"json_format_version":[2,0]})"), Contains("version [2,0]"));
  CHECK_THAT(failure_of(R"({"smartctl":{"messages":[{"string":"No such device"}]}})"),
             Contains("No such device"));
  CHECK_THAT(failure_of(std::string(kMaxDriveOutputBytes + 1, ' ')), Contains("longer than"));
  const auto hot = parse_smartctl(ata({}, R"("temperature":{"current":9000})")).sample;
  CHECK(hot.rejected == std::vector<std::string>{"sda: the temperature cannot be 9000"});
  CHECK(hot.parts.at(0).condition == Condition::unknown);
  CHECK(hot.parts.at(0).measures.empty());
  CHECK(nvme_with(R"("critical_warning":4,"media_errors":-1)").condition ==
        Condition::predicts_failure);
}

TEST_CASE("each_of_several_outputs_is_read") {
  const auto failing = output("ATA", R"("smart_status":{"passed":false})");
  const auto text = GENERATE_COPY("# smartctl -ja /dev/sda\n" + ata({}) + "\n" + failing + "\n# ",
                                  "[\n" + ata({}) + "," + failing + "]", ata({}) + failing);
  const auto sample = parse_smartctl(text).sample;
  CHECK(names_in(sample) == std::vector<std::string>{"sda", "sda #2"});
  CHECK(sample.parts.at(1).condition == Condition::predicts_failure);
}

TEST_CASE("drives_with_smart_are_read_and_others_are_no_fault") {
  const Smartctl host;
  host.lists(R"({"name":"/dev/sda","type":"sat"},{"name":"/dev/sdb","type":"scsi"},
      {"name":"/dev/sdc","type":"scsi"},{"name":"/dev/bus/0","type":"sat+megaraid,3"},
      {"name":"/dev/sdd","type":"scsi","open_error":"please try adding '-d megaraid,N'"})");
  host.write("sda.json", ata({}));
  host.write("0.json", ata({}));
  host.write("sdb.json", output("SCSI", R"("smart_support":{"available":false})"));
  host.link("sys/block/sdc", "../devices/platform/host9/session1/target9:0:0/9:0:0:1/block/sdc");
  const auto sample = host.source()->read(kAmple);
  CHECK(names_in(sample) == std::vector<std::string>{"sda", "bus/0 megaraid,3"});
  CHECK(sample.rejected.empty());
  CHECK_THAT(host.calls(), Contains("--nocheck=standby --device=sat+megaraid,3 /dev/bus/0\n"));
  CHECK_THAT(host.calls(), !Contains("sdc"));

  host.lists("");
  CHECK(host.source()->read(kAmple).absent);
  host.write("scan.json", "UNRECOGNIZED OPTION");
  CHECK_THAT(host.source()->read(kAmple).failure, Contains("smartmontools 7"));
  CHECK(drive_source({.smartctl = host.place("none")})->read(kAmple).absent);
}

TEST_CASE("drive_that_a_controller_shows_twice_is_one_part") {
  const Smartctl host;
  host.lists(R"({"name":"/dev/bus/0","type":"megaraid,3"},{"name":"/dev/sda"})");
  for (const auto* file : {"0.json", "sda.json"})
    host.write(file, output("ATA", R"("serial_number":"Z1","smart_status":{"passed":false})"));
  CHECK(names_in(host.source()->read(kAmple)) == std::vector<std::string>{"sda"});
}

TEST_CASE("drive_that_sleeps_or_is_silent_keeps_its_bad_verdict") {
  const Smartctl host;
  host.lists(R"({"name":"/dev/sda"},{"name":"/dev/sdb"})");
  host.write("sda.json", ata({}));
  host.write("sdb.json", output("ATA", R"("smart_status":{"passed":false})"));
  const auto source = host.source();
  REQUIRE(source->read(kAmple).parts.size() == 2);
  host.write("sda.json",
             output("ATA", R"("smartctl":{"messages":[{"string":"Device is in STANDBY mode"}]})"));
  host.write("sdb.json", "{");
  auto sample = source->read(kAmple);
  CHECK(part_of(sample, "sda").condition == Condition::ok);
  CHECK(part_of(sample, "sdb").condition == Condition::predicts_failure);
  CHECK(sample.rejected == std::vector<std::string>{"sdb: the output of smartctl is cut short"});

  host.write("sda.hangs");
  sample = source->read(std::chrono::milliseconds(600));
  CHECK(part_of(sample, "sda").condition == Condition::unknown);
  CHECK_THAT(sample.rejected,
             Catch::VectorContains(std::string("sda: smartctl does not end in time")));
}

TEST_CASE("need_of_a_drive_follows_from_what_is_on_it") {
  const Files host;
  const auto device = [&host](const std::string& path, const std::string& number,
                              const std::string& holder = "") {
    host.write("sys/block/" + path + "/dev", number);
    if (!holder.empty()) host.write("sys/block/" + path + "/holders/" + holder);
  };
  device("sda/sda1", "8:1", "md0");
  device("sdb/sdb1", "8:17", "md0");
  device("md0", "9:0", "dm-0");
  device("dm-0", "253:0");
  device("sdc", "8:32");
  device("nvme0n1/nvme0n1p2", "259:2");
  device("sdd", "8:48");
  device("sde", "8:64", "dm-1");
  device("dm-1", "253:1", "dm-3");
  device("dm-2", "253:2", "dm-3");
  device("dm-3", "253:3");
  host.write("sys/block/dm-1/dm/name", "vg-var_rimage_0");
  host.write("sys/block/dm-2/dm/name", "vg-var_rmeta_1");
  for (const auto* member : {"sda1", "sdb1"})
    host.write(std::string("sys/block/md0/slaves/") + member);
  host.write("sys/block/md0/md/level", "raid1");
  host.write("proc/swaps", "Filename Type\n/dev/nvme0n1p2 partition 1 0 -2");
  host.write("proc/self/mountinfo",
             "1 0 253:0 / / rw - ext4 /dev/mapper/root rw\n2 1 8:48 / /srv rw - xfs /dev/sdd rw\n"
             "3 1 253:3 / /var rw - xfs /dev/mapper/vg-var rw");
  const auto need = [&host](const char* name) {
    return BlockDevices(Tree(host.root())).need(name);
  };
  CHECK(need("sda") == Need::redundant);
  CHECK(need("sde") == Need::redundant);
  CHECK(need("nvme0") == Need::essential);
  CHECK(need("sdc") == Need::none);
  CHECK(need("sdd") == Need::unknown);
  CHECK(need("bus/0 megaraid,3") == Need::unknown);

  host.write("sys/block/md0/md/degraded", "1");
  host.write("sys/block/md0/md/dev-sdb1/state", "faulty");
  CHECK(need("sda") == Need::essential);
  CHECK(need("sdb") == Need::redundant);
  host.write("sys/block/dm-2/dm/name", "vg-var_rimage_1");  // raid0
  CHECK(need("sde") == Need::essential);
}
