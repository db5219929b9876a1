// ATA drives in smartctl's output. Only a hard disk gets the measures smart_N: the disk model was
// fitted to hard disks, and an SSD's attributes of the same numbers mean something else.
#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/features/health/linux/drive_json.hpp"
#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

struct Attribute {
  std::string_view name;        // by smartctl's database of drives
  std::optional<double> value;  // normalized: it falls as the drive gets worse
  std::optional<std::uint64_t> raw;
  std::string_view raw_text;
};
using Attributes = std::map<int, Attribute>;

constexpr std::uint64_t kWord = 0xffff;

void judge_attribute(Drive& drive, int id, const Attribute& attribute, Node row) {
  const auto threshold = row["thresh"].number().value_or(0);
  const auto when = row["when_failed"].text();
  const bool of_temperature = id == 190 || id == 194;
  const bool predicts = row["flags"]["prefailure"].flag().value_or(false) && !of_temperature;
  // smartctl knows the attributes whose values must not be compared, so its word comes first.
  const bool now = row["when_failed"]
                       ? when == "now"
                       : threshold > 0 && attribute.value && *attribute.value <= threshold;
  const auto which = "attribute " + std::to_string(id) + " " + clean(attribute.name);
  if (now)
    drive.says(
        predicts ? core::Condition::predicts_failure : core::Condition::warning,
        which + " is at " + row["value"].shown() + ", its threshold " + row["thresh"].shown());
  else if (when == "past" && predicts)
    drive.says(core::Condition::warning, which + " has been below its threshold");
}

Attributes read_attributes(Drive& drive, Node table) {
  constexpr Range kRaw{0, 18446744073709551615.0};
  constexpr double kSixBytes = 281474976710656.0;
  Attributes all;
  for (const auto row : table.elements()) {
    const auto id = drive.number("an attribute's id", row["id"], kByte);
    if (!id) continue;
    const auto number = static_cast<int>(*id);
    const auto which = "attribute " + std::to_string(number);
    Attribute attribute{row["name"].text(), drive.number(which, row["value"], kByte), std::nullopt,
                        row["raw"]["string"].text()};
    const auto raw = drive.number("the raw value of " + which, row["raw"]["value"], kRaw);
    if (raw && *raw < kSixBytes) attribute.raw = static_cast<std::uint64_t>(*raw);
    judge_attribute(drive, number, attribute, row);
    all.emplace(number, attribute);
  }
  return all;
}

Attribute attribute_of(const Attributes& all, int id) {
  const auto found = all.find(id);
  return found != all.end() ? found->second : Attribute{};
}

// Drives from before 2008 do not tell their rotation rate.
bool rotates(Node output, const Attributes& all) {
  if (const auto rate = output["rotation_rate"].number()) return *rate > 1;
  if (output["trim"]["supported"].flag() == true || contains(output["model_name"].text(), "SSD") ||
      contains(output["model_family"].text(), "SSD"))
    return false;
  return attribute_of(all, 3).name == "Spin_Up_Time" &&
         (attribute_of(all, 7).name == "Seek_Error_Rate" ||
          attribute_of(all, 10).name == "Spin_Retry_Count");
}

// Vendors pack other counts into the upper words of a raw value: always in these attributes, and
// in the others where it is too large to be one count.
std::optional<std::uint64_t> count_of(const Attributes& all, int id) {
  const auto raw = attribute_of(all, id).raw;
  if (!raw) return std::nullopt;
  // Reallocation events that have reallocated nothing, with such words: it counts something else.
  if (id == 196 && *raw > kWord && attribute_of(all, 5).raw == 0) return std::nullopt;
  const bool packed = id == 5 || id == 10 || id == 188 || id == 196 || *raw > 0xffffffff;
  return packed ? *raw & kWord : *raw;
}

void measure_hard_disk(Drive& drive, const Attributes& all) {
  using namespace core::metric;
  for (const auto& [id, metric] : {std::pair{5, kSmart5},
                                   {10, kSmart10},
                                   {12, kSmart12},
                                   {187, kSmart187},
                                   {188, kSmart188},
                                   {189, kSmart189},
                                   {196, kSmart196},
                                   {197, kSmart197},
                                   {198, kSmart198},
                                   {199, kSmart199}})
    add_count(drive.part(), metric, count_of(all, id));
}

std::optional<double> life_used(Node output, const Attributes& all) {
  constexpr double kSolidStatePage = 7;
  constexpr double kEnduranceOffset = 8;
  for (const auto page : output["ata_device_statistics"]["pages"].elements())
    for (const auto row : page["table"].elements()) {
      const auto used = row["value"].number();
      if (page["number"].number() == kSolidStatePage &&
          row["offset"].number() == kEnduranceOffset && used >= 0 && used <= kByte.most)
        return used;
    }
  // The names of an unknown drive's attributes are guesses.
  if (output["in_smartctl_database"].flag() == false) return std::nullopt;
  std::optional<double> used;
  for (const auto& [id, attribute] : all) {
    const auto name = attribute.name;
    // Some leave the normalized value at 100, and count down in the raw one.
    const bool in_raw = starts_with_any(name, {"SSD_Life_Left", "Remaining_Lifetime_Perc"});
    if (in_raw && attribute.raw > 1 && attribute.raw <= 100)
      return 100 - static_cast<double>(*attribute.raw);
    const bool counts_down =
        in_raw || (id == 233 && name == "Media_Wearout_Indicator") ||
        (id == 177 && name == "Wear_Leveling_Count") ||
        starts_with_any(name, {"Percent_Life_Remaining", "Perc_Rated_Life_"}) ||
        (id == 202 && name.starts_with("Percent_Lifetime_"));
    if (counts_down && attribute.value > 0 && attribute.value <= 100)
      used = std::max(used.value_or(0), 100 - *attribute.value);
  }
  return used;
}

void measure_ssd(Drive& drive, Node output, const Attributes& all) {
  drive.measure(core::metric::kLifeUsed, life_used(output, all));
  const auto named = [&all](int id, std::initializer_list<std::string_view> names) {
    return starts_with_any(attribute_of(all, id).name, names) ? count_of(all, id) : std::nullopt;
  };
  add_count(drive.part(), core::metric::kGrownDefects, named(5, {"Realloc", "Retired_Block"}));
  auto unread = named(187, {"Reported_U", "Uncorrectable_"});
  // Not Current_Pending_ECC_Cnt, which comes and goes on sound drives.
  if (const auto pending = named(197, {"Current_Pending_Sector", "Pending_Sector"}))
    unread = unread.value_or(0) + *pending;
  add_count(drive.part(), core::metric::kMediaErrors, unread);
  const auto spare = attribute_of(all, 232);
  if (spare.name == "Available_Reservd_Space" && spare.value > 0 && spare.value <= 100 &&
      output["in_smartctl_database"].flag() != false)
    drive.measure(core::metric::kSpare, spare.value);
}

void read_ata_self_tests(Drive& drive, Node output) {
  const auto test_of = [](Node status, bool extended) {
    const auto passed = status["passed"].flag();
    SelfTest test{.extended = extended, .words = clean(status["string"].text())};
    if (passed) test.result = *passed ? SelfTest::Result::passed : SelfTest::Result::failed;
    // smartctl gives no verdict on 0x3_, "fatal or unknown error".
    if (const auto value = status["value"].number(); !passed && value >= 0x30 && value < 0x90)
      test.result = SelfTest::Result::failed;
    // An aborted test "passes" too.
    if (passed == true && status["value"].number() >= 0x10)
      test.result = SelfTest::Result::unfinished;
    return test;
  };
  const auto logs = output["ata_smart_self_test_log"];
  const auto log = logs["extended"]["table"] ? logs["extended"] : logs["standard"];
  std::vector<SelfTest> tests;
  for (const auto row : log["table"].elements()) {
    const auto type = row["type"].number().value_or(0);
    tests.push_back(test_of(row["status"], type == 0x02 || type == 0x82));
  }
  if (tests.empty())
    tests.push_back(test_of(output["ata_smart_data"]["self_test"]["status"], false));
  judge_self_tests(drive, tests);
}

// Attribute 9 may hold minutes, or milliseconds in its upper bytes: smartctl's text has the hours.
std::optional<double> hours_of(Node output, const Attributes& all) {
  if (const auto hours = output["power_on_time"]["hours"].number()) return hours;
  const auto attribute = attribute_of(all, 9);
  const auto hours = to_count(after(attribute.raw_text, "", " h"));
  if (!hours || !attribute.name.starts_with("Power_On_")) return std::nullopt;
  return static_cast<double>(*hours);
}

// The upper bytes hold the least and the most.
std::optional<double> celsius_of(const Attributes& all) {
  for (const int id : {194, 190}) {
    const auto attribute = attribute_of(all, id);
    if (!attribute.raw || !contains(attribute.name, "Temperature")) continue;
    const auto celsius = static_cast<double>(*attribute.raw & 0xff);
    if (celsius <= kCelsius.most) return celsius;
  }
  return std::nullopt;
}

}  // namespace

void read_ata(Drive& drive, Node output) {
  const auto table = output["ata_smart_attributes"]["table"];
  if (table && table.shown().front() != '[') drive.absurd("the table of attributes", table);
  const auto all = read_attributes(drive, table);
  if (rotates(output, all))
    measure_hard_disk(drive, all);
  else
    measure_ssd(drive, output, all);
  drive.power_on_hours(hours_of(output, all));
  const auto current = output["temperature"]["current"];
  drive.temperature(current ? drive.number("the temperature", current, kCelsius) : celsius_of(all),
                    output["temperature"]);
  read_ata_self_tests(drive, output);
}

}  // namespace wardom::health_linux
