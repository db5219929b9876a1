// An NFS server's answer to one operation, which the first byte chooses.
#include <array>

#include "libha/adapters/nfs/reply.hpp"
#include "libha/core/base/check.hpp"
#include "targets.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using wardom::nfs::Operation;
  constexpr std::array kAsked{Operation::exchange_id, Operation::create_session,
                              Operation::sequence};
  const std::span bytes(data, size);
  if (bytes.empty()) return 0;
  const auto reply =
      wardom::nfs::decode_reply(bytes.subspan(1), kAsked.at(bytes[0] % kAsked.size()));
  WARDOM_CHECK(!reply || size > (reply->status == wardom::nfs::Status::ok ? 20U : 4U));
  return 0;
}
