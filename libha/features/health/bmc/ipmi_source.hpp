// The source "ipmi".
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "libha/adapters/power/ipmi/bmc_session.hpp"
#include "libha/features/health/bmc/ipmi_log.hpp"
#include "libha/features/health/bmc/ipmi_sensors.hpp"
#include "libha/features/health/bmc/own_bmc.hpp"
#include "libha/features/health/bmc/sources.hpp"

namespace wardom::health_bmc {

class IpmiSource final : public port::HealthSource {
 public:
  explicit IpmiSource(SourceOptions options);
  std::string name() const override { return "ipmi"; }
  core::Sample read(Duration timeout) override;

 private:
  Result<void> read_over_lan(OwnBmc& bmc, Duration timeout, core::Sample& sample);
  Result<void> read_all(IpmiLink& link, core::Sample& sample);

  const SourceOptions options_;
  const Result<void> initialised_;
  std::optional<OwnBmc> lan_;
  CipherChoice cipher_;
  IpmiSensors sensors_;
  IpmiLog log_;
};

}  // namespace wardom::health_bmc
