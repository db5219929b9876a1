// What guests ask of their hosts, and the migrations by which they would get it. Data only.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::core {

enum class BalanceMode : std::uint8_t { off, advise, act };
enum class BalanceGoal : std::uint8_t { spread, pack };

inline constexpr unsigned kLeastEagerness = 1;
inline constexpr unsigned kMostEagerness = 5;
inline constexpr unsigned kMostRoundMigrations = 32;

// The [balance] table of wardom.toml.
struct BalancePolicy {
  BalanceMode mode{BalanceMode::advise};
  BalanceGoal goal{BalanceGoal::spread};
  unsigned eagerness{3};
  Duration interval{std::chrono::minutes{1}};  // between rounds, and between a host's demands
  Duration rest{std::chrono::minutes{30}};     // of a guest after it has come to a host
  unsigned max_migrations{4};                  // of one round
};

// What a guest is expected to ask for in the near future. Processor time is in thousandths of a
// processor, and includes what the guest has waited for.
struct Demand {
  std::uint32_t cpu{0};
  std::uint32_t cpu_spread{0};  // by how much `cpu` typically misses
  std::uint32_t steal{0};       // the part of `cpu` that it has waited for lately
  std::uint32_t memory_mib{0};  // in use
  std::uint32_t disk_kib_per_second{0};
  std::uint32_t network_kib_per_second{0};
  friend bool operator==(const Demand&, const Demand&) = default;
};

struct GuestDemand {
  GuestId guest;
  Demand demand{};
  Duration here_for{};  // since it came to this host, as far as the host has seen
  friend bool operator==(const GuestDemand&, const GuestDemand&) = default;
};

// What a host tells the others once in an interval. An input of the core on each of them.
struct HostDemand {
  HostId host;
  std::uint32_t other_cpu{0};        // of guests that are not protected, and of the host itself
  std::uint32_t memory_pressure{0};  // permille of the time in which tasks waited for memory
  std::vector<GuestDemand> guests{};
  BalanceMode mode{BalanceMode::advise};       // of its wardom.toml
  Duration interval{std::chrono::minutes{1}};  // likewise
  friend bool operator==(const HostDemand&, const HostDemand&) = default;
};

// In the order in which they are served.
enum class BalanceReason : std::uint8_t { rule, room, home, contention, pack };

struct BalanceMove {
  GuestId guest;
  std::string name{};
  HostId from;
  HostId to;
  BalanceReason reason{BalanceReason::contention};
  std::string why{};  // one sentence
  // Processor seconds that guests are expected to get within the planner's horizon and would have
  // waited for; and those that the migration takes.
  double gain{0};
  double cost{0};
  Duration time{};  // the migration's estimate
  friend bool operator==(const BalanceMove&, const BalanceMove&) = default;
};

// Permille of what the host has; may exceed 1000.
struct HostUse {
  std::uint32_t cpu{0};
  std::uint32_t memory{0};
  friend bool operator==(const HostUse&, const HostUse&) = default;
};

struct HostBalance {
  HostId host;
  bool known{false};  // its figures are fresh; otherwise no guest leaves it or comes to it
  HostUse before{};
  HostUse after{};
  friend bool operator==(const HostBalance&, const HostBalance&) = default;
};

// A rule that no migration can mend.
struct RuleConflict {
  std::vector<std::string> guests{};
  std::string what{};  // one sentence, with the remedy
  friend bool operator==(const RuleConflict&, const RuleConflict&) = default;
};

// Its migrations may be made in any order, and any of them may fail, without breaking a rule.
struct BalancePlan {
  std::vector<BalanceMove> moves{};
  std::vector<HostBalance> hosts{};
  std::vector<RuleConflict> conflicts{};
  friend bool operator==(const BalancePlan&, const BalancePlan&) = default;
};

const char* to_text(BalanceMode mode);
const char* to_text(BalanceGoal goal);
const char* to_text(BalanceReason reason);

}  // namespace wardom::core
