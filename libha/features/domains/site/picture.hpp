// The state of every domain, host and guest, from what a reader has. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "libha/features/domains/site/reader.hpp"

namespace wardom::site {

enum class HostState : std::uint8_t {
  alive,
  maintenance,
  daemon_down,
  checking,
  silent,
  dead,
  left,
  never_seen,
};
enum class GuestState : std::uint8_t { running, stopped, starting, migrating, lost, given_up };

const char* to_text(HostState state);
const char* to_text(GuestState state);
// Its disk heartbeat goes on, or has not been seen to stand yet.
constexpr bool lives(HostState state) { return state <= HostState::checking; }

struct GuestSeen {
  const GuestRecord* record{nullptr};
  GuestState state{GuestState::running};
  bool held{false};  // by the host in whose list it stands
};

struct HostSeen {
  const HostConfig* config{nullptr};
  const HostTrace* trace{nullptr};
  HostState state{HostState::never_seen};
  const Verdict* verdict{nullptr};  // on its last incarnation
  std::vector<GuestSeen> guests{};  // that it has, or was the last to have; by name
};

struct DomainSeen {
  const DomainConfig* config{nullptr};
  std::vector<HostSeen> hosts{};
  const HostConfig* decider{nullptr};
  LockVersion lock{};
  const Decision* decision{nullptr};  // the newest
};

// Points into the reader, and is valid until that reads again.
using Picture = std::vector<DomainSeen>;
Picture picture_of(const Reader& reader);
// No host is still being checked.
bool is_settled(const Picture& picture);

}  // namespace wardom::site
