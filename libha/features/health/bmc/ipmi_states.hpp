// What the states of IPMI's sensors mean for health (IPMI 2.0, tables 42-2 and 42-3). A reading
// shows them as bits, an entry of the event log as one bit's offset. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libha/core/health/sample.hpp"

namespace wardom::health_bmc {

struct SensorKind {
  std::uint8_t type{0};
  std::uint8_t reading_type{0};  // the event/reading type code
};

struct StateMeaning {
  core::Component component{core::Component::host};
  core::Condition condition{core::Condition::ok};  // of a part that is in this state
  core::FaultKind fault{core::FaultKind::other};   // of the event that enters it
  std::string text{};
};

// nullopt: sensors of this type say nothing about health.
std::optional<core::Component> component_of_sensor(std::uint8_t type);
// nullopt: the state is no fault. For a threshold sensor, `offset` is that of its event.
std::optional<StateMeaning> meaning_of_state(SensorKind kind, unsigned offset,
                                             std::string_view sensor_name);

}  // namespace wardom::health_bmc
