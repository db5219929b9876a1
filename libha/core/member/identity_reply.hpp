// How a host that may have no incarnation says who it is: it repeats a token of the asker, with
// digests of its boot and its machine.
#pragma once

#include <cstdint>
#include <initializer_list>

#include "libha/core/base/digest.hpp"
#include "libha/core/base/identity.hpp"
#include "libha/core/base/machine_guid.hpp"
#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

inline std::uint64_t digest_of_ids(std::initializer_list<Bits128> ids) {
  Digest digest;
  for (const auto& id : ids)
    for (const auto byte : id.bytes) digest.byte(byte);
  return digest.value();
}

inline FenceReply identity_reply(std::uint64_t token, const Identity& own) {
  return {token, digest_of_ids({own.boot_id}), digest_of_ids({own.machine_id, own.dmi_uuid})};
}

// Without a DMI UUID of its own, it may be a copy of the system on other hardware.
inline bool is_from_its_machine(const FenceReply& reply, const MemberEvidence& member) {
  return !member.machine_id().is_zero() && !is_placeholder_guid(member.dmi_uuid()) &&
         reply.machine == digest_of_ids({member.machine_id(), member.dmi_uuid()});
}

}  // namespace wardom::core
