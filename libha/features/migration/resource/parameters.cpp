#include "libha/features/migration/resource/parameters.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "libha/core/base/ocf_boolean.hpp"
#include "libha/features/migration/resource/uris.hpp"
#include "libha/features/migration/resource/values.hpp"
#include "libha/features/migration/resource/virsh_options.hpp"

namespace wardom::resource {
namespace {

using std::chrono::milliseconds;

constexpr auto kMostPauseMs = static_cast<std::uint64_t>(core::kMostMaxPause / milliseconds{1});

// "300ms" or "2s".
std::optional<Duration> pause_of(std::string_view text) {
  if (!text.ends_with('s')) return std::nullopt;
  const bool ms = text.ends_with("ms");
  text.remove_suffix(ms ? 2 : 1);
  const auto number = number_within(text, 1, kMostPauseMs);
  const Duration pause = milliseconds{number.value_or(0) * (ms ? 1 : std::milli::den)};
  if (pause < core::kLeastMaxPause || pause > core::kMostMaxPause) return std::nullopt;
  return pause;
}

// Later ones override earlier ones: virsh's options, VirtualDomain's parameters, Guest's own.
class ParameterReader {
 public:
  ParameterReader(const std::map<std::string, std::string>& given, const std::string& node)
      : given_(given), node_(node) {}

  Migration read() && {
    read_virsh_options(text("migrate_options"), node_, migration_);
    read_limits();
    const auto host = suffixed_node();
    read_remote_uri(host);
    read_data_uri(host);
    read_own();
    return std::move(migration_);
  }

 private:
  std::string text(const char* name) const {
    const auto found = given_.find(name);
    return found == given_.end() ? std::string() : found->second;
  }

  // true: there is no fault.
  bool accept(const char* name, const std::string& fault) {
    if (!fault.empty()) migration_.faults.push_back(name + ("=" + text(name)) + ": " + fault);
    return fault.empty();
  }

  // 0, as in VirtualDomain: not given.
  std::uint64_t number(const char* name, std::uint64_t most, const char* unit) {
    const auto found = text(name).empty() ? 0 : number_within(text(name), 0, most);
    accept(name, found ? "" : "give a number up to " + std::to_string(most) + unit);
    return found.value_or(0);
  }

  std::optional<bool> flag(const char* name) {
    if (text(name).empty()) return std::nullopt;
    const auto value = ocf_boolean(text(name));
    accept(name, value ? "" : "is neither yes nor no");
    return value;
  }

  void read_limits() {
    if (const auto ms = number("migration_downtime", kMostPauseMs, ", in ms"); ms != 0)
      migration_.max_pause = std::max<Duration>(milliseconds{ms}, core::kLeastMaxPause);
    if (const auto mib = number("migration_speed", kMostBandwidthMib, ", in MiB/s"); mib != 0)
      migration_.bandwidth_mib = mib;
  }

  // The suffix goes before the node's domain. nullopt: there is none.
  std::optional<std::string> suffixed_node() {
    const char* name = "migration_network_suffix";
    if (text(name).empty() || !accept(name, host_name_fault(text(name)))) return std::nullopt;
    return std::string(node_).insert(std::min(node_.find('.'), node_.size()), text(name));
  }

  void read_remote_uri(const std::optional<std::string>& host) {
    if (const auto pattern = text("remoteuri"); !pattern.empty()) {
      const auto uri = with_node(pattern, node_);
      if (accept("remoteuri", uri == pattern ? "has no %n for the target node, so the guest could "
                                               "be sent to another host"
                                             : remote_uri_fault(uri)))
        migration_.overrides.uri = uri;
      return;
    }
    const auto transport = text("migration_transport");
    const auto user = text("migration_user");
    if (transport.empty() && user.empty() && !host) return;
    if (!user.empty() && !accept("migration_user", host_name_fault(user))) return;
    const auto uri = (transport.empty() ? "qemu" : "qemu+" + transport) + "://" +
                     (user.empty() ? "" : user + "@") + host.value_or(node_) + "/system";
    if (accept(transport.empty() ? "migration_user" : "migration_transport", remote_uri_fault(uri)))
      migration_.overrides.uri = uri;
  }

  void read_data_uri(const std::optional<std::string>& host) {
    auto& overrides = migration_.overrides;
    const auto port = number("migrateport", std::numeric_limits<std::uint16_t>::max(), "");
    if (const auto uri = data_uri_of(text("migrateuri"), node_);
        !text("migrateuri").empty() && accept("migrateuri", data_uri_fault(uri)))
      overrides.data_uri = uri;
    if (!overrides.data_uri.empty()) return;
    if (host)
      overrides.data_uri = "tcp://" + *host + (port == 0 ? "" : ":" + std::to_string(port));
    else
      overrides.data_port = static_cast<std::uint16_t>(port);
  }

  void read_own() {
    if (!text("max_pause").empty()) {
      const auto pause = pause_of(text("max_pause"));
      if (accept("max_pause", pause ? "" : "give 10ms to 60s")) migration_.max_pause = pause;
    }
    if (const auto allowed = flag("post_copy")) migration_.overrides.post_copy = allowed;
    migration_.copy_storage = flag("copy_storage").value_or(migration_.copy_storage);
    const auto mode = text("migration_mode");
    std::string fault;
    if (!mode.empty() && mode != "auto" && mode != "pre-copy" && mode != "post-copy")
      fault = "give auto, pre-copy or post-copy";
    else if (mode == "post-copy" && migration_.copy_storage)
      fault = "storage is not copied by post-copy";
    else if (mode == "post-copy" && migration_.overrides.post_copy == false)
      fault = "post_copy forbids it";
    if (accept("migration_mode", fault)) migration_.mode = mode;
  }

  const std::map<std::string, std::string>& given_;
  const std::string& node_;
  Migration migration_;
};

}  // namespace

Migration read_migration(const std::map<std::string, std::string>& given, const std::string& node) {
  return ParameterReader(given, node).read();
}

}  // namespace wardom::resource
