// Has OpenStack Nova empty this host while it is `evacuating` (docs/internals/decisions/0057).
// Each round goes by what Nova says then, so a restart of wardom-health loses nothing.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/health/remedies/nova_api.hpp"
#include "libha/features/health/remedies/nova_evacuation.hpp"
#include "libha/features/health/remedies/remedy.hpp"

namespace wardom::health {

class NovaRemedy final : public Remedy {
 public:
  // `config` has [nova]. Every step must be given the same context.
  NovaRemedy(const Config& config, const HostConfig& host, std::filesystem::path attempts_file);
  void step(RemedyContext& context) override;

 private:
  enum class Aim {
    none,     // the service stays as it is
    advise,   // says what would be done
    empty,    // disables the service, and migrates
    restore,  // enables the service, if Wardom has disabled it
  };
  using Troubles = std::vector<Trouble>;

  Aim aim_now(const RemedyContext& context) const;
  Result<Troubles> round(RemedyContext& context, const Guidance& guidance);
  Result<void> set_service(RemedyContext& context, const Guidance& guidance, NovaService& service);
  Result<void> settle(RemedyContext& context, const std::vector<NovaInstance>& instances);
  Result<void> start(RemedyContext& context, const NovaInstance& instance);
  void end_in_failure(RemedyContext& context, const std::string& id, std::string why);
  bool follows_migrations() const;
  void store();

  Config::Nova settings_;
  std::string host_;  // in Nova
  core::HealthMode mode_;
  Duration interval_;
  EvacuationLimits limits_;
  std::filesystem::path attempts_file_;
  std::optional<NovaApi> api_;  // from the first step on
  AttemptsById attempts_;
  std::string stored_;  // what the file holds
  Aim aim_{Aim::none};
  Instant next_round_{};
  unsigned failures_{0};     // of rounds, in a row
  bool in_progress_{false};  // instances migrate, or wait for it
  std::optional<Trouble> not_stored_;
};

}  // namespace wardom::health
