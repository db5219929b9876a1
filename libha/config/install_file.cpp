#include "libha/config/install_file.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <optional>
#include <system_error>

#include "libha/base/proc/replace_file.hpp"
#include "libha/config/config.hpp"

namespace wardom {
namespace {

bool take_access_of(const std::string& target, const std::string& staged, unsigned mode) {
  struct stat old{};
  if (::stat(target.c_str(), &old) != 0) return ::chmod(staged.c_str(), mode & ACCESSPERMS) == 0;
  return ::chown(staged.c_str(), old.st_uid, old.st_gid) == 0 &&
         ::chmod(staged.c_str(), old.st_mode & mode & ACCESSPERMS) == 0;
}

// No mode: a secret.
Result<void> stage_and_rename(const std::string& path, const std::string& content,
                              std::optional<unsigned> mode) {
  std::error_code error;
  const auto resolved = std::filesystem::weakly_canonical(path, error);
  const std::string target = error ? path : resolved.string();
  std::filesystem::create_directories(std::filesystem::path(target).parent_path(), error);
  // replace_file() on the target itself would consume a draft called wardom.toml.new.
  const auto staged = target + ".staged";
  if (auto written = proc::replace_file(staged, content, proc::Flush::content); !written)
    return written;
  if ((!mode || take_access_of(target, staged, *mode)) &&
      ::rename(staged.c_str(), target.c_str()) == 0)
    return proc::flush_folder_of(target);
  const auto why = std::generic_category().message(errno);
  ::unlink(staged.c_str());
  return failure(target + ": cannot be replaced: " + why);
}

}  // namespace

Result<void> install_file(const std::string& path, const std::string& content, unsigned mode) {
  return stage_and_rename(path, content, mode);
}

Result<void> install_secret(const std::string& path, const std::string& content) {
  return stage_and_rename(path, content, std::nullopt);
}

std::string copy_stamp() {
  const auto now = std::time(nullptr);
  std::tm parts{};
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", ::gmtime_r(&now, &parts));
  return text.data();
}

Result<std::string> keep_dated_copy(const std::string& path, const std::string& old_content,
                                    const std::string& stamp) {
  const auto first = path + "." + stamp;
  auto name = first;
  std::error_code ignored;
  for (unsigned next = 2; std::filesystem::exists(name, ignored); ++next) {
    if (const auto held = read_config_file(name); held && held.value() == old_content) return name;
    name = first + "-" + std::to_string(next);
  }
  if (const auto kept = install_secret(name, old_content); !kept) return kept.error();
  return name;
}

}  // namespace wardom
