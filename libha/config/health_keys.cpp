#include "libha/config/health_keys.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace wardom {
namespace {

constexpr std::uint64_t kLeastHistoryMib = 16;
constexpr std::size_t kMaxIgnoredParts = 256;

void read_intervals(toml_text::Section& s, core::HealthPolicy& policy) {
  using namespace std::chrono_literals;
  s.duration("interval", 100ms, 5min, policy.interval);
  s.duration("bmc_interval", 100ms, 10min, policy.bmc_interval);
  s.duration("disk_interval", 100ms, 24h, policy.disk_interval);
  s.duration("recover_after", 1s, 24h, policy.recover_after);
  s.duration("probation", 0s, 24h, policy.probation);
}

void read_history_size(toml_text::Section& s, std::uint64_t& target) {
  s.mebibytes("history_size", target);
  if (target < kLeastHistoryMib)
    s.report(*s.get("history_size"), "history_size",
             "is " + std::to_string(target) + " MiB; give at least \"" +
                 std::to_string(kLeastHistoryMib) + "MiB\"");
}

void read_ignored(toml_text::Section& s, std::vector<std::string>& ignored) {
  s.strings("ignore", [&](const toml::node& node, const std::string& text) {
    if (text.empty() || text.size() > core::kMaxPartNameBytes)
      s.report(node, "ignore",
               "has " + toml_text::in_quotes(text) + "; give a part's name as `wardomctl health` " +
                   "shows it, of 1 to " + std::to_string(core::kMaxPartNameBytes) + " bytes");
    ignored.push_back(text);
  });
  if (ignored.size() > kMaxIgnoredParts)
    s.report(*s.get("ignore"), "ignore",
             "has " + std::to_string(ignored.size()) + " entries; give at most " +
                 std::to_string(kMaxIgnoredParts));
}

}  // namespace

Config::Health read_health_keys(toml_text::Section& section) {
  Config::Health health;
  health.given = !section.absent();
  if (const auto mode = section.word("mode", {"off", "advise", "act"}))
    health.mode = static_cast<core::HealthMode>(*mode);
  read_intervals(section, health);
  read_history_size(section, health.history_mib);
  read_ignored(section, health.ignore);
  health.restart_libvirt = section.flag("restart_libvirt").value_or(health.restart_libvirt);
  using namespace std::chrono_literals;
  section.duration("restart_libvirt_after", 1s, 1h, health.restart_libvirt_after);
  health.retrain = section.flag("retrain").value_or(health.retrain);
  section.finish();
  return health;
}

}  // namespace wardom
