#include "libha/features/guests/needs/path_probe.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <deque>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <set>
#include <sstream>

#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/base/proc/within.hpp"

namespace wardom::needs {
namespace {

constexpr int kMaxLinks = 40;  // as the kernel

// The mounts in which an abandoned look still hangs. Threads that outlive main() use it.
struct HungMounts {
  std::mutex mutex;  // also guards the state of every Walk
  std::multiset<int> ids;
};
HungMounts& hung_mounts() {
  static auto* const kHung = new HungMounts;
  return *kHung;
}

std::string first_bytes(const std::string& path, std::size_t count) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
  if (file < 0) return {};
  std::string bytes(count, '\0');
  const auto got = ::pread(file, bytes.data(), count, 0);
  ::close(file);
  bytes.resize(got < 0 ? 0 : static_cast<std::size_t>(got));
  return bytes;
}

Presence presence_after(int error) {
  if (error == ENOENT || error == ENOTDIR || error == ENAMETOOLONG) return Presence::absent;
  return error == EACCES || error == EPERM ? Presence::unknown : Presence::no_answer;
}

// Resolves a path one component at a time, so that it is known which mount a call hangs in.
class Walk {
 public:
  explicit Walk(std::shared_ptr<const proc::Mounts> mounts) : mounts_(std::move(mounts)) {}

  PathFacts run(const std::string& path, std::size_t head_bytes) {
    PathFacts facts;
    facts.presence = Presence::present;
    push(path);
    while (!ahead_.empty()) {
      const auto part = std::move(ahead_.front());
      ahead_.pop_front();
      at_ = part == ".." ? at_.parent_path() : at_ / part;
      if (facts.presence == Presence::present) facts.presence = step();
    }
    facts.resolved = at_;
    facts.mount = mounts_->of(facts.resolved);
    if (head_bytes > 0 && facts.presence == Presence::present && (S_ISREG(mode_) || S_ISBLK(mode_)))
      facts.head = first_bytes(facts.resolved, head_bytes);
    const std::lock_guard lock(hung_mounts().mutex);
    if (abandoned_) hung_mounts().ids.erase(hung_mounts().ids.find(mount_.id));
    finished_ = true;
    return facts;
  }

  // Returns the mount that it hangs in.
  proc::Mount abandon() {
    const std::lock_guard lock(hung_mounts().mutex);
    abandoned_ = !finished_;
    if (abandoned_) hung_mounts().ids.insert(mount_.id);
    return mount_;
  }

 private:
  void push(const std::filesystem::path& path) {
    if (path.is_absolute()) at_ = "/";
    std::vector<std::string> parts;
    for (const auto& part : path.relative_path())
      if (!part.empty() && part != ".") parts.push_back(part);
    ahead_.insert(ahead_.begin(), parts.begin(), parts.end());
  }

  bool enter(const proc::Mount& mount) {
    const std::lock_guard lock(hung_mounts().mutex);
    if (abandoned_ || hung_mounts().ids.contains(mount.id)) return false;
    mount_ = mount;
    return true;
  }

  Presence step() {
    const auto mount = mounts_->of(at_.native());
    if (mount.is_private()) return Presence::unknown;
    if (!enter(mount)) return Presence::no_answer;
    // With a slash at its end, a mount point of autofs is mounted by the look.
    const bool automount = mount.type == "autofs";
    struct stat file{};
    if (::lstat((automount ? at_ / "" : at_).c_str(), &file) != 0) return presence_after(errno);
    mode_ = file.st_mode;
    if (!S_ISLNK(mode_)) return Presence::present;
    std::error_code error;
    const auto target = std::filesystem::read_symlink(at_, error);
    if (error) return presence_after(error.value());
    if (++links_ > kMaxLinks) return Presence::absent;
    at_ = at_.parent_path();
    push(target);
    return Presence::present;
  }

  std::shared_ptr<const proc::Mounts> mounts_;
  std::filesystem::path at_{"/"};
  std::deque<std::string> ahead_;
  mode_t mode_{0};
  int links_{0};
  proc::Mount mount_;
  bool abandoned_{false};
  bool finished_{false};
};

}  // namespace

PathProbe::PathProbe(const Site& site) : site_(site) { read_mounts(); }

void PathProbe::read_mounts() {
  std::ostringstream text;
  text << std::ifstream(site_.mountinfo).rdbuf();
  mounts_ = std::make_shared<const proc::Mounts>(text.str());
}

PathFacts PathProbe::look(const std::string& path, std::size_t head_bytes) {
  const auto walk = std::make_shared<Walk>(mounts_);
  auto facts = proc::within(site_.timeout, [=] { return walk->run(path, head_bytes); });
  if (!facts) return {Presence::no_answer, path, walk->abandon(), {}};
  if (facts->mount.type == "autofs") {
    read_mounts();
    facts->mount = mounts_->of(facts->resolved);
  }
  return std::move(*facts);
}

const std::vector<std::string>& PathProbe::resolved_shared_paths() {
  if (resolved_shared_paths_.empty())
    for (const auto& path : site_.shared_paths)
      resolved_shared_paths_.push_back(look(path).resolved);
  return resolved_shared_paths_;
}

// The names of block devices are links to nodes that each host numbers by itself.
bool PathProbe::is_declared(const std::string& path, const PathFacts& facts) {
  if (guestxml::is_below(facts.resolved, site_.shared_paths)) return true;
  if (path.starts_with("/dev/") && guestxml::is_below(path, site_.shared_paths)) return true;
  return guestxml::is_below(facts.resolved, resolved_shared_paths());
}

bool PathProbe::is_declared_mount(const std::string& path, const PathFacts& facts) {
  return is_declared(path, facts) && facts.mount.point != "/" &&
         guestxml::is_below(facts.mount.point, resolved_shared_paths());
}

bool PathProbe::is_exported(const PathFacts& facts) const {
  std::ifstream table(site_.exports);
  std::vector<std::string> folders;
  for (std::string line; std::getline(table, line);)
    folders.push_back(proc::unescaped(line.substr(0, line.find_first_of(" \t"))));
  std::erase(folders, "/");
  return guestxml::is_below(facts.resolved, folders);
}

}  // namespace wardom::needs
