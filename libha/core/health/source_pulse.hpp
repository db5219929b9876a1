// Whether a source delivers: its samples may fail, be blank while a BMC is reset, or stop coming.
#pragma once

#include <optional>
#include <string>

#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class SourcePulse {
 public:
  // Whether the sample's parts are to be believed.
  bool add(const Sample& sample, const Round& round);
  // It has reported sensors.
  bool is_bmc() const { return is_bmc_; }
  // No sample was believed for so many of its usual gaps.
  bool silent_for(int gaps, Instant now) const;
  void judge(const std::string& source, Round& round) const;

 private:
  std::optional<Instant> last_{};
  std::optional<Instant> believed_{};
  Duration gap_{};
  bool gap_measured_{false};
  bool is_bmc_{false};
  std::string failure_{};
};

}  // namespace wardom::core::judging
