// A control request that one wardomd passes to others, and the reply to it (api/relay.hpp). Both
// are ring messages of format level 2.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

inline constexpr std::size_t kMaxRelayedRequestBytes = std::size_t{32} * 1024;
inline constexpr std::size_t kMaxRelayedReplyBytes = std::size_t{56} * 1024;

// One run of a host's wardomd, at one of its beats.
struct RelayAddress {
  HostId host;
  std::uint64_t run{0};
  Sequence beat;
  friend bool operator==(const RelayAddress&, const RelayAddress&) = default;
};

struct RelayRequest {
  HostId from;
  std::uint64_t run{0};          // of the sender
  std::uint64_t number{0};       // grows within that run
  std::vector<RelayAddress> to;  // as the sender has heard them last; at most kMaxDomainHosts
  std::string json;
  friend bool operator==(const RelayRequest&, const RelayRequest&) = default;
};

struct RelayReply {
  HostId from;
  HostId to;
  std::uint64_t run{0};  // this and `number`: of the request
  std::uint64_t number{0};
  std::string json;  // empty: the request is accepted, and the reply follows
  friend bool operator==(const RelayReply&, const RelayReply&) = default;
};

// Within the limits above: checked.
Bytes body(const RelayRequest& request);
Bytes body(const RelayReply& reply);
RelayRequest read_relay_request(Reader& in);
RelayReply read_relay_reply(Reader& in);

}  // namespace wardom::wire
