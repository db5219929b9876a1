#include "libha/core/health/guest_rules.hpp"

#include <string>

namespace wardom::core::judging {
namespace {

constexpr double kStealShare = 0.2;  // of a guest's processors
constexpr double kBusyCpus = 0.05;
constexpr double kSlowDiskMs = 100;
constexpr unsigned kLeastGuests = 3;
constexpr unsigned kGuestReadings = 32;
constexpr int kLastingSuffering = 28;

// Among the guests that ask for something.
struct Sufferers {
  unsigned asking{0};
  unsigned suffering{0};

  void add(bool suffers) {
    ++asking;
    if (suffers) ++suffering;
  }
  bool lasting(Recent& recent) const {
    const bool together = suffering >= kLeastGuests && 3 * suffering >= 2 * asking;
    return recent.add(together, kGuestReadings) >= kLastingSuffering && together;
  }
  std::string text() const { return std::to_string(suffering) + " of " + std::to_string(asking); }
};

}  // namespace

void GuestRules::judge(std::span<const GuestLoad> guests, Round& round) {
  Sufferers cpu;
  Sufferers disk;
  for (const GuestLoad& guest : guests) {
    if (guest.steal && guest.vcpus > 0 && *guest.steal + guest.cpus.value_or(0) >= kBusyCpus)
      cpu.add(*guest.steal >= kStealShare * guest.vcpus);
    if (guest.disk_latency_ms) disk.add(*guest.disk_latency_ms >= kSlowDiskMs);
  }
  if (cpu.lasting(starved_))
    round
        .say(Component::load, "", "guests-starved", HealthState::watch,
             cpu.text() + " busy guests keep waiting for a processor " + number(100 * kStealShare) +
                 " % of their time or more, which points at their host")
        .by(Basis::correlation)
        .load_related();
  if (disk.lasting(slow_disks_))
    round
        .say(Component::storage, "", "guests-disks-slow", HealthState::watch,
             disk.text() + " guests keep waiting " + number(kSlowDiskMs) +
                 " ms or more for their disks, which points at their host or the store")
        .by(Basis::correlation)
        .shared();
}

}  // namespace wardom::core::judging
