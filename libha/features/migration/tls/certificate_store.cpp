#include "libha/features/migration/tls/certificate_store.hpp"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <optional>
#include <system_error>

#include "libha/base/proc/descriptor.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/number.hpp"
#include "libha/features/migration/tls/small_file.hpp"
#include "libha/features/migration/tls/validity.hpp"

namespace wardom::tls {
namespace {

namespace fs = std::filesystem;

constexpr const char* kDedicatedDirectory = "pki/libvirt-migrate";  // in /etc
constexpr const char* kOwnDirectory = "wardom";
constexpr const char* kCurrentLink = "current";
constexpr const char* kSetPrefix = "set-";
// Without this file QEMU computes parameters at each incoming migration, which can take seconds.
constexpr const char* kDhFile = "dh-params.pem";
constexpr std::array kFileNames{
    kCaFile,           kRevocationFile,           kPairFiles[0].certificate,
    kPairFiles[0].key, kPairFiles[1].certificate, kPairFiles[1].key};
constexpr std::size_t kAccountBytes = 16 * 1024;
constexpr int kMaxGroups = 256;

auto write_failure(const fs::path& path) {
  const int error = errno;
  const char* remedy =
      error == EROFS || error == EPERM
          ? "; wardomd.service needs the directory to exist at its start, in ReadWritePaths=, and "
            "CAP_CHOWN: see `systemctl cat wardomd`"
      : error == EACCES ? "; wardomd writes only to a directory that belongs to root: `chown` it"
                        : "";
  return failure("cannot write " + path.string() + ": " + std::generic_category().message(error) +
                 remedy);
}

// As libvirt spells an id: "+7", or "7" where no account has that name.
std::optional<unsigned> numeric_id(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  return number_from<unsigned>(text);
}

struct Account {
  uid_t user{0};
  std::vector<gid_t> groups{};
};

std::optional<Account> find_account(const std::string& name) {
  std::vector<char> buffer(kAccountBytes);
  passwd entry{};
  passwd* found = nullptr;
  ::getpwnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found);
  if (found == nullptr) {
    const auto id = numeric_id(name);
    if (!id) return std::nullopt;
    ::getpwuid_r(*id, &entry, buffer.data(), buffer.size(), &found);
    if (found == nullptr) return Account{*id};
  }
  Account account{entry.pw_uid, std::vector<gid_t>(kMaxGroups)};
  int count = kMaxGroups;
  ::getgrouplist(entry.pw_name, entry.pw_gid, account.groups.data(), &count);
  account.groups.resize(static_cast<std::size_t>(std::clamp(count, 0, kMaxGroups)));
  return account;
}

// libvirt's default is compiled in: these are Debian's, Fedora's and its own.
Account default_account() {
  for (const char* name : {"libvirt-qemu", "qemu"})
    if (auto account = find_account(name)) return *account;
  return {};
}

std::optional<gid_t> find_group(const std::string& name) {
  std::vector<char> buffer(kAccountBytes);
  group entry{};
  group* found = nullptr;
  ::getgrnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found);
  return found != nullptr ? std::optional(entry.gr_gid) : numeric_id(name);
}

// Whatever the umask, QEMU can enter what this makes. What exists stays as it is.
Result<void> make_open_directories(const fs::path& path) {
  fs::path above;
  for (const auto& part : path) {
    above /= part;
    if (::access(above.c_str(), F_OK) == 0) continue;
    if (::mkdir(above.c_str(), 0755) != 0 || ::chmod(above.c_str(), 0755) != 0)
      return write_failure(above);
  }
  return success();
}

Result<void> create_file(const fs::path& path, const std::string& content, mode_t mode,
                         uid_t owner) {
  const proc::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  const int fd = file.get();
  if (fd < 0) return write_failure(path);
  errno = ENOSPC;  // of a short write
  if (::write(fd, content.data(), content.size()) != static_cast<ssize_t>(content.size()) ||
      ::fchmod(fd, mode) != 0 || ::fchown(fd, owner, static_cast<gid_t>(-1)) != 0 ||
      ::fsync(fd) != 0)
    return write_failure(path);
  return success();
}

Result<void> replace_by_link(const fs::path& path, const fs::path& target) {
  const auto fresh = path.string() + ".wardom-new";
  ::unlink(fresh.c_str());
  if (::symlink(target.c_str(), fresh.c_str()) != 0 || ::rename(fresh.c_str(), path.c_str()) != 0)
    return write_failure(path);
  return proc::flush_folder_of(path);
}

fs::path link_target(const std::string& name) {
  return fs::path(kOwnDirectory) / kCurrentLink / name;
}

Result<void> add_dh_parameters(const fs::path& directory, const fs::path& set) {
  if (::access((directory / kDhFile).c_str(), F_OK) == 0) return success();
  const auto parameters = dh_parameters();
  if (!parameters) return parameters.error();
  if (auto made = create_file(set / kDhFile, parameters.value(), 0644, ::geteuid()); !made)
    return made;
  if (::rename((set / kDhFile).c_str(), (directory / kDhFile).c_str()) != 0)
    return write_failure(directory / kDhFile);
  return success();
}

}  // namespace

Result<CertificateStore> CertificateStore::open(const fs::path& qemu_conf) {
  const auto text = read_if_present(qemu_conf);
  if (!text) return text.error();
  CertificateStore store;
  const auto dedicated = (qemu_conf.parent_path().parent_path() / kDedicatedDirectory).string();
  const auto& conf = store.conf_ = libvirt::parse_qemu_conf(
      text.value().value_or(""), ::access(dedicated.c_str(), F_OK) == 0 ? dedicated : "");
  if (!conf.directory.starts_with('/'))
    return failure(qemu_conf.string() + " names the certificate directory \"" +
                   input::printable(conf.directory) + "\", which is no absolute path");
  const auto account = conf.user.empty() ? default_account() : find_account(conf.user);
  if (!account)
    return failure(qemu_conf.string() + " names the user \"" + input::printable(conf.user) +
                   "\", who does not exist");
  store.user_ = account->user;
  store.groups_ = account->groups;
  if (const auto group = conf.group.empty() ? std::nullopt : find_group(conf.group))
    store.groups_.push_back(*group);
  return store;
}

fs::path CertificateStore::own_directory() const {
  return fs::path(conf_.directory) / kOwnDirectory;
}

bool CertificateStore::is_set_up() const { return ::access(own_directory().c_str(), F_OK) == 0; }

bool CertificateStore::is_own_link(const std::string& name) const {
  std::error_code error;
  return fs::read_symlink(fs::path(conf_.directory) / name, error) == link_target(name);
}

Result<Files> CertificateStore::read() const {
  Files files;
  for (const char* name : kFileNames) {
    auto content = read_if_present(fs::path(conf_.directory) / name);
    if (!content) return content.error();
    if (content.value()) files[name] = std::move(*content.value());
  }
  return files;
}

// `cp` writes through a link, so the content counts too.
std::string CertificateStore::foreign_file(const Files& files) const {
  for (const auto& [name, content] : files)
    if (!is_own_link(name) ||
        !std::ranges::all_of(read_certificates(content), &Certificate::by_wardom))
      return name;
  return {};
}

// What has an ACL gets the benefit of the doubt.
bool CertificateStore::permits(const fs::path& path, mode_t of_others) const {
  struct stat found{};
  if (user_ == 0 || ::stat(path.c_str(), &found) != 0) return true;
  const bool in_group = std::ranges::contains(groups_, found.st_gid);
  const unsigned shift = found.st_uid == user_ ? 6 : in_group ? 3 : 0;
  return (found.st_mode & of_others << shift) != 0 ||
         ::getxattr(path.c_str(), "system.posix_acl_access", nullptr, 0) > 0;
}

std::string CertificateStore::why_unreadable(const Files& files) const {
  const auto closed = [&](const fs::path& path) {
    return path.string() + " is closed to QEMU's user (uid " + std::to_string(user_) + ")";
  };
  for (fs::path above = conf_.directory; above.has_relative_path(); above = above.parent_path())
    if (!permits(above, S_IXOTH)) return closed(above);
  for (const auto& file : files)
    if (const auto path = fs::path(conf_.directory) / file.first; !permits(path, S_IROTH))
      return closed(path);
  return {};
}

Result<fs::path> CertificateStore::write_set(const Files& files, const std::string& prefix) const {
  if (auto made = make_open_directories(own_directory()); !made) return made.error();
  auto pattern = (own_directory() / (prefix + "XXXXXX")).string();
  if (::mkdtemp(pattern.data()) == nullptr || ::chmod(pattern.c_str(), 0755) != 0)
    return write_failure(own_directory());
  const fs::path set = pattern;
  for (const auto& [name, content] : files) {
    const bool secret = name.ends_with("-key.pem") || content.contains("PRIVATE KEY");
    if (auto made =
            create_file(set / name, content, secret ? 0400 : 0644, secret ? user_ : ::geteuid());
        !made)
      return made.error();
  }
  if (auto flushed = proc::flush_folder_of(set / kCaFile); !flushed) return flushed.error();
  return set;
}

Result<void> CertificateStore::make_current(const fs::path& set, const Files& files) const {
  if (auto linked = replace_by_link(own_directory() / kCurrentLink, set.filename()); !linked)
    return linked;
  for (const std::string name : kFileNames) {
    const auto path = fs::path(conf_.directory) / name;
    if (files.contains(name) == is_own_link(name)) continue;
    if (!files.contains(name))
      ::unlink(path.c_str());
    else if (auto linked = replace_by_link(path, link_target(name)); !linked)
      return linked;
  }
  std::error_code error;
  std::error_code ignored;  // the next write tries again
  for (fs::directory_iterator entry(own_directory(), error), end; !error && entry != end;
       entry.increment(error))
    if (const auto name = entry->path().filename();
        name != set.filename() && name.string().starts_with(kSetPrefix))
      fs::remove_all(entry->path(), ignored);
  return success();
}

Result<void> CertificateStore::write(const Files& files) const {
  const auto set = write_set(files, kSetPrefix);
  if (!set) return set.error();
  if (auto added = add_dh_parameters(conf_.directory, set.value()); !added) return added;
  return make_current(set.value(), files);
}

Result<std::string> CertificateStore::back_up(const Files& files, std::int64_t now) const {
  const auto time = time_text(now);
  const auto set = write_set(files, "backup-" + time.substr(0, time.find(' ')) + "-");
  if (!set) return set.error();
  if (auto made = make_current(set.value(), files); !made) return made.error();
  return set.value().string();
}

}  // namespace wardom::tls
