#include "libha/features/guests/disks/file_identity.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

namespace wardom::disk_copy {
namespace {

std::optional<struct statx> status_of(const std::string& path, int flags) {
  struct statx file{};
  if (::statx(AT_FDCWD, path.c_str(), flags, STATX_INO | STATX_BTIME | STATX_MTIME, &file) != 0)
    return std::nullopt;
  if ((file.stx_mask & STATX_BTIME) == 0) file.stx_btime = {};
  return file;
}

std::string inode_at(const struct statx& file, const statx_timestamp& time) {
  return std::to_string(file.stx_ino) + ":" + std::to_string(time.tv_sec) + ":" +
         std::to_string(time.tv_nsec);
}

// It has the inode's generation.
std::string handle_of(const std::string& path) {
  std::vector<file_handle> room(1 + MAX_HANDLE_SZ / sizeof(file_handle));
  room.front().handle_bytes = MAX_HANDLE_SZ;
  int mount = 0;
  if (::name_to_handle_at(AT_FDCWD, path.c_str(), room.data(), &mount, 0) != 0) return {};
  std::string text = "handle";
  const unsigned char* bytes = room.front().f_handle;
  for (unsigned at = 0; at < room.front().handle_bytes; ++at)
    text += ":" + std::to_string(bytes[at]);
  return text;
}

}  // namespace

std::string identity_of(const std::string& path) {
  const auto file = status_of(path, AT_SYMLINK_NOFOLLOW);
  return file && file->stx_btime.tv_sec != 0 ? inode_at(*file, file->stx_btime) : handle_of(path);
}

std::string version_of(const std::string& path) {
  const auto file = status_of(path, 0);
  return file ? inode_at(*file, file->stx_mtime) : "";
}

std::string folder_identity_of(const std::string& path) {
  const auto folder = status_of(std::filesystem::path(path).parent_path(), 0);
  return folder ? inode_at(*folder, folder->stx_btime) : "";
}

bool path_is_free(const std::string& path) {
  std::error_code error;
  return std::filesystem::symlink_status(path, error).type() ==
         std::filesystem::file_type::not_found;
}

}  // namespace wardom::disk_copy
