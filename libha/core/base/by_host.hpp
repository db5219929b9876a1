// One value for each of some hosts, in the order of their ids. Every turn looks hosts up by the
// hundred, so that mostly takes no search. References last until their host is erased. One thread.
#pragma once

#include <array>
#include <map>
#include <utility>

#include "libha/core/base/check.hpp"
#include "libha/core/base/ids.hpp"

namespace wardom::core {

template <class Value>
class ByHost {
 public:
  ByHost() = default;
  ByHost(const ByHost& other) : values_(other.values_) { index(); }
  ByHost& operator=(const ByHost&) = delete;

  // nullptr: there is none for this host.
  const Value* find(HostId host) const {
    const auto* one = places_[place_of(host)];
    if (one == nullptr) return nullptr;
    return one->first == host ? &one->second : search(host);
  }
  Value* find(HostId host) { return const_cast<Value*>(std::as_const(*this).find(host)); }
  bool contains(HostId host) const { return find(host) != nullptr; }
  // Only of a host that has one.
  const Value& at(HostId host) const {
    const auto* value = find(host);
    WARDOM_CHECK(value != nullptr);
    return *value;
  }
  // Makes one where there is none.
  Value& operator[](HostId host) {
    auto* value = find(host);
    return value != nullptr ? *value : add(host);
  }
  void erase(HostId host) {
    values_.erase(host);
    index();
  }

  auto begin() const { return values_.begin(); }
  auto end() const { return values_.end(); }

 private:
  static constexpr std::size_t kPlaces = 32;
  static std::size_t place_of(HostId host) { return host.value % kPlaces; }

  [[gnu::noinline]] const Value* search(HostId host) const {
    const auto found = values_.find(host);
    return found == values_.end() ? nullptr : &found->second;
  }
  [[gnu::noinline]] Value& add(HostId host) {
    auto& one = *values_.try_emplace(host).first;
    places_[place_of(host)] = &one;
    return one.second;
  }
  void index() {
    places_ = {};
    for (const auto& one : values_) places_[place_of(one.first)] = &one;
  }

  std::map<HostId, Value> values_;
  // One of the hosts that have this place; nullptr: no host has it.
  std::array<const std::pair<const HostId, Value>*, kPlaces> places_{};
};

}  // namespace wardom::core
