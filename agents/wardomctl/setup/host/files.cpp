#include "agents/wardomctl/setup/host/files.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "agents/wardomctl/doctor/probes.hpp"
#include "libha/config/config.hpp"
#include "libha/input/text.hpp"
#include "libha/proc/replace_file.hpp"

namespace wardom::setup {
namespace {

auto changed_meanwhile(const std::string& path) {
  return failure(path + " has changed since the plan was made; does another setup run?");
}

Result<void> put_file(const std::string& path, const std::string& content, unsigned mode) {
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
  if (auto put = proc::replace_file(path, content, proc::Flush::all); !put) return put;
  if (::chmod(path.c_str(), mode) != 0) return failure(path + ": " + std::strerror(errno));
  return success();
}

}  // namespace

Result<std::string> read_as(const std::string& path, FileKind kind) {
  if (struct stat file{}; ::stat(path.c_str(), &file) != 0 && errno == ENOENT) return std::string();
  if (kind == FileKind::plain) return read_config_file(path);
  if (kind == FileKind::key)
    if (const auto key = load_key(path); !key) return key.error();
  const auto line = load_secret(path);
  if (!line) return line.error();
  return (kind == FileKind::key ? input::lower_case(input::trim(line.value())) : line.value()) +
         "\n";
}

Result<FileContents> read_files(const FileKinds& files) {
  FileContents contents;
  for (const auto& [path, kind] : files) {
    auto content = read_as(path, kind);
    if (!content) return content.error();
    contents[path] = std::move(content).value();
  }
  return contents;
}

Result<void> write_files(const std::vector<FileChange>& changes) {
  std::vector<const FileChange*> open;
  for (const auto& change : changes) {
    const auto now = read_as(change.path, change.kind);
    if (!now) return now.error();
    if (now.value() == change.content) continue;
    if (now.value() != change.seen) return changed_meanwhile(change.path);
    if (!change.seen.empty() &&
        (doctor::is_running(unit::kKeeper) || doctor::is_running(unit::kDaemon)))
      return failure(change.path + " is not replaced while Wardom runs");
    open.push_back(&change);
  }
  for (const auto* change : open) {
    if (!change->seen.empty())
      if (auto kept = put_file(change->path + ".before-setup", change->seen, S_IRUSR | S_IWUSR);
          !kept)
        return kept;
    if (auto put = put_file(change->path, change->content, change->mode); !put) return put;
  }
  return success();
}

Result<void> check_config_is(const std::string& text) {
  const auto now = read_as(kDefaultConfigFile, FileKind::plain);
  if (!now) return now.error();
  if (now.value() != text) return changed_meanwhile(kDefaultConfigFile);
  return success();
}

Result<proc::Descriptor> take_turn() {
  const auto path = std::filesystem::path(kDefaultConfigFile).parent_path();
  std::error_code error;
  std::filesystem::create_directories(path, error);
  proc::Descriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.get() < 0 || ::flock(folder.get(), LOCK_EX) != 0)
    return failure(path.string() + ": " + std::strerror(errno));
  return folder;
}

}  // namespace wardom::setup
