#include "libha/features/migration/resource/virsh_options.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/features/migration/resource/uris.hpp"
#include "libha/features/migration/resource/values.hpp"

namespace wardom::resource {
namespace {

using core::MigrationCompression;

constexpr unsigned kVirshStreams = 2;  // of --parallel without a number

// Wardom always migrates so.
constexpr auto kImplied =
    std::to_array<std::string_view>({"--live", "--p2p", "--persistent", "--undefinesource",
                                     "--verbose", "--abort-on-error", "--change-protection"});

constexpr auto kRefused = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"--unsafe", "may corrupt the guest's disks; share them, or set copy_storage=true"},
    {"--offline", "does not move a running guest"},
    {"--direct", "is not for QEMU"},
    {"--tunnelled", "cannot be steered; `wardomctl migration tls-setup` encrypts migrations"},
    {"--suspend", "would leave the guest paused"},
    {"--dname", "would rename the guest"},
    {"--xml", "would run the guest by another definition than the recorded one"},
    {"--persistent-xml", "would replace the recorded definition"},
    {"--copy-storage-inc", "would trust a base image at the target; set copy_storage=true"},
    {"--migrate-disks", "could name a shared disk; copy_storage=true copies all the others"},
    {"--timeout", "would pause the guest without a limit; set max_pause, and migrate_to's timeout"},
    {"--timeout-suspend", "would pause the guest without a limit; set max_pause"},
    {"--postcopy-resume", "is done by Wardom when it is needed"},
});

struct Option {
  std::string name;
  std::string value;  // after "=", or the next word
};

std::vector<Option> options_in(const std::string& text) {
  std::vector<Option> options;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    const auto equals = word.find('=');
    if (!word.starts_with('-') && !options.empty() && options.back().value.empty())
      options.back().value = word;
    else if (equals == std::string::npos)
      options.push_back({word, ""});
    else
      options.push_back({word.substr(0, equals), word.substr(equals + 1)});
  }
  return options;
}

// false: no such flag.
bool take_flag(const std::string& name, Migration& migration) {
  auto& overrides = migration.overrides;
  if (name == "--auto-converge")
    overrides.auto_converge = true;
  else if (name == "--tls")
    overrides.encrypt = true;
  else if (name == "--compressed")
    overrides.compression = overrides.compression.value_or(MigrationCompression::xbzrle);
  else if (name == "--parallel")
    overrides.streams = overrides.streams == 0 ? kVirshStreams : overrides.streams;
  else if (name == "--postcopy" || name == "--postcopy-after-precopy" ||
           name == "--timeout-postcopy")
    overrides.post_copy = true;
  else if (name == "--copy-storage-all")
    migration.copy_storage = true;
  else
    return std::ranges::contains(kImplied, name);
  return true;
}

std::string take_number(const Option& option, Migration& migration) {
  const bool streams = option.name == "--parallel-connections";
  const auto most = streams ? core::kMaxMigrationStreams : kMostBandwidthMib;
  const auto number = number_within(option.value, streams ? 1 : 0, most);
  if (!number) return "takes a number up to " + std::to_string(most);
  if (streams)
    migration.overrides.streams = static_cast<unsigned>(*number);
  else
    migration.bandwidth_mib = *number;
  return {};
}

// The fault; empty: none.
std::string take_option(const Option& option, const std::string& node, Migration& migration) {
  const auto& [name, value] = option;
  auto& overrides = migration.overrides;
  for (const auto& [refused, why] : kRefused)
    if (refused == name) return std::string(why);
  if (name == "--bandwidth" || name == "--parallel-connections")
    return take_number(option, migration);
  if (name == "--comp-methods") {
    if (value != "xbzrle" && value != "zstd") return "takes xbzrle or zstd";
    overrides.compression =
        value == "zstd" ? MigrationCompression::zstd : MigrationCompression::xbzrle;
    return {};
  }
  if (name == "--migrateuri" || name == "--tls-destination") {
    const bool uri = name == "--migrateuri";
    auto text = uri ? data_uri_of(value, node) : with_node(value, node);
    auto fault = uri ? data_uri_fault(text) : host_name_fault(text);
    if (fault.empty()) (uri ? overrides.data_uri : overrides.tls_name) = std::move(text);
    return fault;
  }
  if (!take_flag(name, migration)) return "is not known to Wardom; leave it out";
  return value.empty() ? "" : "takes no value, and has " + value;
}

}  // namespace

void read_virsh_options(const std::string& text, const std::string& node, Migration& migration) {
  auto options = options_in(text);
  // Then it only says when to go to post-copy, which the steering decides.
  if (std::ranges::contains(options, "--timeout-postcopy", &Option::name))
    std::erase_if(options, [](const Option& option) { return option.name == "--timeout"; });
  for (const auto& option : options)
    if (const auto fault = take_option(option, node, migration); !fault.empty())
      migration.faults.push_back("migrate_options: " + option.name + ": " + fault);
}

}  // namespace wardom::resource
