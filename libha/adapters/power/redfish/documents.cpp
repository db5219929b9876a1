#include "libha/adapters/power/redfish/documents.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cctype>

#include "libha/core/base/machine_guid.hpp"

namespace wardom::redfish {
namespace {

namespace json = boost::json;

constexpr std::size_t kMaxLinkBytes = 1024;
constexpr std::size_t kMaxQuotedBytes = 64;
constexpr std::size_t kMaxSystemsListed = 8;
constexpr const char* kCheckService =
    "; check that the address is that of the BMC's Redfish service, or restart the BMC";

std::string excerpt(std::string_view text) {
  std::string shown(text.substr(0, kMaxQuotedBytes));
  std::ranges::replace_if(shown, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  return '"' + shown + '"';
}

Result<std::string> link_to(const Origin& origin, const json::value& link,
                            const std::string& what) {
  const auto text = string_of(link);
  if (text.empty()) return failure("the link to " + what + " is missing" + kCheckService);
  if (auto path = local_path(origin, text)) return std::move(*path);
  return failure("the link to " + what + ", " + excerpt(text) +
                 ", is not a path at this address and is not followed; give the address by which "
                 "the BMC calls itself");
}

std::string_view last_segment(std::string_view path) {
  path = without_last_slash(path);
  return path.substr(path.rfind('/') + 1);
}

// The parser keeps only the last of equal keys.
bool repeats_power_state(std::string_view body, const json::value& document) {
  const auto count = [](std::string_view text) {
    constexpr std::string_view kKey = "\"PowerState\"";
    std::size_t found = 0;
    for (auto at = text.find(kKey); at != std::string_view::npos; at = text.find(kKey, at + 1))
      ++found;
    return found;
  };
  return count(body) > 1 && count(body) > count(json::serialize(document));
}

// `kind` is "system" or "chassis".
template <class Resource>
void read_power(std::string_view body, const json::value& document, const std::string& kind,
                Resource& resource) {
  const auto power = string_of(value_at(document, {"PowerState"}));
  const auto state = string_of(value_at(document, {"Status", "State"}));
  if (repeats_power_state(body, document)) {
    resource.doubt = "the " + kind + " has more than one PowerState; update the BMC's firmware";
  } else if (power == "On") {
    resource.power = port::PowerState::on;
  } else if (power != "Off") {
    resource.doubt = "the " + kind + " has a PowerState that is " +
                     (power.empty() ? "missing" : excerpt(power)) +
                     ", neither On nor Off; if that lasts, restart the BMC";
  } else if (state == "Absent" || state == "UnavailableOffline") {
    resource.doubt = "PowerState is Off, but the BMC does not see the " + kind + " (its state is " +
                     excerpt(state) + "); look at the machine, or restart the BMC";
  } else {
    resource.power = port::PowerState::off;
  }
}

// Empty: it leads to another origin, or is no link.
std::string linked_path(const Origin& origin, const json::value& link) {
  const auto path = local_path(origin, string_of(value_at(link, {"@odata.id"})));
  return path ? std::string(without_last_slash(*path)) : "";
}

std::vector<std::string> linked_paths(const Origin& origin, const json::value& links) {
  std::vector<std::string> paths;
  if (const auto* all = links.if_array())
    for (const auto& link : *all) paths.push_back(linked_path(origin, link));
  return paths;
}

Result<json::value> parse_resource(const Origin& origin, std::string_view path,
                                   std::string_view body, const std::string& kind,
                                   std::string_view type) {
  auto document = parse_document(body, "the document of the " + kind);
  if (document && (linked_path(origin, document.value()) != without_last_slash(path) ||
                   !string_of(value_at(document.value(), {"@odata.type"})).starts_with(type)))
    return failure("the answer is not the document of " + kind + " " + excerpt(last_segment(path)) +
                   kCheckService);
  return document;
}

}  // namespace

std::string_view without_last_slash(std::string_view path) {
  if (path.ends_with('/')) path.remove_suffix(1);
  return path;
}

Result<json::value> parse_document(std::string_view body, const std::string& what) {
  json::error_code error;
  json::parse_options options;
  options.allow_invalid_utf8 = true;  // asset tags and the like come from raw EEPROMs
  auto document = json::parse(body, error, {}, options);
  if (!error && document.is_object()) return document;
  const auto first = body.find_first_not_of(" \t\r\n");
  const bool html = first != std::string_view::npos && body[first] == '<';
  return failure(what + (html ? " is HTML, not JSON" : " is not a complete JSON document") +
                 kCheckService);
}

const json::value& value_at(const json::value& from, std::initializer_list<const char*> keys) {
  static const json::value kNull;
  const json::value* value = &from;
  for (const char* key : keys) {
    value = value->is_object() ? value->get_object().if_contains(key) : nullptr;
    if (value == nullptr) return kNull;
  }
  return *value;
}

std::string_view string_of(const json::value& value) {
  return value.is_string() ? std::string_view(value.get_string()) : std::string_view();
}

std::optional<std::string> local_path(const Origin& origin, std::string_view link) {
  if (link.size() > kMaxLinkBytes ||
      std::ranges::any_of(link, [](unsigned char c) { return c <= ' ' || c > '~' || c == '\\'; }))
    return std::nullopt;
  const auto strip = [&link](const std::string& url) {
    const auto same = [](unsigned char a, unsigned char b) {
      return std::tolower(a) == std::tolower(b);
    };
    if (std::ranges::equal(link.substr(0, url.size() + 1), url + "/", same))
      link.remove_prefix(url.size());
  };
  strip(origin.url());
  if (origin.port == kHttpsPort) strip(origin.url_without_port());
  if (!link.starts_with('/') || link.starts_with("//")) return std::nullopt;
  // With "." or ".." a path would lead elsewhere than it seems to.
  for (const char* dot : {"/.", "/%2e", "/%2E"})
    if (link.contains(dot)) return std::nullopt;
  return std::string(link);
}

Result<ServiceRoot> parse_service_root(const Origin& origin, std::string_view body) {
  const auto root = parse_document(body, "the service root");
  if (!root) return root.error();
  auto sessions =
      link_to(origin, value_at(root.value(), {"Links", "Sessions", "@odata.id"}), "the sessions");
  if (!sessions) return sessions.error();
  auto systems = link_to(origin, value_at(root.value(), {"Systems", "@odata.id"}), "the systems");
  if (!systems) return systems.error();
  return ServiceRoot{std::move(sessions).value(), std::move(systems).value()};
}

Result<SystemsPage> parse_systems(const Origin& origin, std::string_view body) {
  const auto document = parse_document(body, "the list of systems");
  if (!document) return document.error();
  SystemsPage page;
  if (const auto* members = value_at(document.value(), {"Members"}).if_array())
    for (const auto& member : *members) {
      auto path = link_to(origin, value_at(member, {"@odata.id"}), "a system");
      if (!path) return path.error();
      page.members.push_back(std::move(path).value());
    }
  const auto* count = value_at(document.value(), {"Members@odata.count"}).if_int64();
  page.several = count != nullptr && *count > 1;
  if (const auto& next = value_at(document.value(), {"Members@odata.nextLink"}); !next.is_null()) {
    auto path = link_to(origin, next, "more systems");
    if (!path) return path.error();
    page.next = std::move(path).value();
  }
  return page;
}

Result<std::string> choose_system(const SystemsPage& all, std::string_view wanted,
                                  const Wording& wording) {
  if (all.members.empty()) return failure(std::string("the BMC lists no system") + kCheckService);
  const auto is_wanted = [&](const std::string& path) { return last_segment(path) == wanted; };
  if (wanted.empty()) {
    if (all.members.size() == 1 && !all.several && all.next.empty()) return all.members.front();
  } else if (std::ranges::count_if(all.members, is_wanted) == 1) {
    return *std::ranges::find_if(all.members, is_wanted);
  }
  std::string names;
  for (std::size_t i = 0; i < std::min(all.members.size(), kMaxSystemsListed); ++i)
    names += (i == 0 ? "" : ", ") + excerpt(last_segment(all.members[i]));
  return failure((wanted.empty() ? "the BMC has several systems"
                                 : "the BMC has no single system " + excerpt(wanted)) +
                 "; " + wording.set_system + " one of " + names +
                 (all.members.size() > kMaxSystemsListed ? ", ..." : ""));
}

Result<System> parse_system(const Origin& origin, std::string_view path, std::string_view body) {
  const auto parsed = parse_resource(origin, path, body, "system", "#ComputerSystem.");
  if (!parsed) return parsed.error();
  const auto& document = parsed.value();
  System system;
  read_power(body, document, "system", system);
  // The text is spelled as Linux prints a DMI UUID. The core prints it that way again.
  system.guid =
      core::smbios_order(parse_bits(string_of(value_at(document, {"UUID"}))).value_or(Bits128{}));
  const auto& reset = value_at(document, {"Actions", "#ComputerSystem.Reset"});
  system.reset_target = local_path(origin, string_of(value_at(reset, {"target"}))).value_or("");
  if (const auto* types = value_at(reset, {"ResetType@Redfish.AllowableValues"}).if_array())
    for (const auto& type : *types) system.reset_types.emplace_back(string_of(type));
  if (const auto* links = value_at(document, {"Links", "Chassis"}).if_array())
    for (const auto& link : *links)
      system.chassis.emplace_back(string_of(value_at(link, {"@odata.id"})));
  return system;
}

Result<Chassis> parse_chassis(const Origin& origin, std::string_view path, std::string_view body) {
  const auto parsed = parse_resource(origin, path, body, "chassis", "#Chassis.");
  if (!parsed) return parsed.error();
  const auto& document = parsed.value();
  Chassis chassis;
  chassis.path = without_last_slash(path);
  chassis.type = string_of(value_at(document, {"ChassisType"}));
  chassis.has_power_state = document.get_object().contains("PowerState");
  read_power(body, document, "chassis", chassis);
  chassis.systems = linked_paths(origin, value_at(document, {"Links", "ComputerSystems"}));
  chassis.contains = linked_paths(origin, value_at(document, {"Links", "Contains"}));
  chassis.contained_by = linked_path(origin, value_at(document, {"Links", "ContainedBy"}));
  return chassis;
}

Result<void> check_reset_target(const std::vector<std::string>& systems, std::string_view chosen,
                                std::string_view target) {
  // The innermost, since one system's path may lie below another's.
  std::string_view owner;
  for (const auto& system : systems) {
    const auto path = without_last_slash(system);
    if (path.size() > owner.size() && target.starts_with(std::string(path) + '/')) owner = path;
  }
  if (owner.empty() || owner == without_last_slash(chosen)) return success();
  return failure("the reset action of system " + excerpt(last_segment(chosen)) +
                 " belongs to system " + excerpt(last_segment(owner)) +
                 ", so nothing was sent; update the BMC's firmware, or give the address of the "
                 "host's own BMC");
}

std::optional<std::string> parse_own_path(const Origin& origin, std::string_view body) {
  const auto document = parse_document(body, "");
  if (!document) return std::nullopt;
  return local_path(origin, string_of(value_at(document.value(), {"@odata.id"})));
}

std::string parse_error_name(std::string_view body) {
  const auto document = parse_document(body, "");
  if (!document) return {};
  auto id = string_of(value_at(document.value(), {"error", "code"}));
  const auto* details = value_at(document.value(), {"error", "@Message.ExtendedInfo"}).if_array();
  if (details != nullptr && !details->empty())
    id = string_of(value_at(details->front(), {"MessageId"}));
  const auto name = id.substr(id.rfind('.') + 1);
  const bool plain = std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c); });
  return plain && name.size() <= kMaxQuotedBytes ? std::string(name) : std::string();
}

}  // namespace wardom::redfish
