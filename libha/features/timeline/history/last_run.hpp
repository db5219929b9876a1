// What a starting wardomd knows of the previous one: a file names the boot, and its modification
// time follows the clock while wardomd runs.
#pragma once

#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "libha/core/base/time.hpp"

namespace wardom::history {

inline constexpr std::chrono::seconds kLastRunInterval{5};

struct LastRun {
  std::optional<WallTime> alive;  // it ran at least until then; nullopt: nothing is known
  bool other_boot{false};
  bool watchdog_reset{false};  // the watchdog's driver says that it caused this boot
};

// Whether sysfs reports WDIOF_CARDRESET for a device such as /dev/watchdog0. Many drivers never do.
bool watchdog_caused_boot(const std::filesystem::path& device,
                          const std::filesystem::path& sysfs = "/sys/class/watchdog");

// Writes by a thread of its own. Where that fails the file stays older, and down times longer.
class LastRunFile {
 public:
  LastRunFile(std::filesystem::path file, std::string boot);

  // As it was found at construction; without `watchdog_reset`.
  [[nodiscard]] const LastRun& found() const { return found_; }
  // Once this is the host's only wardomd.
  void keep_current();

 private:
  std::filesystem::path file_;
  std::string boot_;
  LastRun found_;
  std::mutex mutex_;
  std::condition_variable_any stop_;
  std::jthread writer_;
};

}  // namespace wardom::history
