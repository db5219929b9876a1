#include "libha/config/nova_keys.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace wardom {
namespace {

constexpr std::size_t kMaxOpenStackNameBytes = 255;

void read_openstack_name(toml_text::Section& s, const toml::node* node, const char* key,
                         std::string& target) {
  const auto name = s.text(node, key);
  if (!name) return;
  const bool plain = std::ranges::none_of(*name, [](unsigned char c) { return c < ' '; });
  if (plain && !name->empty() && name->size() <= kMaxOpenStackNameBytes)
    target = *name;
  else
    s.report(*node, key,
             "is " + toml_text::in_quotes(*name) + "; give the name that OpenStack has, of 1 to " +
                 std::to_string(kMaxOpenStackNameBytes) + " bytes");
}

std::string read_api_url(toml_text::Section& s, const toml::node* node, const char* key) {
  auto url = s.http_url(node, key);
  while (url.ends_with('/')) url.pop_back();
  const auto authority = url.substr(0, url.find('/', std::string_view("https://").size()));
  if (authority.contains('@'))
    s.report(*node, key, "has a user or a password in it; give them by `user` and `password_file`");
  return url;
}

}  // namespace

std::optional<Config::Nova> read_nova_keys(toml_text::Section& section) {
  using namespace std::chrono_literals;
  if (section.absent()) return std::nullopt;
  Config::Nova nova;
  nova.keystone =
      read_api_url(section, section.need("keystone", "\"https://controller:5000/v3\""), "keystone");
  nova.url = read_api_url(section, section.get("url"), "url");
  read_openstack_name(section, section.need("user", "\"wardom\""), "user", nova.user);
  read_openstack_name(section, section.get("project"), "project", nova.project);
  read_openstack_name(section, section.get("domain"), "domain", nova.domain);
  read_openstack_name(section, section.get("region"), "region", nova.region);
  section.path(section.need("password_file", "\"/etc/wardom/nova-password\""), "password_file",
               nova.password_file);
  const std::vector<std::string> interfaces{"public", "internal", "admin"};
  if (const auto chosen = section.word("interface", interfaces))
    nova.interface = interfaces[*chosen];
  section.path(section.get("ca_file"), "ca_file", nova.ca_file);
  section.duration("timeout", 1s, 5min, nova.timeout);
  section.finish();
  return nova;
}

const toml::node* read_nova_host(toml_text::Section& section, HostConfig& host) {
  const auto* node = section.get("nova_host");
  read_openstack_name(section, node, "nova_host", host.nova_host);
  return node;
}

}  // namespace wardom
