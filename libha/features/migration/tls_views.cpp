#include "libha/features/migration/tls_views.hpp"

#include <boost/json.hpp>
#include <map>

#include "libha/core/base/second_level.hpp"
#include "libha/features/migration/tls/validity.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/status/wording.hpp"

namespace wardom::daemon {
namespace {

constexpr std::int64_t kExpiryWarningSeconds = 30 * 24 * 3600;

bool migrates(const Sight& sight) { return sight.tls != nullptr && sight.config.migration; }

// nullptr: not known.
const wire::TlsCertificates* certificates_of(const Sight& sight, HostId host) {
  const auto* tls = &sight.tls->own;
  if (host != sight.self.id) {
    const auto* report =
        sight.overview == nullptr
            ? nullptr
            : sight.overview->report_of(sight.loop.member(), host, sight.loop.now().at);
    if (report == nullptr) return nullptr;
    tls = &report->tls;
  }
  return tls->certificates ? &*tls->certificates : nullptr;
}

const char* certificate_remedy(const Sight& sight) {
  return wire::requires_tls(sight.tls->own.epoch)
             ? "run `wardomctl migration tls-setup`, which makes new certificates for all hosts"
             : "install valid certificates of one CA, or run `wardomctl migration tls-setup`";
}

core::Problem unusable(const Sight& sight, const std::string& host, const std::string& why) {
  return {"the migration certificates of " + host + " cannot be used: " + why, host,
          certificate_remedy(sight), false, core::Scope::viewpoint};
}

core::Problem of_another_ca(const Sight& sight, const std::string& hosts) {
  return {"the migration certificates of " + hosts + " are of another CA than those of " +
              sight.self.name,
          hosts, certificate_remedy(sight), false, core::Scope::viewpoint};
}

core::Problem in_clear_note(const Sight& sight) {
  return {"guests' memory travels in clear when they migrate", "live migration",
          sight.loop.member().level() < kSecondLevel
              ? "once all hosts run this release, run `wardomctl migration tls-setup`; or install "
                "certificates of your own and set `tls = true` in [migration]"
              : "run `wardomctl migration tls-setup` to encrypt it",
          true, core::Scope::viewpoint};
}

}  // namespace

std::int64_t seconds_now(const Sight& sight) { return sight.loop.now().wall.ms / 1000; }

std::optional<core::Problem> tls_obstacle(const Sight& sight, HostId target) {
  if (!migrates(sight)) return std::nullopt;
  if (!sight.tls->required()) {
    // With a ring it is about to be known, and the migration waits for that.
    if (sight.tls->known || sight.loop.member().evidence().ring_up()) return std::nullopt;
    return core::Problem{
        sight.self.name + " has no corosync ring, and cannot learn whether encryption is required",
        sight.self.name, "start corosync there"};
  }
  const Names names(sight.config, sight.loop.member());
  const auto* own = certificates_of(sight, sight.self.id);
  const auto* other = certificates_of(sight, target);
  for (const auto& [host, found] : {std::pair{sight.self.id, own}, std::pair{target, other}}) {
    const auto why = found == nullptr ? "" : tls::why_unusable(*found, seconds_now(sight));
    if (!why.empty()) return unusable(sight, names.host_text(host), why);
  }
  if (own != nullptr && other != nullptr && !tls::trust_each_other(*own, *other))
    return of_another_ca(sight, names.host_text(target));
  return std::nullopt;
}

void add_tls_problems(const Sight& sight, std::vector<core::Problem>& list) {
  if (!migrates(sight)) return;
  if (!sight.tls->store_error.empty())
    list.push_back({"cannot record whether migrations are encrypted: " + sight.tls->store_error,
                    sight.self.name, "make room on that disk"});
  if (!sight.tls->required()) return list.push_back(in_clear_note(sight));
  const auto now = seconds_now(sight);
  const auto* own = certificates_of(sight, sight.self.id);
  std::map<std::string, std::vector<std::string>> faulty;
  std::map<std::int64_t, std::vector<std::string>> expiring;
  std::vector<std::string> strangers;
  for (const auto* host : sight.config.members(sight.self.domain)) {
    const auto* found = certificates_of(sight, host->id);
    if (found == nullptr) continue;
    if (const auto why = tls::why_unusable(*found, now); !why.empty()) {
      faulty[why].push_back(host->name);
      continue;
    }
    if (found->not_after - now <= kExpiryWarningSeconds)
      expiring[found->not_after].push_back(host->name);
    if (own != nullptr && own->fault.empty() && !tls::trust_each_other(*own, *found))
      strangers.push_back(host->name);
  }
  for (const auto& [why, hosts] : faulty) list.push_back(unusable(sight, some_names(hosts), why));
  for (const auto& [time, hosts] : expiring)
    list.push_back({"the migration certificates expire at " + tls::time_text(time) +
                        "; no guest can be migrated after that",
                    some_names(hosts), certificate_remedy(sight), false, core::Scope::viewpoint});
  if (!strangers.empty()) list.push_back(of_another_ca(sight, some_names(strangers)));
}

boost::json::value tls_status(const Sight& sight) {
  if (!migrates(sight)) return nullptr;
  boost::json::array hosts;
  for (const auto* host : sight.config.members(sight.self.domain)) {
    const auto* found = certificates_of(sight, host->id);
    if (found == nullptr) continue;
    const auto why = tls::why_unusable(*found, seconds_now(sight));
    const boost::json::value none;
    hosts.push_back(boost::json::object{
        {"name", host->name},
        {"expires_ms", found->fault.empty() ? boost::json::value(found->not_after * 1000) : none},
        {"fault", why.empty() ? none : boost::json::value(why)}});
  }
  return boost::json::object{{"required", sight.tls->required()}, {"hosts", std::move(hosts)}};
}

}  // namespace wardom::daemon
