// Follows /dev/kmsg, or a file of its records that is appended to.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "libha/base/proc/descriptor.hpp"
#include "libha/features/health/linux/block_devices.hpp"
#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_messages.hpp"
#include "libha/features/health/linux/kernel_source.hpp"

namespace wardom::health_linux {
namespace {

class KernelLog final : public KernelSource {
 public:
  explicit KernelLog(const Tree& files) : KernelSource("kernel", files) {}

 private:
  static constexpr std::size_t kMaxRecordBytes = 8192;
  static constexpr std::size_t kMaxRoundBytes = 4 * 1024 * 1024;  // the rest waits for the next

  // A file that stands for the log was replaced or emptied.
  bool is_stale(const std::string& path) const {
    struct stat named{};
    struct stat open{};
    if (::fstat(log_.get(), &open) != 0) return true;
    if (!S_ISREG(open.st_mode)) return false;
    return ::stat(path.c_str(), &named) != 0 || named.st_ino != open.st_ino ||
           open.st_size < ::lseek(log_.get(), 0, SEEK_CUR);
  }

  bool open(core::Sample& sample) {
    const auto path = tree().path("dev/kmsg");
    if (!is_stale(path)) return true;
    rest_.clear();
    boot_ = clean(tree().line("proc/sys/kernel/random/boot_id"));
    log_ = proc::Descriptor();
    const int descriptor = ::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    const int error = errno;
    log_ = proc::Descriptor(descriptor);
    if (descriptor >= 0) return true;
    sample.absent = error == ENOENT;
    if (sample.absent && !tree().live()) caught_up_ = true;
    sample.failure = "cannot read " + path + ": " + std::generic_category().message(error);
    if (!sample.absent) sample.failure += "; run as root, with CAP_SYSLOG";
    return false;
  }

  // false: it is about a device that is no hardware, such as a mounted image.
  bool place(core::FaultEvent& event) const {
    const bool of_disk = event.component == core::Component::disk;
    if (!of_disk && event.component != core::Component::filesystem) return true;
    const auto attachment = attachment_of(tree(), event.part);
    if (attachment == Attachment::other) return false;
    // Of the device mapper's targets, only multipath logs a request that has failed.
    if (attachment == Attachment::remote || (of_disk && attachment == Attachment::stacked))
      event.component = core::Component::storage;
    else if (of_disk)
      event.part = drive_name(tree(), event.part);
    return true;
  }

  // In a storm the gravest are kept, and the newest of those.
  static void keep(core::Sample& sample, core::FaultEvent event) {
    const auto weight = [](const core::FaultEvent& one) {
      const bool slight =
          one.kind == core::FaultKind::corrected_error || one.kind == core::FaultKind::io_error;
      return slight ? 0 : 1;
    };
    sample.events.push_back(std::move(event));
    if (sample.events.size() > core::kMaxSampleEvents)
      sample.events.erase(std::ranges::min_element(sample.events, {}, weight));
  }

  void take(std::string_view line, core::Sample& sample) {
    auto parsed = messages_.parse(line);
    if (!parsed) return reject(sample, tree().path("dev/kmsg") + ": " + parsed.error().message);
    auto& event = parsed.value();
    if (!event || !place(*event)) return;
    event->id = boot_ + "/" + event->id;
    event->old = !caught_up_;
    keep(sample, std::move(*event));
  }

  void fill(core::Sample& sample) override {
    if (!open(sample)) return;
    std::array<char, kMaxRecordBytes> buffer{};
    for (std::size_t bytes = 0; bytes < kMaxRoundBytes;) {
      const auto got = ::read(log_.get(), buffer.data(), buffer.size());
      if (got < 0 && (errno == EPIPE || errno == EINTR)) {  // EPIPE: records were overwritten
        bytes += kMaxRecordBytes;
        continue;
      }
      if (got < 0 && errno != EAGAIN) {
        sample.failure = "cannot read " + tree().path("dev/kmsg") + ": " +
                         std::generic_category().message(errno);
        return;
      }
      if (got <= 0) {
        caught_up_ = true;
        return;
      }
      bytes += static_cast<std::size_t>(got);
      rest_.append(buffer.data(), static_cast<std::size_t>(got));
      const auto whole = rest_.rfind('\n') + 1;
      for (const auto line : split(std::string_view(rest_).substr(0, whole), "\r\n"))
        take(line, sample);
      rest_.erase(0, whole);
      if (rest_.size() > kMaxRecordBytes) take(std::exchange(rest_, " "), sample);
    }
  }

  proc::Descriptor log_;
  KernelMessages messages_;
  std::string boot_;
  std::string rest_;  // of a line that is not complete yet
  bool caught_up_{false};
};

}  // namespace

Source kernel_log_source(const Tree& tree) { return std::make_unique<KernelLog>(tree); }

}  // namespace wardom::health_linux
