#include "libha/features/guests/probes/need_problems.hpp"

#include <algorithm>
#include <map>

#include "libha/base/text/join.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/needs/inspection.hpp"

namespace wardom::daemon {
namespace {

constexpr std::chrono::seconds kNetworkLateWrites{30};

void add_of_guest(const core::GuestView& view, std::vector<core::Problem>& problems) {
  const auto& guest = view.entry;
  const auto subject = core::about_guest(guest.name);
  if (need::has_kind(guest.needs, need::kSuspended))
    problems.push_back({view.owner != kNoHost ? "recovery-suspended"_problem
                                              : "recovery-suspended/no-host"_problem,
                        subject,
                        {{"things", some_names(need::names(guest.needs, need::kUnsafe))}}});
  if (!guest.waived.empty())
    problems.push_back(
        {"guest-has-waivers"_problem, subject, {{"things", some_names(guest.waived)}}});
  if (const HostId host = core::disk_host(guest); host != kNoHost)
    problems.push_back({"guest-has-local-disks"_problem, subject, {{"disk_host", host}}});
  if (const auto accepted = need::names(guest.needs, need::kAccepted); !accepted.empty())
    problems.push_back({"guest-unchecked"_problem, subject, {{"things", some_names(accepted)}}});
}

// Empty: a fence by that store is a proof for the guest, or is not meant to be.
std::string why_not_fenceable(const GuestEntry& guest, const std::string& store) {
  if (store.empty() || !guest.storage_fence || !need::has_kind(guest.needs, need::kChecked))
    return {};
  if (guest.manager == Manager::pacemaker) return "Pacemaker manages it";
  if (const auto why = need::names(guest.needs, need::kUnfenceable); !why.empty())
    return why.front();
  const auto stores = need::names(guest.needs, need::kFenceable);
  // With that need, the check of the running guest is only to come.
  if (stores.empty())
    return need::has_kind(guest.needs, need::kCeph) ? "" : "no disk of it is known to be on Ceph";
  return stores == std::vector{store} ? "" : "it writes to another Ceph than the state volume's";
}

}  // namespace

std::vector<core::Problem> need_problems(const std::vector<core::GuestView>& guests,
                                         std::chrono::milliseconds late_writes,
                                         const std::string& fenced_store) {
  std::vector<core::Problem> problems;
  std::vector<std::string> on_nfs3;
  std::map<std::string, std::vector<std::string>> not_fenceable;  // by reason
  std::map<std::string, std::vector<std::string>> weak_users;
  std::vector<std::string> on_network;
  for (const auto& view : guests) {
    add_of_guest(view, problems);
    if (const auto why = why_not_fenceable(view.entry, fenced_store); !why.empty())
      not_fenceable[why].push_back(view.entry.name);
    for (const auto& user : need::names(view.entry.needs, need::kCephLock))
      weak_users[user].push_back(view.entry.name);
    if (std::ranges::contains(view.entry.needs, need::make(need::kImageLock, "nfs3")))
      on_nfs3.push_back(view.entry.name);
    if (need::has_kind(view.entry.needs, need::kFileSystem)) on_network.push_back(view.entry.name);
  }
  for (const auto& [why, names] : not_fenceable)
    problems.push_back({"guest-not-fenceable"_problem, core::about_guests(names), {{"why", why}}});
  for (const auto& [user, names] : weak_users)
    problems.push_back({"ceph-user-rights"_problem, core::about_guests(names), {{"user", user}}});
  // The restart does not come at all while the host stays dead.
  if (const auto remark = needs::image_lock_remark("nfs3"); !on_nfs3.empty())
    problems.push_back({"nfs-image-locks"_problem,
                        core::about_guests(on_nfs3),
                        {{"what", remark.why}, {"remedy", remark.fix}}});
  if (!on_network.empty() && late_writes.count() > 0 && late_writes < kNetworkLateWrites)
    problems.push_back({"late-writes-too-short"_problem,
                        core::about_guests(on_network),
                        {{"late_writes", Duration{late_writes}}}});
  return problems;
}

}  // namespace wardom::daemon
