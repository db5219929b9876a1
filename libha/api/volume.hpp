// `wardomctl volume` for an admin, who cannot open the state volume. wardomd passes these commands
// on to `wardomctl volume serve`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "libha/api/command.hpp"

namespace wardom::api {

// The options of the command line. None may name a path, since root serves them.
struct VolumeRequest {
  bool json{false};
  std::optional<Milliseconds> patience_ms{};
  std::string for_{};  // of a hold, as "30m"
  bool no_wait{false};
};
BOOST_DESCRIBE_STRUCT(VolumeRequest, (), (json, patience_ms, for_, no_wait))
inline void json_keys(mapping::Keys<VolumeRequest>& keys) {
  keys.omit_default().may_lack(&VolumeRequest::json).tolerate_wrong_values();
}

// Standard output and standard error. It is also the result of a command that has failed.
struct VolumeOutput {
  std::string output{};
  std::string messages{};
};
BOOST_DESCRIBE_STRUCT(VolumeOutput, (), (output, messages))
inline void json_keys(mapping::Keys<VolumeOutput>& keys) { keys.may_lack(); }

struct ShowVolume : Command<VolumeRequest, VolumeOutput> {
  static constexpr std::string_view kName = "volume-show";
};
struct CheckVolume : Command<VolumeRequest, VolumeOutput> {
  static constexpr std::string_view kName = "volume-check";
};
struct HoldVolume : Command<VolumeRequest, VolumeOutput> {
  static constexpr std::string_view kName = "volume-hold";
};
struct ResumeVolume : Command<VolumeRequest, VolumeOutput> {
  static constexpr std::string_view kName = "volume-resume";
};

using VolumeCommands = std::tuple<ShowVolume, CheckVolume, HoldVolume, ResumeVolume>;

}  // namespace wardom::api
