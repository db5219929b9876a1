// The quorum section of a corosync.conf, edited line by line: comments, order and all that is not
// the device's stay as they are. Pure.
//
// corosync.conf(5): a section begins with a line "NAME {", ends with a line "}", and has lines
// "KEY: VALUE"; a line that begins with # is a comment.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/adapters/cluster/corosync_conf/node_list.hpp"

namespace wardom::corosync_conf {

inline constexpr const char* kDeviceModel = "wardom";

inline constexpr std::size_t kMaxFileBytes = 4 * 1024 * 1024;
inline constexpr std::size_t kMaxLines = 100'000;
inline constexpr std::size_t kMaxDepth = 16;
inline constexpr std::size_t kMaxSectionNameBytes = 255;  // with those around it

// quorum.device, as it stands.
struct DeviceSection {
  std::string model;
  std::optional<unsigned> timeout_ms;
  std::optional<unsigned> sync_timeout_ms;
  std::optional<std::string> votes;
};

// none: the file names no quorum device. Error: the file cannot be followed.
Result<std::optional<DeviceSection>> device_section(const std::string& text);

// Every "KEY: VALUE" in order, the key with its sections: "totem.version". Error: as above.
using KeyValue = std::pair<std::string, std::string>;
Result<std::vector<KeyValue>> settings(const std::string& text);

// The node ids of the nodelist, in its order. Error: the file cannot be followed.
Result<std::vector<std::uint32_t>> node_ids(const std::string& text);
// Its nodes, likewise.
Result<NodeList> node_list(const std::string& text);

// A host of the ring, with its addresses as the file has them.
struct RingNode {
  std::string name;
  std::uint32_t id{0};
  std::map<unsigned, std::string> links;  // by the N of ringN_addr
};
// The nodelist, in its order. Error: the file cannot be followed.
Result<std::vector<RingNode>> ring_nodes(const std::string& text);
// The text with that node at the end of its nodelist; as it is where it has it. Error: there is no
// single nodelist, or another node has that id.
Result<std::string> with_node(const std::string& text, const RingNode& node);
// The text without the node of that id; as it is where there is none.
Result<std::string> without_node(const std::string& text, std::uint32_t id);

// Within the limits of core/lock/quorum_vote.hpp, beyond which no host casts.
inline constexpr unsigned kTimeoutMinMs = 2000;
inline constexpr unsigned kTimeoutMaxMs = 60'000;
inline constexpr unsigned kSyncTimeoutMaxMs = 120'000;

struct DeviceTimes {
  unsigned timeout_ms{8000};
  unsigned sync_timeout_ms{4000};
};

// The text with Wardom as the quorum device. Error: what stands in the way, and what to do.
Result<std::string> with_device(const std::string& text, const DeviceTimes& times);
// The text without Wardom's device; as it is where there is none. Error: another device is named.
Result<std::string> without_device(const std::string& text);

}  // namespace wardom::corosync_conf
