#include "libha/features/health/bmc/ipmi_states.hpp"

#include <freeipmi/freeipmi.h>

#include <array>

#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

using core::Component;
using core::Condition;
using core::FaultKind;

struct StateRow {
  std::uint8_t code;  // the sensor's type, or a generic reading type
  unsigned offset;
  Condition condition;
  FaultKind fault{FaultKind::other};
};

constexpr auto kSpecificStates = std::to_array<StateRow>({
    {IPMI_SENSOR_TYPE_PROCESSOR, 0, Condition::failed, FaultKind::fatal_error},  // IERR
    {IPMI_SENSOR_TYPE_PROCESSOR, 1, Condition::failed, FaultKind::thermal_trip},
    {IPMI_SENSOR_TYPE_PROCESSOR, 2, Condition::warning},  // self-test failure
    {IPMI_SENSOR_TYPE_PROCESSOR, 5, Condition::warning},  // configuration error
    {IPMI_SENSOR_TYPE_PROCESSOR, 6, Condition::failed, FaultKind::uncorrected_error},
    {IPMI_SENSOR_TYPE_PROCESSOR, 10, Condition::warning},  // throttled
    {IPMI_SENSOR_TYPE_PROCESSOR, 11, Condition::failed, FaultKind::fatal_error},
    {IPMI_SENSOR_TYPE_PROCESSOR, 12, Condition::ok, FaultKind::corrected_error},
    {IPMI_SENSOR_TYPE_POWER_SUPPLY, 1, Condition::failed},
    {IPMI_SENSOR_TYPE_POWER_SUPPLY, 2, Condition::predicts_failure},
    {IPMI_SENSOR_TYPE_POWER_SUPPLY, 3, Condition::no_feed},
    {IPMI_SENSOR_TYPE_POWER_SUPPLY, 4, Condition::no_feed},
    {IPMI_SENSOR_TYPE_POWER_SUPPLY, 5, Condition::warning},  // input out of range
    {IPMI_SENSOR_TYPE_POWER_SUPPLY, 6, Condition::warning},  // configuration error
    {IPMI_SENSOR_TYPE_POWER_UNIT, 6, Condition::failed},
    {IPMI_SENSOR_TYPE_POWER_UNIT, 7, Condition::predicts_failure},
    {IPMI_SENSOR_TYPE_MEMORY, 0, Condition::ok, FaultKind::corrected_error},
    {IPMI_SENSOR_TYPE_MEMORY, 1, Condition::failed, FaultKind::uncorrected_error},
    {IPMI_SENSOR_TYPE_MEMORY, 2, Condition::failed, FaultKind::uncorrected_error},  // parity
    {IPMI_SENSOR_TYPE_MEMORY, 3, Condition::failed, FaultKind::uncorrected_error},  // scrub
    {IPMI_SENSOR_TYPE_MEMORY, 5, Condition::warning, FaultKind::error_limit},
    {IPMI_SENSOR_TYPE_MEMORY, 7, Condition::warning},  // configuration error
    {IPMI_SENSOR_TYPE_MEMORY, 9, Condition::warning},  // throttled
    {IPMI_SENSOR_TYPE_MEMORY, 10, Condition::failed, FaultKind::thermal_trip},
    {IPMI_SENSOR_TYPE_DRIVE_SLOT, 1, Condition::failed},
    {IPMI_SENSOR_TYPE_DRIVE_SLOT, 2, Condition::predicts_failure},
    {IPMI_SENSOR_TYPE_DRIVE_SLOT, 5, Condition::warning},  // in a critical array
    {IPMI_SENSOR_TYPE_DRIVE_SLOT, 6, Condition::failed},   // in a failed array
    {IPMI_SENSOR_TYPE_DRIVE_SLOT, 8, Condition::warning},  // rebuild aborted
    {IPMI_SENSOR_TYPE_EVENT_LOGGING_DISABLED, 0, Condition::ok, FaultKind::error_limit},
    {IPMI_SENSOR_TYPE_EVENT_LOGGING_DISABLED, 4, Condition::warning, FaultKind::log_full},
    {IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT, 4, Condition::ok, FaultKind::uncorrected_error},  // PERR
    {IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT, 5, Condition::ok, FaultKind::fatal_error},        // SERR
    {IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT, 7, Condition::ok, FaultKind::corrected_error},
    {IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT, 8, Condition::ok, FaultKind::uncorrected_error},
    {IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT, 9, Condition::ok, FaultKind::fatal_error},  // NMI
    {IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT, 10, Condition::ok, FaultKind::fatal_error},
    {IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT, 11, Condition::warning},  // bus degraded
    {IPMI_SENSOR_TYPE_CHIP_SET, 1, Condition::failed, FaultKind::thermal_trip},
    {IPMI_SENSOR_TYPE_BATTERY, 0, Condition::warning},
    {IPMI_SENSOR_TYPE_BATTERY, 1, Condition::warning},
});

constexpr std::uint8_t kThresholdStates = IPMI_EVENT_READING_TYPE_CODE_THRESHOLD;
constexpr std::uint8_t kSeverityStates = IPMI_EVENT_READING_TYPE_CODE_TRANSITION_SEVERITY;
constexpr std::uint8_t kRedundancyStates = IPMI_EVENT_READING_TYPE_CODE_REDUNDANCY;
constexpr unsigned kFirstUpperOffset = 6;

constexpr auto kGenericStates = std::to_array<StateRow>({
    {kThresholdStates, 0, Condition::warning},  // below the lower thresholds
    {kThresholdStates, 2, Condition::failed},
    {kThresholdStates, 4, Condition::failed},
    {kThresholdStates, 7, Condition::warning},  // above the upper ones
    {kThresholdStates, 9, Condition::failed},
    {kThresholdStates, 11, Condition::failed},
    {IPMI_EVENT_READING_TYPE_CODE_STATE, 1, Condition::warning},
    {IPMI_EVENT_READING_TYPE_CODE_PREDICTIVE_FAILURE, 1, Condition::predicts_failure},
    {IPMI_EVENT_READING_TYPE_CODE_LIMIT, 1, Condition::warning},
    {kSeverityStates, 1, Condition::warning},
    {kSeverityStates, 2, Condition::failed},
    {kSeverityStates, 3, Condition::failed},
    {kSeverityStates, 4, Condition::warning},
    {kSeverityStates, 5, Condition::failed},
    {kSeverityStates, 6, Condition::failed},
    {IPMI_EVENT_READING_TYPE_CODE_TRANSITION_AVAILABILITY, 4, Condition::warning},  // off line
    {IPMI_EVENT_READING_TYPE_CODE_TRANSITION_AVAILABILITY, 6, Condition::warning},  // degraded
    {kRedundancyStates, 1, Condition::warning},  // lost: also by design, with one supply
    {kRedundancyStates, 2, Condition::warning},
    {kRedundancyStates, 3, Condition::warning},
    {kRedundancyStates, 4, Condition::warning},
    {kRedundancyStates, 5, Condition::failed},  // insufficient resources
    {kRedundancyStates, 6, Condition::warning},
    {kRedundancyStates, 7, Condition::warning},
});

std::string state_text(SensorKind kind, unsigned offset) {
  std::array<char, 256> text{};
  const auto room = static_cast<unsigned>(text.size() - 1);
  if (kind.reading_type == IPMI_EVENT_READING_TYPE_CODE_SENSOR_SPECIFIC) {
    ipmi_get_sensor_type_message_short(kind.type, offset, text.data(), room);
  } else {
    ipmi_get_generic_event_message_short(kind.reading_type, offset, text.data(), room);
  }
  return text.data();
}

}  // namespace

std::optional<Component> component_of_sensor(std::uint8_t type) {
  switch (type) {
    case IPMI_SENSOR_TYPE_TEMPERATURE:
      return Component::temperature;
    case IPMI_SENSOR_TYPE_VOLTAGE:
    case IPMI_SENSOR_TYPE_BATTERY:
      return Component::voltage;
    case IPMI_SENSOR_TYPE_FAN:
    case IPMI_SENSOR_TYPE_COOLING_DEVICE:
      return Component::fan;
    case IPMI_SENSOR_TYPE_PROCESSOR:
    case IPMI_SENSOR_TYPE_CHIP_SET:
      return Component::cpu;
    case IPMI_SENSOR_TYPE_POWER_SUPPLY:
    case IPMI_SENSOR_TYPE_POWER_UNIT:
      return Component::power;
    case IPMI_SENSOR_TYPE_MEMORY:
      return Component::memory;
    case IPMI_SENSOR_TYPE_DRIVE_SLOT:
      return Component::disk;
    case IPMI_SENSOR_TYPE_CRITICAL_INTERRUPT:
      return Component::pcie;
    case IPMI_SENSOR_TYPE_EVENT_LOGGING_DISABLED:
      return Component::bmc;
    default:
      return std::nullopt;
  }
}

std::optional<StateMeaning> meaning_of_state(SensorKind kind, unsigned offset,
                                             std::string_view sensor_name) {
  auto component = component_of_sensor(kind.type);
  if (!component) return std::nullopt;
  const bool specific = kind.reading_type == IPMI_EVENT_READING_TYPE_CODE_SENSOR_SPECIFIC;
  const auto find = [&](const auto& rows, std::uint8_t code) -> std::optional<StateRow> {
    for (const auto& row : rows)
      if (row.code == code && row.offset == offset) return row;
    return std::nullopt;
  };
  auto row = specific ? find(kSpecificStates, kind.type) : find(kGenericStates, kind.reading_type);
  if (!row) return std::nullopt;
  // Only the name tells whether "asserted" is good or bad.
  if (kind.reading_type == IPMI_EVENT_READING_TYPE_CODE_STATE &&
      !mentions(sensor_name, {"fail", "fault", "err"}))
    return std::nullopt;
  if (kind.reading_type == kThresholdStates) {
    const bool upper = offset >= kFirstUpperOffset;
    if (upper && component == Component::fan) return std::nullopt;
    if (!upper && component == Component::temperature) row->condition = Condition::warning;
  }
  if (row->fault == FaultKind::error_limit) component = Component::memory;
  return StateMeaning{*component, row->condition, row->fault, state_text(kind, offset)};
}

}  // namespace wardom::health_bmc
