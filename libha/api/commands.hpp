// The commands that show the domain, and with them those that most clients need.
#pragma once

#include <string_view>
#include <tuple>
#include <vector>

#include "libha/api/guest_search.hpp"
#include "libha/api/host_commands.hpp"
#include "libha/api/pacemaker.hpp"
#include "libha/api/quorum.hpp"
#include "libha/api/reports.hpp"
#include "libha/api/status.hpp"
#include "libha/api/what_if.hpp"

namespace wardom::api {

struct GetStatus : Command<NoArguments, Status> {
  static constexpr std::string_view kName = "status";
};
struct GetKeyStatus : Command<NoArguments, KeyStatus> {
  static constexpr std::string_view kName = "key-status";
};
struct ListHosts : Command<NoArguments, std::vector<Host>> {
  static constexpr std::string_view kName = "host-list";
};
struct ShowHost : Command<AboutHost, HostDetails> {
  static constexpr std::string_view kName = "host-show";
};
struct GetHostHere : Command<NoArguments, HostHere> {
  static constexpr std::string_view kName = "host-here";
};
struct ListGuests : Command<NoArguments, std::vector<ListedGuest>> {
  static constexpr std::string_view kName = "guest-list";
};
struct ShowGuest : Command<AboutGuest, GuestDetails> {
  static constexpr std::string_view kName = "guest-show";
};
struct GetGuestHere : Command<AboutGuest, GuestHere> {
  static constexpr std::string_view kName = "guest-here";
};

using StatusCommands = std::tuple<GetStatus, GetKeyStatus, ListHosts, ShowHost, GetHostHere,
                                  ListGuests, ShowGuest, GetGuestHere>;

}  // namespace wardom::api
