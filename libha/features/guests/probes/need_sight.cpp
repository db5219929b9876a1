#include "libha/features/guests/probes/need_sight.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "libha/features/guests/needs/host_check.hpp"

namespace wardom::daemon {
namespace {

// A round that takes long, over thousands of disks, is followed by a longer pause.
constexpr std::chrono::milliseconds kShortestPause{5000};
constexpr std::chrono::milliseconds kLongestPause{15000};
constexpr int kPausePerWork = 20;

std::vector<GuestEntry> changed_guests(const std::vector<GuestEntry>& before,
                                       const std::vector<GuestEntry>& now) {
  std::map<GuestId, const GuestEntry*> known;
  for (const auto& guest : before) known[guest.guest] = &guest;
  std::vector<GuestEntry> changed;
  for (const auto& guest : now)
    if (const auto* old = known[guest.guest]; old == nullptr || *old != guest)
      changed.push_back(guest);
  return changed;
}

}  // namespace

struct NeedSight::Shared {
  void work(const needs::Site& site);

  std::mutex mutex;  // guards what follows
  std::condition_variable wake;
  bool over{false};
  std::shared_ptr<const std::vector<GuestEntry>> guests;  // null: not known yet
  std::vector<std::string> missing;
};

// Between the rounds over all guests, and while nothing is missing, only changed ones are checked.
void NeedSight::Shared::work(const needs::Site& site) {
  using std::chrono::steady_clock;
  std::unique_lock lock(mutex);
  wake.wait(lock, [&] { return over || guests; });
  auto due = steady_clock::now();
  for (auto watched = guests; !over;) {
    const auto before = std::exchange(watched, guests);
    const auto began = steady_clock::now();
    const bool all = began >= due || !missing.empty();
    lock.unlock();
    auto found = all ? needs::missing_needs(site, *watched)
                     : needs::missing_needs(site, changed_guests(*before, *watched));
    const auto took = std::chrono::ceil<std::chrono::milliseconds>(steady_clock::now() - began);
    if (all) due = began + took + std::clamp(took * kPausePerWork, kShortestPause, kLongestPause);
    lock.lock();
    missing = std::move(found);
    wake.wait_until(lock, due, [&] { return over || guests != watched; });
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
