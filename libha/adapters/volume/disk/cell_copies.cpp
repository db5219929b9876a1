#include "libha/adapters/volume/disk/cell_copies.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/superblock.hpp"

namespace wardom::disk {
namespace {

constexpr const char* kGeometryFile = "/geometry";
constexpr const char* kPlaceFile = "/place";

wire::Bytes bytes_in(const std::string& path) {
  const auto text = proc::read_file(path).value_or("");
  return {text.begin(), text.end()};
}

Result<void> store_bytes(const std::string& path, const wire::Bytes& bytes) {
  return proc::replace_file(path, {bytes.begin(), bytes.end()});
}

// "table-3"
std::optional<Cell> cell_of_file(const std::string& name) {
  const auto dash = name.find('-');
  const auto region = wire::region_named(name.substr(0, dash));
  if (!region || dash == std::string::npos) return std::nullopt;
  Cell cell{*region, 0};
  const char* end = name.data() + name.size();
  const auto parsed = std::from_chars(name.data() + dash + 1, end, cell.index);
  return parsed.ec == std::errc{} && parsed.ptr == end ? std::optional(cell) : std::nullopt;
}

}  // namespace

CellCopies::CellCopies(const std::string& run_dir) : folder_(run_dir + "/cells") {
  const auto superblock = wire::decode_superblock(bytes_in(folder_ + kGeometryFile));
  if (!superblock) return;
  geometry_ = superblock.value().geometry;
  place_ = proc::read_file(folder_ + kPlaceFile).value_or("");
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder_, error), end; !error && at != end;
       at.increment(error)) {
    const auto cell = cell_of_file(at->path().filename());
    if (const auto copy = cell ? read(*cell) : std::nullopt)
      marks_[*cell] = {copy->head.incarnation, copy->head.sequence};
  }
}

Result<void> CellCopies::use(const Geometry& geometry, const std::string& place) {
  if (geometry_ == geometry && place_ == place) return success();
  std::error_code error;
  // The number of hosts decides which cell a host's ballot is.
  if (!geometry_ || geometry_->volume_uuid != geometry.volume_uuid ||
      geometry_->hosts != geometry.hosts) {
    marks_.clear();
    std::filesystem::remove_all(folder_, error);
  }
  geometry_ = geometry;
  place_ = place;
  std::filesystem::create_directory(folder_, error);
  if (auto done = proc::replace_file(folder_ + kPlaceFile, place); !done) return done;
  return store_bytes(folder_ + kGeometryFile, wire::encode_superblock({geometry, {}}));
}

WriteMark CellCopies::mark(const Cell& cell) const {
  const auto found = marks_.find(cell);
  return found == marks_.end() ? WriteMark{} : found->second;
}

Result<void> CellCopies::keep(const wire::CellView& view) {
  marks_[view.cell] = {view.incarnation, view.sequence};
  wire::Head head;
  head.volume = geometry_.value().volume_uuid;
  head.cell = view.cell;
  head.twin = wire::kTwinA;
  head.writer = view.writer;
  head.incarnation = view.incarnation;
  head.sequence = view.sequence;
  head.level = view.level;
  head.speaks = view.speaks;
  head.domain = view.domain;
  return store_bytes(path_of(view.cell), wire::encode_extent(head, view.payload));
}

std::optional<wire::Extent> CellCopies::load(const Cell& cell) const {
  auto copy = read(cell);
  return copy && copy->head.sequence == mark(cell).sequence ? copy : std::nullopt;
}

std::string CellCopies::path_of(const Cell& cell) const {
  return folder_ + "/" + wire::to_text(cell.region) + "-" + std::to_string(cell.index);
}

std::optional<wire::Extent> CellCopies::read(const Cell& cell) const {
  const auto image = bytes_in(path_of(cell));
  if (!geometry_ || image.size() < wire::kBlockBytes) return std::nullopt;
  auto copy = wire::decode_extent(image, {geometry_->volume_uuid, cell, wire::kTwinA});
  return copy.state == wire::ExtentState::valid ? std::optional(std::move(copy)) : std::nullopt;
}

bool is_lost(const WriteMark& known, const wire::CellView& found) {
  const bool whole =
      found.state == wire::ExtentState::valid || found.state == wire::ExtentState::empty;
  return whole && !found.twin_damaged &&
         is_lost(known, WriteMark{found.incarnation, found.sequence});
}

bool is_wiped(BlockIo& io) {
  const auto copies = superblock_copies(io);
  return std::none_of(copies.begin(), copies.end(), [](const SuperblockCopy& copy) {
    return copy.said || copy.state == wire::ExtentState::unreadable ||
           copy.state == wire::ExtentState::unknown_version;
  });
}

}  // namespace wardom::disk
