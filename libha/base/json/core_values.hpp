// How the core's ids and times stand in JSON (mapping.hpp).
#pragma once

#include "libha/base/json/mapping.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::mapping {

template <class Tag, class Rep>
struct WrittenAs<Number<Tag, Rep>> {
  using As = Rep;
  static constexpr const char* kMustBe = "must be a whole number";
  static As to(Number<Tag, Rep> number) { return number.value; }
  static std::optional<Number<Tag, Rep>> from(As value) { return Number<Tag, Rep>{value}; }
};

// Milliseconds since 1970.
template <>
struct WrittenAs<WallTime> {
  using As = std::int64_t;
  static constexpr const char* kMustBe = "must be a whole number";
  static As to(WallTime time) { return time.ms; }
  static std::optional<WallTime> from(As ms) { return WallTime{ms}; }
};

template <>
struct WrittenAs<std::chrono::milliseconds> {
  using As = std::int64_t;
  static constexpr const char* kMustBe = "must be a whole number";
  static As to(std::chrono::milliseconds time) { return time.count(); }
  static std::optional<std::chrono::milliseconds> from(As ms) {
    return std::chrono::milliseconds{ms};
  }
};

// A guest's as a UUID, and any other as 32 hex digits.
template <std::derived_from<Bits128> Id>
struct WrittenAs<Id> {
  using As = std::string;
  static constexpr const char* kMustBe = "must be a UUID, or 32 hex digits";
  static As to(const Id& id) { return std::is_same_v<Id, GuestId> ? to_uuid(id) : to_hex(id); }
  static std::optional<Id> from(const As& text) {
    const auto bits = parse_bits(text);
    return bits ? std::optional(Id{*bits}) : std::nullopt;
  }
};

}  // namespace wardom::mapping
