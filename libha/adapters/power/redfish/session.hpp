// The conversation with one Redfish service: at most one session, opened when it is needed. Calls
// block. One thread.
//
// A login is not bound to the deadline of the request that causes it. BMCs take seconds for one,
// and a login that is given up leaves a session behind that nobody can close.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/adapters/power/redfish/https_client.hpp"

namespace wardom::redfish {

class Session {
 public:
  struct Events {
    // Before the first result of a session, and whenever the GUID changes.
    std::function<void(const Bits128&)> identified;
    // true: the service has answered, and the login begins. false: that is over.
    std::function<void(bool)> logging_in;
  };

  // Why a login has failed although the service answers.
  enum class Refusal : std::uint8_t { none, busy, credentials };

  // timeout: that of one request of the port.
  Session(Access access, std::chrono::milliseconds timeout, const Shutdown& shutdown,
          Events events);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // The system as the BMC describes it in response to a request that this call sends.
  Result<System> read();
  // As read(), but Off is what the system's own chassis reads. OpenBMC asks the host whether it
  // runs, and after its own restart calls one Off that is frozen. Error: neither on nor off.
  Result<port::PowerState> read_power();
  bool has_timed_out() const { return client_.has_timed_out(); }
  // Learns whether the chassis has a PowerState, which a BMC leaves out while it starts. For after
  // a reading is answered; asks once in a session, and only until it has seen one.
  void survey_chassis();
  // Sends nothing after `deadline`, or to a system whose GUID is not `guid`.
  Result<void> switch_power(bool on, const Bits128& guid, Clock::time_point deadline);
  // Keeps a session that it cannot close, to use it or close it later.
  void log_out();
  bool is_open() const { return !token_.empty(); }

  // Any resource, in the session that read() has opened. Error: there is no response.
  Result<HttpsResponse> fetch(const std::string& path, Clock::time_point deadline);
  // After a read() with success.
  const std::string& system_path() const { return system_path_; }
  Refusal refusal() const { return refusal_; }
  const std::string& sessions_path() const { return root_.sessions; }

  // What another process needs to close this session. Secret; empty: there is nothing to close.
  std::string ticket() const;
  // With that session's own token, so it can close no other. false: there is no response.
  bool close_abandoned(const std::string& ticket);

 private:
  Result<System> read_in_session();
  Result<std::vector<Chassis>> read_own_chassis(const System& system, Clock::duration timeout);
  Result<port::PowerState> confirm_off(const System& system);
  Result<void> log_in();
  Result<void> find_system();
  Result<std::string> get(const std::string& path, Clock::duration timeout);
  Result<HttpsResponse> send_reset(bool on, const Bits128& guid, Clock::time_point deadline);
  void forget();
  Error hold(std::string why, Refusal refusal);

  Access access_;
  const std::chrono::milliseconds timeout_;
  const Events events_;
  HttpsClient client_;
  ServiceRoot root_;
  std::vector<std::string> systems_;  // all that the BMC listed beside system_path_
  bool chassis_tells_power_{false};  // one of the system's own has had a PowerState, in any session
  bool surveyed_{false};             // in this session

  std::string token_;            // empty: no session
  std::string session_path_;     // empty: the BMC has named none
  std::string system_path_;      // empty: not found yet in this session
  std::optional<System> last_;   // in this session
  Clock::time_point last_good_;  // when last_ was read, or the session began
  long status_{0};               // of the last GET; 0: no response
  Clock::duration hold_for_{};
  Clock::time_point held_until_;  // no login before that
  std::string held_because_;
  Refusal refusal_{Refusal::none};  // since the last good reading
};

}  // namespace wardom::redfish
