// At the source: the files that a guest leaves behind when its storage is copied. A path alone does
// not say whose file is there now, or what a mount hides. Blocks; one thread at a time.
#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::disk_copy {

// Below wardomd's state folder.
inline constexpr const char* kNotesFolder = "disk-copies";

class LeftImages {
 public:
  explicit LeftImages(std::filesystem::path notes) : notes_(std::move(notes)) {}

  // When this host, which holds the guest by that generation, offers it.
  Result<void> note(GuestId guest, Generation held_by, const std::vector<DiskImage>& images) const;
  // Once the guest has left: the files noted for that generation that are still the same, and were
  // not written since the first call. Forgets those that were removed.
  std::vector<std::string> stale(GuestId guest, Generation held_by) const;
  // What stale() has found of any guest, and nobody has written since. By any process.
  std::vector<std::string> all_stale() const;
  // Error: a mount may hide a stale copy, which could later take the place of a new one.
  Result<void> check_return(GuestId guest, const std::vector<DiskImage>& images) const;

 private:
  std::filesystem::path note_of(GuestId guest) const;

  std::filesystem::path notes_;
};

}  // namespace wardom::disk_copy
