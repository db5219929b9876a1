// A BMC's system event log (SEL), each entry once.
//
// The position is stored, so that what is logged while the host is down counts as new: that is
// where the cause of a crash stands.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/bmc/ipmi_link.hpp"
#include "libha/features/health/bmc/ipmi_sensors.hpp"

namespace wardom::health_bmc {

class IpmiLog {
 public:
  struct Position {
    IpmiBytes last{};  // the entry that was read last; empty: the log was empty
    std::uint32_t entries{0};
    std::uint32_t erased_at{0};
  };

  explicit IpmiLog(std::filesystem::path position_file);
  // What cannot be read now is read the next time.
  void read(IpmiLink& link, const IpmiSensors& sensors, core::Sample& sample);

 private:
  void move_to(Position position);

  const std::filesystem::path position_file_;
  std::optional<Position> position_;  // nullopt: the log was never read
};

}  // namespace wardom::health_bmc
