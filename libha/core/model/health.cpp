#include "libha/core/model/health.hpp"

namespace wardom::core {

const char* to_text(HealthMode mode) {
  switch (mode) {
    case HealthMode::off:
      return "off";
    case HealthMode::advise:
      return "advise";
    case HealthMode::act:
      return "act";
  }
  return "?";
}

const char* to_text(HealthState state) {
  switch (state) {
    case HealthState::unknown:
      return "unknown";
    case HealthState::healthy:
      return "healthy";
    case HealthState::watch:
      return "watch";
    case HealthState::quarantined:
      return "quarantined";
    case HealthState::evacuating:
      return "evacuating";
  }
  return "?";
}

const char* to_text(Component component) {
  switch (component) {
    case Component::power:
      return "power";
    case Component::fan:
      return "fan";
    case Component::temperature:
      return "temperature";
    case Component::voltage:
      return "voltage";
    case Component::memory:
      return "memory";
    case Component::pcie:
      return "pcie";
    case Component::cpu:
      return "cpu";
    case Component::disk:
      return "disk";
    case Component::filesystem:
      return "filesystem";
    case Component::network:
      return "network";
    case Component::storage:
      return "storage";
    case Component::load:
      return "load";
    case Component::service:
      return "service";
    case Component::bmc:
      return "bmc";
    case Component::host:
      return "host";
  }
  return "?";
}

const char* to_text(Basis basis) {
  switch (basis) {
    case Basis::fact:
      return "fact";
    case Basis::trend:
      return "trend";
    case Basis::model:
      return "model";
    case Basis::change:
      return "change";
    case Basis::correlation:
      return "correlation";
  }
  return "?";
}

}  // namespace wardom::core
