#include "libha/features/guests/disk_copy/image_store.hpp"

#include <sys/statvfs.h>

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "libha/base/proc/replace_file.hpp"
#include "libha/features/guests/disk_copy/survey.hpp"
#include "libha/features/guests/disks/file_identity.hpp"
#include "libha/features/guests/needs/path_probe.hpp"

namespace wardom::disk_copy {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kBytesPerMib = std::uint64_t{1} << 20;
// For the image's metadata, and for what the guest writes meanwhile.
constexpr std::uint64_t kSpareMib = 64;

// A line of a note: what identity_of() or version_of() said of the file, a space, and its path.
struct NotedFile {
  std::string mark;
  std::string path;
};

std::vector<NotedFile> noted_files(const fs::path& note) {
  std::vector<NotedFile> files;
  std::ifstream in(note);
  for (NotedFile file; std::getline(in, file.mark, ' ') && std::getline(in, file.path);)
    files.push_back(file);
  return files;
}

// The paths of which `mark_of` still says the same. Counts all in `noted`.
std::vector<std::string> unchanged_files(const fs::path& note,
                                         std::string (*mark_of)(const std::string&),
                                         std::size_t& noted) {
  std::vector<std::string> paths;
  const auto files = noted_files(note);
  noted = files.size();
  for (const auto& [mark, path] : files)
    if (!mark.empty() && mark == mark_of(path)) paths.push_back(path);
  return paths;
}

}  // namespace

fs::path ImageStore::note_of(const CopyId& copy) const {
  return notes_ / (to_uuid(copy.guest) + "." + std::to_string(copy.generation.value));
}

std::vector<CopyId> ImageStore::copies() const {
  std::vector<CopyId> found;
  std::error_code error;
  for (const auto& file : fs::directory_iterator(notes_, error)) {
    const auto guest = parse_bits(file.path().stem().native());
    const auto extension = file.path().extension().native();
    if (!guest || extension.empty()) continue;
    const CopyId copy{GuestId{*guest}, Generation{std::strtoull(&extension[1], nullptr, 10)}};
    if (note_of(copy) == file.path()) found.push_back(copy);
  }
  return found;
}

std::vector<std::string> ImageStore::created_files(const CopyId& copy) const {
  std::size_t noted = 0;
  return unchanged_files(note_of(copy), identity_of, noted);
}

std::vector<std::string> ImageStore::lost_files(const CopyId& copy) const {
  std::vector<std::string> paths;
  for (const auto& [mark, path] : noted_files(note_of(copy)))
    if (path_is_free(path) || mark != identity_of(path)) paths.push_back(path);
  return paths;
}

fs::path ImageStore::last_note_of(GuestId guest) const {
  return notes_ / (to_uuid(guest) + ".last");
}

bool ImageStore::has_created_files(GuestId guest) const {
  std::size_t noted = 0;
  const auto unchanged = unchanged_files(last_note_of(guest), identity_of, noted);
  return noted > 0 && unchanged.size() == noted;
}

std::vector<std::string> ImageStore::removed_files(GuestId guest) const {
  std::vector<std::string> paths;
  for (const auto& file : noted_files(last_note_of(guest)))
    if (path_is_free(file.path)) paths.push_back(file.path);
  return paths;
}

fs::path ImageStore::blank_note_of(GuestId guest) const {
  return notes_ / (to_uuid(guest) + ".blank");
}

std::optional<std::string> ImageStore::start_refusal(GuestId guest, const std::string& xml) const {
  std::size_t noted = 0;
  const auto blank = unchanged_files(blank_note_of(guest), version_of, noted);
  const auto used =
      std::ranges::find_if(blank, [&](const std::string& path) { return xml.contains(path); });
  if (blank.size() < noted || used == blank.end()) return std::nullopt;
  return *used + " was created for a migration, and nothing has arrived in it; replace it by " +
         "the copy on the migration's source";
}

void ImageStore::arrived(GuestId guest) const {
  std::error_code ignored;  // the guest's first write has the same effect
  fs::remove(blank_note_of(guest), ignored);
}

Result<void> ImageStore::check(const std::vector<DiskImage>& images,
                               const std::vector<CopyId>& leaving) const {
  std::vector<std::string> ignored;
  for (const auto& copy : leaving)
    for (const auto& path : created_files(copy)) ignored.push_back(path);
  needs::PathProbe probe(site_);
  std::map<int, std::uint64_t> needed_mib;  // by mount
  for (const auto& image : images) {
    const std::string folder = fs::path(image.path).parent_path();
    const auto facts = probe.look(folder);
    struct statvfs space{};
    if (facts.presence != needs::Presence::present || ::statvfs(folder.c_str(), &space) != 0)
      return failure("the folder of " + image.path + " is missing there; create or mount it");
    if (std::ranges::contains(ignored, image.path)) continue;
    if (!path_is_free(image.path))
      return failure(image.path + " exists there, and is never overwritten. If it is the guest's " +
                     "disk on shared storage, list it under guests.shared_paths; if it is a " +
                     "stale copy, remove it on that host");
    auto& needed = needed_mib.try_emplace(facts.mount.id, kSpareMib).first->second;
    needed += (image.space + kBytesPerMib - 1) / kBytesPerMib;
    const std::uint64_t free = space.f_bavail * space.f_frsize / kBytesPerMib;
    if (free < needed)
      return failure(folder + " has " + std::to_string(free) + " MiB free there, and the copies " +
                     "need " + std::to_string(needed) + " MiB; make room");
  }
  return success();
}

Result<void> ImageStore::create(const CopyId& copy, const std::vector<DiskImage>& images) const {
  if (!std::ranges::all_of(images, is_plain_image))
    return failure("the source names an image whose path or mode is not allowed");
  BOOST_OUTCOME_TRY(check(images));
  std::error_code ignored;  // replace_file() reports it
  fs::create_directories(notes_, ignored);
  std::string note;
  std::string blank;
  // First without content: where nothing can be noted, nothing is created.
  BOOST_OUTCOME_TRY(proc::replace_file(note_of(copy), note));
  for (const auto& image : images) {
    if (!path_is_free(image.path)) return failure(image.path + " has appeared there meanwhile");
    if (const auto created = files_.create(image); !created)
      return failure(image.path + " cannot be created: " + created.error().message);
    note.append(identity_of(image.path)).append(" ").append(image.path).append("\n");
    BOOST_OUTCOME_TRY(proc::replace_file(note_of(copy), note, proc::Flush::all));
    BOOST_OUTCOME_TRY(proc::flush_folder_of(image.path));
    blank.append(version_of(image.path)).append(" ").append(image.path).append("\n");
  }
  BOOST_OUTCOME_TRY(proc::replace_file(last_note_of(copy.guest), note, proc::Flush::all));
  return proc::replace_file(blank_note_of(copy.guest), blank, proc::Flush::all);
}

Result<void> ImageStore::remove(const CopyId& copy) const {
  for (const auto& path : created_files(copy))
    if (const auto removed = files_.remove(path); !removed)
      return failure(path + " cannot be removed: " + removed.error().message);
  keep(copy);
  return success();
}

void ImageStore::keep(const CopyId& copy) const {
  std::error_code ignored;  // the next daemon finds the same fate
  fs::remove(note_of(copy), ignored);
}

}  // namespace wardom::disk_copy
