// A line that a user who is not root sends to the control socket.
#include <boost/json.hpp>
#include <string_view>

#include "libha/control/control_server.hpp"
#include "libha/control/request_line.hpp"
#include "libha/core/base/check.hpp"
#include "targets.hpp"

using namespace wardom::control;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view line(reinterpret_cast<const char*>(data), size);
  auto read = read_user_request(line);
  if (read.rejection) {
    WARDOM_CHECK(refusal_in(*read.rejection).has_value());
    return 0;
  }
  // Root may send all that a user may.
  WARDOM_CHECK(!read_request(line).rejection);
  WARDOM_CHECK(time_asked_by(read.request) <= std::chrono::seconds{kMostRequestPatienceSeconds});
  // Whatever it claims, another host sees who has really sent it.
  sign_request(read.request, {1000, "viewer1", Role::viewer});
  boost::system::error_code failed;
  const auto relayed = boost::json::parse(boost::json::serialize(read.request), failed);
  const auto& request = failed ? read.request : relayed.get_object();
  WARDOM_CHECK(caller_of(request).role == Role::viewer && caller_of(request).uid == 1000);
  WARDOM_CHECK(request.at("by") == "viewer1" && !request.contains("from_host"));
  return 0;
}
