// `wardomctl setup-host`: what setup has each host do, itself included.
#pragma once

#include <iosfwd>
#include <optional>
#include <string>

#include "libha/base/json/mapping.hpp"

namespace wardom::setup {

// Around the requests and replies of messages.hpp. Any release reads `version`.
struct HostRequest {
  std::string action{};
  boost::json::value request{};
};
BOOST_DESCRIBE_STRUCT(HostRequest, (), (action, request))
inline void json_keys(mapping::Keys<HostRequest>& keys) { keys.may_lack(); }

struct HostReply {
  std::string version{};
  boost::json::value reply{};
  std::optional<std::string> error{};
};
BOOST_DESCRIBE_STRUCT(HostReply, (), (version, reply, error))
inline void json_keys(mapping::Keys<HostReply>& keys) { keys.omit_default(); }

inline constexpr const char* kHostCommand = "setup-host";

// Reads {"action", "request"}, and writes {"version"} with "reply" or "error".
void serve_request(std::istream& in, std::ostream& out);

}  // namespace wardom::setup
