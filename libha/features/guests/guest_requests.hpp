// The requests that start and stop a protected guest on this host, at an operator's word.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <string>

#include "libha/api/guest_commands.hpp"
#include "libha/control/control_server.hpp"
#include "libha/features/core_requests.hpp"

namespace wardom::daemon {

inline constexpr api::Milliseconds kUsualGuestCommand = std::chrono::minutes{5};

class GuestRequests {
 public:
  explicit GuestRequests(CoreRequests& core) : core_(core) {}

  template <class Typed, core::GuestVerb verb>
  void command(const Call<Typed>& call) {
    submit(verb, call.request, call.line, call.answer);
  }
  void park(const Call<api::StopGuestsOfHost>& call);

 private:
  void submit(core::GuestVerb verb, const api::GuestPowerRequest& request,
              const boost::json::object& line, const control::Answer& answer);

  CoreRequests& core_;
};

// Adds them to a success.
control::Answer with_notes(control::Answer answer, const api::GuestNotes& notes);
// What to do instead with a guest that Pacemaker manages.
std::string use_pcs(const std::string& guest, core::GuestVerb verb);

// The reply where the guest runs on its target already.
boost::json::value already_on(const std::string& host);

}  // namespace wardom::daemon
