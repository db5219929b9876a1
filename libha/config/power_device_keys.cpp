#include "libha/config/power_device_keys.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdio>
#include <string_view>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/config/agent_kinds.hpp"

namespace wardom {
namespace {

constexpr const char* kAgentFolder = "/usr/sbin";
constexpr std::size_t kMaxParameterNameBytes = 64;
constexpr std::size_t kOutletDigestDigits = 16;
constexpr const char* kOutletsExample =
    "write outlets = [\"pdu-a:3\", \"pdu-b:3\"], or a list of such lists";

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

bool has_control_character(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

bool is_parameter_name(std::string_view name) {
  return !name.empty() && name.size() <= kMaxParameterNameBytes &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos;
}

// nullptr: it may be set.
const char* why_reserved(std::string_view name) {
  if (is_among(name, {"action", "option", "help", "version"}))
    return "would replace the action that Wardom asks for; remove it";
  if (is_among(name, {"plug", "port", "nodename", "plug_separator"}))
    return "chooses the outlet; name that in the host's `outlets`, and a TCP port with `ipport`";
  if (name == "missing_as_off") return "makes a wrong outlet read off; remove it";
  if (name == "network_fencing") return "cuts the network and not the power; remove it";
  if (name == "quiet") return "hides the agent's errors, which void a reading off; remove it";
  if (is_among(name, {"verbose", "verbose_level", "debug", "debug_file"}))
    return "makes the agent log its password; remove it";
  return nullptr;
}

bool names_a_secret(std::string_view name) {
  if (name.ends_with("_script") || name.ends_with("_file") || name.ends_with("_path")) return false;
  return std::ranges::any_of(
      std::array{"passw", "secret", "token", "apikey", "api_key", "community"},
      [&](const char* part) { return name.contains(part); });
}

// Calls `read` with each parameter's name as agents spell it, its node, and its key for messages.
template <class Read>
void each_parameter(toml_text::Section& section, const char* key, const PowerDevice& device,
                    Read read) {
  const auto* node = section.get(key);
  if (node == nullptr) return;
  const auto* table = node->as_table();
  if (table == nullptr || table->size() > kMaxAgentParameters)
    return section.report(*node, key,
                          "must be a table of at most " + std::to_string(kMaxAgentParameters) +
                              " of the agent's parameters: { name = \"…\" }");
  for (const auto& [given, value] : *table) {
    std::string name(given.str());
    const auto full = std::string(key) + "." + name;
    std::ranges::replace(name, '-', '_');
    if (!is_parameter_name(name))
      section.report(value, full, "is no parameter's name; use a-z, 0-9 and _");
    else if (const auto* why = why_reserved(name))
      section.report(value, full, why);
    else if (device.parameters.contains(name) || device.secret_files.contains(name))
      section.report(value, full, "is given twice; remove one");
    else
      read(name, value, full);
  }
}

std::optional<std::string> parameter_text(const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return std::to_string(number->get());
  // Agents take a flag for set once it is there, even as 0. An empty value is not sent.
  if (const auto* flag = node.as_boolean()) return flag->get() ? "1" : "";
  return std::nullopt;
}

void read_parameters(toml_text::Section& section, PowerDevice& device) {
  each_parameter(
      section, "parameters", device,
      [&](const std::string& name, const toml::node& node, const std::string& key) {
        const auto text = parameter_text(node);
        if (names_a_secret(name))
          section.report(
              node, key,
              "is a secret; put it into a file of mode 0600, and write secret_files = { " + name +
                  " = \"/etc/wardom/…\" }");
        else if (!text || text->size() > kMaxAgentValueBytes || has_control_character(*text))
          section.report(node, key,
                         "must be a whole number, true, false, or one line of at most " +
                             std::to_string(kMaxAgentValueBytes) +
                             " bytes without control characters");
        else
          device.parameters[name] = *text;
      });
  each_parameter(section, "secret_files", device,
                 [&](const std::string& name, const toml::node& node, const std::string& key) {
                   // Not quoted in the message: it may be the secret itself.
                   const auto path = node.value_or(std::string());
                   if (path.starts_with('/') && !has_control_character(path))
                     device.secret_files[name] = path;
                   else
                     section.report(node, key, "must be the absolute path of the secret's file");
                 });
}

void read_agent(toml_text::Section& section, PowerDevice& device) {
  const auto* node = section.need("agent", "\"fence_…\"");
  const auto text = section.text(node, "agent");
  if (!text) return;
  device.agent = std::filesystem::path(kAgentFolder) / *text;
  const bool plain = text->starts_with("fence_") && !text->contains('/');
  if ((!plain && !text->starts_with('/')) || has_control_character(*text))
    section.report(*node, "agent",
                   "is " + toml_text::in_quotes(*text) +
                       "; give a fence agent's name, such as \"fence_apc\", or its absolute path");
  else if (agent_reads_no_power(device.agent.filename().native()))
    section.report(*node, "agent",
                   "is " + toml_text::in_quotes(*text) +
                       ", which reads no power state; give the agent of a PDU, a chassis, a BMC or "
                       "a hypervisor");
}

void read_time(toml_text::Section& section, const char* key, Duration& time, Duration most) {
  constexpr Duration kLeast = std::chrono::seconds{1};
  section.duration(key, time);
  if (time < kLeast || time > most)
    section.report(
        section.places().at(section.prefix() + key), key,
        "is " + to_text(time) + "; give a value from " + to_text(kLeast) + " to " + to_text(most));
}

// The same for one physical outlet, also under two devices' names and accounts, as 3 and as 03.
std::string outlet_identity(const PowerDevice& device, std::string_view plug) {
  std::string identity = device.agent.filename();
  for (const auto& [name, value] : device.parameters)
    if (!is_among(name, {"username", "login"}) && !name.ends_with("_timeout"))
      identity.append("\n").append(name == "ipaddr" ? "ip" : name).append("=").append(value);
  plug.remove_prefix(std::min(plug.find_first_not_of('0'), plug.size()));
  return identity.append("\n").append(plug);
}

// Stored in users' files: what goes into it must not change.
std::string outlet_digest(HostId host, const OutletSet& set,
                          const std::vector<PowerDevice>& devices) {
  std::string text = std::to_string(host.value);
  const auto add = [&](const std::string& part) { text.append("\n").append(part); };
  for (const auto& outlet : set.outlets) {
    const auto& device = devices[outlet.device];
    add("outlet " + outlet.name);
    add(device.agent);
    for (const auto number :
         {whole_ms(device.timeout), whole_ms(device.poll), std::int64_t{device.sessions}})
      add(std::to_string(number));
    for (const auto& [name, value] : device.parameters) add((name + "=").append(value));
    for (const auto& [name, file] : device.secret_files) add((name + "<").append(file.native()));
  }
  std::array<char, kOutletDigestDigits + 1> digits{};
  std::snprintf(digits.data(), digits.size(), "%016" PRIx64,
                std::uint64_t{XXH3_64bits(text.data(), text.size())});
  return digits.data();
}

}  // namespace

void OutletReader::read_tables(toml_text::Section& top, toml_text::Problems& problems) {
  toml_text::each_table(
      top, "power_device", problems, [this](toml_text::Section& s) { read_device(s); }, false);
  toml_text::each_table(
      top, "confirmed_outlets", problems,
      [this](toml_text::Section& s) {
        const auto* node = s.need("digest", "\"…\", as `wardomctl host test-outlets` writes it");
        if (const auto digest = s.text(node, "digest")) confirmed_.insert(*digest);
      },
      false);
}

void OutletReader::read_device(toml_text::Section& section) {
  PowerDevice device;
  const auto* name = section.need("name", "\"…\"");
  section.name(name, "name", true, device.name);
  names_.claim(section, name, "name", device.name, "another power_device");
  read_agent(section, device);
  read_parameters(section, device);
  read_time(section, "timeout", device.timeout, std::chrono::minutes{2});
  read_time(section, "poll", device.poll, std::chrono::minutes{10});
  if (const auto count = section.number(section.get("sessions"), "sessions", 1, kMaxDeviceSessions))
    device.sessions = static_cast<unsigned>(*count);
  by_name_.emplace(device.name, devices_.size());
  devices_.push_back(std::move(device));
}

void OutletReader::read_host(toml_text::Section& section, HostConfig& host) {
  const auto* node = section.get("outlets");
  if (node == nullptr) return;
  const auto* list = node->as_array();
  if (list == nullptr)
    return section.report(
        *node, "outlets",
        std::string("is ") + toml_text::type_name(*node) + "; " + kOutletsExample);
  if (list->empty()) return;
  if (!list->is_homogeneous(toml::node_type::array)) return read_set(section, *list, host);
  if (list->size() > kMaxOutletSets)
    return section.report(*node, "outlets",
                          "has more than " + std::to_string(kMaxOutletSets) + " sets; remove some");
  for (const auto& set : *list) read_set(section, *set.as_array(), host);
}

void OutletReader::read_set(toml_text::Section& section, const toml::array& list,
                            HostConfig& host) {
  if (list.empty() || list.size() > kMaxOutletsInSet)
    return section.report(list, "outlets",
                          "has a set of " + std::to_string(list.size()) + " outlets; give 1 to " +
                              std::to_string(kMaxOutletsInSet));
  OutletSet set;
  for (const auto& item : list)
    if (auto outlet = read_outlet(section, item, host)) {
      set.name += (set.name.empty() ? "" : " + ") + outlet->name;
      set.outlets.push_back(std::move(*outlet));
    }
  set.digest = outlet_digest(host.id, set, devices_);
  set.confirmed = confirmed_.contains(set.digest);
  host.outlets.push_back(std::move(set));
}

std::optional<Outlet> OutletReader::read_outlet(toml_text::Section& section, const toml::node& node,
                                                const HostConfig& host) {
  const auto refuse = [&](const std::string& what) {
    section.report(node, "outlets", what);
    return std::nullopt;
  };
  if (!node.is_string())
    return refuse(std::string("has ") + toml_text::type_name(node) + " in it; " + kOutletsExample);
  const auto& text = node.as_string()->get();
  const auto has = "has " + toml_text::in_quotes(text);
  const auto colon = text.find(':');
  const auto device = by_name_.find(text.substr(0, colon));
  if (device == by_name_.end())
    return refuse(has + ", whose device no [[power_device]] names; write DEVICE:PLUG");
  const auto plug = colon == std::string::npos ? std::string() : text.substr(colon + 1);
  // An agent takes a comma for a list of plugs, which reads on if one of them does.
  if (colon != std::string::npos &&
      (plug.empty() || plug.size() > kMaxPlugBytes || has_control_character(plug) ||
       plug.contains(',') || input::trim(plug) != plug))
    return refuse(has + "; give one plug of 1 to " + std::to_string(kMaxPlugBytes) +
                  " bytes after the colon, without commas or blanks around it");
  const auto [user, fresh] =
      users_.emplace(outlet_identity(devices_[device->second], plug), host.name);
  if (!fresh)
    return refuse(has + ", which is already an outlet of host " +
                  toml_text::in_quotes(user->second) + "; an outlet feeds one host, in one set");
  return Outlet{device->second, plug, text};
}

}  // namespace wardom
