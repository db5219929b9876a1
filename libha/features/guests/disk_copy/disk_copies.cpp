#include "libha/features/guests/disk_copy/disk_copies.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/outcome/try.hpp>
#include <chrono>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/host_text.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/features/guests/disk_copy/survey.hpp"
#include "libha/features/guests/disk_copy/volumes.hpp"
#include "libha/features/guests/needs/path_probe.hpp"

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
std::vector<std::string> local_files(const needs::Site& site, std::vector<std::string> paths) {
  needs::PathProbe probe(site);
  std::erase_if(paths, [&](const std::string& path) {
    const auto facts = probe.look(path);
    return facts.presence != needs::Presence::present || facts.mount.is_shared() ||
           probe.is_declared(path, facts) || probe.is_exported(facts);
  });
  return paths;
}

bool used_by_another(const core::Member& member, GuestId guest, const std::string& path) {
  return std::ranges::any_of(member.own_table().guests, [&](const GuestEntry& own) {
    return own.guest != guest && own.xml.contains(path);
  });
}

bool holds_current_images(const GuestEntry& own, HostId self) {
  return own.phase == GuestPhase::holding && own.local_disks.host == self;
}

// Until then the stale images may be all that is left of the guest.
bool runs_on_current_images(const core::GuestView& view, const core::Member& member, Instant now) {
  const auto& entry = view.entry;
  if (view.owner != entry.local_disks.host || entry.phase != GuestPhase::holding ||
      entry.wanted != Wanted::running)
    return false;
  return std::ranges::any_of(member.hosts(now), [&](const core::HostView& host) {
    return host.host == view.owner && host.incarnation == entry.holder &&
           host.judged.state == core::HostState::alive;
  });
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
      left_(notes),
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
                       const std::function<void(Result<std::string>)>& done) {
  std::vector<CopyId> leaving;
  for (const auto& copy : copies_)
    if (copy.guest == guest && member.copy_fate(guest, copy.generation) != core::CopyFate::kept)
      leaving.push_back(copy);
  const auto work = [store = store_, left = left_, uri = site_.libvirt_uri, guest, images,
                     leaving]() -> Result<std::string> {
    BOOST_OUTCOME_TRY(store.check(images, leaving));
    BOOST_OUTCOME_TRY(left.check_return(guest, images));
    return disk_copy::host_uuid_at(uri);
  };
  run<std::string>(*store_lane_, guest, work, done);
}

void DiskCopies::confirm(GuestId guest, const std::function<void(Result<bool>)>& done) {
  run<bool>(
      *store_lane_, guest,
      [store = store_, guest]() -> Result<bool> { return store.has_created_files(guest); }, done);
}

// QEMU would go on writing into a deleted file. Once the source has yielded, a refusal could only
// kill the guest.
void DiskCopies::watch_incoming(const core::Member& member) {
  for (const auto& own : member.own_table().guests) {
    const CopyId copy{own.guest, own.generation};
    if (own.phase != GuestPhase::claimed_incoming || !copies_.contains(copy) ||
        own.local_disks.host == self_ || store_lane_->busy(own.guest))
      continue;
    using Paths = std::vector<std::string>;
    run<Paths>(
        *store_lane_, own.guest, [store = store_, copy] { return store.lost_files(copy); },
        [this, copy](const Result<Paths>& lost) {
          if (!lost || lost.value().empty()) return;
          outputs_.submit(core::ImagesCreated{
              copy.guest, copy.generation,
              lost.value().front() + " was removed or replaced there during the copy"});
        });
  }
}

void DiskCopies::note_offers(const core::Member& member) {
  for (const auto& own : member.own_table().guests) {
    const auto& disks = own.local_disks;
    if (own.phase != GuestPhase::holding || !own.hand_over || disks.host != self_ ||
        own.hand_over->generation != disks.offered ||
        std::exchange(offers_[own.guest], disks.offered) == disks.offered)
      continue;
    stale_.erase(own.guest);
    run<void>(
        *stale_lane_, own.guest,
        [left = left_, guest = own.guest, held_by = own.generation, images = disks.images] {
          return left.note(guest, held_by, images);
        },
        [this, guest = own.guest](const Result<void>& noted) {
          if (!noted)
            warn(guest, "the images that it leaves here are not noted: " + noted.error().message);
        });
  }
}

// At once, since the guest may be unprotected before the next round. The hook goes by the note.
void DiskCopies::note_departures(const core::Member& member) {
  for (const auto& own : member.own_table().guests) {
    if (own.phase != GuestPhase::yielded || !own.hand_over || !core::copies_disks(own) ||
        own.local_disks.host == self_ ||
        std::exchange(departures_[own.guest], own.generation) == own.generation)
      continue;
    using Paths = std::vector<std::string>;
    run<Paths>(
        *stale_lane_, own.guest,
        [left = left_, guest = own.guest, held_by = own.generation] {
          return left.stale(guest, held_by);
        },
        [](const Result<Paths>&) {});
  }
}

void DiskCopies::warn(GuestId guest, const std::string& text) const {
  outputs_.tell({core::Severity::warning, "libvirt", self_, guest, {}, {}, text});
}

void DiskCopies::after_turn(const core::Member& member) {
  note_offers(member);
  note_departures(member);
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
        [store = store_, left = left_, copy, xml = own.xml,
         images = own.local_disks.images]() -> Result<void> {
          BOOST_OUTCOME_TRY(disk_copy::check_defined(xml, images));
          BOOST_OUTCOME_TRY(left.check_return(copy.guest, images));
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
    find_removed(member);
  }
  watch_incoming(member);
  settle(member);
}

void DiskCopies::settle(const core::Member& member) {
  for (const auto& copy : copies_) {
    const auto fate = member.copy_fate(copy.guest, copy.generation);
    if (fate == core::CopyFate::open || failed_.contains(copy) || !settling_.insert(copy).second)
      continue;
    const bool arrived = std::ranges::any_of(member.own_table().guests, [&](const GuestEntry& own) {
      return CopyId{own.guest, own.generation} == copy && own.phase == GuestPhase::holding;
    });
    const auto work = [store = store_, copy, fate, arrived]() -> Result<void> {
      if (fate == core::CopyFate::abandoned) return store.remove(copy);
      if (arrived) store.arrived(copy.guest);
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
      warn(copy.guest, "the incomplete copy " + settled.error().message);
    });
  }
}

// watch_incoming() cannot refuse a removal in the last second of the copy, or a later one.
void DiskCopies::find_removed(const core::Member& member) {
  for (const auto& own : member.own_table().guests) {
    if (!holds_current_images(own, self_)) {
      removed_.erase(own.guest);
    } else if (!store_lane_->busy(own.guest)) {
      using Paths = std::vector<std::string>;
      run<Paths>(
          *store_lane_, own.guest,
          [store = store_, guest = own.guest] { return store.removed_files(guest); },
          [this, guest = own.guest](const Result<Paths>& found) {
            if (found) removed_[guest] = found.value();
          });
    }
  }
}

// Not while a new copy may have taken the old one's place.
bool DiskCopies::is_stale_here(const GuestEntry& record, const core::Member& member) const {
  const auto& disks = record.local_disks;
  const bool arrives = std::ranges::any_of(member.own_table().guests, [&](const GuestEntry& own) {
    return own.guest == record.guest && own.holder == member.incarnation() &&
           (own.phase == GuestPhase::claimed_incoming || own.local_disks.host == self_);
  });
  return disks.host != self_ && std::ranges::contains(disks.stale, self_, &StaleCopy::host) &&
         !arrives && !std::ranges::contains(copies_, record.guest, &CopyId::guest);
}

void DiskCopies::find_stale(const core::Member& member) {
  for (const GuestId guest : member.guests_with_local_disks()) {
    const auto view = member.guest_called(to_uuid(guest));
    if (!view || !is_stale_here(view->entry, member) || stale_lane_->busy(guest)) continue;
    using Paths = std::vector<std::string>;
    const auto held_by =
        std::ranges::find(view->entry.local_disks.stale, self_, &StaleCopy::host)->generation;
    run<Paths>(
        *stale_lane_, guest,
        [site = site_, left = left_, guest, held_by] {
          return local_files(site, left.stale(guest, held_by));
        },
        [this, guest, host = view->entry.local_disks.host](const Result<Paths>& found) {
          if (!found || found.value().empty()) {
            stale_.erase(guest);
            return;
          }
          const auto answered = [this, guest, host, paths = found.value()](bool confirmed) {
            stale_[guest] = {paths, confirmed ? host : kNoHost};
          };
          if (!confirmer_) return answered(false);
          confirmer_(host, guest, answered);
        });
  }
}

void DiskCopies::add_problems(const core::Member& member, Instant now,
                              std::vector<core::Problem>& problems) const {
  for (const auto& own : member.own_table().guests) {
    const auto removed = removed_.find(own.guest);
    if (removed == removed_.end() || !holds_current_images(own, self_)) continue;
    for (const auto& path : removed->second)
      if (own.xml.contains("'" + path + "'"))
        problems.push_back(
            {"copied-image-missing"_problem, core::about_guest(own.name), {{"file", path}}});
  }
  for (const auto& [guest, stale] : stale_) {
    const auto view = member.guest_called(to_uuid(guest));
    if (!view || !is_stale_here(view->entry, member) || core::disk_host(view->entry) == kNoHost)
      continue;
    core::Words files;
    for (const auto& path : stale.paths)
      if (!used_by_another(member, guest, path)) files.words.push_back(path);
    if (files.words.empty()) continue;
    const HostId current = view->entry.local_disks.host;
    problems.push_back({!runs_on_current_images(*view, member, now)
                            ? "stale-images/not-running"_problem
                        : stale.confirmed_by != current ? "stale-images/unconfirmed"_problem
                                                        : "stale-images"_problem,
                        core::about_guest(view->entry.name),
                        {{"current", current}, {"files", files}}});
  }
}

}  // namespace wardom::daemon
