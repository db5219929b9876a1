// Other programs' pid files.
#pragma once

#include <charconv>
#include <cstdint>
#include <filesystem>
#include <optional>

#include "libha/base/proc/process.hpp"

namespace wardom::collector {

// nullopt: there is no such file, or no number in it yet.
inline std::optional<std::int32_t> pid_in(const std::filesystem::path& file) {
  const auto text = proc::read_file(file.string()).value_or("");
  std::int32_t pid = 0;
  std::from_chars(text.data(), text.data() + text.size(), pid);
  return pid > 0 ? std::optional(pid) : std::nullopt;
}

}  // namespace wardom::collector
