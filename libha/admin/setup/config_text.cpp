#include "libha/admin/setup/config_text.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>
#include <string_view>

#include "libha/base/input/text.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/config/values.hpp"
#include "libha/features/migration/resource/uris.hpp"

namespace wardom::setup {
namespace {

using input::toml_string;

constexpr std::string_view kHostTable = "host.";
constexpr const char* kDomainName = "main";
constexpr std::size_t kCommentColumn = 48;
constexpr std::size_t kMaxSettingBytes = 4096;

constexpr const char* kHeading =
    "# Wardom: one file for the whole cluster, the same on every host. `wardomctl setup` wrote "
    "it.\n"
    "# wardom.toml(5) explains every key. After a change: wardomctl config push\n";

// Keys whose values setup checks on the hosts, or takes from corosync.conf.
constexpr auto kOwnKeys = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"volume.path", "--volume"},
    {"volume.uuid", "--volume"},
    {"timing.profile", "--profile"},
    {"watchdog.device", "--watchdog"},
    {"health.mode", "--health"},
    {"migration.uri", "--migration-uri"},
    {"report.smtp", "--mail-server"},
    {"bmc.protocol", "--bmc-protocol"},
    {"bmc.user", "--bmc-user"},
    {"bmc.password_file", "--bmc-password-file"},
    {"bmc.ca_file", "--bmc-ca-file"},
    {"host.bmc", "--bmc"},
    {"host.bmc.address", "--bmc"},
    {"host.bmc.password_file", "--bmc-password-file"},
    {"host.bmc.ca_file", "--bmc-ca-file"},
    {"host.mgmt", "--mgmt-link"},
    {"host.storage", "--storage-link"},
    {"host.name", "`uname -n`"},
    {"host.id", "corosync.conf"},
    {"host.domain", "corosync.conf"},
});

std::string host_table_of(const std::string& name) { return std::string(kHostTable) + name; }

bool is_key(const std::string& text) {
  return !text.empty() && std::ranges::all_of(text, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.';
  });
}

std::string toml_value(const std::string& text) {
  const bool is_number =
      !text.empty() && std::ranges::all_of(text, [](unsigned char c) { return std::isdigit(c); });
  const bool as_it_is =
      is_number || text == "true" || text == "false" || text.find_first_of("\"'[{") == 0;
  return as_it_is ? text : toml_string(text);
}

std::vector<Setting> common_settings(const Cluster& cluster, const Choices& choices) {
  std::vector<Setting> all{
      {"cluster", "name", toml_string(cluster.name), "also stands on the state volume"},
      {"volume", "path", toml_string(choices.volume), "disk heartbeats and Wardom's records"}};
  const auto add = [&](const char* table, const char* key, const std::string& text,
                       const char* comment) {
    if (!text.empty()) all.push_back({table, key, toml_string(text), comment});
  };
  add("volume", "uuid", choices.volume_uuid, "any other volume is refused");
  add("timing", "profile", choices.profile, "change it with `wardomctl volume profile`");
  if (choices.watchdog != kNone)
    add("watchdog", "device", choices.watchdog, "used once it is measured on a host");
  if (cluster.any([&](const HostFacts& host) { return choices.has_bmc(host.name); })) {
    add("bmc", "protocol", choices.bmc_protocol, "ipmi | redfish");
    add("bmc", "user", choices.bmc_user, "");
    add("bmc", "password_file", kBmcPasswordFile, "mode 0600, root's");
    if (!choices.bmc_ca.empty()) add("bmc", "ca_file", kBmcCaFile, "verifies the BMCs");
  }
  if (!choices.ceph_user.empty()) {
    add("ceph", "volume", choices.ceph_image(), "is mapped at each boot");
    add("ceph", "user", choices.ceph_user, "");
    add("ceph", "key_file", kCephKeyFile, "mode 0600, root's");
    all.push_back({"ceph", "fence", choices.storage_fence == "yes" ? "true" : "false",
                   "Ceph may bar a silent host"});
  }
  add("health", "mode", choices.health, "advise | act | off");
  if (choices.migration_uri != kNone) {
    add("migration", "uri", choices.migration_uri, "how hosts reach each other's libvirt");
    add("hosts", "on_reboot", "migrate", "migrate | restart: the guests of a plain reboot");
  }
  if (choices.protect_new == "yes")
    all.push_back({"guests", "protect_new", "true", "each new guest, once it runs"});
  if (choices.alerts != kNone) {
    add("report", "name", "alerts", "try it with `wardomctl report test`");
    add("report", is_http_url(choices.alerts) ? "webhook" : "mail", choices.alerts, "");
    if (!is_http_url(choices.alerts)) add("report", "smtp", choices.mail_server, "");
  }
  return all;
}

void add_host_settings(const Member& member, const Choices& choices, std::vector<Setting>& all) {
  const auto table = host_table_of(member.name());
  const auto add_link = [&](const char* key, unsigned link) {
    all.push_back({table, key, toml_string(member.addresses.at(link)),
                   "corosync's link " + std::to_string(link)});
  };
  all.push_back({table, "name", toml_string(member.name()), "as `uname -n` says"});
  all.push_back({table, "id", std::to_string(member.id), "its corosync node id"});
  all.push_back({table, "domain", toml_string(kDomainName), ""});
  add_link("mgmt", choices.mgmt_link);
  add_link("storage", choices.storage_link);
  if (!choices.has_bmc(member.name())) return;
  const bool has_more = std::ranges::any_of(choices.settings, [&](const Setting& one) {
    return one.table == table && one.key.starts_with("bmc.");
  });
  all.push_back(
      {table, has_more ? "bmc.address" : "bmc", toml_string(choices.bmcs.at(member.name())), ""});
}

void put_setting(const Setting& setting, std::vector<Setting>& all) {
  const auto same = std::ranges::find_if(all, [&](const Setting& one) {
    return one.table == setting.table && one.key == setting.key;
  });
  if (same == all.end())
    all.push_back(setting);
  else
    same->value = setting.value;
}

std::string lines_of_table(const std::string& table, const std::vector<Setting>& all) {
  std::string text;
  for (const auto& one : all) {
    if (one.table != table) continue;
    auto line = one.key + " = " + one.value;
    if (!one.comment.empty()) {
      line.resize(std::max(line.size() + 2, kCommentColumn), ' ');
      line += "# " + one.comment;
    }
    text += line + "\n";
  }
  return text;
}

}  // namespace

Result<Setting> setting_of(const std::string& text, const Cluster& cluster) {
  const auto equals = text.find('=');
  const std::string path(input::trim(text.substr(0, equals)));
  auto dot = path.find('.');
  const bool of_host = path.starts_with(kHostTable);
  if (of_host) {
    dot = 0;
    for (const auto& member : cluster.members)  // names have dots too: the longest one counts
      if (const auto table = host_table_of(member.name()); path.starts_with(table + "."))
        dot = std::max(dot, table.size());
    if (dot == 0) return failure("names no host of corosync.conf; give host.NAME.KEY=VALUE");
  }
  if (equals == std::string::npos || dot == std::string::npos || !is_key(path.substr(dot + 1)) ||
      (!of_host && !is_key(path.substr(0, dot))))
    return failure("give TABLE.KEY=VALUE, such as timing.suspect_after=1s");
  if (text.size() > kMaxSettingBytes || text.find_first_of("\r\n") != std::string::npos)
    return failure("give one line of at most " + std::to_string(kMaxSettingBytes) + " bytes");
  Setting setting{path.substr(0, dot), path.substr(dot + 1),
                  toml_value(std::string(input::trim(text.substr(equals + 1)))), ""};
  for (const auto& [key, source] : kOwnKeys)
    if (key == (of_host ? std::string(kHostTable) + setting.key : path))
      return failure("that key comes from " + std::string(source));
  return setting;
}

bool has_setting(const std::string& config_text, const Setting& setting) {
  std::istringstream lines(config_text);
  std::string table;
  for (std::string whole; std::getline(lines, whole);) {
    const std::string line(input::trim(whole));
    const auto says = [&](const std::string& key, const std::string& value) {
      const auto wanted = joined({key, value}, " = ");
      return line == wanted || line.starts_with(wanted + " ");
    };
    if (line.starts_with('[')) table = line.substr(1, line.find(']') - 1);
    if (table == "[report") table = "report";
    if (table == "[host" && setting.table.starts_with(kHostTable) &&
        says("name", toml_string(setting.table.substr(kHostTable.size()))))
      table = setting.table;
    if (table == setting.table && says(setting.key, setting.value)) return true;
  }
  return false;
}

std::string config_text(const Cluster& cluster, const Choices& choices) {
  auto all = common_settings(cluster, choices);
  for (const auto& member : cluster.members) add_host_settings(member, choices, all);
  for (const auto& one : choices.settings) {
    const bool lacks_its_bmc = one.table.starts_with(kHostTable) && one.key.starts_with("bmc.") &&
                               !choices.has_bmc(one.table.substr(kHostTable.size()));
    if (!lacks_its_bmc) put_setting(one, all);
  }
  std::string text = kHeading;
  std::vector<std::string> written;
  for (const auto& one : all) {
    if (one.table.starts_with(kHostTable) || std::ranges::contains(written, one.table)) continue;
    written.push_back(one.table);
    text += (one.table == "report" ? "\n[[report]]\n" : "\n[" + one.table + "]\n") +
            lines_of_table(one.table, all);
  }
  text += "\n[[domain]]\nname = " + toml_string(kDomainName) + "\nid = 1\n";
  for (const auto& member : cluster.members)
    text += "\n[[host]]\n" + lines_of_table(host_table_of(member.name()), all);
  return text;
}

Result<void> check_migration_uri(const Config& config) {
  if (!config.migration) return success();
  const auto fault = resource::configured_uri_fault(config.migration->uri);
  if (fault.empty()) return success();
  return failure(fault);
}

Result<Config> config_of(const Cluster& cluster, const Choices& choices) {
  auto checked = check_config(config_text(cluster, choices));
  if (checked.problems.empty()) {
    if (const auto usable = check_migration_uri(checked.config); !usable) return usable.error();
    return std::move(checked.config);
  }
  std::vector<std::string> lines;
  lines.reserve(checked.problems.size());
  for (const auto& problem : checked.problems)
    lines.push_back((problem.key.empty() ? "" : "`" + problem.key + "` ") + problem.what);
  return failure(joined(lines, "\n  "));
}

}  // namespace wardom::setup
