#include "libha/features/health/bmc/redfish_log.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

using core::Component;
using core::FaultKind;
using redfish::string_of;
using redfish::value_at;

constexpr std::size_t kMaxLogsOfOwner = 4;
constexpr std::size_t kMaxLogsSeen = 16;
constexpr std::size_t kNewestEntries = 256;
constexpr std::size_t kNewestLinkedEntries = 32;  // these cost a request each
constexpr int kMaxLogPages = 16;

bool tells_of_hardware(const Json& service) {
  const auto id = string_of(value_at(service, {"Id"}));
  return value_at(service, {"ServiceEnabled"}) != Json(false) && id != "SL" && id != "IEL" &&
         !mentions(id, {"audit", "secur", "lclog", "journal", "dump", "post", "hostlog", "maint",
                        "diag", "advisor"});
}

// Ids are numbers, or end in one; longer is larger.
bool is_newest_first(const boost::json::array& entries) {
  if (entries.size() < 2) return false;
  const auto order = [](const Json& entry) {
    auto id = string_of(value_at(entry, {"Id"}));
    if (id.empty()) id = string_of(value_at(entry, {"@odata.id"}));
    return std::pair(id.size(), id);
  };
  return order(entries.front()) > order(entries.back());
}

// A long log that begins with its oldest entry: `next`, changed to lead to the last pages.
std::string near_the_end(const Json& page, std::string next) {
  constexpr std::string_view kSkip = "$skip=";
  constexpr std::int64_t kWanted = 100;
  const auto* count = value_at(page, {"Members@odata.count"}).if_int64();
  const auto at = next.find(kSkip);
  if (count == nullptr || *count < 4 * kWanted || at == std::string::npos) return next;
  const auto number = at + kSkip.size();
  return next.replace(number, next.find('&', number) - number, std::to_string(*count - kWanted));
}

// Oldest first. nullopt: the log, or a page of it, cannot be read now.
std::optional<boost::json::array> newest_entries(Resources& resources, const std::string& path) {
  boost::json::array entries;
  std::set<std::string> pages;
  bool newest_first = false;
  for (auto next = path; !next.empty() && !newest_first && std::ssize(pages) < kMaxLogPages &&
                         pages.insert(next).second;) {
    const auto page = resources.get(next, Pace::log);
    const auto* listed = value_at(page, {"Members"}).if_array();
    if (listed == nullptr && (next == path || !resources.is_complete())) return std::nullopt;
    if (listed == nullptr) break;
    entries.insert(entries.end(), listed->begin(), listed->end());
    newest_first = pages.size() == 1 && is_newest_first(entries);
    next = resources.next_page(page);
    if (pages.size() == 1) next = near_the_end(page, next);
  }
  if (newest_first) std::reverse(entries.begin(), entries.end());
  const bool linked = !entries.empty() && value_at(entries.back(), {"Message"}).is_null() &&
                      value_at(entries.back(), {"Created"}).is_null();
  const auto kept = std::min(entries.size(), linked ? kNewestLinkedEntries : kNewestEntries);
  entries.erase(entries.begin(), entries.end() - kept);
  if (!linked) return entries;
  for (auto& entry : entries) entry = resources.follow(entry, Pace::inventory);
  return resources.is_complete() ? std::optional(std::move(entries)) : std::nullopt;
}

std::optional<Component> component_in(std::string_view text) {
  if (mentions(text, {"log is full", "log full", "sel full"})) return Component::bmc;
  if (mentions(text, {"temperature", "thermal", "overheat"})) return Component::temperature;
  if (mentions(text, {"drive", "disk", "ssd"})) return Component::disk;
  if (mentions(text, {"memory", "dimm", "ecc"})) return Component::memory;
  if (mentions(text, {"pci", "bus ", "critical interrupt"})) return Component::pcie;
  if (mentions(text, {"processor", "cpu", "machine check"})) return Component::cpu;
  if (mentions(text, {"power supp", "psu"})) return Component::power;
  if (mentions(text, {"fan"})) return Component::fan;
  if (mentions(text, {"voltage"})) return Component::voltage;
  return std::nullopt;
}

// There is no registry of these messages that vendors share, so their words must tell.
FaultKind fault_in(Component component, std::string_view text, bool critical) {
  if (component == Component::bmc) return FaultKind::log_full;
  if (mentions(text, {"thermal trip"})) return FaultKind::thermal_trip;
  if (component != Component::memory && component != Component::cpu && component != Component::pcie)
    return FaultKind::other;
  // Some BMCs call every entry a warning. On PCIe such an error is often harmless.
  if (mentions(text, {"uncorrect", "multi-bit", "multibit"}))
    return critical || component != Component::pcie ? FaultKind::uncorrected_error
                                                    : FaultKind::other;
  if (mentions(text, {"correctable", "corrected"}))
    return mentions(text, {"limit", "threshold", "rate exceeded", "logging"})
               ? FaultKind::error_limit
               : FaultKind::corrected_error;
  if (critical && !mentions(text, {"non-fatal", "nonfatal"}) &&
      mentions(text, {"fatal", "machine check", "ierr", "caterr"}))
    return FaultKind::fatal_error;
  return FaultKind::other;
}

std::optional<core::FaultEvent> fault_event(const Json& entry) {
  const auto message = clean_text(string_of(value_at(entry, {"Message"})), kMaxEvidenceBytes);
  const auto text = std::string(string_of(value_at(entry, {"SensorType"}))) + ' ' + message;
  const auto severity = string_of(value_at(entry, {"Severity"}));
  if (value_at(entry, {"Resolved"}) == Json(true) ||
      mentions(std::string(string_of(value_at(entry, {"EntryCode"}))) + text,
               {"deassert", "de-assert", "recovered"}))
    return std::nullopt;
  const auto component = component_in(text);
  if (!component) return std::nullopt;
  const auto kind = fault_in(*component, text, mentions(severity, {"critical"}));
  if (kind != FaultKind::corrected_error && !mentions(severity, {"warning", "critical"}))
    return std::nullopt;
  return core::FaultEvent{.component = *component, .kind = kind, .text = message};
}

std::string time_of_entry(const Json& entry) {
  auto time = clean_text(string_of(value_at(entry, {"Created"})));
  std::ranges::replace(time, ' ', 'T');
  return time.empty() ? "-" : time;
}

}  // namespace

RedfishLogs::RedfishLogs(std::filesystem::path seen_file) : seen_file_(std::move(seen_file)) {
  std::istringstream text(read_state(seen_file_));
  for (std::string line; std::getline(text, line);) {
    std::istringstream words(line);
    std::string path;
    Seen seen;
    if (!(words >> path >> seen.newest)) continue;
    for (std::string id; words >> id;) seen.faults.insert(id);
    seen_[path] = std::move(seen);
  }
}

void RedfishLogs::store() const {
  std::ostringstream text;
  for (const auto& [path, seen] : seen_) {
    text << path << ' ' << seen.newest;
    for (const auto& id : seen.faults) text << ' ' << id;
    text << '\n';
  }
  write_state(seen_file_, text.str());
}

void RedfishLogs::read_all(Resources& resources, const Json& owner, core::Sample& sample) {
  std::size_t logs = 0;
  for (const auto& service : resources.members(value_at(owner, {"LogServices"}), Pace::inventory))
    if (tells_of_hardware(service) && ++logs <= kMaxLogsOfOwner)
      read(resources, resources.path_of(value_at(service, {"Entries"})), sample);
}

void RedfishLogs::read(Resources& resources, const std::string& path, core::Sample& sample) {
  const auto entries = newest_entries(resources, path);
  if (!entries) return;
  const auto known = seen_.find(path);
  Seen now{.newest = entries->empty() ? "-" : time_of_entry(entries->back()), .faults = {}};
  std::map<std::string, int> repeats;
  for (const auto& entry : *entries) {
    auto event = fault_event(entry);
    if (!event) continue;
    // Not by its Id: a log that wraps or is cleared gives those out again.
    const auto time = time_of_entry(entry);
    const auto content = time + event->text;
    event->id = "log-" + digest(content + std::to_string(++repeats[content]));
    now.faults.insert(event->id);
    if (known != seen_.end() && known->second.faults.contains(event->id)) continue;
    event->old = known == seen_.end() || time < known->second.newest;
    if (!event->old || event->kind != FaultKind::other) sample.events.push_back(std::move(*event));
  }
  if (known != seen_.end() && known->second == now) return;
  if (known == seen_.end() && seen_.size() >= kMaxLogsSeen) seen_.clear();
  seen_[path] = std::move(now);
  store();
}

}  // namespace wardom::health_bmc
