// The URI and the encryption of migrations. wardomd watches the certificates, so the findings about
// those are its problems.
#include <utility>

#include "libha/admin/doctor/checks.hpp"
#include "libha/features/migration/resource/uris.hpp"

namespace wardom::doctor {

CheckResult judge_migration(const Setup& setup, const DaemonView& daemon) {
  if (!setup.config.migration) return skipped("wardom.toml has no [migration]");
  if (auto fault = resource::configured_uri_fault(setup.config.migration->uri); !fault.empty())
    return failed("", std::move(fault), "correct it, and run `wardomctl config push`");
  if (!daemon.answers()) return skipped("needs wardomd");
  if (!daemon.encrypts_migrations) return {"migrations are not encrypted"};
  return {"migrations are encrypted; valid certificates on " +
          counted(daemon.hosts_with_certificates, "host")};
}

}  // namespace wardom::doctor
