// Compares what this build writes with a file of frozen/; see README.md.
#pragma once

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

namespace wardom::released {

inline std::string frozen_text(const std::string& name) {
  std::ifstream in(std::filesystem::path(WARDOM_FROZEN_DIR) / name, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

inline void check_frozen(const std::string& name, const std::string& written) {
  const auto copy = std::filesystem::absolute(name);
  const bool unchanged = written == frozen_text(name);
  if (!unchanged) std::ofstream(copy, std::ios::binary) << written;
  INFO("a released format has changed: diff " WARDOM_FROZEN_DIR "/"
       << name << " " << copy.string() << "\nKeep it, and put the change into a new level or "
       << "version: docs/internals/volume-format.md, \"Adding to a format level\"");
  CHECK(unchanged);
}

}  // namespace wardom::released
