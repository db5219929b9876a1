// A BMC's sensors, by the records of its sensor data repository (SDR).
//
// By libfreeipmi, not by libipmimonitoring on top of it: that one tells no thresholds, and opens a
// session of its own for each call.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/health/sample.hpp"
#include "libha/features/health/bmc/ipmi_link.hpp"
#include "libha/features/health/bmc/ipmi_states.hpp"

namespace wardom::health_bmc {

struct IpmiSensor {
  IpmiBytes record;
  std::uint8_t shared_offset{0};  // among the sensors that share the record
  std::uint8_t owner{0};          // as an event's generator names it
  std::uint8_t number{0};
  std::uint8_t entity{0};
  std::uint8_t instance{0};
  SensorKind kind{};
  std::string name{};
  const core::Metric* metric{nullptr};  // nullptr: it measures nothing that matters
  bool fahrenheit{false};
  core::Limits limits{};
};

class IpmiSensors {
 public:
  // Adds their parts. The records are kept, and read again when the BMC or its repository changes.
  Result<void> read(IpmiLink& link, core::Sample& sample);
  // Empty: the repository does not have it.
  std::string name_of(std::uint8_t owner, std::uint8_t number, std::uint8_t type) const;

 private:
  Result<void> refresh(IpmiLink& link);

  std::vector<IpmiSensor> sensors_;
  IpmiBytes version_;  // of the BMC and its repository, when sensors_ was read
  Clock::time_point expires_;
};

}  // namespace wardom::health_bmc
