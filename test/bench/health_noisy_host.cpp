#include "test/bench/health_noisy_host.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <numbers>
#include <string>
#include <utility>
#include <vector>

namespace wardom::bench {
namespace {

using core::Component;
using core::Condition;
using core::Need;
using core::Part;
namespace metric = core::metric;

constexpr core::HealthPolicy kPolicy;
constexpr double kStep = std::chrono::duration<double>(kPolicy.interval).count();
constexpr auto kStepsOfBmc = static_cast<std::uint64_t>(kPolicy.bmc_interval / kPolicy.interval);
constexpr auto kStepsOfDisk = static_cast<std::uint64_t>(kPolicy.disk_interval / kPolicy.interval);
constexpr double kHour = 3600;
constexpr double kDay = 24 * kHour;
constexpr double kYear = 365 * kDay;
constexpr double kCpuLimit = 95;

struct Habit {
  double in_a_year;
  double shortest;  // seconds
  double longest;
};
// In the order of Noise.
constexpr auto kHabits = std::to_array<Habit>({
    {730, 60, kHour},       // full load
    {2, kHour, 8 * kHour},  // the room's cooling fails
    {100, 30, 90},          // a sensor reads nonsense
    {12, 30, 90},           // a supply or a fan is said to have failed
    {6, kHour, 3 * kDay},   // a sensor sticks: where it is, at zero, or at an alarming value
    {4, 60, kDay},          // a sensor or a supply vanishes
    {12, 60, 480},          // the BMC is reset, and repeats its log
    {6, 10, 120},           // a network cable is replugged
    {2, 10, 180},           // a power cord is
    {12, 10, 10},           // a counter reads 0 or 2^32 - 1
    {52, 0, 0},             // a corrected memory error
    {2, 0, 0},              // up to 200 at once
    {12, 0, 0},             // libvirtd is restarted
    {6, 0, 0},              // the host is
});

// Where the parts stand in their samples.
enum BmcPart : std::uint8_t { cpu1, cpu2, exhaust, fan1, fan2, rail, psu1, psu2, slot, inlet };
enum KernelPart : std::uint8_t { dimm, card, package, libvirtd, volume };

Part part(Component component, std::string name, std::vector<core::Measure> measures = {}) {
  return {.component = component,
          .name = std::move(name),
          .condition = Condition::ok,
          .need = Need::essential,
          .measures = std::move(measures)};
}

Part thermometer(std::string name, double warning, double critical) {
  return part(Component::temperature, std::move(name),
              {{metric::kTemperature, 0, {{}, {}, warning, critical}}});
}

std::vector<Part> bmc_parts(bool with_inlet) {
  std::vector parts{thermometer("CPU1", 85, kCpuLimit),
                    thermometer("CPU2", 85, kCpuLimit),
                    thermometer("Exhaust", 70, 75),
                    part(Component::fan, "Fan 1", {{metric::kFanRpm, 0, {600}}}),
                    part(Component::fan, "Fan 2", {{metric::kFanRpm, 0, {600}}}),
                    part(Component::voltage, "12V", {{metric::kVolts, 0, {10.8, {}, {}, 13.2}}}),
                    part(Component::power, "PSU 1"),
                    part(Component::power, "PSU 2"),
                    part(Component::power, "PSU 3")};
  if (with_inlet) parts.emplace_back(thermometer("Inlet", 40, 45)).inlet = true;
  return parts;
}

// As a BMC does it, also for a reading that is nonsense.
void apply_thresholds(Part& sensor) {
  const auto& [kind, value, limits] = sensor.measures[0];
  const bool failed =
      value >= limits.upper_critical.value_or(1e9) || value <= limits.lower_critical.value_or(-1e9);
  sensor.condition = failed                                        ? Condition::failed
                     : value >= limits.upper_warning.value_or(1e9) ? Condition::warning
                                                                   : Condition::ok;
}

}  // namespace

double Chance::between(double least, double most) {
  std::uint64_t bits = state_ += 0x9e3779b97f4a7c15ULL;
  bits = (bits ^ bits >> 30U) * 0xbf58476d1ce4e5b9ULL;
  bits = (bits ^ bits >> 27U) * 0x94d049bb133111ebULL;
  return least + (most - least) * static_cast<double>((bits ^ bits >> 31U) >> 11U) * 0x1p-53;
}

std::size_t Chance::below(std::size_t count) {
  return static_cast<std::size_t>(between(0, static_cast<double>(count)));
}

NoisyHost::NoisyHost(std::uint64_t seed)
    : chance_(seed), has_inlet_(seed % 4 != 0), judge_(kPolicy) {
  static_assert(kHabits.size() == kNoises);
  body_.room = chance_.between(18, 25);
  body_.gain = chance_.between(25, 38);
  body_.cpus.fill(body_.room);
  bmc_ = {.source = "ipmi", .parts = bmc_parts(has_inlet_)};
  kernel_ = {.source = "kernel",
             .parts = {part(Component::memory, "DIMM A",
                            {{metric::kCorrectedErrors}, {metric::kUncorrectedErrors}}),
                       part(Component::network, "eth0",
                            {{metric::kPackets}, {metric::kErrors}, {metric::kCarrierChanges}}),
                       part(Component::cpu, "package 0", {{metric::kThrottles}}),
                       part(Component::service, "libvirtd", {{metric::kRestarts}}),
                       part(Component::storage, "volume", {{metric::kLatency}})}};
  drives_ = {
      .source = "smartctl",
      .parts = {part(Component::disk, "nvme0",
                     {{metric::kTemperature}, {metric::kMediaErrors}, {metric::kLifeUsed}})}};
  for (std::size_t noise = 0; noise < kNoises; ++noise) schedule(static_cast<Noise>(noise));
}

void NoisyHost::suffer(Fault fault) {
  fault_ = fault;
  fault_began_ = seconds_;
  if (fault == Fault::fan) body_.trapping = chance_.between(0.3, 5) / 60;
}

bool NoisyHost::overheated() const { return body_.cpus[0] >= kCpuLimit; }

void NoisyHost::schedule(Noise noise) {
  const double mean = kYear / kHabits[static_cast<std::size_t>(noise)].in_a_year;
  Episode& each = episode(noise);
  each.next = std::max(seconds_, each.until) - mean * std::log(1 - chance_.between(0, 1));
}

void NoisyHost::begin(Noise noise) {
  const Habit& habit = kHabits[static_cast<std::size_t>(noise)];
  Episode& each = episode(noise);
  each.until = seconds_ + chance_.between(habit.shortest, habit.longest);
  each.size = chance_.between(0, 1);
  each.which = chance_.below(1000);
  schedule(noise);
  if (noise == Noise::stuck) stuck_at_.reset();
  if (noise == Noise::bmc_reset) log_repeats_ = true;
  if (noise == Noise::lone_error) ++body_.corrected;
  if (noise == Noise::error_burst) body_.corrected += std::ceil(200 * each.size);
  if (noise == Noise::service_restart) ++kernel_.parts[libvirtd].measures[0].value;
  if (noise != Noise::reboot) return;
  judge_ = core::HostJudge{kPolicy};
  judge_.restore(health_);
  log_is_unread_ = true;
  body_.corrected = body_.packets = 0;
  body_.cpus.fill(body_.inlet + 5);
  for (Part& each_part : kernel_.parts)
    for (core::Measure& measure : each_part.measures) measure.value = 0;
}

const core::HostHealth& NoisyHost::step() {
  seconds_ = static_cast<double>(++steps_) * kStep;
  if (seconds_ >= next_noise_) {
    for (std::size_t noise = 0; noise < kNoises; ++noise)
      if (seconds_ >= episodes_[noise].next) begin(static_cast<Noise>(noise));
    next_noise_ = std::ranges::min(episodes_, {}, &Episode::next).next;
  }
  const Duration time = static_cast<std::int64_t>(steps_) * kPolicy.interval;
  const core::Now now{Instant{time}, WallTime{whole_ms(time)}};
  move_body();
  read_kernel();
  judge_.add(kernel_, now);
  if (steps_ % kStepsOfBmc == 1) {
    read_bmc();
    spoil_bmc();
    judge_.add(bmc_, now);
  }
  if (steps_ % kStepsOfDisk == 1) {
    Part& drive = drives_.parts[0];
    drive.measures[0].value = std::round(body_.inlet + 12 + 10 * body_.load);
    drive.measures[2].value = std::floor(8 * seconds_ / kYear);
    if (fault_ == Fault::drive) drive.condition = Condition::predicts_failure;
    judge_.add(drives_, now);
  }
  return health_ = judge_.judge(now);
}

void NoisyHost::move_body() {
  Body& b = body_;
  if (steps_ % 6 == 1) {
    const double day = std::sin(2 * std::numbers::pi * seconds_ / kDay);
    const bool weekend = std::fmod(seconds_, 7 * kDay) >= 5 * kDay;
    b.cycle = weekend ? 0.15 + 0.05 * day : 0.4 + 0.3 * day;
    b.room_cycle = 2 * day + 2 * std::sin(2 * std::numbers::pi * seconds_ / kYear);
  }
  b.wander += chance_.between(-0.02, 0.02) - b.wander / 200;
  b.load = during(Noise::burst) ? 1 : std::clamp(b.cycle + b.wander, 0.0, 1.0);
  // A host without an inlet sensor cannot tell a hot room by itself; that takes its neighbours.
  const double excess = (has_inlet_ ? 25 : 6) * episode(Noise::warm_room).size;
  b.room_excess += ((during(Noise::warm_room) ? excess : 0) - b.room_excess) * kStep / 900;
  b.inlet = b.room + b.room_cycle + b.room_excess;
  b.trapped += b.trapping * kStep;
  const double settled = b.inlet + 20 + b.gain * b.load;
  b.cpus[0] += (settled + b.trapped - b.cpus[0]) * kStep / 60;
  b.cpus[1] += (settled - 3 - b.cpus[1]) * kStep / 60;
}

void NoisyHost::read_kernel() {
  const double ill_for = seconds_ - fault_began_;
  if (fault_ == Fault::memory && chance_.between(0, 1) < 0.1 * std::exp2(ill_for / 600))
    body_.corrected += std::ceil(0.1 * std::exp2(std::min(ill_for / 600, 20.0)));
  const double packets = during(Noise::cable) ? 0 : std::floor(2000 + 400'000 * body_.load);
  body_.packets += packets;
  if (body_.packets >= 0x1p32) body_.packets -= 0x1p32;

  Part& link = kernel_.parts[card];
  const Condition carrier = during(Noise::cable) ? Condition::failed : Condition::ok;
  if (std::exchange(link.condition, carrier) != carrier) {
    ++link.measures[2].value;
    link.measures[1].value += 30;
  }
  link.measures[0].value = body_.packets;
  if (chance_.between(0, 1) < 0.01) ++link.measures[1].value;
  if (fault_ == Fault::link) link.measures[1].value += std::floor(0.05 * packets);

  auto& errors = kernel_.parts[dimm].measures;
  errors[0].value = body_.corrected;
  errors[1].value = 0;
  if (const Episode& glitch = episode(Noise::counter_glitch); during(Noise::counter_glitch))
    errors[glitch.which % 2].value = glitch.size < 0.5 ? 0 : 0x1p32 - 1;
  if (body_.cpus[0] > kCpuLimit - 5) kernel_.parts[package].measures[0].value += 20;
  const double luck = chance_.between(0, 1);
  kernel_.parts[volume].measures[0].value = luck < 0.001 ? 900 : 2 + 10 * luck * body_.load;
}

void NoisyHost::read_bmc() {
  auto& parts = bmc_.parts;
  if (parts.size() != inlet + (has_inlet_ ? 1U : 0U)) parts = bmc_parts(has_inlet_);
  const auto read = [&](BmcPart which, double value, double resolution) {
    parts[which].measures[0].value =
        resolution * std::round(value / resolution + chance_.between(-0.7, 0.7));
  };
  read(cpu1, body_.cpus[0], 1);
  read(cpu2, body_.cpus[1], 1);
  read(exhaust, (2 * body_.inlet + body_.cpus[0]) / 3, 1);
  for (const BmcPart fan : {fan1, fan2}) read(fan, 2000 + 80 * body_.cpus[0], 120);
  read(rail, 12.1 - 0.2 * body_.load, 0.06);
  if (has_inlet_) read(inlet, body_.inlet, 1);
  if (fault_ == Fault::fan) parts[fan1].measures[0].value = 0;
  parts[psu1].condition = during(Noise::cord) ? Condition::no_feed : Condition::ok;
  parts[psu2].condition = fault_ == Fault::supply ? Condition::failed : Condition::ok;
  parts[slot].condition = Condition::absent;
  bmc_.failure.clear();
  bmc_.events.clear();
  if (!during(Noise::bmc_reset) && (log_is_unread_ || std::exchange(log_repeats_, false)))
    bmc_.events.push_back({Component::memory, "DIMM B", core::FaultKind::uncorrected_error, "1",
                           "Uncorrectable ECC", std::exchange(log_is_unread_, false)});
}

void NoisyHost::spoil_bmc() {
  auto& parts = bmc_.parts;
  const auto sensor_of = [&](Noise noise) -> double& {
    const std::size_t which = episode(noise).which % (has_inlet_ ? rail + 2U : rail + 1U);
    return parts[which > rail ? std::size_t{inlet} : which].measures[0].value;
  };
  if (during(Noise::stuck)) {
    const double size = episode(Noise::stuck).size;
    double& value = sensor_of(Noise::stuck);
    if (!stuck_at_) stuck_at_ = size < 0.3 ? value : size < 0.6 ? 0 : std::round(60 + 60 * size);
    value = *stuck_at_;
  }
  if (during(Noise::glitch)) {
    const std::array nonsense{0.0, 127.0, 255.0, -128.0, std::round(chance_.between(1, 126))};
    sensor_of(Noise::glitch) = nonsense[chance_.below(nonsense.size())];
  }
  for (Part& each : parts)
    if (!each.measures.empty()) apply_thresholds(each);
  if (during(Noise::flag_glitch))
    parts[episode(Noise::flag_glitch).size < 0.5 ? psu2 : fan2].condition = Condition::failed;
  if (during(Noise::vanished))
    parts.erase(parts.begin() +
                static_cast<std::ptrdiff_t>(episode(Noise::vanished).which % parts.size()));
  if (!during(Noise::bmc_reset)) return;
  if (episode(Noise::bmc_reset).size < 0.5) {
    parts.clear();
    bmc_.failure = "it does not answer";
  }
  for (Part& each : parts) {
    each.condition = each.measures.empty() ? Condition::absent : Condition::failed;
    for (core::Measure& measure : each.measures) measure.value = 0;
  }
}

}  // namespace wardom::bench
