// Tells the core this host's CA, and has QEMU trust those of the other domains' hosts that a
// migration waits for (tls/other_domains.hpp). On the loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "libha/features/migration/migration_tls.hpp"

namespace wardom::daemon {

class DomainTrust {
 public:
  using Tell = std::function<void(core::MigrationTrust)>;

  // `hands`: the same as MigrationTls has, so that no two write the files at once.
  DomainTrust(std::string host, MigrationTls::Hands hands, Tell tell)
      : host_(std::move(host)), hands_(std::move(hands)), tell_(std::move(tell)) {}

  void after_turn(const core::Member& member, const TlsState& state, core::Now now);

 private:
  void take(const Result<core::MigrationTrust>& found);

  const std::string host_;
  MigrationTls::Hands hands_;
  Tell tell_;
  std::set<std::string> kept_;
  Instant wanted_at_;
  Instant next_refresh_;
  bool refreshing_{false};
  std::optional<core::MigrationTrust> told_;
  std::string error_;
};

}  // namespace wardom::daemon
