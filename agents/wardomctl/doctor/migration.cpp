// The encryption of migrations. wardomd watches the certificates, so the findings are its problems.
#include "agents/wardomctl/doctor/checks.hpp"

namespace wardom::doctor {

CheckResult judge_migration(const Setup& setup, const DaemonView& daemon) {
  if (!setup.config.migration) return skipped("wardom.toml has no [migration]");
  if (!daemon.answers()) return skipped("needs wardomd");
  if (!daemon.encrypts_migrations) return {"migrations are not encrypted"};
  return {"migrations are encrypted; valid certificates on " +
          counted(daemon.hosts_with_certificates, "host")};
}

}  // namespace wardom::doctor
