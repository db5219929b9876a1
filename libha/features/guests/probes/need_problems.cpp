#include "libha/features/guests/probes/need_problems.hpp"

#include <map>

#include "libha/core/base/host_text.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/needs/inspection.hpp"

namespace wardom::daemon {
namespace {

constexpr std::chrono::seconds kNetworkLateWrites{30};

std::string some_of(const std::vector<std::string>& words) {
  constexpr std::size_t kMostNamed = 8;
  std::string text;
  for (std::size_t i = 0; i < words.size() && i < kMostNamed; ++i)
    text += (i == 0 ? "" : ", ") + words[i];
  if (words.size() > kMostNamed)
    text += " and " + std::to_string(words.size() - kMostNamed) + " more";
  return text;
}

void add_of_guest(const core::GuestView& view, std::vector<core::Problem>& problems) {
  const auto& guest = view.entry;
  const auto check = "`wardomctl guest check " + guest.name + "`";
  const auto protect = "`wardomctl guest protect " + guest.name;
  if (need::has_kind(guest.needs, need::kSuspended))
    problems.push_back(
        {"recovery is suspended: its changed definition names what is not shared: " +
             some_of(need::names(guest.needs, need::kUnsafe)),
         guest.name,
         view.owner != kNoHost
             ? check + " on its host says how to share it; or accept it there with " + protect +
                   " --waive NAME`"
             : "bring its host back; or take its XML from `wardomctl guest show`, correct it, "
               "define it on another host, and run " +
                   protect + "` there"});
  if (!guest.waived.empty())
    problems.push_back(
        {"may not start on another host, or with other data; waived: " + some_of(guest.waived),
         guest.name, check + " on its host says how to share it", true});
  if (const HostId host = core::disk_host(guest); host != kNoHost)
    problems.push_back({"cannot be restarted after its host's death: its disks are on " +
                            core::host_text(host) + " alone",
                        guest.name, check + " on its host says how to share them", true});
  if (const auto accepted = need::names(guest.needs, need::kAccepted); !accepted.empty())
    problems.push_back(
        {"was protected before this was checked, and other hosts may lack it: " + some_of(accepted),
         guest.name, check + " on its host, then " + protect + "` again", true});
}

}  // namespace

std::vector<core::Problem> need_problems(const std::vector<core::GuestView>& guests,
                                         std::chrono::milliseconds late_writes) {
  std::vector<core::Problem> problems;
  std::map<std::string, std::vector<std::string>> locked;
  std::vector<std::string> on_network;
  for (const auto& view : guests) {
    add_of_guest(view, problems);
    for (const auto& keeper : need::names(view.entry.needs, need::kImageLock))
      locked[keeper].push_back(view.entry.name);
    if (need::has_kind(view.entry.needs, need::kFileSystem)) on_network.push_back(view.entry.name);
  }
  // Under NFSv3 the restart does not come at all while the host stays dead.
  for (const auto& [keeper, names] : locked) {
    const auto remark = needs::image_lock_remark(keeper);
    problems.push_back({remark.why, some_of(names), remark.fix, keeper == "nfs4"});
  }
  if (!on_network.empty() && late_writes.count() > 0 && late_writes < kNetworkLateWrites)
    problems.push_back(
        {"disks are on a network file system, where a dead host's write may land up "
         "to 30 s late, but L_late is " +
             wardom::to_text(Duration{late_writes}),
         some_of(on_network), "run `wardomctl volume profile --l-late 30s`"});
  core::set_scope(problems, core::Scope::domain);
  return problems;
}

}  // namespace wardom::daemon
