#include "libha/core/placement/waves.hpp"

#include <algorithm>
#include <set>
#include <string_view>

#include "libha/core/base/timing.hpp"

namespace wardom::core {
namespace {

// That the path is this folder, or below it.
bool is_in(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) &&
         (path.size() == folder.size() || folder.ends_with('/') || path[folder.size()] == '/');
}

}  // namespace

// By what its definition needs (GuestEntry::needs): pools and the network's stores by their names,
// other disks by the shared folder that they are in.
std::vector<std::string> Waves::stores_of(const GuestEntry& entry) const {
  constexpr std::string_view kPool = "pool:", kStore = "store:", kDisk = "disk:";
  std::set<std::string> stores;
  for (const std::string_view need : entry.needs) {
    if (need.starts_with(kPool)) stores.emplace(need.substr(kPool.size()));
    if (need.starts_with(kStore)) stores.emplace(need.substr(kStore.size()));
    if (!need.starts_with(kDisk)) continue;
    const auto path = need.substr(kDisk.size());
    std::string_view store = path.substr(0, path.rfind('/'));
    std::size_t longest = 0;
    for (const auto& folder : settings_.stores)
      if (is_in(path, folder) && folder.size() > longest) {
        longest = folder.size();
        store = folder;
      }
    stores.emplace(store);
  }
  return {stores.begin(), stores.end()};
}

std::optional<std::string> Waves::full_store(const GuestEntry& entry, Instant now) {
  if (limit() == 0) return std::nullopt;
  std::erase_if(starts_, [&](const auto& one) { return now - one.second.since >= kStartBurdens; });
  for (const auto& store : stores_of(entry)) {
    Instant first = Instant::never();
    unsigned count = 0;
    for (const auto& [guest, start] : starts_) {
      if (std::find(start.stores.begin(), start.stores.end(), store) == start.stores.end())
        continue;
      ++count;
      first = std::min(first, start.since);
    }
    if (count < limit()) continue;
    next_ = std::min(next_, first + kStartBurdens);
    return store;
  }
  return std::nullopt;
}

std::optional<Waves::Wait> Waves::wait(const GuestEntry& entry, const GuestEntry* awaited,
                                       Instant now, const std::optional<StartHold>& hold) {
  auto& waiting = waiting_.try_emplace(entry.guest, Waiting{now, entry.name, {}}).first->second;
  std::string why;
  if (hold) {
    next_ = std::min(next_, hold->check_at);
    why = hold->why;
  } else if (awaited != nullptr && now - waiting.since < settings_.after_patience) {
    next_ = std::min(next_, waiting.since + settings_.after_patience);
    why = "waits for " + awaited->name + " to be up, for " +
          wardom::to_text(settings_.after_patience) + " at most";
  } else if (const auto store = full_store(entry, now)) {
    why = "waits for its turn: " + std::to_string(limit()) +
          " guests are starting from " + *store;
  }
  if (why.empty()) {
    waiting.why.clear();
    return std::nullopt;
  }
  const bool fresh = waiting.why != why;
  waiting.why = why;
  return Wait{std::move(why), fresh};
}

void Waves::begins(const GuestEntry& entry, Instant now) {
  waits_no_more(entry.guest);
  if (settings_.store_starts || entry.up_when.sign != UpSign::started)
    starts_[entry.guest] = {now, stores_of(entry)};
}

void Waves::settled(GuestId guest) { starts_.erase(guest); }

void Waves::waits_no_more(GuestId guest) {
  if (const auto waiting = waiting_.find(guest); waiting != waiting_.end())
    waiting->second.why.clear();
}

void Waves::forget(GuestId guest) { waiting_.erase(guest); }

bool Waves::waits(GuestId guest) const {
  const auto found = waiting_.find(guest);
  return found != waiting_.end() && !found->second.why.empty();
}

bool Waves::due(Instant now) {
  if (now < next_) return false;
  next_ = Instant::never();
  return true;
}

std::vector<GuestId> Waves::starting() const {
  std::vector<GuestId> guests;
  for (const auto& [guest, start] : starts_) guests.push_back(guest);
  return guests;
}

}  // namespace wardom::core
