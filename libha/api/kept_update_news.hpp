// What wardomd keeps in its state directory of the last `host update`. The next update reads there
// which of its guests are still to be started.
#pragma once

#include <string>

#include "libha/api/host_commands.hpp"

namespace wardom::api {

inline constexpr const char* kUpdateNewsFile = "update-news";

struct KeptUpdateNews {
  UpdateNews news{};  // without the guests that a person has started since
  WallTime due{};     // the wall clock, since this host may reboot meanwhile
  bool stopped{false};
  std::string boot{};  // of this host, if the command runs here and ends with it
};
BOOST_DESCRIBE_STRUCT(KeptUpdateNews, (), (news, due, stopped, boot))

}  // namespace wardom::api
