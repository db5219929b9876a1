// The commands of the control socket that have a type for their request and their reply. A client
// calls one by control/client/call.hpp, and wardomd serves it by a row in features/commands.cpp.
//
// Names, keys and words are a released interface. A key that is added to a reply needs `may_lack`,
// since after an upgrade a wardomd of an earlier release may still answer.
#pragma once

#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libha/api/status.hpp"

namespace wardom::api {

template <class ItsRequest, class ItsReply>
struct Command {
  using Request = ItsRequest;
  using Reply = ItsReply;
};

struct NoArguments {};
BOOST_DESCRIBE_STRUCT(NoArguments, (), ())

struct AboutHost {
  std::string host{};
};
BOOST_DESCRIBE_STRUCT(AboutHost, (), (host))

struct AboutGuest {
  std::string guest{};  // its name or UUID
};
BOOST_DESCRIBE_STRUCT(AboutGuest, (), (guest))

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

// For the schema. wardomd serves no typed command that is missing here.
using Commands = std::tuple<GetStatus, GetKeyStatus, ListHosts, ShowHost, GetHostHere, ListGuests,
                            ShowGuest, GetGuestHere>;

}  // namespace wardom::api
