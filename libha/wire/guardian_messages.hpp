// The bodies of what a ward and its guardian send each other by datagram (ring_messages.hpp).
#pragma once

#include "libha/core/model/guardian_records.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

Bytes body(const WardRequest& request);
Bytes body(const GuardianReply& reply);
WardRequest read_ward_request(Reader& in);
GuardianReply read_guardian_reply(Reader& in);

}  // namespace wardom::wire
