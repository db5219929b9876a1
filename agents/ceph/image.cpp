#include "agents/ceph/image.hpp"

#include <array>
#include <cerrno>
#include <cstring>

#include "libha/adapters/ceph/mapped_image.hpp"

namespace wardom::ceph {

Image::Image(const Cluster& cluster, const std::string& name, Mode mode)
    : name_(name), pool_(cluster.open_pool(pool_of(name))) {
  const auto open = mode == Mode::read ? rbd_open_read_only : rbd_open;
  checked(open(pool_.get(), name.substr(name.rfind('/') + 1).c_str(), &handle_, nullptr),
          "open image " + name);
}

std::uint64_t Image::features() const {
  std::uint64_t features = 0;
  checked(rbd_get_features(handle_, &features), "read the features of " + name_);
  return features;
}

std::uint64_t Image::object_bytes() const {
  rbd_image_info_t info{};
  checked(rbd_stat(handle_, &info, sizeof(info)), "read the layout of " + name_);
  return info.obj_size;
}

wire::Bytes Image::read(std::uint64_t offset, std::size_t size) const {
  wire::Bytes bytes(size);
  auto* room = reinterpret_cast<char*>(bytes.data());
  checked(static_cast<int>(rbd_read(handle_, offset, size, room)), "read " + name_);
  return bytes;
}

std::vector<std::string> Image::watchers() const {
  std::vector<rbd_image_watcher_t> found(4096);  // twice the hosts of a cluster
  std::size_t count = found.size();
  checked(rbd_watchers_list(handle_, found.data(), &count), "list the watchers of " + name_);
  std::vector<std::string> addresses;
  addresses.reserve(count);
  for (std::size_t i = 0; i < count; ++i) addresses.push_back(ip_of(found[i].addr));
  rbd_watchers_list_cleanup(found.data(), count);
  return addresses;
}

std::vector<Locker> Image::lockers() const {
  struct Strings {
    std::array<char, 4096> text{};  // one after another, each with its NUL
    std::size_t size{text.size()};
    std::size_t at{0};
    std::string next() {
      std::string one(&text.at(at));
      at += one.size() + 1;
      return one;
    }
  };
  Strings tag;
  Strings clients;
  Strings cookies;
  Strings addresses;
  int exclusive = 0;
  const auto count = rbd_list_lockers(handle_, &exclusive, tag.text.data(), &tag.size,
                                      clients.text.data(), &clients.size, cookies.text.data(),
                                      &cookies.size, addresses.text.data(), &addresses.size);
  std::vector<Locker> lockers(
      static_cast<std::size_t>(checked(static_cast<int>(count), "list the locks of " + name_)));
  for (auto& one : lockers) one = {clients.next(), cookies.next(), ip_of(addresses.next())};
  return lockers;
}

void Image::break_lock(const Locker& locker) const {
  const int result = rbd_break_lock(handle_, locker.client.c_str(), locker.cookie.c_str());
  if (result != -ENOENT) checked(result, "break the lock of " + name_);
}

}  // namespace wardom::ceph
