// Pieces of the text that the kernel and the drives' tools write. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/health/sample.hpp"

namespace wardom::health_linux {

inline constexpr std::size_t kMaxRejected = 64;  // of one sample

// Without empty pieces. `at`: any of these characters.
std::vector<std::string_view> split(std::string_view text, std::string_view at = " \t");
// All of the text, without a sign.
std::optional<std::uint64_t> to_count(std::string_view text, int base = 10);
bool contains(std::string_view text, std::string_view piece);
bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> prefixes);
// "cpu12" is "cpu" and a number.
bool is_numbered(std::string_view name, std::string_view prefix);
// What stands between the first `before` and the next of the characters `until`, or the end.
std::string_view after(std::string_view text, std::string_view before, std::string_view until);

// Valid UTF-8 without control characters or blanks at its ends, of at most `most` bytes.
std::string clean(std::string_view text, std::size_t most = core::kMaxPartNameBytes);

void reject(core::Sample& sample, std::string_view what);
// Of a sample that has no parts and nothing rejected: the host has no such source.
void absent_if_empty(core::Sample& sample, std::string why);
// Nothing is added without a value.
void add_count(core::Part& part, const core::Metric& metric, std::optional<std::uint64_t> count);

}  // namespace wardom::health_linux
