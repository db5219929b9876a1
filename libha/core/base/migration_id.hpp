// The id of a migration's record. The client that asks for the migration may choose it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace wardom {

inline constexpr std::size_t kMigrationIdLength = 12;
inline constexpr std::string_view kMigrationIdDigits = "0123456789abcdef";

constexpr bool is_migration_id(std::string_view text) {
  return text.size() == kMigrationIdLength &&
         text.find_first_not_of(kMigrationIdDigits) == std::string_view::npos;
}

// The caller brings the chance.
template <class Generator>
std::string draw_migration_id(Generator&& generator) {
  std::string id(kMigrationIdLength, '0');
  for (auto& digit : id) digit = kMigrationIdDigits[generator() % kMigrationIdDigits.size()];
  return id;
}

}  // namespace wardom
