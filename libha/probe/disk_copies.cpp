#include "libha/probe/disk_copies.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/host_text.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/disk_copy/volumes.hpp"
#include "libha/needs/path_probe.hpp"

namespace wardom::daemon {
namespace {

using disk_copy::CopyId;

// Between two looks for stale images, and two attempts to remove a copy.
constexpr Duration kDiskCopyRound = std::chrono::seconds{5};

disk_copy::ImageStore::Files files_by_libvirt(const std::string& uri) {
  return {[uri](const DiskImage& image) { return disk_copy::create_volume(uri, image); },
          [uri](const std::string& path) { return disk_copy::delete_volume(uri, path); }};
}

// What is on shared storage by now may be the guest's current image.
std::vector<std::string> local_files(const needs::Site& site, const LocalDisks& disks) {
  needs::PathProbe probe(site);
  std::vector<std::string> paths;
  for (const auto& image : disks.images) {
    const auto facts = probe.look(image.path);
    if (facts.presence == needs::Presence::present && !facts.mount.is_shared() &&
        !probe.is_declared(image.path, facts) && !probe.is_exported(facts))
      paths.push_back(image.path);
  }
  return paths;
}

}  // namespace

// Work may hang in libvirtd or in storage, so nobody waits for it, and it may outlive the daemon.
struct DiskCopies::Mailbox {
  std::mutex mutex;
  boost::asio::io_context* io{nullptr};  // nullptr: nobody listens any more
};

DiskCopies::DiskCopies(boost::asio::io_context& io, needs::Site site,
                       const std::filesystem::path& notes, HostId self, Outputs outputs)
    : site_(std::move(site)),
      store_(site_, notes, files_by_libvirt(site_.libvirt_uri)),
      self_(self),
      outputs_(std::move(outputs)),
      mailbox_(std::make_shared<Mailbox>()),
      store_lane_(std::make_shared<libvirt::JobLane>(1, kMaxGuestsPerHost)),
      stale_lane_(std::make_shared<libvirt::JobLane>(1, kMaxGuestsPerHost)) {
  mailbox_->io = &io;
  for (const auto& copy : store_.copies()) copies_.insert(copy);
}

DiskCopies::~DiskCopies() {
  {
    const std::lock_guard lock(mailbox_->mutex);
    mailbox_->io = nullptr;
  }
  store_lane_->end();
  stale_lane_->end();
}

template <class Value>
void DiskCopies::run(libvirt::JobLane& lane, GuestId guest, std::function<Result<Value>()> work,
                     std::function<void(Result<Value>)> done) {
  const auto job = [mailbox = mailbox_, work = std::move(work), done = std::move(done)](bool now) {
    const auto result = now ? work() : Result<Value>(failure("wardomd is too busy; try again"));
    const std::lock_guard lock(mailbox->mutex);
    if (mailbox->io != nullptr) boost::asio::post(*mailbox->io, [done, result] { done(result); });
  };
  if (!lane.add(guest, job)) job(false);
}

// The copy of an attempt that has just failed is gone before the next one creates its own.
void DiskCopies::check(const core::Member& member, GuestId guest,
                       const std::vector<DiskImage>& images,
                       const std::function<void(Result<void>)>& done) {
  std::vector<CopyId> leaving;
  for (const auto& copy : copies_)
    if (copy.guest == guest && member.copy_fate(guest, copy.generation) != core::CopyFate::kept)
      leaving.push_back(copy);
  run<void>(
      *store_lane_, guest,
      [store = store_, images, leaving] { return store.check(images, leaving); }, done);
}

void DiskCopies::after_turn(const core::Member& member) {
  for (const auto& own : member.own_table().guests) {
    const CopyId copy{own.guest, own.generation};
    if (own.phase != GuestPhase::claimed_incoming || !core::copies_disks(own) ||
        own.holder != member.incarnation() || copies_.contains(copy) || !own.hand_over ||
        own.hand_over->done)
      continue;
    failed_.clear();
    settle(member);
    copies_.insert(copy);
    stale_.erase(own.guest);
    run<void>(
        *store_lane_, own.guest,
        [store = store_, copy, images = own.local_disks.images] {
          return store.create(copy, images);
        },
        [this, copy](const Result<void>& created) {
          outputs_.submit(core::ImagesCreated{copy.guest, copy.generation,
                                              created ? "" : created.error().message});
        });
  }
}

void DiskCopies::every_second(const core::Member& member, Instant now) {
  if (!member.ready()) return;
  if (now >= next_round_) {
    next_round_ = now + kDiskCopyRound;
    failed_.clear();
    find_stale(member);
  }
  settle(member);
}

void DiskCopies::settle(const core::Member& member) {
  for (const auto& copy : copies_) {
    const auto fate = member.copy_fate(copy.guest, copy.generation);
    if (fate == core::CopyFate::open || failed_.contains(copy) || !settling_.insert(copy).second)
      continue;
    const auto work = [store = store_, copy, fate]() -> Result<void> {
      if (fate == core::CopyFate::abandoned) return store.remove(copy);
      store.keep(copy);
      return success();
    };
    run<void>(*store_lane_, copy.guest, work, [this, copy](const Result<void>& settled) {
      settling_.erase(copy);
      if (settled) {
        copies_.erase(copy);
        return;
      }
      failed_.insert(copy);
      outputs_.tell({core::Severity::warning,
                     "libvirt",
                     self_,
                     copy.guest,
                     {},
                     {},
                     "the incomplete copy " + settled.error().message});
    });
  }
}

// Not while a new copy may have taken the old one's place.
bool DiskCopies::is_stale_here(const GuestEntry& record, const core::Member& member) const {
  const auto& disks = record.local_disks;
  const bool arrives = std::ranges::any_of(member.own_table().guests, [&](const GuestEntry& own) {
    return own.guest == record.guest && own.holder == member.incarnation() &&
           (own.phase == GuestPhase::claimed_incoming || own.local_disks.host == self_);
  });
  return disks.host != self_ && std::ranges::count(disks.stale, self_, &StaleCopy::host) != 0 &&
         !arrives && std::ranges::count(copies_, record.guest, &CopyId::guest) == 0;
}

void DiskCopies::find_stale(const core::Member& member) {
  for (const GuestId guest : member.guests_with_local_disks()) {
    const auto view = member.guest_called(to_uuid(guest));
    if (!view || !is_stale_here(view->entry, member) || stale_lane_->busy(guest)) continue;
    using Paths = std::vector<std::string>;
    run<Paths>(
        *stale_lane_, guest,
        [site = site_, disks = view->entry.local_disks] { return local_files(site, disks); },
        [this, guest](const Result<Paths>& paths) {
          stale_.erase(guest);
          if (paths && !paths.value().empty()) stale_[guest] = paths.value();
        });
  }
}

void DiskCopies::add_problems(const core::Member& member,
                              std::vector<core::Problem>& problems) const {
  for (const auto& [guest, paths] : stale_) {
    const auto view = member.guest_called(to_uuid(guest));
    if (!view || !is_stale_here(view->entry, member)) continue;
    std::string files;
    for (const auto& path : paths) files.append(" '").append(path).append("'");
    problems.push_back(
        {"has left stale images on " + core::host_text(self_) + ", and cannot migrate back there",
         view->entry.name,
         "once you no longer want them, run on " + core::host_text(self_) + ": rm" + files, true});
  }
}

}  // namespace wardom::daemon
