#include "libha/wire/guardian_messages.hpp"

#include "libha/core/base/check.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::wire {
namespace {

template <class Message>
void write_round(Writer& out, const Message& message) {
  out.u16(message.from.value);
  out.u16(message.to.value);
  out.incarnation(message.incarnation);
  out.i64(message.at.since_boot.count());
}

template <class Message>
Message read_round(Reader& in) {
  Message message;
  message.from = HostId{in.u16()};
  message.to = HostId{in.u16()};
  message.incarnation = in.incarnation();
  message.at = Instant{Duration{in.i64()}};
  return message;
}

}  // namespace

Bytes body(const WardRequest& request) {
  Writer out;
  write_round(out, request);
  out.flag(request.for_grant);
  return out.take();
}

Bytes body(const GuardianReply& reply) {
  WARDOM_CHECK(reply.unasked.size() <= kMaxUnasked);
  Writer out;
  write_round(out, reply);
  out.u64(reply.directory);
  out.u16(static_cast<std::uint16_t>(reply.unasked.size()));
  for (const HostId host : reply.unasked) out.u16(host.value);
  out.flag(reply.could_take_over);
  return out.take();
}

WardRequest read_ward_request(Reader& in) {
  auto request = read_round<WardRequest>(in);
  request.for_grant = in.flag();
  return request;
}

GuardianReply read_guardian_reply(Reader& in) {
  auto reply = read_round<GuardianReply>(in);
  reply.directory = in.u64();
  reply.unasked.resize(in.count16(kMaxUnasked, 2));
  for (auto& host : reply.unasked) host = HostId{in.u16()};
  reply.could_take_over = in.flag();
  return reply;
}

}  // namespace wardom::wire
