// A changed definition that a guest's host cannot store on the state volume, as in a hold. That
// host tells the others, and whoever recovers the guest goes by it (decision 0071). Values only.
#pragma once

#include <cstdint>
#include <tuple>
#include <vector>

#include "libha/core/model/inputs.hpp"

namespace wardom::core {

inline DefinitionStamp stamp_of(const UnrecordedDefinition& told) {
  return {told.definition.guest, told.host, told.boot, told.generation, told.defined_at};
}

// Both of one guest.
inline bool is_older(const DefinitionStamp& a, const DefinitionStamp& b) {
  return std::tie(a.generation, a.defined_at) < std::tie(b.generation, b.defined_at);
}

// For Beat::announcements. Times in nanoseconds tell definitions apart well enough.
inline std::uint64_t digest_of(const std::vector<DefinitionStamp>& stamps) {
  std::uint64_t sum = 0;
  for (const auto& stamp : stamps)
    sum += static_cast<std::uint64_t>(stamp.defined_at.since_boot.count());
  return stamps.empty() ? 0 : (sum << 1U) | 1U;
}

// `entry`: of the guest, in the table of `host`.
inline bool is_newer_than(const DefinitionStamp& told, HostId host, const GuestEntry& entry) {
  return told.host == host && told.boot == entry.holder.number &&
         told.generation == entry.generation && told.defined_at > entry.defined_at;
}
inline bool is_newer_than(const UnrecordedDefinition& told, HostId host, const GuestEntry& entry) {
  return is_newer_than(stamp_of(told), host, entry);
}

}  // namespace wardom::core
