// One part of one source: whether it is there, and the rules for its kind.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <variant>

#include "libha/core/health/change_rules.hpp"
#include "libha/core/health/cooling.hpp"
#include "libha/core/health/drive_rules.hpp"
#include "libha/core/health/error_rules.hpp"
#include "libha/core/health/fan_rules.hpp"
#include "libha/core/health/heat_rules.hpp"
#include "libha/core/health/link_rules.hpp"
#include "libha/core/health/service_rules.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

// It says something from which its health can be told.
bool is_readable(const Part& part);

class PartWatch {
 public:
  PartWatch(const Part& part, bool ignored);

  bool is(const Part& part) const { return component_ == part.component && name_ == part.name; }
  bool ignored() const { return ignored_; }
  bool worked() const;
  Need drive_need(std::string_view name) const {
    return component_ == Component::disk && name_ == name ? need_ : Need::unknown;
  }
  // It could be read for some time.
  bool known() const;
  // A supply or a fan that has worked, and whose slot has been empty for a while.
  bool removed() const;
  bool replaced_by(const Part& part) const;

  // Before wardom-health was restarted, it had worked; had worked and then failed.
  void recall_working();
  void recall_failure();
  // Before judge(). `most_vanished`: of the source's parts, as in a reset of the BMC.
  void note_presence(const Part& part, bool most_vanished);
  // All but supplies and temperatures, which are judged once the whole sample is known.
  void judge(const Part& part, Cooling& cooling, DriveRules& drives, Round& round);
  // nullptr: it is no temperature sensor.
  HeatRules* heat();
  // It is not in the sample. Whether it is still worth remembering.
  bool miss(Round& round);
  void clear();

 private:
  Component component_;
  std::string name_;
  std::string serial_;
  bool ignored_;
  bool fixed_{false};   // it is hardware that does not come and go
  bool worked_{false};  // it has said that it is in order
  bool vanished_with_most_{false};
  Need need_{Need::unknown};
  unsigned absences_{0};
  unsigned readings_{0};
  unsigned misses_{0};
  std::variant<std::monostate, FanRules, std::unique_ptr<HeatRules>, ErrorRules, LinkRules,
               ServiceRules>
      rules_{};
  ChangeRules change_{};
};

}  // namespace wardom::core::judging
