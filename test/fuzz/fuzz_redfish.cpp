// What a BMC's Redfish service sends: its documents, and the links in them.
#include <string_view>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/adapters/power/redfish/own_chassis.hpp"
#include "libha/core/base/check.hpp"
#include "targets.hpp"

using namespace wardom;

namespace {

// Appended to the origin, it stays there and is one line.
void check_path(std::string_view path) {
  WARDOM_CHECK(path.starts_with('/') && !path.starts_with("//"));
  WARDOM_CHECK(path.find_first_of(" \r\n\\") == std::string_view::npos);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const redfish::Origin origin{"192.0.2.1"};
  if (const auto path = redfish::local_path(origin, text)) check_path(*path);
  if (const auto path = redfish::parse_own_path(origin, text)) check_path(*path);
  if (const auto root = redfish::parse_service_root(origin, text)) {
    check_path(root.value().sessions);
    check_path(root.value().systems);
  }
  if (const auto page = redfish::parse_systems(origin, text)) {
    if (redfish::choose_system(page.value(), "")) WARDOM_CHECK(page.value().members.size() == 1);
    if (const auto named = redfish::choose_system(page.value(), "1")) check_path(named.value());
  }
  if (const auto system = redfish::parse_system(origin, "/redfish/v1/Systems/1", text)) {
    const auto& [power, doubt, guid, target, types, chassis] = system.value();
    WARDOM_CHECK((power == port::PowerState::unknown) != doubt.empty());
    if (power == port::PowerState::off && text.find('\\') == std::string_view::npos)
      WARDOM_CHECK(text.find("\"Off\"") != std::string_view::npos);
    if (!target.empty()) check_path(target);
  }
  if (const auto chassis = redfish::parse_chassis(origin, "/c", text)) {
    const auto& one = chassis.value();
    WARDOM_CHECK((one.power == port::PowerState::unknown) != one.doubt.empty());
    WARDOM_CHECK(one.has_power_state || one.power == port::PowerState::unknown);
    WARDOM_CHECK(redfish::own_chassis({one}, "/s").size() <= 1);
  }
  WARDOM_CHECK(redfish::parse_error_name(text).find('\n') == std::string::npos);
  return 0;
}
