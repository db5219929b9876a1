#include "libha/adapters/volume/watchdog/linux_watchdog.hpp"

#include <fcntl.h>
#include <linux/watchdog.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <utility>

#include "libha/adapters/volume/watchdog/fingerprint.hpp"
#include "libha/adapters/volume/watchdog/holder.hpp"

namespace wardom::watchdog {
namespace {

using std::chrono::seconds;

// A BMC counts tenths of a second in 16 bits, and ipmi_watchdog lets a longer time wrap around.
constexpr Duration kIpmiLongestTimeout = seconds{6553};

std::string because() { return std::string(": ") + std::strerror(errno); }

// The watchdog core's sysfs has it for every driver that uses the core; false where it is unknown.
bool read_nowayout(int fd) {
  struct stat status {};
  if (::fstat(fd, &status) != 0) return false;
  std::ifstream file("/sys/dev/char/" + std::to_string(major(status.st_rdev)) + ":" +
                     std::to_string(minor(status.st_rdev)) + "/nowayout");
  int value = 0;
  return (file >> value) && value != 0;
}

std::string word_in(const std::string& path) {
  std::string word;
  std::ifstream(path) >> word;
  return word;
}

std::string who_holds(const std::string& path) {
  const auto holder = find_holder(path).value_or(
      Holder{"is held by another program",
             "find it with `fuser -v " + path + "` and stop its service, or set watchdog.device "
             "to another watchdog. Usual ones are systemd (RuntimeWatchdogSec=) and sbd"});
  return ": " + holder.who + "; " + holder.remedy;
}

}  // namespace

Result<std::unique_ptr<LinuxWatchdog>> LinuxWatchdog::open(const std::string& path,
                                                           Duration timeout,
                                                           const std::string& parameters) {
  struct stat status {};
  // Opening something else than a watchdog may have effects of its own.
  if (::stat(path.c_str(), &status) != 0) return failure("watchdog " + path + because());
  if (!S_ISCHR(status.st_mode)) return failure("watchdog " + path + ": is not a device");
  const int fd = ::open(path.c_str(), O_WRONLY | O_CLOEXEC);
  if (fd < 0) {
    const auto why = errno == EBUSY ? who_holds(path) : because();
    return failure("watchdog " + path + why);
  }
  auto opened = adopt(fd, path, timeout, parameters);
  // Its timer starts with the first feed, and only that shows that a BMC answers.
  if (opened && opened.value()->ipmi_ && !opened.value()->feed())
    opened = failure("watchdog " + path + " (IPMI): the BMC does not start its timer" + because() +
                     "; see `ipmitool mc watchdog get` and the kernel's log");
  if (!opened) {
    // No lease stands on it yet, so it may be disarmed: a wrong key in a file resets no host.
    [[maybe_unused]] const auto put = ::write(fd, "V", 1);
    ::close(fd);
  }
  return opened;
}

Result<std::unique_ptr<LinuxWatchdog>> LinuxWatchdog::adopt(int fd, const std::string& path,
                                                            Duration timeout,
                                                            const std::string& parameters) {
  std::unique_ptr<LinuxWatchdog> made(new LinuxWatchdog(fd, path));
  if (auto ok = made->inspect(parameters, timeout); !ok) return ok.error();
  if (auto ok = made->set_timeout(timeout); !ok) return ok.error();
  auto& facts = made->facts_;
  const auto driver = facts.driver + made->action_;
  const auto platform = read_platform();
  facts.fingerprint = fingerprint(driver, made->firmware_, platform, facts.timeout);
  facts.hardware = fingerprint(driver, made->firmware_, {platform.bios, {}}, facts.timeout);
  return made;
}

Result<void> LinuxWatchdog::inspect(const std::string& parameters, Duration timeout) {
  watchdog_info info{};
  if (::ioctl(fd_, WDIOC_GETSUPPORT, &info) != 0)
    return failure("watchdog " + path_ + ": WDIOC_GETSUPPORT" + because() +
                   "; it is not a watchdog device");
  const auto* name = reinterpret_cast<const char*>(info.identity);
  facts_.driver.assign(name, ::strnlen(name, sizeof info.identity));
  facts_.nowayout = read_nowayout(fd_);
  firmware_ = info.firmware_version;
  if (facts_.driver == "IPMI" && info.options == 0) return inspect_ipmi(parameters, timeout);
  magic_close_ = (info.options & WDIOF_MAGICCLOSE) != 0;
  settable_ = (info.options & WDIOF_SETTIMEOUT) != 0;
  if ((info.options & WDIOF_KEEPALIVEPING) == 0)
    return failure("watchdog " + path_ + " (" + facts_.driver +
                   "): has no WDIOC_KEEPALIVE; it cannot be used");
  // The kernel stops such a one when its last descriptor goes, whatever became of the process.
  if (!magic_close_ && !facts_.nowayout)
    return failure("watchdog " + path_ + " (" + facts_.driver +
                   "): stops when it is closed (no WDIOF_MAGICCLOSE), so a keeper that is killed "
                   "would disarm it; load its driver with nowayout=1");
  return success();
}

// ipmi_watchdog announces no options, but has keep-alive, a settable timeout and the magic close.
// It is not built on the watchdog core, so what else matters is in its module parameters.
Result<void> LinuxWatchdog::inspect_ipmi(const std::string& parameters, Duration timeout) {
  ipmi_ = magic_close_ = settable_ = true;
  const auto nowayout = word_in(parameters + "/nowayout");
  facts_.nowayout = nowayout == "Y" || nowayout == "1";
  action_ = word_in(parameters + "/action");
  if (action_ == "none")
    return failure("watchdog " + path_ + " (IPMI): does nothing when it expires (action=none); "
                   "load ipmi_watchdog with action=reset");
  // The BMC would refuse the new timeout and keep its old one, and the driver would not say so.
  int pretimeout = 0;
  if (::ioctl(fd_, WDIOC_GETPRETIMEOUT, &pretimeout) == 0 && seconds{pretimeout} >= timeout)
    return failure("watchdog " + path_ + " (IPMI): its pretimeout of " +
                   std::to_string(pretimeout) + " s is not below watchdog.timeout; load "
                   "ipmi_watchdog with pretimeout=0");
  return success();
}

// A driver may round the time up; a longer one than asked for would not fit the lease's W.
Result<void> LinuxWatchdog::set_timeout(Duration timeout) {
  const auto wanted = static_cast<int>(timeout / seconds{1});
  int now = 0;
  if (::ioctl(fd_, WDIOC_GETTIMEOUT, &now) != 0)
    return failure("watchdog " + path_ + ": WDIOC_GETTIMEOUT" + because());
  if (now != wanted && settable_) {
    int set = wanted;
    // Setting feeds in some drivers. What it is set to already is left alone.
    if (::ioctl(fd_, WDIOC_SETTIMEOUT, &set) != 0)
      return failure("watchdog " + path_ + " (" + facts_.driver + "): cannot be set to " +
                     std::to_string(wanted) + " s" + because());
    if (::ioctl(fd_, WDIOC_GETTIMEOUT, &now) != 0)
      return failure("watchdog " + path_ + ": WDIOC_GETTIMEOUT" + because());
  }
  if (now > wanted || now <= 0)
    return failure("watchdog " + path_ + " (" + facts_.driver + "): is set to " +
                   std::to_string(now) + " s, not to the wanted " + std::to_string(wanted) +
                   " s; give `watchdog.timeout` a value that it can keep");
  facts_.timeout = seconds{now};
  return success();
}

bool LinuxWatchdog::feed() noexcept { return ::ioctl(fd_, WDIOC_KEEPALIVE, 0) == 0; }

std::optional<Duration> LinuxWatchdog::time_left() const {
  int left = 0;
  if (::ioctl(fd_, WDIOC_GETTIMELEFT, &left) != 0) return std::nullopt;
  return seconds{left};
}

Result<Duration> LinuxWatchdog::lengthen(Duration timeout) {
  if (ipmi_) timeout = std::min(timeout, kIpmiLongestTimeout);
  for (auto wanted = timeout; settable_ && wanted > facts_.timeout; wanted /= 2) {
    int set = static_cast<int>(wanted / seconds{1});
    if (::ioctl(fd_, WDIOC_SETTIMEOUT, &set) == 0 && feed()) return Duration{seconds{set}};
  }
  return failure("watchdog " + path_ + " (" + facts_.driver + "): cannot be set to more than " +
                 std::to_string(facts_.timeout / seconds{1}) + " s");
}

Result<void> LinuxWatchdog::disarm() {
  if (facts_.nowayout)
    return failure("watchdog " + path_ + " (" + facts_.driver +
                   "): cannot be disarmed (nowayout); it resets the host");
  if (::write(fd_, "V", 1) != 1) return failure("watchdog " + path_ + because());
  ::close(std::exchange(fd_, -1));
  return success();
}

}  // namespace wardom::watchdog
