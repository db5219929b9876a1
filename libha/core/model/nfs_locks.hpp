// Releasing a dead host's NFSv4 locks (decision 0082). Plain data, from format level 4 on.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom {

inline constexpr std::size_t kMaxNfsClients = 16;  // of one host
inline constexpr std::size_t kMaxNfsOwnerBytes = 255;
inline constexpr std::size_t kMaxLockReleases = 256;  // open ones, of one host

// How one NFS server knows a host.
struct NfsClient {
  std::string server;  // an IP address
  std::uint16_t port{0};
  std::uint8_t minor_version{0};
  std::string owner;    // the client owner string of RFC 8881
  std::string address;  // of the host, on its way to that server
  friend bool operator==(const NfsClient&, const NfsClient&) = default;
};

// While this stands in a table, a request of its writer may still take the NFS locks of `host`,
// whichever boot holds them. In the table of `host` itself it is another's, and has been waited
// out.
struct LockRelease {
  HostId host;
  Incarnation by;  // with `epoch`, the wardomd that may have sent it
  DaemonEpoch epoch;
  friend bool operator==(const LockRelease&, const LockRelease&) = default;
};

namespace core {

// An order sends no request later than this after it was given.
inline constexpr Duration kLockReleaseTimeout = std::chrono::seconds{10};
// A request without an answer has taken effect within this time after its sender has given up, if
// it ever does. It confirms a record that a server drops after one lease.
inline constexpr Duration kLockReleaseLife = std::chrono::minutes{2};

// This host's own.
struct NfsClients {
  std::vector<NfsClient> clients;
};

struct ReleaseLocks {
  Ticket ticket;
  NfsClient client;
};

enum class ReleaseOutcome : std::uint8_t {
  released,
  no_client,   // the server knows none by that name
  failed,      // nothing has happened, and nothing will
  unanswered,  // it may still take effect
};
struct LocksReleased {
  Ticket ticket;
  ReleaseOutcome outcome{ReleaseOutcome::unanswered};
  std::string error{};
};

}  // namespace core
}  // namespace wardom
