#include "libha/features/guests/disks/disk_keys.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <utility>

namespace wardom::guestdisks {
namespace {

std::string lower_case(std::string text) {
  for (auto& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

std::string decimal(const std::string& number) {
  return std::to_string(std::strtoul(number.c_str(), nullptr, 10));
}

std::string host_key(std::string host) {
  if (host.ends_with('.')) host.pop_back();
  in6_addr address{};
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (::inet_pton(AF_INET6, host.c_str(), &address) == 1 &&
      ::inet_ntop(AF_INET6, &address, text.data(), text.size()) != nullptr)
    return text.data();
  return lower_case(std::move(host));
}

std::string port_key(const std::string& protocol, const std::string& port) {
  static const std::map<std::string, std::string> kDefaults{
      {"nbd", "10809"}, {"gluster", "24007"}, {"ssh", "22"}, {"http", "80"}, {"https", "443"}};
  if (decimal(port) != "0") return decimal(port);
  const auto known = kDefaults.find(protocol);
  return known == kDefaults.end() ? "0" : known->second;
}

std::string doubled_dashes(const std::string& name) {
  std::string doubled;
  for (const char c : name) doubled.append(c == '-' ? 2 : 1, c);
  return doubled;
}

// What udev's name of a device tells; empty: nothing. The device need not exist on this host.
std::string device_key(const std::string& path) {
  constexpr std::string_view kRbd = "/dev/rbd/";
  constexpr std::string_view kIscsi = "-iscsi-";
  constexpr std::string_view kLun = "-lun-";
  if (path.starts_with(kRbd)) return network_key("rbd", "", "", path.substr(kRbd.size()));
  const auto target = path.find(kIscsi);
  const auto lun = path.rfind(kLun);
  if (path.starts_with("/dev/disk/by-path/") && lun != std::string::npos && target < lun &&
      path.find("-part", lun) == std::string::npos) {
    const auto from = target + kIscsi.size();
    return network_key("iscsi", "", "",
                       path.substr(from, lun - from) + "/" + path.substr(lun + kLun.size()));
  }
  const auto group = std::filesystem::path(path).parent_path();
  if (group.parent_path() != "/dev" || group == "/dev/mapper") return {};
  return "/dev/mapper/" + doubled_dashes(group.filename()) + "-" +
         doubled_dashes(std::filesystem::path(path).filename());
}

}  // namespace

std::string path_key(const std::string& path) {
  auto key = std::filesystem::path(path).lexically_normal().string();
  while (key.starts_with("//")) key.erase(0, 1);
  return key;
}

std::string network_key(const std::string& protocol, const std::string& host,
                        const std::string& port, const std::string& name) {
  if (protocol == "rbd") return "rbd:" + name;
  if (protocol == "iscsi") {
    const auto slash = std::min(name.find('/'), name.size());
    return "iscsi:" + lower_case(name.substr(0, slash)) + "/" +
           decimal(name.substr(std::min(slash + 1, name.size())));
  }
  return protocol + "://" + host_key(host) + ":" + port_key(protocol, port) + path_key("/" + name);
}

std::string server_of(const std::string& key) {
  const auto scheme = key.find("://");
  if (scheme == std::string::npos || scheme != key.find(':') || key.starts_with('/')) return {};
  const auto place = key.substr(scheme + 3, key.find('/', scheme + 3) - (scheme + 3));
  return place.substr(0, place.rfind(':'));
}

std::string with_server(std::string key, const std::string& server) {
  key.replace(key.find("://") + 3, server_of(key).size(), server);
  return key;
}

bool is_address(const std::string& server) {
  in6_addr address{};
  return ::inet_pton(AF_INET, server.c_str(), &address) == 1 ||
         ::inet_pton(AF_INET6, server.c_str(), &address) == 1;
}

Disk disk_at(std::string source, Access access, bool qcow2) {
  std::vector<std::string> keys{source.starts_with('/') ? path_key(source) : source};
  if (auto key = device_key(keys.front()); !key.empty()) keys.push_back(std::move(key));
  return {std::move(source), access, qcow2, std::move(keys)};
}

void forget_numbers(Disk& disk) {
  std::erase_if(disk.keys, [&](const std::string& key) {
    return key.starts_with(kInodePrefix) || (is_kernel_name(key) && key != path_key(disk.source));
  });
}

}  // namespace wardom::guestdisks
