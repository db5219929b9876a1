#include "libha/features/migration/resource/uris.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <string_view>

#include "libha/base/input/text.hpp"

namespace wardom::resource {
namespace {

constexpr auto kSchemes = std::to_array<std::string_view>(
    {"qemu", "qemu+tls", "qemu+tcp", "qemu+ssh", "qemu+libssh", "qemu+libssh2"});
// Only root's own file may name these: one runs a program, the other opens any socket.
constexpr auto kLocalSchemes = std::to_array<std::string_view>({"qemu+ext", "qemu+unix"});
constexpr const char* kUnknownTransport =
    "its transport is none of tls, tcp, ssh, libssh and libssh2";
// The others run a program, or turn the check of the other host off.
constexpr auto kUriOptions = std::to_array<std::string_view>(
    {"keyfile", "known_hosts", "mode", "no_tty", "pkipath", "proxy", "socket", "sshauth"});

bool is_made_of(std::string_view text, std::string_view marks) {
  return !text.empty() && text.size() <= kMaxUriBytes && std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || marks.contains(c);
  });
}

bool is_authority(std::string_view text, std::string_view marks) {
  return is_made_of(text, marks) && !text.starts_with('-') && !text.contains("@-");
}

}  // namespace

std::string remote_uri_fault(std::string_view uri) {
  constexpr std::string_view kSlashes = "://";
  constexpr const char* kForm = "give qemu+TRANSPORT://[USER@]%n[:PORT]/system";
  const auto scheme_end = uri.find(kSlashes);
  if (scheme_end == std::string_view::npos || !is_made_of(uri, "+:/@._-[]?=&,")) return kForm;
  if (!std::ranges::contains(kSchemes, uri.substr(0, scheme_end))) return kUnknownTransport;
  const auto rest = uri.substr(scheme_end + kSlashes.size());
  const auto place = rest.substr(0, rest.find('?'));
  const auto slash = std::min(place.find('/'), place.size());
  if (!is_authority(place.substr(0, slash), "@:._-[]") || place.substr(slash) != "/system")
    return kForm;
  for (auto query = rest.substr(place.size()); !query.empty();) {
    const auto option = query.substr(1, query.find('&', 1) - 1);
    const auto name = option.substr(0, option.find('='));
    if (!std::ranges::contains(kUriOptions, name))
      return "the option \"" + std::string(name) + "\" is unsafe or unknown; leave it out";
    query.remove_prefix(option.size() + 1);
  }
  return {};
}

std::string configured_uri_fault(std::string_view uri) {
  const auto scheme = input::lower_case(uri.substr(0, uri.find(':')));  // as libvirt reads it
  if (std::ranges::count(kSchemes, scheme) + std::ranges::count(kLocalSchemes, scheme) > 0)
    return {};
  return "`migration.uri` is \"" + std::string(uri) + "\": " + kUnknownTransport +
         ", so no guest can migrate";
}

std::string data_uri_fault(std::string_view uri) {
  constexpr std::string_view kTcp = "tcp://";
  if (uri.starts_with(kTcp) && is_authority(uri.substr(kTcp.size()), ":._-[]")) return {};
  return "give tcp://HOST[:PORT], with %n for the target node; only TCP can be encrypted";
}

std::string host_name_fault(std::string_view name) {
  constexpr std::size_t kMaxHostNameBytes = 253;
  if (name.size() > kMaxHostNameBytes) return "is longer than a host's name can be";
  return is_made_of(name, ":._-") ? "" : "give letters, digits and . _ - only";
}

}  // namespace wardom::resource
