#include "libha/features/guests/probes/need_sight.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "libha/features/guests/needs/host_check.hpp"

namespace wardom::daemon {
namespace {

// A round that takes long, over thousands of disks, is followed by a longer pause.
constexpr std::chrono::milliseconds kShortestPause{5000};
constexpr std::chrono::milliseconds kLongestPause{15000};
constexpr int kPausePerWork = 20;

}  // namespace

struct NeedSight::Shared {
  void work(const needs::Site& site);

  std::mutex mutex;  // guards what follows
  std::condition_variable wake;
  bool over{false};
  std::shared_ptr<const std::vector<GuestEntry>> guests;  // null: not known yet
  std::vector<std::string> missing;
};

void NeedSight::Shared::work(const needs::Site& site) {
  std::unique_lock lock(mutex);
  wake.wait(lock, [&] { return over || guests; });
  while (!over) {
    const auto watched = guests;
    lock.unlock();
    const auto began = std::chrono::steady_clock::now();
    auto found = needs::missing_needs(site, *watched);
    const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(
        std::chrono::steady_clock::now() - began);
    lock.lock();
    missing = std::move(found);
    wake.wait_for(lock, std::clamp(took * kPausePerWork, kShortestPause, kLongestPause),
                  [&] { return over || guests != watched; });
  }
}

NeedSight::NeedSight(needs::Site site) : shared_(std::make_shared<Shared>()) {
  std::thread([shared = shared_, site = std::move(site)] { shared->work(site); }).detach();
}

NeedSight::~NeedSight() {
  const std::lock_guard lock(shared_->mutex);
  shared_->over = true;
  shared_->wake.notify_all();
}

void NeedSight::watch(const std::vector<core::GuestView>& guests) {
  std::vector<GuestEntry> wanted;
  for (const auto& view : guests) {
    auto& entry = wanted.emplace_back();
    entry.guest = view.entry.guest;
    entry.name = view.entry.name;
    entry.needs = view.entry.needs;
    entry.waived = view.entry.waived;
    if (needs::reads_xml(entry)) entry.xml = view.entry.xml;
  }
  const std::lock_guard lock(shared_->mutex);
  if (shared_->guests && *shared_->guests == wanted) return;
  shared_->guests = std::make_shared<const std::vector<GuestEntry>>(std::move(wanted));
  shared_->wake.notify_all();
}

std::vector<std::string> NeedSight::missing() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->missing;
}

}  // namespace wardom::daemon
