// A generated host that is healthy, with the noise of a real one, and faults that can be added.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "libha/core/health/host_judge.hpp"

namespace wardom::bench {

// SplitMix64: the same numbers with every standard library.
class Chance {
 public:
  explicit Chance(std::uint64_t seed) : state_(seed) {}
  double between(double least, double most);
  std::size_t below(std::size_t count);

 private:
  std::uint64_t state_;
};

enum class Fault : std::uint8_t { none, fan, supply, memory, drive, link };

class NoisyHost {
 public:
  // Every fourth seed gives a host without an inlet sensor.
  explicit NoisyHost(std::uint64_t seed);

  // One interval of the default policy passes.
  const core::HostHealth& step();
  void suffer(Fault fault);
  double seconds() const { return seconds_; }
  // A processor is at its limit, which stands for the death of the host.
  bool overheated() const;

 private:
  enum class Noise : std::uint8_t {
    burst,
    warm_room,
    glitch,
    flag_glitch,
    stuck,
    vanished,
    bmc_reset,
    cable,
    cord,
    counter_glitch,
    lone_error,
    error_burst,
    service_restart,
    reboot,
  };
  static constexpr std::size_t kNoises = static_cast<std::size_t>(Noise::reboot) + 1;
  struct Episode {
    double next{0};  // seconds
    double until{0};
    double size{0};  // 0 to 1
    std::size_t which{0};
  };
  struct Body {
    double room{0};
    double gain{0};  // degrees from idle to full load
    double wander{0};
    double cycle{0};  // the load by the day and the week
    double room_cycle{0};
    double room_excess{0};
    double inlet{0};
    double load{0};
    std::array<double, 2> cpus{};
    double trapped{0};   // degrees, behind a failed fan
    double trapping{0};  // a second
    double corrected{0};
    double packets{0};
  };

  Episode& episode(Noise noise) { return episodes_[static_cast<std::size_t>(noise)]; }
  bool during(Noise noise) { return seconds_ < episode(noise).until; }
  void schedule(Noise noise);
  void begin(Noise noise);
  void move_body();
  void read_kernel();
  void read_bmc();
  void spoil_bmc();

  Chance chance_;
  bool has_inlet_;
  core::HostJudge judge_;
  core::HostHealth health_{};
  std::uint64_t steps_{0};
  double seconds_{0};
  std::array<Episode, kNoises> episodes_{};
  double next_noise_{0};
  Body body_{};
  core::Sample bmc_{};
  core::Sample kernel_{};
  core::Sample drives_{};
  std::optional<double> stuck_at_{};
  bool log_is_unread_{true};
  bool log_repeats_{false};
  Fault fault_{Fault::none};
  double fault_began_{0};
};

}  // namespace wardom::bench
