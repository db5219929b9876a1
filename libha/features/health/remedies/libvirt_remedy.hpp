// Restarts a libvirtd that has been silent for a while (docs/internals/decisions/0057).
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>

#include "libha/base/proc/abort_start.hpp"
#include "libha/config/config.hpp"
#include "libha/features/health/remedies/libvirt_unit.hpp"
#include "libha/features/health/remedies/remedy.hpp"
#include "libha/features/health/remedies/restart_policy.hpp"

namespace wardom::health {

// Where this host has what the remedy looks at.
struct LibvirtPlaces {
  std::string systemctl{"systemctl"};
  std::filesystem::path status_dir{proc::kLibvirtPidDir};
  std::string proc{"/proc"};
  Duration stuck_after{std::chrono::seconds{1}};  // of a thread in the kernel
};

class LibvirtRemedy final : public Remedy {
 public:
  LibvirtRemedy(const Config::Health& policy, std::filesystem::path restarts_file,
                LibvirtPlaces places = {});
  void step(RemedyContext& context) override;

 private:
  std::optional<Trouble> restart_if_allowed(RemedyContext& context, const LibvirtUnit& unit,
                                            Duration silent_for);
  // Each completes "is not restarted while", or is empty.
  std::string hang_behind(const LibvirtUnit& unit) const;
  std::string job_in_progress() const;

  core::HealthMode mode_;
  Duration restart_after_;
  std::filesystem::path restarts_file_;
  LibvirtPlaces places_;
  SilenceTimer silence_;
  std::optional<Instant> last_heard_;
  std::optional<Trouble> failed_;  // the last restart, during this silence
};

}  // namespace wardom::health
