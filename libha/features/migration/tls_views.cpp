#include "libha/features/migration/tls_views.hpp"

#include <map>

#include "libha/base/text/join.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/features/host_reports.hpp"
#include "libha/features/migration/tls/validity.hpp"

namespace wardom::daemon {
namespace {

constexpr std::int64_t kExpiryWarningSeconds = 30 * 24 * 3600;

bool migrates(const Sight& sight) { return sight.tls != nullptr && sight.config.migration; }

// nullptr: not known.
const wire::TlsCertificates* certificates_of(const Sight& sight, HostId host) {
  const auto* tls = &sight.tls->own;
  if (host != sight.self.id) {
    const auto* report =
        sight.reports == nullptr
            ? nullptr
            : sight.reports->report_of(sight.loop.member(), host, sight.loop.now().at);
    if (report == nullptr) return nullptr;
    tls = &report->tls;
  }
  return tls->certificates ? &*tls->certificates : nullptr;
}

core::Problem certificate_problem(const Sight& sight, core::ProblemId id, std::vector<HostId> hosts,
                                  core::Argument detail = {"why", ""}) {
  const bool by_setup = wire::requires_tls(sight.tls->own.epoch);
  return {
      id,
      {std::move(hosts)},
      {std::move(detail), {"wardom_ca", core::Flag{by_setup}}, {"own_ca", core::Flag{!by_setup}}}};
}

core::Problem unusable(const Sight& sight, std::vector<HostId> hosts, const std::string& why) {
  return certificate_problem(sight, "certificates-unusable"_problem, std::move(hosts),
                             {"why", why});
}

core::Problem of_another_ca(const Sight& sight, std::vector<HostId> hosts) {
  return certificate_problem(sight, "certificates-unusable/other-ca"_problem, std::move(hosts));
}

core::Problem in_clear_note(const Sight& sight) {
  return {sight.loop.member().level() < kSecondLevel ? "migration-in-clear/first-level"_problem
                                                     : "migration-in-clear"_problem};
}

}  // namespace

std::int64_t seconds_now(const Sight& sight) { return sight.loop.now().wall.ms / 1000; }

std::optional<wire::ShownProblem> tls_obstacle(const Sight& sight, HostId target) {
  if (!migrates(sight)) return std::nullopt;
  const Names names(sight);
  if (!sight.tls->required()) {
    // With a ring it is about to be known, and the migration waits for that.
    if (sight.tls->known || sight.loop.member().evidence().ring_up()) return std::nullopt;
    return names.show({"migration-encryption-unknown"_problem, core::about(sight.self.id)});
  }
  const auto* own = certificates_of(sight, sight.self.id);
  const auto* other = certificates_of(sight, target);
  for (const auto& [host, found] : {std::pair{sight.self.id, own}, std::pair{target, other}}) {
    const auto why = found == nullptr ? "" : tls::why_unusable(*found, seconds_now(sight));
    if (!why.empty()) return names.show(unusable(sight, {host}, why));
  }
  if (own != nullptr && other != nullptr && !tls::trust_each_other(*own, *other))
    return names.show(of_another_ca(sight, {target}));
  return std::nullopt;
}

void add_tls_problems(const Sight& sight, std::vector<core::Problem>& list) {
  if (!migrates(sight)) return;
  if (!sight.tls->store_error.empty())
    list.push_back({"host-disk-full/encryption"_problem,
                    core::about(sight.self.id),
                    {{"error", sight.tls->store_error}}});
  if (!sight.tls->required()) return list.push_back(in_clear_note(sight));
  const auto now = seconds_now(sight);
  const auto* own = certificates_of(sight, sight.self.id);
  std::map<std::string, std::vector<HostId>> faulty;
  std::map<std::int64_t, std::vector<HostId>> expiring;
  std::vector<HostId> strangers;
  for (const auto* host : sight.config.members(sight.self.domain)) {
    const auto* found = certificates_of(sight, host->id);
    if (found == nullptr) continue;
    if (const auto why = tls::why_unusable(*found, now); !why.empty()) {
      faulty[why].push_back(host->id);
      continue;
    }
    if (found->not_after - now <= kExpiryWarningSeconds)
      expiring[found->not_after].push_back(host->id);
    if (own != nullptr && own->fault.empty() && !tls::trust_each_other(*own, *found))
      strangers.push_back(host->id);
  }
  for (const auto& [why, hosts] : faulty) list.push_back(unusable(sight, hosts, why));
  for (const auto& [time, hosts] : expiring)
    list.push_back(certificate_problem(sight, "certificates-expire"_problem, hosts,
                                       {"time", tls::time_text(time)}));
  if (!strangers.empty()) list.push_back(of_another_ca(sight, strangers));
}

std::optional<api::MigrationTls> tls_status(const Sight& sight) {
  if (!migrates(sight)) return std::nullopt;
  api::MigrationTls shown{.required = sight.tls->required(),
                          .by_setup = wire::requires_tls(sight.tls->own.epoch)};
  for (const auto* host : sight.config.members(sight.self.domain)) {
    const auto* found = certificates_of(sight, host->id);
    if (found == nullptr) continue;
    auto& listed = shown.hosts.emplace_back(api::HostCertificates{host->name});
    if (auto why = tls::why_unusable(*found, seconds_now(sight)); !why.empty())
      listed.fault = std::move(why);
    if (!found->fault.empty()) continue;
    listed.expires_ms = found->not_after * 1000;
    listed.issued_ms = found->not_before * 1000;
  }
  return shown;
}

}  // namespace wardom::daemon
