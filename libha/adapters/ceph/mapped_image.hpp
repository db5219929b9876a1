// An RBD image that the kernel has mapped, as sysfs shows it. Any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libha/core/base/result.hpp"

namespace wardom::ceph {

inline constexpr std::uint64_t kExclusiveLock = 1U << 2U;  // of an image's features

struct MappedImage {
  std::string name;  // POOL[/NAMESPACE]/IMAGE
  std::string fsid;
  std::string address;  // of this host, as the cluster sees it
  std::uint64_t features{0};
  bool reads_replicas{false};
};

// nullopt: that path is no such device.
std::optional<MappedImage> mapped_image(const std::string& path, const std::string& sysfs = "/sys");

// Why the state volume must not be on such an image, and what to do; empty: it may be.
Error why_unsafe(const MappedImage& image);

// Of "192.0.2.7:0/123", "v2:[2001:db8::7]:3300/0" and the like; empty: there is none.
std::string ip_of(const std::string& client_address);

}  // namespace wardom::ceph
