// The hardware errors of one part, whether a counter or a log tells of them.
#pragma once

#include <string>
#include <string_view>

#include "libha/core/health/series.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

// The errors of one kind that are new at a reading.
struct NewErrors {
  Component component{Component::host};
  std::string_view part{};
  Need need{Need::unknown};
  FaultKind kind{FaultKind::other};
  double count{1};
  std::string_view says{};
};

class ErrorTally {
 public:
  void add(const NewErrors& errors, Round& round);

 private:
  void add_corrected(const NewErrors& errors, Round& round);
  void add_uncorrected(const NewErrors& errors, Round& round);

  FadingSum minutes_{};  // of corrected errors
  FadingSum hour_{};
  FadingSum day_{};
  FadingSum grave_{};  // readings with errors that were not corrected
  FadingSum fatal_{};
};

// "2 uncorrected errors".
std::string errors_text(FaultKind kind, double count);

}  // namespace wardom::core::judging
