#include "libha/disk_copy/image_store.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <system_error>
#include <vector>

#include "libha/needs/path_probe.hpp"
#include "libha/proc/replace_file.hpp"

namespace wardom::disk_copy {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kBytesPerMib = std::uint64_t{1} << 20;
// For the image's metadata, and for what the guest writes meanwhile.
constexpr std::uint64_t kSpareMib = 64;

// Tells a file from any other that has had or will have its path. Empty: it cannot be told.
std::string identity_of(const std::string& path) {
  struct statx file {};
  if (::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_INO | STATX_BTIME, &file) != 0 ||
      (file.stx_mask & STATX_BTIME) == 0 || file.stx_btime.tv_sec == 0)
    return {};
  return std::to_string(file.stx_ino) + ":" + std::to_string(file.stx_btime.tv_sec) + ":" +
         std::to_string(file.stx_btime.tv_nsec);
}

// A dangling link counts too.
bool path_is_free(const std::string& path) {
  std::error_code error;
  return fs::symlink_status(path, error).type() == fs::file_type::not_found;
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

// A note has a line for each file: its identity, a space, and its path.
std::vector<std::string> ImageStore::created_files(const CopyId& copy) const {
  std::vector<std::string> paths;
  std::ifstream note(note_of(copy));
  for (std::string identity, path; std::getline(note, identity, ' ') && std::getline(note, path);)
    if (!identity.empty() && identity == identity_of(path)) paths.push_back(path);
  return paths;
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
    struct statvfs space {};
    if (facts.presence != needs::Presence::present || ::statvfs(folder.c_str(), &space) != 0)
      return failure("the folder of " + image.path + " is missing there; create or mount it");
    if (std::ranges::count(ignored, image.path) != 0) continue;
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
  BOOST_OUTCOME_TRY(check(images));
  std::error_code ignored;  // replace_file() reports it
  fs::create_directories(notes_, ignored);
  std::string note;
  // First without content: where nothing can be noted, nothing is created.
  BOOST_OUTCOME_TRY(proc::replace_file(note_of(copy), note));
  for (const auto& image : images) {
    if (const auto created = files_.create(image); !created)
      return failure(image.path + " cannot be created: " + created.error().message);
    note.append(identity_of(image.path)).append(" ").append(image.path).append("\n");
    BOOST_OUTCOME_TRY(proc::replace_file(note_of(copy), note, proc::Flush::all));
    BOOST_OUTCOME_TRY(proc::flush_folder_of(image.path));
  }
  return success();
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
