// NVMe's SMART / Health Information log, as smartctl and nvme-cli print it.
#include <array>
#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/health/linux/drive_json.hpp"
#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

struct LogKeys {
  const char* spare;
  const char* spare_threshold;
  const char* life_used;
};

constexpr LogKeys kSmartctlKeys{"available_spare", "available_spare_threshold", "percentage_used"};
constexpr LogKeys kNvmeCliKeys{"avail_spare", "spare_thresh", "percent_used"};

// Some firmware calls its reliability degraded once the rated life is used, with sound media.
bool is_only_worn(Node log, const LogKeys& keys) {
  return log[keys.life_used].number() >= kPercent.most &&
         log[keys.spare].number() == kPercent.most && log["media_errors"].number() == 0;
}

void judge_critical_warning(Drive& drive, Node node, bool only_worn) {
  constexpr unsigned kReliabilityDegraded = 1U << 2U;
  using core::Condition;
  struct Bit {
    Condition condition;
    const char* meaning;
  };
  constexpr std::array<Bit, 8> kBits{{
      {Condition::predicts_failure, "its spare capacity is below the threshold"},
      {Condition::warning, "its temperature is beyond a threshold"},
      {Condition::predicts_failure, "its reliability is degraded"},
      {Condition::failed, "it has turned read-only"},
      {Condition::predicts_failure, "the backup of its volatile memory has failed"},
      {Condition::warning, "its persistent memory region is unreliable"},
      {Condition::warning, "bit 6"},
      {Condition::warning, "bit 7"},
  }};
  const auto bits = drive.number("the critical warning", node, kByte);
  if (!bits) return;
  if (*bits != std::floor(*bits)) return drive.absurd("the critical warning", node);
  drive.says(Condition::ok);
  if (only_worn && *bits == kReliabilityDegraded) return;
  for (unsigned bit = 0; bit < kBits.size(); ++bit)
    if ((static_cast<unsigned>(*bits) >> bit & 1U) != 0)
      drive.says(kBits[bit].condition, std::string("NVMe critical warning: ") + kBits[bit].meaning);
}

void read_health_log(Drive& drive, Node log, const LogKeys& keys) {
  const auto spare = drive.number("the available spare", log[keys.spare], kPercent);
  const auto threshold = log[keys.spare_threshold].number();
  // Some firmware has no threshold, and leaves 0 or 255 there.
  const bool below = spare && threshold <= kPercent.most && threshold > spare;
  if (below && drive.part().condition < core::Condition::predicts_failure)
    drive.says(core::Condition::predicts_failure,
               "its spare capacity is " + std::to_string(std::lround(*spare)) +
                   " %, below the threshold of " + std::to_string(std::lround(*threshold)) + " %");
  drive.measure(core::metric::kSpare, spare);
  drive.measure(core::metric::kLifeUsed,
                drive.number("the percentage used", log[keys.life_used], kByte));
  drive.measure(core::metric::kMediaErrors,
                drive.number("the count of media errors", log["media_errors"], kAnyCount));
  drive.power_on_hours(log["power_on_hours"].number());
}

void read_nvme_self_tests(Drive& drive, Node log) {
  std::vector<SelfTest> tests;
  for (const auto row : log["table"].elements()) {
    const auto result = row["self_test_result"].number();
    SelfTest test{.extended = row["self_test_code"].number() == 2,
                  .words = clean(row["self_test_result"]["string"].text())};
    if (result == 0) test.result = SelfTest::Result::passed;
    if (result >= 5 && result <= 7) test.result = SelfTest::Result::failed;
    tests.push_back(test);
  }
  judge_self_tests(drive, tests);
}

}  // namespace

void read_nvme(Drive& drive, Node output) {
  const auto log = output["nvme_smart_health_information_log"];
  judge_critical_warning(
      drive,
      log["critical_warning"] ? log["critical_warning"] : output["smart_status"]["nvme"]["value"],
      is_only_worn(log, kSmartctlKeys));
  read_health_log(drive, log, kSmartctlKeys);
  const auto current = output["temperature"]["current"];
  drive.temperature(
      drive.number("the temperature", current ? current : log["temperature"], kCelsius),
      output["temperature"]);
  read_nvme_self_tests(drive, output["nvme_self_test_log"]);
}

void read_nvme_cli(Drive& drive, Node log) {
  constexpr double kZeroCelsius = 273;  // as the standard rounds it
  judge_critical_warning(drive, log["critical_warning"], is_only_worn(log, kNvmeCliKeys));
  read_health_log(drive, log, kNvmeCliKeys);
  if (const auto groups = log["endurance_grp_critical_warning_summary"]; groups.number() > 0)
    drive.says(core::Condition::warning,
               "an endurance group has the critical warning " + groups.shown());
  if (log["temperature"].number() == 0) return;  // it has no sensor
  const auto kelvin = drive.number("the temperature in kelvin", log["temperature"],
                                   {kCelsius.least + kZeroCelsius, kCelsius.most + kZeroCelsius});
  if (kelvin) drive.temperature(*kelvin - kZeroCelsius, {});
}

}  // namespace wardom::health_linux
