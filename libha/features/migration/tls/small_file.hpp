// Reads a file that may be missing. Blocks for as long as the file system does.
#pragma once

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::tls {

inline constexpr std::size_t kMaxFileBytes = std::size_t{1024} * 1024;

// nullopt: it does not exist. An error begins with the path.
inline Result<std::optional<std::string>> read_if_present(const std::filesystem::path& path) {
  std::error_code error;
  const auto type = std::filesystem::status(path, error).type();
  if (type == std::filesystem::file_type::not_found) return std::optional<std::string>{};
  if (error) return failure(path.string() + " cannot be read: " + error.message());
  if (type != std::filesystem::file_type::regular) return failure(path.string() + " is no file");
  std::ifstream stream(path, std::ios::binary);
  if (!stream) return failure(path.string() + " cannot be opened");
  auto bytes = input::read_bytes(stream, kMaxFileBytes);
  if (!bytes) return failure(path.string() + " " + bytes.error().message);
  return std::optional(std::move(bytes).value());
}

}  // namespace wardom::tls
