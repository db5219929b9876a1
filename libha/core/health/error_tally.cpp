#include "libha/core/health/error_tally.hpp"

#include <algorithm>

namespace wardom::core::judging {
namespace {

// In intervals: 5 minutes, an hour and a day by default.
constexpr int kStormIntervals = 30;
constexpr int kHourIntervals = 360;
constexpr int kDayIntervals = 8640;

// One burst, or a counter that leaps, is no storm.
constexpr double kMostOfOneReading = 50;
constexpr double kStorm = 200;
constexpr double kManyInAnHour = 160;
constexpr double kManyInADay = 24;
constexpr double kLinkErrorsInAnHour = 1000;  // PCIe corrects by sending again, and that is cheap
// A fading sum of three, and of two.
constexpr double kAgainAndAgain = 2.2;
constexpr double kAgain = 1.2;
// Readings with I/O errors in an hour. One bad sector, with its retries, fills a few.
constexpr double kLastingIoErrors = 6;
constexpr double kEndlessIoErrors = 30;

}  // namespace

std::string errors_text(FaultKind kind, double count) {
  switch (kind) {
    case FaultKind::corrected_error:
      return counted(count, "corrected error");
    case FaultKind::error_limit:
      return "more corrected errors than its firmware logs";
    case FaultKind::uncorrected_error:
      return counted(count, "uncorrected error");
    case FaultKind::fatal_error:
      return counted(count, "fatal error");
    case FaultKind::thermal_trip:
      return counted(count, "thermal trip");
    case FaultKind::io_error:
      return counted(count, "I/O error");
    case FaultKind::log_full:
      return "a full event log, which hides new faults";
    case FaultKind::other:
      break;
  }
  return counted(count, "event");
}

void ErrorTally::add(const NewErrors& errors, Round& round) {
  if (errors.kind == FaultKind::corrected_error)
    add_corrected(errors, round);
  else if (errors.kind != FaultKind::other)
    add_uncorrected(errors, round);
}

void ErrorTally::add_corrected(const NewErrors& errors, Round& round) {
  const Duration interval = round.policy.interval;
  const double count = std::min(errors.count, kMostOfOneReading);
  const double minutes = minutes_.add(count, round.now.at, kStormIntervals * interval);
  const double hour = hour_.add(count, round.now.at, kHourIntervals * interval);
  const double day = day_.add(count, round.now.at, kDayIntervals * interval);
  const auto say = [&](HealthState state, double sum, int intervals,
                       const char* outlook) -> Symptom& {
    return round
        .say(errors.component, errors.part, "corrected-errors", state,
             subject(errors.component, errors.part) + " has had at least " +
                 errors_text(errors.kind, sum) + " in about " + span_text(intervals * interval) +
                 outlook)
        .after(1)
        .by(Basis::trend);
  };
  if (errors.component == Component::pcie) {
    if (hour >= kLinkErrorsInAnHour)
      say(HealthState::watch, hour, kHourIntervals, ", so its link or slot may be bad");
    return;
  }
  if (minutes >= kStorm && errors.component == Component::memory)
    say(HealthState::evacuating, minutes, kStormIntervals,
        ", a storm that may end in an uncorrected one")
        .latched();
  else if (hour >= kManyInAnHour)
    say(HealthState::quarantined, hour, kHourIntervals, ", so an uncorrected one may follow");
  else if (day >= kManyInADay)
    say(HealthState::watch, day, kDayIntervals, "");
}

void ErrorTally::add_uncorrected(const NewErrors& errors, Round& round) {
  const auto say = [&](std::string_view rule, HealthState state, const char* outlook) -> Symptom& {
    return round
        .say(errors.component, errors.part, rule, state,
             subject(errors.component, errors.part) + " has had " +
                 errors_text(errors.kind, errors.count) + evidence(errors.says) + outlook)
        .after(1);
  };
  const Duration hour = kHourIntervals * round.policy.interval;
  const bool core = errors.component == Component::memory || errors.component == Component::cpu ||
                    errors.component == Component::host;
  if (errors.kind == FaultKind::log_full) {
    say("log-full", HealthState::watch, "");
  } else if (errors.kind == FaultKind::error_limit) {
    say("error-limit", HealthState::quarantined, "").latched();
  } else if (errors.kind == FaultKind::thermal_trip) {
    say("thermal-trip", HealthState::quarantined, "");
  } else if (core && errors.kind != FaultKind::io_error) {
    say("uncorrected-error", HealthState::evacuating, ", and the next may crash the host")
        .latched();
  } else if (errors.kind == FaultKind::fatal_error) {
    const bool again = fatal_.add(1, round.now.at, hour) >= kAgain;
    if (errors.need == Need::essential || (again && errors.need == Need::unknown))
      say("fatal-error", HealthState::evacuating, ", and the next may crash the host").latched();
    else
      say("fatal-error", HealthState::quarantined, "").latched();
  } else {
    const double readings = grave_.add(1, round.now.at, hour);
    if (errors.component == Component::disk && errors.need == Need::essential &&
        readings >= kLastingIoErrors) {
      say("errors",
          readings >= kEndlessIoErrors ? HealthState::evacuating : HealthState::quarantined,
          ", and many before, and the host depends on it");
      return;
    }
    const bool again = readings >= kAgainAndAgain;
    // The kernel logs I/O errors of any block device, also of one that only a guest uses.
    const bool weighs = again && errors.need != Need::none && errors.component != Component::disk;
    // A path to a shared store fails on all hosts at once.
    say("errors", weighs ? HealthState::quarantined : HealthState::watch,
        again ? ", and others before" : "")
        .shared(errors.kind == FaultKind::io_error);
  }
}

}  // namespace wardom::core::judging
