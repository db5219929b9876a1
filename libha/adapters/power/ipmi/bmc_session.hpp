// One IPMI 2.0 session with one BMC, by FreeIPMI's libfreeipmi.
//
// Every call blocks. FreeIPMI measures its time-outs with the wall clock and counts a session's
// time-out from the last packet *received*, idle time included (ipmi-lan-session-common.c,
// _session_timed_out): a session that is kept open therefore needs a time-out longer than its idle
// time, which is far longer than a caller wants to wait for one answer. So calls are cut short from
// outside: a signal to the calling thread ends the poll(2) inside FreeIPMI with EINTR, the call
// fails, and the session is to be dropped. One thread per session.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "libha/adapters/power/ipmi/bmc_access.hpp"
#include "libha/port/power.hpp"

struct ipmi_ctx;  // FreeIPMI's

namespace wardom {

struct BmcFailure {
  enum class Kind : std::uint8_t {
    session,      // no answer, or the session is of no use any more
    credentials,  // the BMC answered and refuses this user: trying often locks accounts
    refused,      // the BMC answered and refuses this command; the session stays good
  };
  Kind kind{Kind::session};
  std::string message;
  PowerFault fault{PowerFault::other};
};

// Of a BMC that is silent.
BmcFailure no_answer();

struct SessionTimes {
  std::chrono::milliseconds idle_timeout{0};    // see above: longer than the longest idle time
  std::chrono::milliseconds retransmission{0};  // an unanswered packet is sent again after this
};

// Which cipher suite the next session with one BMC tries first. A suite that the BMC declines is
// followed by the next one at once. Any other failure ends the attempt; until one suite has worked,
// the next attempt then begins with another, since some BMCs ignore a suite that they lack.
struct CipherChoice {
  std::size_t first{0};  // index into BmcAccess::cipher_suites
  bool has_worked{false};
};

class BmcSession {
 public:
  // Once per process, before any thread opens a session: libgcrypt's initialisation inside FreeIPMI
  // is only partly guarded by a mutex. Opening a session calls srand(), so that nothing in the
  // process may draw anything of importance from rand().
  static Result<void> initialise();

  // Fails with nullptr and *failure.
  static std::unique_ptr<BmcSession> open(const BmcAccess& access, SessionTimes times,
                                          CipherChoice* choice, BmcFailure* failure);
  // The host's own BMC through the kernel's driver, without a login. nullptr: it does not open.
  static std::unique_ptr<BmcSession> open_in_band(const std::string& device);
  // Tells the BMC that the session ends; waits for its answer for one retransmission time at most.
  ~BmcSession();
  BmcSession(const BmcSession&) = delete;
  BmcSession& operator=(const BmcSession&) = delete;

  // Get Chassis Status. unknown: *failure says why.
  port::PowerState read(BmcFailure* failure);
  // Get System GUID. The command is optional: zero where the BMC declines it. nullopt: no answer,
  // or the BMC is busy; *failure says why.
  std::optional<Bits128> system_guid(BmcFailure* failure);
  // Chassis Control, power down: never cycle or reset, which end with a running host. false:
  // *failure says why. true proves nothing about the power state.
  bool power_down(BmcFailure* failure);
  // The same, power up.
  bool power_up(BmcFailure* failure);

  // For FreeIPMI's other commands; it lives as long as the session.
  ipmi_ctx* handle() const;

 private:
  struct Context;
  explicit BmcSession(std::unique_ptr<Context> context);
  bool control(unsigned what, BmcFailure* failure);
  std::unique_ptr<Context> context_;
};

}  // namespace wardom
