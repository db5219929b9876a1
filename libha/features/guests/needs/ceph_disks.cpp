#include "libha/features/guests/needs/ceph_disks.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "libha/adapters/ceph/helper.hpp"
#include "libha/adapters/ceph/mapped_image.hpp"
#include "libha/features/guests/needs/ceph_facts.hpp"

namespace wardom::needs {
namespace {

using guestxml::RbdDisk;
using Question = CephFacts::Question;

// Long enough for a monitor's death.
constexpr std::chrono::seconds kTakeoverTimeout{24};
constexpr std::chrono::seconds kRecheckInterval{60};
constexpr std::chrono::seconds kRetryInterval{10};

guestxml::RbdDisks rbd_disks_in(const std::string& xml) {
  if (!xml.contains("rbd")) return {};
  auto read = guestxml::rbd_disks(xml);
  return read ? std::move(read).value() : guestxml::RbdDisks{};
}

std::string user_of(const RbdDisk& disk) { return disk.user.empty() ? "admin" : disk.user; }

std::string ceph_need(const std::string& fsid, const RbdDisk& disk) {
  return need::make(need::kCeph, fsid + "/" + ceph::pool_of(disk.image) + "/" + user_of(disk));
}

Finding ceph_finding(std::string id, const RbdDisk& disk, std::string why, std::string fix) {
  return {std::move(id), std::move(why), std::move(fix), "ceph",
          "domain/devices/disk[" + disk.target + "]"};
}

void check_lock(const Site& site, const RbdDisk& disk, CephCheck& check) {
  const auto image = site.ceph->ask(site, disk, Question::features);
  if ((image.features & ceph::kExclusiveLock) == 0) return;
  const auto fact = need::make(need::kCephLock, user_of(disk));
  check.needs.push_back(fact);
  if (std::ranges::contains(check.stuck_locks, fact, &Finding::id)) return;
  check.stuck_locks.push_back(ceph_finding(
      fact, disk,
      "client." + user_of(disk) + " may not blocklist, so QEMU cannot break a dead client's lock " +
          "on " + disk.image + ", and all its writes fail",
      "give that user the monitor caps 'profile rbd'"));
}

}  // namespace

CephCheck check_ceph_disks(const Site& site, const Subject& subject) {
  const auto found = rbd_disks_in(subject.xml);
  CephCheck check;
  need::Needs stores;
  bool complete = true;
  for (const auto& disk : found.disks) {
    const auto reply = site.ceph->ask(site, disk, Question::rights);
    complete = complete && reply.fault == ceph::Fault::none;
    if (reply.fault != ceph::Fault::none) {
      check.again = reply.fault == ceph::Fault::no_helper ? kRecheckInterval : kRetryInterval;
      check.remarks.push_back(ceph_finding(
          "ceph:" + disk.image, disk, "disk " + disk.target + " is not checked: " + reply.error,
          "see docs/ceph.md; until then, a restart may wait 30 s for the image's lock"));
      break;
    }
    check.needs.push_back(ceph_need(reply.fsid, disk));
    if (!disk.written) continue;
    stores.push_back(need::make(need::kFenceable, ceph::store_name(reply.fsid)));
    if (!reply.may_blocklist) check_lock(site, disk, check);
  }
  if (complete && found.writes_elsewhere.empty())
    check.needs.insert(check.needs.begin(), stores.begin(), stores.end());
  if (!found.disks.empty() && !found.writes_elsewhere.empty())
    check.needs.push_back(need::make(need::kUnfenceable, found.writes_elsewhere));
  if (complete && !found.disks.empty()) check.again = kRecheckInterval;
  // What was found out about this very definition outlasts an outage of Ceph.
  if (!complete && is_checked(subject.recorded, subject.xml))
    std::ranges::copy_if(subject.recorded, std::back_inserter(check.needs), [](const auto& one) {
      return one.starts_with(need::kCeph) || one.starts_with(need::kFenceable) ||
             one.starts_with(need::kCephLock);
    });
  return check;
}

// Disks in several clusters may have the same pool and user.
bool lacks_ceph(const Site& site, const std::string& xml, const std::string& need) {
  const auto fsid = need.substr(need::kCeph.size(), need.find('/') - need::kCeph.size());
  auto disks = rbd_disks_in(xml).disks;
  std::erase_if(disks, [&](const RbdDisk& disk) { return ceph_need(fsid, disk) != need; });
  const auto is_of_it = [&](const RbdDisk& disk) {
    return site.ceph->ask(site, disk, Question::access).fsid == fsid;
  };
  if (disks.empty()) return false;
  const auto own = disks.size() == 1 ? disks.begin() : std::ranges::find_if(disks, is_of_it);
  return !site.ceph->why_unusable(site, own == disks.end() ? disks.front() : *own, fsid).empty();
}

Takeover take_over_images(const Site& site, const std::string& xml, const FormerHolders& holders) {
  std::map<ceph::Login, std::vector<std::string>> images;
  for (const auto& disk : rbd_disks_in(xml).disks) {
    if (!disk.written) continue;
    const auto login = login_of(site, disk);
    if (!login) return {{}, login.error().message};
    auto& of_login = images[login.value()];
    // The lock of a shared one may be a living guest's.
    if (!disk.shareable) of_login.push_back(disk.image);
  }
  Takeover takeover;
  for (const auto& [login, names] : images) {
    const auto reply = ceph::ask({.action = ceph::Action::break_locks,
                                  .login = login,
                                  .images = names,
                                  .addresses = holders.ended,
                                  .fenced = holders.fenced},
                                 holders.fenced.empty() ? site.timeout : kTakeoverTimeout);
    takeover.broken.insert(takeover.broken.end(), reply.broken.begin(), reply.broken.end());
    if (reply.fault != ceph::Fault::none) takeover.error = reply.error;
  }
  return takeover;
}

}  // namespace wardom::needs
