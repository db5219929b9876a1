// Live migration beside the core: certificates, the checks before a migration and in the
// background, and the handlers that take, follow and record one.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <memory>
#include <vector>

#include "agents/wardomd/feature.hpp"
#include "libha/features/guests/needs/site.hpp"
#include "libha/features/migration/domain_trust.hpp"
#include "libha/features/migration/migration_audit.hpp"
#include "libha/features/migration/migration_check.hpp"
#include "libha/features/migration/migration_tls.hpp"
#include "libha/features/migration/migrations.hpp"
#include "libha/features/migration/preflight/migration_conditions.hpp"

namespace wardom::daemon {

class MigrationFeature final : public Feature {
 public:
  MigrationFeature(const Context& context, const needs::Site& site);

  MigrationTls& tls() { return tls_; }
  Migrations& migrations() { return *migrations_; }

  void subscribe(runtime::LoopEvents& events) override;
  void open(CommandHandlers& handlers) override;
  void before_turn(const std::vector<runtime::Arrival>& arrivals) override;
  void after_turn() override;
  void every_second() override;
  void add_to(StatusContext& status) override;

 private:
  MigrationTls::Hands tls_hands();

  MigrationConditionsWatch conditions_{context_.self.mgmt, context_.self.storage};
  MigrationTls tls_{context_.config, context_.self, context_.state_dir(), tls_hands()};
  DomainTrust trust_{context_.self.name, tls_hands(), context_.is_input<core::MigrationTrust>()};
  MigrationCheck check_;
  MigrationAudit audit_;
  std::unique_ptr<Migrations> migrations_;
  // The last: their work uses what is above.
  boost::asio::thread_pool reads_conditions_{1};
  boost::asio::thread_pool keeps_certificates_{1};
};

}  // namespace wardom::daemon
