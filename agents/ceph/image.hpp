// An open RBD image, by librbd.
#pragma once

#include <rbd/librbd.h>

#include <cstdint>
#include <string>
#include <vector>

#include "agents/ceph/cluster.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::ceph {

struct Locker {
  std::string client;
  std::string cookie;
  std::string address;  // IP
};

class Image {
 public:
  enum class Mode : std::uint8_t { read, write };  // neither takes the image's lock
  // name: POOL[/NAMESPACE]/IMAGE
  Image(const Cluster& cluster, const std::string& name, Mode mode);
  ~Image() { rbd_close(handle_); }
  Image(const Image&) = delete;
  Image& operator=(const Image&) = delete;

  [[nodiscard]] std::uint64_t features() const;
  [[nodiscard]] std::uint64_t object_bytes() const;
  [[nodiscard]] wire::Bytes read(std::uint64_t offset, std::size_t size) const;
  // By their IP addresses.
  [[nodiscard]] std::vector<std::string> watchers() const;
  [[nodiscard]] std::vector<Locker> lockers() const;
  // Blocklists that one client first, if the option rbd_blocklist_on_break_lock said so when the
  // image was opened.
  void break_lock(const Locker& locker) const;

 private:
  std::string name_;
  Pool pool_;
  rbd_image_t handle_{nullptr};
};

}  // namespace wardom::ceph
