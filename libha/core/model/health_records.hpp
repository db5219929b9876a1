// What stands about health on the state volume, from format level 2 on: each host's own summary in
// its table, and the decider's ruling in its decision (decision 0053). Data only.
#pragma once

#include <bitset>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/health.hpp"

namespace wardom::core {

inline constexpr std::size_t kComponentCount = static_cast<std::size_t>(Component::host) + 1;
using ComponentSet = std::bitset<kComponentCount>;
// One for each component, latched or not, and possibly shared or not.
inline constexpr std::size_t kMaxHealthCauses = 4 * kComponentCount;
inline constexpr Duration kMaxProbation = std::chrono::hours{24};

// The gravest of a host's findings that agree in `component`, `latched` and `may_be_shared`.
struct HealthCause {
  Component component{Component::host};
  HealthState calls_for{HealthState::watch};
  bool latched{false};
  bool may_be_shared{false};
  bool load_related{false};
  std::uint32_t finding{0};  // a digest of its part and rule
  std::string what{};        // as it was first reported; only the gravest causes have it
  friend bool operator==(const HealthCause&, const HealthCause&) = default;
};

// Boots are named by the numbers of their incarnations.
struct Probation {
  std::uint64_t judged{0};   // verdicts up to this boot have been taken into account
  std::uint64_t stopped{0};  // this boot was shut down in good order
  // A duration, not a moment: the host counts it down on its own clock.
  std::chrono::milliseconds left{0};
  friend bool operator==(const Probation&, const Probation&) = default;
};

enum class EvacuationPhase : std::uint8_t {
  none,
  leaving,    // all of the host's guests are to leave it
  away,       // those that have left stay away
  returning,  // they are to come home
};

struct HealthEvacuation {
  EvacuationPhase phase{EvacuationPhase::none};
  WallTime since{};      // as in the Home of each guest that has left
  GuestId shedding{};    // this guest alone is to leave; zero: none
  std::uint8_t shed{0};  // guests that were chosen for that since the host was last healthy
  friend bool operator==(const HealthEvacuation&, const HealthEvacuation&) = default;
};

struct HealthRecord {
  HealthMode mode{HealthMode::advise};     // of the host's wardom.toml
  bool reporting{false};                   // its wardom-health is heard
  HealthState told{HealthState::healthy};  // the gravest that was reported since it was healthy
  std::vector<HealthCause> causes{};       // the gravest first
  WallTime cleared{};                      // the newest `host clear`; it only grows
  Probation probation{};
  HealthEvacuation evacuation{};
  friend bool operator==(const HealthRecord&, const HealthRecord&) = default;
};

// Why a host's state is lighter than what it reports.
enum class HealthBrake : std::uint8_t {
  none,
  settling,  // other hosts may yet show the same
  shared,    // they do
  too_many,  // over a third of the domain is ill
  no_room,   // without it, the domain would have no room for one more death
  paused,    // HealthPause
};

// Why no migration begins for health's sake.
enum class HealthPause : std::uint8_t { none, recovery, split };

struct HostRuling {
  HostId host;
  HealthState called{HealthState::healthy};  // by the causes that are the host's own
  HealthState state{HealthState::healthy};   // after the brakes, and with probation
  HealthBrake brake{HealthBrake::none};
  Component component{Component::host};  // of the cause that `called` is from
  bool sheds{false};
  bool probation{false};
  // Of the causes that may be shared: those found to be the host's own, and those found shared.
  ComponentSet settled{};
  ComponentSet shared{};
  friend bool operator==(const HostRuling&, const HostRuling&) = default;
};

struct HealthRuling {
  bool in_force{false};  // otherwise it is advice
  HostId cautious{};     // whose mode keeps it from that, though the decider's is `act`
  HealthPause pause{HealthPause::none};
  std::vector<HostRuling> hosts{};  // those with a cause or on probation, by id

  // nullptr: nothing speaks against the host.
  const HostRuling* find(HostId host) const {
    for (const auto& one : hosts)
      if (one.host == host) return &one;
    return nullptr;
  }
  // What placement and evacuation go by.
  HealthState state_in_force(HostId host) const {
    const auto* one = in_force ? find(host) : nullptr;
    return one == nullptr ? HealthState::healthy : one->state;
  }
  friend bool operator==(const HealthRuling&, const HealthRuling&) = default;
};

}  // namespace wardom::core
