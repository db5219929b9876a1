// The disk model as a file. docs/internals/decisions/0056-disk-model.md has the format.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/health/disk_model.hpp"

namespace wardom::health_model {

inline constexpr std::size_t kMaxModelBytes = 1 << 20;
inline constexpr std::size_t kMaxModelTrees = 2000;
inline constexpr std::size_t kMaxModelNoteBytes = 1000;

// A set of drives that went into a model. Evaluation knows it again by `marks`.
struct FittedDrives {
  unsigned held_out_percent{0};
  std::vector<std::uint64_t> marks{};  // the smallest hashes of the serial numbers in the fit
  friend bool operator==(const FittedDrives&, const FittedDrives&) = default;
};

struct ModelFile {
  // One line each. Control characters are written as \xNN.
  std::string credit{};  // whose data it was fitted to
  std::string made{};    // how, and from how many drives
  std::vector<FittedDrives> fitted{};
  core::DiskModel model{};
  friend bool operator==(const ModelFile&, const ModelFile&) = default;
};

std::string model_text(const ModelFile& file);
// `text` with the checksum line that ends a model file.
std::string with_checksum(std::string text);
// Error, without a file's name: it is no model, damaged, or of a newer release; and what to do.
Result<ModelFile> parse_model(std::string_view text);
// Blocks. The error names the file.
Result<ModelFile> read_model(const std::filesystem::path& path);

// Compiled in.
std::string_view shipped_model_text();
const ModelFile& shipped_model();

}  // namespace wardom::health_model
