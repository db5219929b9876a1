#include "libha/wire/relay_messages.hpp"

#include "libha/core/base/check.hpp"

namespace wardom::wire {

Bytes body(const RelayRequest& request) {
  WARDOM_CHECK(request.to.size() <= kMaxDomainHosts);
  WARDOM_CHECK(request.json.size() <= kMaxRelayedRequestBytes);
  Writer out;
  out.u16(request.from.value);
  out.u64(request.run);
  out.u64(request.number);
  out.u16(static_cast<std::uint16_t>(request.to.size()));
  for (const auto& address : request.to) {
    out.u16(address.host.value);
    out.u64(address.run);
    out.u64(address.beat.value);
  }
  out.text16(request.json);
  return out.take();
}

Bytes body(const RelayReply& reply) {
  WARDOM_CHECK(reply.json.size() <= kMaxRelayedReplyBytes);
  Writer out;
  out.u16(reply.from.value);
  out.u16(reply.to.value);
  out.u64(reply.run);
  out.u64(reply.number);
  out.text16(reply.json);
  return out.take();
}

RelayRequest read_relay_request(Reader& in) {
  constexpr std::size_t kAddressBytes = 18;
  RelayRequest request;
  request.from = HostId{in.u16()};
  request.run = in.u64();
  request.number = in.u64();
  request.to.resize(in.count16(kMaxDomainHosts, kAddressBytes));
  for (auto& address : request.to) {
    address.host = HostId{in.u16()};
    address.run = in.u64();
    address.beat = Sequence{in.u64()};
  }
  request.json = in.text16(kMaxRelayedRequestBytes);
  return request;
}

RelayReply read_relay_reply(Reader& in) {
  RelayReply reply;
  reply.from = HostId{in.u16()};
  reply.to = HostId{in.u16()};
  reply.run = in.u64();
  reply.number = in.u64();
  reply.json = in.text16(kMaxRelayedReplyBytes);
  return reply;
}

}  // namespace wardom::wire
