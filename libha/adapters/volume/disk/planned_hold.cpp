#include "libha/adapters/volume/disk/planned_hold.hpp"

#include <array>
#include <ctime>
#include <sstream>

namespace wardom::disk {
namespace {

// What is left of a superblock's 64 bytes beside the length and the time.
constexpr std::size_t kHoldHostBytes = 30;

}  // namespace

PlannedHold plan_hold(const std::string& host, std::chrono::seconds length, WallTime now) {
  const std::time_t end = (now.ms / 1000) + length.count();
  std::tm parts{};
  ::gmtime_r(&end, &parts);
  std::array<char, 32> text{};
  const auto size = std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts);
  std::string name = host.empty() ? "?" : host.substr(0, kHoldHostBytes);
  for (char& letter : name)
    if (letter <= ' ') letter = '_';
  return {name, length, std::string(text.data(), size)};
}

VolumeState to_state(const PlannedHold& hold, std::uint64_t change, const Bits128& boot_id) {
  return {VolumeUse::held, change, "",
          hold.host + " " + std::to_string(hold.length.count()) + "s until " + hold.until, boot_id};
}

std::optional<PlannedHold> planned_hold(const VolumeState& state) {
  if (state.use != VolumeUse::held || !state.path.empty()) return std::nullopt;
  std::istringstream in(state.by);
  PlannedHold hold;
  std::int64_t seconds = 0;
  std::string unit;
  std::string until;
  if (!(in >> hold.host >> seconds >> unit >> until >> hold.until)) return std::nullopt;
  hold.length = std::chrono::seconds{seconds};
  const bool valid = unit == "s" && until == "until" && seconds > 0 && hold.length <= kLongestHold;
  return valid ? std::optional(hold) : std::nullopt;
}

std::string describe(const PlannedHold& hold) {
  return "held for planned work by " + hold.host + " until " + hold.until +
         ": guests run on unprotected, nothing is started or restarted";
}

}  // namespace wardom::disk
