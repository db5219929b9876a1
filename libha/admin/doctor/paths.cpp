// guests.shared_paths, as this host has them.
#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {
namespace {

void judge_mount(const SharedPath& one, CheckResult& result) {
  const auto& mount = one.facts.mount;
  if (one.path.starts_with("/dev/")) return;
  if (mount.point == "/" && !one.exported)
    result.warn(one.path, "is on this host's root file system, which other hosts cannot see",
                "mount the shared storage there; this is fine if only folders below it are mounts");
  else if (mount.has_option("ro"))
    result.warn(one.path, "is mounted read-only", "mount it read-write if guests write there");
  if (mount.has_option("soft") || mount.has_option("softerr"))
    result.warn(one.path, "is a soft mount: a pause of its server gives guests I/O errors",
                "mount it with `hard`");
  if (mount.lock_keeper() == "nfs3")
    result.warn(one.path, "is on NFSv3, which keeps a dead host's locks until that host returns",
                "mount it with `vers=4.2`, or with `nolock`");
}

}  // namespace

CheckResult judge_paths(const std::vector<SharedPath>& paths) {
  if (paths.empty()) return skipped("wardom.toml has no guests.shared_paths");
  CheckResult result{counted(paths.size(), "shared path") + " present and answering"};
  for (const auto& one : paths) {
    switch (one.facts.presence) {
      case needs::Presence::present:
        judge_mount(one, result);
        break;
      case needs::Presence::absent:
        result.fail(
            one.path, "does not exist",
            std::string(one.path.starts_with("/dev/")
                            ? "attach all its disks and run `pvscan --cache -aay`, with "
                              "event_activation = 1 "
                              "in lvm.conf; if one is lost, `lvchange -ay` a volume on the others"
                            : "mount it") +
                ", or correct guests.shared_paths in wardom.toml");
        break;
      case needs::Presence::no_answer:
        result.fail(one.path, "its file system, " + one.facts.mount.source + ", hangs or fails",
                    "check its server and this host's path to it; `dmesg` may say more");
        break;
      case needs::Presence::unknown:
        result.warn(one.path, "may not be looked at", "run this command as root");
        break;
    }
  }
  return result;
}

}  // namespace wardom::doctor
