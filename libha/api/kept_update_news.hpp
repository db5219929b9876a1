// What wardomd keeps in its state directory of the last `host update`. The next update reads there
// which of its guests are still to be started.
#pragma once

#include <map>
#include <string>

#include "libha/api/host_commands.hpp"

namespace wardom::api {

inline constexpr const char* kUpdateNewsFile = "update-news";

struct KeptUpdateNews {
  UpdateNews news{};  // without the guests that a person has started since
  WallTime due{};     // the wall clock, since this host may reboot meanwhile
  bool stopped{false};
  std::string boot{};  // of this host, if the command runs here and ends with it
  // By guest: the host for whose reboot an earlier update has stopped it.
  std::map<std::string, std::string> left_off{};
};
BOOST_DESCRIBE_STRUCT(KeptUpdateNews, (), (news, due, stopped, boot, left_off))
inline void json_keys(mapping::Keys<KeptUpdateNews>& keys) {
  keys.may_lack(&KeptUpdateNews::left_off);
}

}  // namespace wardom::api
