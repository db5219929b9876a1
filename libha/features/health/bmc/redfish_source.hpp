// The source "redfish".
#pragma once

#include <filesystem>
#include <memory>
#include <stop_token>
#include <string>

#include "libha/adapters/power/redfish/session.hpp"
#include "libha/features/health/bmc/own_bmc.hpp"
#include "libha/features/health/bmc/redfish_log.hpp"
#include "libha/features/health/bmc/redfish_resources.hpp"
#include "libha/features/health/bmc/sources.hpp"

namespace wardom::health_bmc {

class RedfishSource final : public port::HealthSource {
 public:
  RedfishSource(const BmcConfig& config, const SourceOptions& options);
  std::string name() const override { return "redfish"; }
  core::Sample read(Duration timeout) override;
  [[nodiscard]] bool has_unread_parts() const override { return !resources_.is_complete(); }

 private:
  Result<void> log_in(Duration timeout);
  void store_ticket() const;
  bool is_crowded(Clock::time_point deadline);
  Result<void> walk(Clock::time_point began, Duration timeout, core::Sample& sample);

  OwnBmc bmc_;
  const std::stop_token stop_;
  // Holds the open session, for the next process to close if this one is killed.
  const std::filesystem::path ticket_file_;
  std::string abandoned_;  // the ticket that the last process has left
  redfish::Shutdown shutdown_;
  // Between reads only if it could not be closed: then it is used again, and no second is opened.
  std::unique_ptr<redfish::Session> session_;
  Resources resources_;
  RedfishLogs logs_;
  std::string summary_;
};

}  // namespace wardom::health_bmc
