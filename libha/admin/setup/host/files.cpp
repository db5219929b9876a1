#include "libha/admin/setup/host/files.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "libha/admin/doctor/probes.hpp"
#include "libha/base/input/text.hpp"
#include "libha/config/config.hpp"
#include "libha/config/install_file.hpp"
#include "libha/config/rollout_lock.hpp"
#include "libha/config/running_copy.hpp"
#include "libha/control/client/control_client.hpp"

namespace wardom::setup {
namespace {

auto changed_meanwhile(const std::string& path) {
  return failure(path + " has changed since the plan was made; does another setup run?");
}

Result<void> put_file(const FileChange& change) {
  if (!change.seen.empty()) {
    const auto whole = read_config_file(change.path);  // `seen` is a secret's first line only
    if (!whole) return whole.error();
    if (const auto kept = keep_dated_copy(change.path, whole.value(), copy_stamp()); !kept)
      return kept.error();
  }
  return change.kind == FileKind::plain ? install_file(change.path, change.content, change.mode)
                                        : install_secret(change.path, change.content);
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
  for (const auto* change : open)
    if (auto put = put_file(*change); !put) return put;
  return success();
}

Result<void> check_config_is(const std::string& text) {
  const auto now = read_as(kDefaultConfigFile, FileKind::plain);
  if (!now) return now.error();
  if (now.value() != text) return changed_meanwhile(kDefaultConfigFile);
  return success();
}

std::string running_copy(const std::string& unit_name) {
  if (unit_name == unit::kHealth) return std::string("/run/wardom-health/") + kHealthConfigCopy;
  return std::filesystem::path(control::kDefaultSocket)
      .replace_filename(unit_name == unit::kKeeper ? kKeeperConfigCopy : kDaemonConfigCopy);
}

Result<Turn> take_turn() {
  const auto path = std::filesystem::path(kDefaultConfigFile).parent_path();
  std::error_code error;
  std::filesystem::create_directories(path, error);
  proc::Descriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.get() < 0 || ::flock(folder.get(), LOCK_EX) != 0)
    return failure(path.string() + ": " + std::strerror(errno));
  auto step = take_rollout_lock(RolloutLock::step, "setup", "root");
  if (!step) return step.error();
  return Turn{std::move(folder), std::move(step).value()};
}

Result<void> check_no_push() {
  for (const auto lock : {RolloutLock::run, RolloutLock::step})
    if (auto free = check_rollout_lock_free(lock); !free && is_lock_of_push(lock)) return free;
  return success();
}

}  // namespace wardom::setup
