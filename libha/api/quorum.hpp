// The quorum device in every host's corosync.conf (decision 0018).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::api {

BOOST_DEFINE_ENUM_CLASS(DeviceChange, setup, remove)
struct DeviceRequest {
  DeviceChange change{DeviceChange::setup};
  std::uint32_t timeout_ms{0};
  std::uint32_t sync_timeout_ms{0};
  std::map<std::string, std::string> passes{};  // by host, as the trial gave them
};
BOOST_DESCRIBE_STRUCT(DeviceRequest, (), (change, timeout_ms, sync_timeout_ms, passes))
inline void json_keys(mapping::Keys<DeviceRequest>& keys) {
  keys.omit_default().require(&DeviceRequest::change);
}

// A time that is none is corosync's default.
struct DeviceInFile {
  std::string model{};
  std::optional<std::uint32_t> timeout_ms{};
  std::optional<std::uint32_t> sync_timeout_ms{};
};
BOOST_DESCRIBE_STRUCT(DeviceInFile, (), (model, timeout_ms, sync_timeout_ms))

// `away`: its wardomd is not in the ring.
BOOST_DEFINE_ENUM_CLASS(HeardInRound, answer, silence, away)
// Of a host that has not answered, all after `heard` is none.
struct DeviceOfHost {
  std::string name{};
  HeardInRound heard{HeardInRound::away};
  std::optional<bool> ok{};
  std::optional<DeviceInFile> device{};
  std::optional<bool> changes{};
  std::optional<bool> in_force{};
  std::optional<std::string> digest{};
  std::optional<std::string> pass{};
  std::optional<std::string> text{};

  [[nodiscard]] bool answers() const { return heard == HeardInRound::answer; }
};
BOOST_DESCRIBE_STRUCT(DeviceOfHost, (),
                      (name, heard, ok, device, changes, in_force, digest, pass, text))
inline void json_keys(mapping::Keys<DeviceOfHost>& keys) {
  keys.omit_default()
      .may_lack(&DeviceOfHost::device, &DeviceOfHost::digest, &DeviceOfHost::pass)
      .require(&DeviceOfHost::name, &DeviceOfHost::heard);
}

struct DeviceRound {
  std::vector<DeviceOfHost> hosts{};
};
BOOST_DESCRIBE_STRUCT(DeviceRound, (), (hosts))

struct ReadDevices : Command<NoArguments, DeviceRound> {
  static constexpr std::string_view kName = "quorum-look";
};
struct TryDevices : Command<DeviceRequest, DeviceRound> {
  static constexpr std::string_view kName = "quorum-try";
};
struct WriteDevices : Command<DeviceRequest, DeviceRound> {
  static constexpr std::string_view kName = "quorum-write";
};

using QuorumCommands = std::tuple<ReadDevices, TryDevices, WriteDevices>;

}  // namespace wardom::api
