// What the judge makes of generated hosts at the default intervals, as JSON: of healthy ones, and
// of ones with a generated fault. Exit code 1: a healthy host was evacuated, or a fault was missed.
//
//   bench-health-noise FIRST_SEED HOSTS DAYS FAULTS_OF_EACH_KIND
#include <array>
#include <charconv>
#include <cstdint>
#include <iostream>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "test/bench/health_noisy_host.hpp"

namespace wardom::bench {
namespace {

using core::HealthState;

constexpr double kSecondsOfADay = 86400;
constexpr double kLongestFault = kSecondsOfADay / 2;

struct Entered {
  std::uint64_t times{0};
  std::uint64_t intervals{0};
  std::map<std::string, std::uint64_t> rules{};
};

// Whether none was evacuated.
bool print_healthy(std::uint64_t first_seed, std::uint64_t hosts, std::uint64_t days) {
  std::array<Entered, static_cast<std::size_t>(HealthState::evacuating) + 1> states{};
  for (std::uint64_t seed = first_seed; seed < first_seed + hosts; ++seed) {
    NoisyHost host{seed};
    HealthState before = HealthState::healthy;
    while (host.seconds() < static_cast<double>(days) * kSecondsOfADay) {
      const core::HostHealth& health = host.step();
      Entered& entered = states.at(static_cast<std::size_t>(health.state));
      ++entered.intervals;
      if (std::exchange(before, health.state) >= health.state || health.findings.empty()) continue;
      ++entered.times;
      ++entered.rules[health.findings[0].rule];
      if (health.state == HealthState::evacuating)
        std::cerr << "seed " << seed << ", day " << host.seconds() / kSecondsOfADay << ": "
                  << health.findings[0].what << '\n';
    }
  }
  const auto interval_ms = static_cast<std::uint64_t>(whole_ms(core::HealthPolicy{}.interval));
  const char* comma = "";
  for (const auto state : {HealthState::watch, HealthState::quarantined, HealthState::evacuating}) {
    const Entered& entered = states.at(static_cast<std::size_t>(state));
    std::cout << std::exchange(comma, ",") << '"' << to_text(state) << R"(":{"times":)"
              << entered.times << R"(,"seconds":)" << entered.intervals * interval_ms / 1000
              << R"(,"rules":{)";
    const char* inner = "";
    for (const auto& [rule, times] : entered.rules)
      std::cout << std::exchange(inner, ",") << '"' << rule << "\":" << times;
    std::cout << "}}";
  }
  return states.back().times == 0;
}

// For each: the seconds until the evacuation, and from there until a host with a failed fan is at
// its limit. Whether it came at all.
bool print_fault(std::uint64_t seed, Fault fault) {
  NoisyHost host{seed};
  const double begins = kSecondsOfADay * Chance{~seed}.between(0.25, 1.25);
  while (host.seconds() < begins) host.step();
  host.suffer(fault);
  const double began = host.seconds();
  while (host.step().state != HealthState::evacuating)
    if (host.seconds() > began + kLongestFault) {
      std::cout << "null";
      return false;
    }
  const double found = host.seconds();
  std::cout << R"({"after_s":)" << found - began;
  if (fault == Fault::fan) {
    while (!host.overheated()) host.step();
    std::cout << R"(,"lead_s":)" << host.seconds() - found;
  }
  std::cout << '}';
  return true;
}

int run(std::span<char*> words) {
  std::array<std::uint64_t, 4> numbers{};
  bool sound = words.size() == numbers.size();
  for (std::size_t i = 0; sound && i < numbers.size(); ++i) {
    const std::string_view word = words[i];
    const auto [end, error] = std::from_chars(word.begin(), word.end(), numbers.at(i));
    sound = error == std::errc{} && end == word.end();
  }
  if (!sound) {
    std::cerr << "usage: bench-health-noise FIRST_SEED HOSTS DAYS FAULTS_OF_EACH_KIND\n";
    return 2;
  }
  const auto [seed, hosts, days, faults] = numbers;
  std::cout << R"({"healthy":{)";
  bool held = print_healthy(seed, hosts, days);
  std::cout << R"(},"faults":{)";
  const char* comma = "";
  for (const auto& [fault, name] :
       {std::pair{Fault::fan, "fan"}, std::pair{Fault::supply, "supply"},
        std::pair{Fault::memory, "memory"}, std::pair{Fault::drive, "drive"},
        std::pair{Fault::link, "link"}}) {
    std::cout << std::exchange(comma, ",") << '"' << name << "\":[";
    for (std::uint64_t i = 0; i < faults; ++i) {
      if (i > 0) std::cout << ',';
      held = print_fault(seed + i, fault) && held;
    }
    std::cout << ']';
  }
  std::cout << "}}\n";
  return held ? 0 : 1;
}

}  // namespace
}  // namespace wardom::bench

int main(int argc, char** argv) { return wardom::bench::run({argv + 1, argv + argc}); }
