#include "libha/features/guests/probes/disk_guard.hpp"

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/guests/start_problems.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/disks/disk_keys.hpp"
#include "libha/features/guests/disks/disk_list.hpp"
#include "libha/features/guests/disks/disk_seniority.hpp"
#include "libha/features/guests/disks/resolve.hpp"

namespace wardom::daemon {
namespace {

using guestdisks::GuestDisks;
using DisksByGuest = std::map<GuestId, GuestDisks>;

constexpr std::chrono::seconds kScanInterval{2};
// Links and backing chains change without a word to anybody.
constexpr std::chrono::seconds kResolveInterval{60};
constexpr std::chrono::seconds kResolveTimeout{3};
constexpr std::size_t kMaxConflicts = 16;

std::vector<GuestDisks> listed(const DisksByGuest& guests) {
  std::vector<GuestDisks> list;
  for (const auto& [id, guest] : guests) list.push_back(guest);
  return list;
}

void forget_numbers(GuestDisks& guest) {
  for (auto& disk : guest.disks) guestdisks::forget_numbers(disk);
}

// Both begin with the same `declared` disks.
void renew_keys(GuestDisks& known, const GuestDisks& fresh, std::size_t declared) {
  forget_numbers(known);
  for (std::size_t at = 0; at < std::min(declared, known.disks.size()); ++at)
    for (const auto& key : fresh.disks[at].keys)
      if (!std::ranges::contains(known.disks[at].keys, key)) known.disks[at].keys.push_back(key);
}

// A device that is not found is gone. A file that is not found may only be out of reach, and keeps
// its numbers.
GuestDisks looked_at_again(const GuestDisks& known) {
  auto fresh = known;
  forget_numbers(fresh);
  if (!guestdisks::resolve(std::span(&fresh, 1), kResolveTimeout).empty())
    std::ranges::remove_copy_if(known.disks, std::back_inserter(fresh.disks),
                                guestdisks::is_device);
  return fresh;
}

// `known` is `declared`, with what was found out about its disks.
bool extends(const GuestDisks& known, const GuestDisks& declared) {
  const auto same = [](const guestdisks::Disk& a, const guestdisks::Disk& b) {
    return a.source == b.source && a.access == b.access && a.qcow2 == b.qcow2;
  };
  return known.name == declared.name && known.disks.size() >= declared.disks.size() &&
         std::equal(declared.disks.begin(), declared.disks.end(), known.disks.begin(), same);
}

// libvirt writes NAME.xml anew at each hot-plug. It stays behind if libvirtd is down at the end.
std::vector<GuestDisks> running_guests(const std::string& status_dir) {
  std::vector<GuestDisks> running;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(status_dir, failed), end; !failed && at != end;
       at.increment(failed)) {
    auto path = at->path();
    if (path.extension() != ".xml") continue;
    auto guest = guestdisks::disks_of(proc::read_file(path).value_or(""));
    if (guest && proc::guest_process(path.replace_extension(".pid")).pid != 0)
      running.push_back(std::move(*guest));
  }
  return running;
}

// The disks of the guests that run here. Each guest's are looked at when they change.
class RunningDisks {
 public:
  // `anew`: all are looked at again. true: anything has changed.
  bool update(const std::vector<GuestDisks>& running, bool anew) {
    DisksByGuest declared;
    std::vector<GuestDisks> changed;
    for (const auto& guest : running) {
      declared[guest.guest] = guest;
      const auto before = declared_.find(guest.guest);
      if (anew || before == declared_.end() || before->second != guest) changed.push_back(guest);
    }
    guestdisks::resolve(changed, kResolveTimeout);
    for (const auto& guest : changed) resolved_[guest.guest] = guest;
    const auto ended = [&](const auto& one) { return !declared.contains(one.first); };
    const bool shrunk = std::erase_if(resolved_, ended) > 0;
    declared_ = std::move(declared);
    return shrunk || !changed.empty();
  }

  [[nodiscard]] std::vector<std::string> conflicts(const std::vector<GuestDisks>& owners,
                                                   const guestdisks::Clusters& clusters) const {
    std::vector<std::string> conflicts;
    for (const auto& [id, guest] : resolved_) {
      const auto found = guestdisks::conflict(guest, owners, clusters);
      if (!found || conflicts.size() >= kMaxConflicts) continue;
      conflicts.push_back(
          (std::string(core::kDiskConflict) + "running guest " + guest.name + " writes " + *found)
              .substr(0, kMaxOfferBytes));
    }
    return conflicts;
  }

  // Those that an edit has added for a guest's next start.
  [[nodiscard]] std::set<std::string> unused(const DisksByGuest& recorded) const {
    std::set<std::string> all;
    for (const auto& [id, guest] : resolved_)
      if (const auto record = recorded.find(id); record != recorded.end())
        all.merge(guestdisks::unused_disks(record->second, guest));
    return all;
  }

 private:
  DisksByGuest declared_;
  DisksByGuest resolved_;
};

// `guest` is to be protected. `owners`: the other guest, and perhaps the record of this one, which
// keeps a disk that the other only reads.
std::optional<std::string> conflict_between(const GuestDisks& guest,
                                            std::span<const GuestDisks> owners,
                                            const guestdisks::Clusters& clusters) {
  const auto& other = owners.front();
  const std::string remedy =
      "; give each guest disks of its own, or declare the disk <shareable/> in both";
  if (const auto found = guestdisks::conflict(guest, owners, clusters))
    return guest.name + " writes " + *found + remedy;
  if (const auto found = guestdisks::conflict(other, std::span(&guest, 1), clusters))
    return "protected guest " + other.name + " writes " + *found + ", were that protected" + remedy;
  return std::nullopt;
}

}  // namespace

struct DiskGuard::Shared {
  void work();
  void store();
  std::optional<std::string> why_not_protected(const GuestDisks& guest);
  void take(const std::vector<GuestDisks>& resolved, const std::set<GuestId>& incomplete);

  std::string list_path;
  std::string status_dir;
  std::mutex mutex;  // guards what follows
  std::condition_variable wake;
  bool over{false};
  bool changed{false};          // `declared`, since it was resolved
  DisksByGuest declared;        // as the recorded XML says
  DisksByGuest known;           // the list; from an earlier daemon until the volume is read
  std::set<GuestId> looked_at;  // as `declared` has them, and all their disks were found
  std::set<GuestId> off;
  bool has_read_all{false};  // tables, at some time
  guestdisks::DiskSeniority seniority;
  std::set<std::string> juniors;
  std::set<std::string> told_juniors;    // in the hosts' tables
  std::set<std::string> told_by_owners;  // those of them that are about that other host's guest
  std::set<std::string> unused_here;
  std::optional<std::string> written;
  guestdisks::Clusters clusters;
  std::string trouble;
  std::vector<std::string> conflicts;
};

void DiskGuard::Shared::store() {
  auto guests = listed(known);
  seniority.note(guests, has_read_all);
  auto unused = unused_here;
  unused.insert(told_by_owners.begin(), told_by_owners.end());
  juniors = seniority.juniors(guests, off, unused, told_juniors);
  auto text = guestdisks::encode_disk_list(guestdisks::without_juniors(std::move(guests), juniors));
  if (text == written && trouble.empty()) return;
  const auto stored = proc::replace_file(list_path, text);
  trouble = stored ? "" : stored.error().message;
  if (stored) written = std::move(text);
}

// What was found out earlier outlasts a mount that is away.
void DiskGuard::Shared::take(const std::vector<GuestDisks>& resolved,
                             const std::set<GuestId>& incomplete) {
  for (const auto& guest : resolved) {
    const auto now = declared.find(guest.guest);
    if (now == declared.end() || !extends(guest, now->second)) continue;
    auto& before = known[guest.guest];
    if (incomplete.contains(guest.guest)) looked_at.erase(guest.guest);
    if (!incomplete.contains(guest.guest) || before == now->second)
      before = guest;
    else
      renew_keys(before, guest, now->second.disks.size());
  }
  if (written) store();
}

// Between the rounds over all guests, only those that have changed are looked at.
void DiskGuard::Shared::work() {
  RunningDisks running;
  auto due = std::chrono::steady_clock::now();
  std::unique_lock lock(mutex);
  while (!over) {
    const bool all = std::chrono::steady_clock::now() >= due;
    const bool news = std::exchange(changed, false) || all;
    std::vector<GuestDisks> owners;
    for (const auto& [id, guest] : declared)
      if (all || (news && !looked_at.contains(id))) owners.push_back(guest);
    lock.unlock();
    const auto asked = owners;
    const auto incomplete = guestdisks::resolve(owners, kResolveTimeout);
    const bool others_run = running.update(running_guests(status_dir), all);
    if (all) due = std::chrono::steady_clock::now() + kResolveInterval;
    lock.lock();
    if (over) return;
    if (news) take(owners, incomplete);
    for (const auto& guest : asked)
      if (const auto now = declared.find(guest.guest);
          now != declared.end() && now->second == guest && !incomplete.contains(guest.guest))
        looked_at.insert(guest.guest);
    if (news || others_run) {
      if (auto unused = running.unused(known); unused != unused_here) {
        unused_here = std::move(unused);
        if (written) store();
      }
      owners = listed(known);
      const auto fsids = clusters;
      lock.unlock();
      auto found = running.conflicts(owners, fsids);
      lock.lock();
      // It may rest on a number that is another disk's by now.
      if (!all && found != conflicts && !found.empty()) {
        due = std::chrono::steady_clock::now();
        continue;
      }
      conflicts = std::move(found);
    }
    wake.wait_for(lock, kScanInterval, [&] { return over || changed; });
  }
}

// What is known of the others is a minute old at most. A device number or an inode in it may be
// another disk's by now, so a conflict counts only after that guest was looked at again.
std::optional<std::string> DiskGuard::Shared::why_not_protected(const GuestDisks& guest) {
  std::unique_lock lock(mutex);
  std::vector<GuestDisks> all{guest};
  for (const auto& [id, owner] : known)
    if (!looked_at.contains(id)) all.push_back(owner);
  const auto unseen = all.size();
  for (const auto& [id, owner] : known)
    if (looked_at.contains(id)) all.push_back(owner);
  const auto fsids = clusters;
  lock.unlock();
  guestdisks::resolve(std::span(all).first(unseen), kResolveTimeout);
  const auto others = std::span(all).subspan(1);
  for (const auto& other : others) {
    if (!conflict_between(all.front(), std::span(&other, 1), fsids)) continue;
    std::vector owners{looked_at_again(other)};
    if (const auto own = std::ranges::find(others, guest.guest, &GuestDisks::guest);
        own != others.end())
      owners.push_back(*own);
    if (auto found = conflict_between(all.front(), owners, fsids)) return found;
  }
  return std::nullopt;
}

DiskGuard::DiskGuard(std::string list_path, std::string status_dir)
    : shared_(std::make_shared<Shared>()) {
  const auto earlier = guestdisks::decode_disk_list(proc::read_file(list_path).value_or(""));
  for (const auto& guest : earlier.value_or(std::vector<GuestDisks>{}))
    shared_->known[guest.guest] = guest;
  shared_->seniority.note(listed(shared_->known));
  shared_->clusters = guestdisks::decode_clusters(
      proc::read_file(list_path + guestdisks::kClusterListSuffix).value_or(""));
  shared_->list_path = std::move(list_path);
  shared_->status_dir = std::move(status_dir);
  std::thread([shared = shared_] { shared->work(); }).detach();
}

DiskGuard::~DiskGuard() {
  const std::lock_guard lock(shared_->mutex);
  shared_->over = true;
  shared_->wake.notify_all();
}

// While a table cannot be read, nobody is taken off the list.
void DiskGuard::look(const core::Member& member) {
  if (!member.ready() || (revision_ == member.board_revision() && trouble().empty())) return;
  if (member.reads_all()) revision_ = member.board_revision();
  DisksByGuest declared;
  std::set<GuestId> off;
  std::map<GuestId, HostId> owners;
  for (const auto& view : member.guests()) {
    owners[view.entry.guest] = view.owner;
    if (view.entry.wanted == Wanted::stopped && !view.entry.parting) off.insert(view.entry.guest);
    auto& [hash, guest] = parsed_[view.entry.guest];
    if (const auto now = std::hash<std::string>{}(view.entry.xml); std::exchange(hash, now) != now)
      guest = guestdisks::disks_of(view.entry.xml).value_or(GuestDisks{});
    guest.guest = view.entry.guest;
    declared[guest.guest] = guest;
  }
  std::erase_if(parsed_, [&](const auto& one) { return !declared.contains(one.first); });
  std::set<std::string> told;
  std::set<std::string> by_owners;
  for (const HostId host : member.evidence().members())
    for (const auto& offer : member.offers(host)) {
      if (!offer.starts_with(need::kJuniorDisk)) continue;
      told.insert(offer);
      const auto uuid =
          parse_bits(offer.substr(0, offer.find('/')).substr(need::kJuniorDisk.size()));
      if (host != member.evidence().self() && uuid && owners[GuestId{*uuid}] == host)
        by_owners.insert(offer);
    }
  const std::lock_guard lock(shared_->mutex);
  auto& known = shared_->known;
  const auto gone = [&](const auto& one) { return !declared.contains(one.first); };
  const bool shrunk = member.reads_all() && std::erase_if(known, gone) > 0;
  shared_->off.swap(off);
  shared_->told_juniors.swap(told);
  shared_->told_by_owners.swap(by_owners);
  const bool completes = member.reads_all() && !std::exchange(shared_->has_read_all, true);
  if (!shrunk && !completes && declared == shared_->declared && shared_->written &&
      shared_->trouble.empty()) {
    if (off != shared_->off || told != shared_->told_juniors ||
        by_owners != shared_->told_by_owners)
      shared_->store();
    return;
  }
  for (const auto& [id, guest] : declared) {
    const auto before = shared_->declared.find(id);
    if (!extends(known[id], guest) ||
        (before != shared_->declared.end() && before->second != guest)) {
      known[id] = guest;
      shared_->looked_at.erase(id);
    }
  }
  std::erase_if(shared_->looked_at, [&](GuestId id) { return !declared.contains(id); });
  shared_->declared = std::move(declared);
  shared_->changed = true;
  shared_->wake.notify_all();
  shared_->store();
}

// If the file cannot be written, the hook takes images of one name for one, as it is safe to.
void DiskGuard::learn(const guestdisks::Clusters& clusters) {
  const std::lock_guard lock(shared_->mutex);
  auto all = clusters;
  all.insert(shared_->clusters.begin(), shared_->clusters.end());
  if (all == shared_->clusters) return;
  shared_->clusters = std::move(all);
  shared_->changed = true;
  (void)proc::replace_file(shared_->list_path + guestdisks::kClusterListSuffix,
                           guestdisks::encode_clusters(shared_->clusters));
}

std::vector<std::string> DiskGuard::conflicts() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->conflicts;
}

std::vector<std::string> DiskGuard::offers() const {
  const std::lock_guard lock(shared_->mutex);
  return {shared_->juniors.begin(), shared_->juniors.end()};
}

void DiskGuard::check(const std::string& xml,
                      std::function<void(std::optional<std::string>)> answer) {
  std::thread([shared = shared_, xml, answer = std::move(answer)] {
    const auto guest = guestdisks::disks_of(xml);
    auto why = guest ? shared->why_not_protected(*guest) : std::nullopt;
    const std::lock_guard lock(shared->mutex);
    if (!shared->over) answer(std::move(why));
  }).detach();
}

std::string DiskGuard::trouble() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->trouble;
}

}  // namespace wardom::daemon
