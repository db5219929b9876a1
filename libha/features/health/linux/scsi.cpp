// SCSI and SAS drives in smartctl's output.
#include <optional>
#include <string>
#include <vector>

#include "libha/features/health/linux/drive_json.hpp"
#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

void judge_informational_exception(Drive& drive, Node exception) {
  constexpr double kWarning = 0x0b;  // such as of the temperature; 0x5d predicts a failure
  constexpr double kTestOnly = 0xff;
  if (!exception) return;
  const bool slight =
      exception["asc"].number() == kWarning || exception["ascq"].number() == kTestOnly;
  drive.says(slight ? core::Condition::warning : core::Condition::predicts_failure,
             "SMART status: " + std::string(exception["ie_string"] ? exception["ie_string"].text()
                                                                   : "informational exception"));
}

void read_scsi_self_tests(Drive& drive, Node output) {
  constexpr int kLogEntries = 20;
  std::vector<SelfTest> tests;
  for (int entry = 0; entry < kLogEntries; ++entry) {
    const auto row = output["scsi_self_test_" + std::to_string(entry)];
    const auto code = row["code"].number();
    const auto result = row["result"].number();
    SelfTest test{.extended = code == 2 || code == 6,
                  .words = clean(row["result"]["string"].text())};
    if (result == 0) test.result = SelfTest::Result::passed;
    if (result >= 3 && result <= 7) test.result = SelfTest::Result::failed;
    tests.push_back(test);
  }
  judge_self_tests(drive, tests);
}

}  // namespace

void read_scsi(Drive& drive, Node output) {
  judge_informational_exception(drive, output["smart_status"]["scsi"]);
  // Not the corrected errors, of which a sound drive has billions.
  std::optional<double> uncorrected;
  for (const auto* operation : {"read", "write", "verify"})
    if (const auto count = drive.number(
            "the count of uncorrected errors",
            output["scsi_error_counter_log"][operation]["total_uncorrected_errors"], kAnyCount))
      uncorrected = uncorrected.value_or(0) + *count;
  drive.measure(core::metric::kMediaErrors, uncorrected);
  drive.measure(
      core::metric::kGrownDefects,
      drive.number("the count of grown defects", output["scsi_grown_defect_list"], kAnyCount));
  const auto used = output["scsi_percentage_used_endurance_indicator"];
  drive.measure(core::metric::kLifeUsed,
                drive.number("the percentage used",
                             used ? used : output["endurance_used"]["current_percent"], kByte));
  if (const auto pending = output["scsi_pending_defects"]["count"]; pending.number() > 0)
    drive.says(core::Condition::warning, "it has " + pending.shown() + " pending defects");
  drive.power_on_hours(output["power_on_time"]["hours"].number());
  constexpr double kNotAvailable = 255;
  if (const auto current = output["temperature"]["current"]; current.number() != kNotAvailable)
    drive.temperature(drive.number("the temperature", current, kCelsius), output["temperature"]);
  read_scsi_self_tests(drive, output);
}

}  // namespace wardom::health_linux
