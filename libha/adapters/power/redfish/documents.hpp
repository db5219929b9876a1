// What Wardom takes from a Redfish service's documents (DMTF DSP0266). Pure; any input.
//
// An error says what is wrong and what to do. Text of the BMC in it is short and printable.
#pragma once

#include <boost/json/fwd.hpp>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/adapters/power/redfish/access.hpp"
#include "libha/core/base/result.hpp"
#include "libha/port/power.hpp"

namespace wardom::redfish {

// A link as a path that begins with one slash. nullopt: it leads to another origin, or is no link.
std::optional<std::string> local_path(const Origin& origin, std::string_view link);

std::string_view without_last_slash(std::string_view path);

// Error: `body` is no JSON object; the message begins with `what`.
Result<boost::json::value> parse_document(std::string_view body, const std::string& what);
// Null where anything on the way is missing.
const boost::json::value& value_at(const boost::json::value& from,
                                   std::initializer_list<const char*> keys);
// Empty unless it is a string.
std::string_view string_of(const boost::json::value& value);

struct ServiceRoot {
  std::string sessions;
  std::string systems;
};
Result<ServiceRoot> parse_service_root(const Origin& origin, std::string_view body);

// One page of the collection of systems.
struct SystemsPage {
  std::vector<std::string> members;
  std::string next;     // empty: the last page
  bool several{false};  // the collection counts more than one member
};
Result<SystemsPage> parse_systems(const Origin& origin, std::string_view body);
// The member that `wanted` names, or the only one if `wanted` is empty.
Result<std::string> choose_system(const SystemsPage& all, std::string_view wanted,
                                  const Wording& wording = {});

struct System {
  port::PowerState power{port::PowerState::unknown};
  std::string doubt;                     // why the power is unknown
  Bits128 guid;                          // in SMBIOS byte order; zero: it has none
  std::string reset_target;              // empty: none at this origin
  std::vector<std::string> reset_types;  // empty: not listed in this document
  std::vector<std::string> chassis;      // the links, as the BMC gives them
};
// Error also if the document is not that of the system at `path`.
Result<System> parse_system(const Origin& origin, std::string_view path, std::string_view body);
// Error: `target` lies below another of `systems` than `chosen`.
Result<void> check_reset_target(const std::vector<std::string>& systems, std::string_view chosen,
                                std::string_view target);

struct Chassis {
  std::string path;  // these paths have no last slash, and are empty for another origin
  std::string type;
  bool has_power_state{false};
  port::PowerState power{port::PowerState::unknown};
  std::string doubt;  // why the power is unknown
  std::vector<std::string> systems;
  std::vector<std::string> contains;
  std::string contained_by;
};
// Error also if the document is not that of the chassis at `path`.
Result<Chassis> parse_chassis(const Origin& origin, std::string_view path, std::string_view body);

// The document's own path. nullopt: it names none at this origin.
std::optional<std::string> parse_own_path(const Origin& origin, std::string_view body);
// The name of the message in an error response, such as "SessionLimitExceeded"; empty: none. The
// message's text is left out, since it may quote the request and so the password.
std::string parse_error_name(std::string_view body);

}  // namespace wardom::redfish
