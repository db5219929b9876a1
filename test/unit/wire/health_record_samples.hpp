// A health record and a ruling in which no field has its default.
#pragma once

#include <chrono>

#include "libha/core/model/health_records.hpp"

namespace wardom::samples {

inline core::HealthRecord health_record() {
  using core::HealthState;
  GuestId shedding;
  shedding.bytes[0] = 9;
  return {core::HealthMode::act,
          true,
          HealthState::evacuating,
          {{core::Component::fan, HealthState::evacuating, true, false, true, 77, "fan 2 stands"},
           {core::Component::temperature, HealthState::quarantined, false, true, false, 78, ""}},
          WallTime{1'700'000'000'001},
          {4, 3, std::chrono::minutes{90}},
          {core::EvacuationPhase::away, WallTime{1'700'000'000'002}, shedding, 2}};
}

inline core::HealthRuling health_ruling() {
  using core::HealthState;
  return {true,
          HostId{7},
          core::HealthPause::split,
          {{HostId{2}, HealthState::evacuating, HealthState::quarantined,
            core::HealthBrake::no_room, core::Component::fan, true, false, 0b1, 0b100},
           {HostId{2000}, HealthState::watch, HealthState::quarantined, core::HealthBrake::shared,
            core::Component::power, false, true, 0b10, 0b1000}}};
}

}  // namespace wardom::samples
