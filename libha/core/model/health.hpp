// What is found about a host's health, and what follows for it. Health is advice, never proof: it
// keeps guests off a host and migrates them away, and nothing else. Data only.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::core {

inline constexpr std::size_t kMaxFindings = 32;  // of one host; the gravest are kept
inline constexpr std::size_t kMaxFindingTextBytes = 400;
inline constexpr std::size_t kMaxPartNameBytes = 64;

enum class HealthMode : std::uint8_t { off, advise, act };
// From the lightest to the gravest.
enum class HealthState : std::uint8_t { unknown, healthy, watch, quarantined, evacuating };
enum class Component : std::uint8_t {
  power,
  fan,
  temperature,
  voltage,
  memory,
  pcie,
  cpu,
  disk,
  filesystem,
  network,
  storage,  // the state volume, and the guests' disks
  load,
  service,
  bmc,
  host,  // the machine as a whole
};
// How a finding was arrived at.
enum class Basis : std::uint8_t { fact, trend, model, change, correlation };

const char* to_text(HealthMode mode);
const char* to_text(HealthState state);
const char* to_text(Component component);
const char* to_text(Basis basis);

// The [health] table of wardom.toml, as far as decisions go by it.
struct HealthPolicy {
  HealthMode mode{HealthMode::advise};
  Duration interval{std::chrono::seconds{10}};      // between readings of the kernel and libvirt
  Duration bmc_interval{std::chrono::seconds{30}};  // and of the BMC
  Duration disk_interval{std::chrono::minutes{10}};
  Duration recover_after{std::chrono::minutes{30}};  // a finding lasts so long after its cause
  Duration probation{std::chrono::hours{24}};        // of a host that has failed; 0: none
};

struct Finding {
  Component component{Component::host};
  std::string part{};  // "PSU 2", "sda"; empty: the component as a whole
  std::string rule{};  // "supply-lost": with the two above, what makes it the same finding again
  Basis basis{Basis::fact};
  HealthState calls_for{HealthState::watch};
  std::string what{};                // one sentence: component, evidence, risk and horizon
  std::optional<double> risk{};      // of a failure within `within`, 0 to 1; only a model has one
  std::optional<Duration> within{};  // the model's horizon, or when a trend reaches its limit
  bool latched{false};               // it stays until `wardomctl host clear`
  // The cause may lie outside the host, in the room, a feed, a switch or the store: it is, if other
  // hosts show the same component at the same time.
  bool may_be_shared{false};
  bool load_related{false};  // it may end if the host has less to do
  WallTime since{};
  friend bool operator==(const Finding&, const Finding&) = default;
};

// What a guest has used in the last interval.
struct GuestLoad {
  GuestId guest;
  std::string name{};
  std::uint32_t vcpus{0};
  std::optional<double> cpus{};   // processors kept busy
  std::optional<double> steal{};  // processors' worth of time that it waited for one
  std::optional<double> memory_mib{};
  std::optional<double> disk_bytes_per_second{};
  std::optional<double> disk_latency_ms{};  // per request
  std::optional<double> network_bytes_per_second{};
  friend bool operator==(const GuestLoad&, const GuestLoad&) = default;
};

// This host, as its own wardom-health judges it. An input of the core; `unknown`, without findings,
// when wardom-health has been silent for a while.
struct HostHealth {
  HealthState state{HealthState::unknown};  // the gravest that a finding calls for
  std::vector<Finding> findings{};          // the gravest first
  std::vector<GuestLoad> guests{};
  // The newest `host clear` that the findings take into account; WallTime{}: none.
  WallTime cleared{};
  std::uint32_t memory_pressure{0};  // permille of the time in which tasks waited for memory
  friend bool operator==(const HostHealth&, const HostHealth&) = default;
};

// What the domain makes of one host's health. Any host can tell.
struct HealthView {
  HostId host;
  HealthState reported{HealthState::unknown};  // by the host itself
  HealthState state{HealthState::unknown};     // after correlation, probation and the brakes
  bool in_force{false};   // placement and evacuation go by `state`; otherwise it is advice
  bool latched{false};    // it stays until `wardomctl host clear`
  bool probation{false};  // it has failed a short while ago
  bool sheds{false};      // it is to give up its busiest guest
  std::string why{};      // one sentence
  std::string brake{};    // why `state` is lighter than `reported`, or is not in force
  WallTime cleared{};     // the newest `host clear`; WallTime{}: none
};

// What many hosts show at once.
struct SharedCause {
  Component component{Component::host};
  std::vector<HostId> hosts{};
  std::string what{};  // one sentence, which names the room, the feed, the switch or the store
};

struct DomainHealth {
  std::vector<HealthView> hosts{};  // every member, by id
  std::vector<SharedCause> shared{};
};

}  // namespace wardom::core
