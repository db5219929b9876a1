#include "libha/features/timeline/history/last_run.hpp"

#include <fcntl.h>
#include <linux/watchdog.h>
#include <sys/stat.h>

#include <fstream>
#include <iomanip>
#include <utility>

#include "libha/base/proc/replace_file.hpp"

namespace wardom::history {
namespace {

std::string first_word(const std::filesystem::path& file) {
  constexpr int kMostBytes = 64;
  std::string word;
  std::ifstream(file) >> std::setw(kMostBytes) >> word;
  return word;
}

}  // namespace

bool watchdog_caused_boot(const std::filesystem::path& device, const std::filesystem::path& sysfs) {
  const auto name = device.filename() == "watchdog" ? "watchdog0" : device.filename();
  unsigned status = 0;
  std::ifstream(sysfs / name / "bootstatus") >> status;
  return (status & WDIOF_CARDRESET) != 0;
}

LastRunFile::LastRunFile(std::filesystem::path file, std::string boot)
    : file_(std::move(file)), boot_(std::move(boot)) {
  const auto previous = first_word(file_);
  struct stat status{};
  if (previous.empty() || ::stat(file_.c_str(), &status) != 0) return;
  found_.alive = WallTime{whole_ms(std::chrono::seconds{status.st_mtim.tv_sec} +
                                   std::chrono::nanoseconds{status.st_mtim.tv_nsec})};
  found_.other_boot = !boot_.empty() && previous != boot_;
}

void LastRunFile::keep_current() {
  writer_ = std::jthread([this](const std::stop_token& stop) {
    bool written = false;
    std::unique_lock lock(mutex_);
    while (!stop.stop_requested()) {
      written = written ? ::utimensat(AT_FDCWD, file_.c_str(), nullptr, 0) == 0
                        : proc::replace_file(file_, boot_ + "\n", proc::Flush::content).has_value();
      stop_.wait_for(lock, stop, kLastRunInterval, [] { return false; });
    }
  });
}

}  // namespace wardom::history
