// The requests that start and stop a protected guest on this host, at an operator's word.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <string>

#include "libha/control/control_server.hpp"
#include "libha/features/core_requests.hpp"

namespace wardom::daemon {

inline constexpr Duration kMostGuestCommand = std::chrono::hours{1};
inline constexpr Duration kUsualGuestCommand = std::chrono::minutes{5};

class GuestRequests {
 public:
  explicit GuestRequests(CoreRequests& core) : core_(core) {}

  void command(core::GuestVerb verb, const boost::json::object& request,
               const control::Answer& answer);
  void park(const Call<api::StopGuestsOfHost>& call);

 private:
  CoreRequests& core_;
};

boost::json::value bad_times();
// What to do instead with a guest that Pacemaker manages.
std::string use_pcs(const std::string& guest, core::GuestVerb verb);

// The reply where the guest runs on its target already.
boost::json::value already_on(const std::string& host);

}  // namespace wardom::daemon
