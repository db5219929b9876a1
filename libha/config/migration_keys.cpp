#include "libha/config/migration_keys.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/migration/windows.hpp"

namespace wardom {
namespace {

constexpr unsigned kMaxMigrationsPerLink = 64;
constexpr unsigned kMaxReservePercent = 90;
constexpr unsigned kMaxMigrationRetries = 10;

// It has to tell one host from another, and to be of the guests that wardomd looks after.
bool is_migration_uri(std::string_view text) {
  const auto count = [&](char c) { return std::ranges::count(text, c); };
  const bool names = text.contains("{name}") || text.contains("{address}");
  return text.size() <= kMaxMigrationUriBytes && text.starts_with("qemu+") && names &&
         count('{') == 1 && count('}') == 1 && text.contains("/system") &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

void read_migration_uri(toml_text::Section& s, std::string& target) {
  const auto* uri = s.need("uri", "\"qemu+tls://{name}/system\"");
  const auto text = s.text(uri, "uri");
  if (!text) return;
  if (is_migration_uri(*text))
    target = *text;
  else
    s.report(*uri, "uri",
             "is " + toml_text::in_quotes(*text) +
                 "; give libvirt's URI of a host, with {name} or {address} for the host, such as "
                 "\"qemu+tls://{name}/system\"");
}

// A `bandwidth` of zero has always meant no limit, and still does.
void read_link_rate(toml_text::Section& s, std::uint64_t& target) {
  constexpr auto kUnset = std::numeric_limits<std::uint64_t>::max();
  auto rate = kUnset;
  s.mebibytes("link_rate", rate);
  if (rate == 0)
    s.report(*s.get("link_rate"), "link_rate",
             "is zero, so no guest could migrate; give the link's speed per second, such as "
             "\"1190MiB\" for 10 Gbit/s, or remove the key to use the interface's speed");
  else if (rate != kUnset)
    target = rate;
}

void read_windows(toml_text::Section& s, std::vector<core::TimeWindow>& windows) {
  const bool given = s.strings("windows", [&](const toml::node& node, const std::string& text) {
    if (const auto window = core::parse_time_window(text))
      windows.push_back(window.value());
    else
      s.report(node, "windows",
               "has " + toml_text::in_quotes(text) + ", which " + window.error().message);
  });
  if (!given) return;
  const auto& list = *s.get("windows")->as_array();
  if (list.empty())
    s.report(list, "windows",
             "is empty, so no window would ever open; give one such as \"Mon-Fri 22:00-06:00\", or "
             "remove the key to migrate at any time");
  if (list.size() > core::kMaxTimeWindows)
    s.report(list, "windows",
             "has " + std::to_string(list.size()) + " entries; give at most " +
                 std::to_string(core::kMaxTimeWindows));
}

void read_budgets(toml_text::Section& s, core::MigrationPolicy& policy) {
  if (const auto link = s.word("link", {"mgmt", "storage"}))
    policy.link = *link == 0 ? Link::mgmt : Link::storage;
  policy.link_fallback = s.flag("link_fallback").value_or(policy.link_fallback);
  s.count("max", 1, kMaxMigrations, policy.max);
  policy.max_incoming = policy.max;
  s.count("max_incoming", 1, kMaxMigrations, policy.max_incoming);
  s.count("max_per_link", 1, kMaxMigrationsPerLink, policy.max_per_link);
  s.mebibytes("bandwidth", policy.bandwidth_mib);
  read_link_rate(s, policy.link_rate_mib);
  s.count("reserve_percent", 0, kMaxReservePercent, policy.reserve_percent);
  s.count("retries", 0, kMaxMigrationRetries, policy.retries);
  read_windows(s, policy.windows);
}

void read_steering(toml_text::Section& s, core::MigrationPolicy& policy) {
  using std::chrono::hours;
  using std::chrono::seconds;
  s.duration("max_pause", core::kLeastMaxPause, core::kMostMaxPause, policy.max_pause);
  policy.auto_converge = s.flag("auto_converge").value_or(policy.auto_converge);
  s.duration("max_throttle_time", seconds{1}, hours{1}, policy.max_throttle_time);
  policy.post_copy = s.flag("post_copy").value_or(policy.post_copy);
  policy.accept_post_copy_risk =
      s.flag("accept_post_copy_risk").value_or(policy.accept_post_copy_risk);
  s.duration("verify_timeout", seconds{1}, hours{1}, policy.verify_timeout);
}

void read_transport(toml_text::Section& s, core::MigrationPolicy& policy) {
  using core::MigrationCompression;
  if (const auto* streams = s.get("streams"); streams != nullptr && streams->is_string()) {
    if (const auto text = s.text(streams, "streams"); text && *text != "auto")
      s.report(*streams, "streams",
               "is " + toml_text::in_quotes(*text) + "; give \"auto\", or a number from 1 to " +
                   std::to_string(core::kMaxMigrationStreams));
  } else if (const auto n = s.number(streams, "streams", 1, core::kMaxMigrationStreams)) {
    policy.streams = static_cast<unsigned>(*n);
  }
  if (const auto word = s.word("compression", {"auto", "none", "xbzrle", "zstd"}))
    policy.compression = static_cast<MigrationCompression>(*word);
  if (policy.compression == MigrationCompression::xbzrle && policy.streams > 1)
    s.report(*s.get("compression"), "compression",
             "is \"xbzrle\", which QEMU does not use with parallel streams; remove `streams`");
  if (policy.compression == MigrationCompression::zstd && policy.streams == 1)
    s.report(*s.get("compression"), "compression",
             "is \"zstd\", which needs parallel streams; remove `streams`, or give 2 or more");
}

}  // namespace

Config::Migration read_migration_keys(toml_text::Section& section) {
  Config::Migration migration;
  read_migration_uri(section, migration.uri);
  migration.tls = section.flag("tls").value_or(false);
  read_budgets(section, migration);
  read_steering(section, migration);
  read_transport(section, migration);
  section.finish();
  return migration;
}

}  // namespace wardom
