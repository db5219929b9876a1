// Port: the power state of hosts, by their BMCs.
//
// Calls return at once; each ask() and power_off() is answered by exactly one reading event, from
// the adapter's thread, within the configured time limit. A BMC is asked one thing at a time.
#pragma once

#include <functional>
#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/power_fault.hpp"

namespace wardom::port {

// "Unreachable", "reset" and any error are `unknown`, never `off`.
enum class PowerState : std::uint8_t { unknown, on, off };

struct PowerReading {
  Ticket ticket;
  HostId host;
  PowerState state{PowerState::unknown};
  // For people, as "DEVICE: CAUSE; REMEDY". Empty: it was read.
  std::string error;
  PowerFault fault{PowerFault::other};
};

// How a power-off request was taken. Acceptance proves nothing: read the state until it is off.
struct PowerOffSent {
  Ticket ticket;
  HostId host;
  bool accepted{false};
  std::string error;
};

// The system GUID (IPMI 2.0, section 22.14; Redfish's UUID) that a BMC reports in a new session, in
// its own byte order; zero: it has none. Told before any answer from that session.
struct BmcIdentified {
  HostId host;
  Bits128 guid;
};

struct PowerEvents {
  std::function<void(PowerReading)> reading;
  std::function<void(PowerOffSent)> off_sent;
  std::function<void(BmcIdentified)> identified{};
};

class Power {
 public:
  virtual void ask(Ticket ticket, HostId host) = 0;
  // guid: as told last of that BMC. Nothing is sent to one that reports another by now.
  virtual void power_off(Ticket ticket, HostId host, const Bits128& guid) = 0;
  // Answered by the event that answers power_off(), and proves as little.
  virtual void power_on(Ticket ticket, HostId host, const Bits128& guid) = 0;
  // Nothing more is asked about this host for now: the session with its BMC is closed, since a BMC
  // has few. The next request opens another. No event answers it.
  virtual void release(HostId /*host*/) {}

 protected:
  ~Power() = default;
};

// What every kind of device offers, to whoever owns its adapter.
class PowerAdapter : public Power {
 public:
  virtual ~PowerAdapter() = default;
};

}  // namespace wardom::port
