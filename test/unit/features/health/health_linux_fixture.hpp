// A directory that stands for the kernel's files, and ways to look into a sample.
#pragma once

#include <algorithm>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/health/linux/sources.hpp"

namespace wardom::health_linux::testing {

inline constexpr std::chrono::seconds kAmple{90};

class Files {
 public:
  Files() { REQUIRE(::mkdtemp(root_.data()) != nullptr); }
  Files(const Files&) = delete;
  Files& operator=(const Files&) = delete;
  ~Files() { std::filesystem::remove_all(root_); }

  const std::string& root() const { return root_; }
  std::filesystem::path place(const std::string& file) const {
    auto path = std::filesystem::path(root_) / file;
    std::filesystem::create_directories(path.parent_path());
    return path;
  }
  void write(const std::string& file, const std::string& text = "") const {
    std::ofstream(place(file)) << text << '\n';
  }
  void append(const std::string& file, const std::string& bytes) const {
    std::ofstream(place(file), std::ios::app) << bytes;
  }
  void link(const std::string& file, const std::string& target) const {
    std::filesystem::create_symlink(target, place(file));
  }

 private:
  std::string root_{std::filesystem::temp_directory_path() / "wardom-health-XXXXXX"};
};

inline std::unique_ptr<port::HealthSource> source_called(const std::string& name,
                                                         const Options& options) {
  for (auto& source : fast_sources(options))
    if (source->name() == name) return std::move(source);
  FAIL("there is no source " << name);
  return nullptr;
}

inline std::vector<std::string> names_in(const core::Sample& sample) {
  std::vector<std::string> names;
  names.reserve(sample.parts.size());
  for (const auto& part : sample.parts) names.push_back(part.name);
  return names;
}

inline core::Part part_of(const core::Sample& sample, const std::string& name) {
  const auto found = std::ranges::find(sample.parts, name, &core::Part::name);
  INFO(name);
  REQUIRE(found != sample.parts.end());
  return *found;
}

inline std::optional<core::Measure> measure_of(const core::Part& part, const core::Metric& metric) {
  const auto found = std::ranges::find(part.measures, metric, &core::Measure::metric);
  return found != part.measures.end() ? std::optional(*found) : std::nullopt;
}

inline constexpr double kNone = -1;
inline double value_of(const core::Part& part, const core::Metric& metric) {
  const auto measure = measure_of(part, metric);
  return measure ? measure->value : kNone;
}

}  // namespace wardom::health_linux::testing
