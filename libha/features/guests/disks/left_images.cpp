#include "libha/features/guests/disks/left_images.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <istream>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include "libha/base/proc/replace_file.hpp"
#include "libha/features/guests/disks/file_identity.hpp"

namespace wardom::disk_copy {
namespace {

constexpr const char* kNotKnown = "-";

// A line of a note.
struct LeftFile {
  std::uint64_t held_by{0};
  std::string folder;
  std::string identity;
  std::string version;  // since the guest has left
  std::string path;
  friend bool operator==(const LeftFile&, const LeftFile&) = default;
};

std::string word_for(const std::string& text) { return text.empty() ? kNotKnown : text; }

std::vector<LeftFile> read_left_files(const std::filesystem::path& note) {
  std::vector<LeftFile> files;
  std::ifstream in(note);
  for (LeftFile file; in >> file.held_by >> file.folder >> file.identity >> file.version &&
                      std::getline(in >> std::ws, file.path);)
    files.push_back(file);
  return files;
}

Result<void> write_left_files(const std::filesystem::path& note,
                              const std::vector<LeftFile>& files) {
  std::error_code ignored;  // a note that stays does no harm, and replace_file() reports the rest
  if (files.empty()) {
    std::filesystem::remove(note, ignored);
    return success();
  }
  std::filesystem::create_directories(note.parent_path(), ignored);
  std::ostringstream text;
  for (const auto& file : files)
    text << file.held_by << ' ' << file.folder << ' ' << file.identity << ' ' << file.version << ' '
         << file.path << '\n';
  return proc::replace_file(note, text.str(), proc::Flush::all);
}

}  // namespace

std::filesystem::path LeftImages::note_of(GuestId guest) const {
  return notes_ / (to_uuid(guest) + ".left");
}

Result<void> LeftImages::note(GuestId guest, Generation held_by,
                              const std::vector<DiskImage>& images) const {
  std::vector<LeftFile> files;
  files.reserve(images.size());
  for (const auto& image : images)
    files.push_back({held_by.value, word_for(folder_identity_of(image.path)),
                     word_for(identity_of(image.path)), kNotKnown, image.path});
  return write_left_files(note_of(guest), files);
}

std::vector<std::string> LeftImages::stale(GuestId guest, Generation held_by) const {
  const auto noted = read_left_files(note_of(guest));
  auto files = noted;
  std::erase_if(files, [](const LeftFile& file) {
    return path_is_free(file.path) && file.folder == folder_identity_of(file.path);
  });
  std::vector<std::string> paths;
  for (auto& file : files) {
    if (file.held_by != held_by.value || file.identity != identity_of(file.path)) continue;
    const auto version = version_of(file.path);
    if (file.version == kNotKnown) file.version = word_for(version);
    if (file.version == version) paths.push_back(file.path);
  }
  if (files != noted && !write_left_files(note_of(guest), files)) return {};
  return paths;
}

std::vector<std::string> LeftImages::all_stale() const {
  std::vector<std::string> paths;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(notes_, failed), end; !failed && at != end;
       at.increment(failed))
    if (at->path().extension() == ".left")
      for (const auto& file : read_left_files(at->path()))
        if (file.version == version_of(file.path)) paths.push_back(file.path);
  return paths;
}

Result<void> LeftImages::check_return(GuestId guest, const std::vector<DiskImage>& images) const {
  for (const auto& file : read_left_files(note_of(guest)))
    if (std::ranges::contains(images, file.path, &DiskImage::path) &&
        file.folder != folder_identity_of(file.path))
      return failure("the folder of " + file.path + " is not the one in which the guest has left " +
                     "a stale copy there; mount what was mounted then. If that copy is gone for " +
                     "good, remove " + note_of(guest).native() + " on that host");
  return success();
}

}  // namespace wardom::disk_copy
