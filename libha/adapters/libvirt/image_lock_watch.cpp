#include "libha/adapters/libvirt/image_lock_watch.hpp"

#include <fcntl.h>

#include <algorithm>

#include "libha/adapters/libvirt/xml_tree.hpp"
#include "libha/base/proc/descriptor.hpp"

namespace wardom::libvirt {
namespace {

// QEMU locks this byte of an image for as long as it lets nobody else write.
constexpr off_t kNoOtherWriterByte = 201;

bool excludes_writers(const char* image) {
  const proc::Descriptor file(::open(image, O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct flock lock{F_WRLCK, SEEK_SET, kNoOtherWriterByte, 1, 0};
  return file.get() >= 0 && ::fcntl(file.get(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

bool has_locked_image(const std::string& xml) {
  pugi::xml_document document;
  const auto images =
      parse_domain(document, xml)
          .select_nodes("devices/disk[not(readonly or shareable or transient)]/source/@file");
  return std::ranges::any_of(
      images, [](const auto& image) { return excludes_writers(image.attribute().value()); });
}

}  // namespace

std::optional<std::string> ImageLockWatch::still_locked(GuestId guest, const std::string& xml) {
  std::unique_lock lock(mutex_);
  const auto last = errors_.find(guest);
  if (last == errors_.end()) return std::nullopt;
  const auto error = last->second;
  lock.unlock();
  return has_locked_image(xml) ? std::optional(error) : std::nullopt;
}

void ImageLockWatch::on_start_done(GuestId guest, const port::ActDone& done) {
  const std::lock_guard lock(mutex_);
  if (done.image_locked)
    errors_[guest] = done.error;
  else
    errors_.erase(guest);
}

}  // namespace wardom::libvirt
