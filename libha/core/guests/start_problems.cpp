#include "libha/core/guests/start_problems.hpp"

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/start_watch.hpp"

namespace wardom::core {
namespace {

void add_disk_conflicts(const Board& board, const Evidence& evidence, std::vector<Problem>& list) {
  for (const HostId host : board.proposers()) {
    const auto* known = evidence.find(host);
    if (known == nullptr || board.verdict_on(host, known->incarnation()) != nullptr) continue;
    for (const auto& item : board.table(host).record.missing)
      if (item.starts_with(kDiskConflict))
        list.push_back({item.substr(kDiskConflict.size()), host_text(host),
                        "stop that guest or detach the disk now, and check the data on it; if both "
                        "are meant to write it, declare it <shareable/> in both",
                        false, Scope::domain});
  }
}

}  // namespace

void add_start_problems(const Board& board, const Evidence& evidence, std::vector<Problem>& list) {
  for (const auto& [guest, facts] : board.guests())
    for (const auto& claim : facts.claims) {
      const auto& entry = *claim.entry;
      if (entry.phase != GuestPhase::claimed || entry.reason.empty() ||
          board.verdict_on(claim.host, entry.holder) != nullptr)
        continue;
      list.push_back({entry.name + " " + entry.reason, host_text(claim.host),
                      is_image_lock_reason(entry.reason)
                          ? kImageLockRemedy
                          : "look at libvirtd and the guest's storage on that host; another host "
                            "starts the guest once no QEMU of it is left there, or that host is "
                            "powered off. On NFS a start can wait for a dead host's delegation: "
                            "set fs.leases-enable=0 on a Linux server",
                      false, Scope::domain});
    }
  add_disk_conflicts(board, evidence, list);
}

}  // namespace wardom::core
