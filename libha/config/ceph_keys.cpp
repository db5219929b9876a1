#include "libha/config/ceph_keys.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

namespace wardom {
namespace {

constexpr std::size_t kMaxMonitors = 16;
constexpr std::size_t kMaxCephNameBytes = 200;

bool is_ceph_name(const std::string& name) {
  return !name.empty() && name.size() <= kMaxCephNameBytes && !name.starts_with('-') &&
         std::ranges::none_of(name, [](unsigned char c) { return c <= ' ' || c == '@'; });
}

bool is_image_name(const std::string& name) {
  const auto slashes = std::ranges::count(name, '/');
  return is_ceph_name(name) && (slashes == 1 || slashes == 2) && !name.starts_with('/') &&
         !name.ends_with('/') && !name.contains("//");
}

}  // namespace

std::optional<Config::Ceph> read_ceph_keys(toml_text::Section& section) {
  if (section.absent()) return std::nullopt;
  Config::Ceph ceph;
  const auto wrong = [&](const toml::node& node, const char* key, const std::string& value,
                         const std::string& help) {
    section.report(node, key, "has " + toml_text::in_quotes(value) + "; " + help);
  };
  section.strings("monitors", [&](const toml::node& node, const std::string& monitor) {
    if (!parse_host_port(monitor) || ceph.monitors.size() == kMaxMonitors)
      wrong(node, "monitors", monitor,
            "give up to " + std::to_string(kMaxMonitors) + " monitors, each as HOST or HOST:PORT");
    else
      ceph.monitors.push_back(monitor);
  });
  const auto* user = section.get("user");
  if (const auto name = section.text(user, "user")) {
    ceph.user = name->starts_with("client.") ? name->substr(name->find('.') + 1) : *name;
    if (!is_ceph_name(ceph.user)) wrong(*user, "user", *name, "give a Ceph user, such as wardom");
  }
  section.path(section.need("key_file", "\"/etc/wardom/ceph-key\""), "key_file", ceph.key_file);
  const auto* volume = section.need("volume", "\"rbd/wardom\"");
  if (const auto name = section.text(volume, "volume")) {
    ceph.volume = *name;
    if (!is_image_name(*name))
      wrong(*volume, "volume", *name, "give the image of the state volume as POOL/IMAGE");
  }
  ceph.fence = section.flag("fence").value_or(false);
  section.finish();
  return ceph;
}

}  // namespace wardom
