#include "libha/adapters/nfs/reply.hpp"

#include <rpc/rpc.h>

#include <limits>
#include <vector>

namespace wardom::nfs {
namespace {

bool read_number(XDR* in, std::uint32_t& number) { return xdr_uint32_t(in, &number) != 0; }

template <std::size_t Size>
bool read_bytes(XDR* in, std::array<char, Size>& bytes) {
  return xdr_opaque(in, bytes.data(), Size) != 0;
}

}  // namespace

std::string to_text(Status status) {
  auto text = "NFSv4 error " + std::to_string(static_cast<unsigned>(status));
  if (status == Status::perm || status == Status::clid_inuse)
    return text + ": the client has other credentials, as with Kerberos";
  return status == Status::delay ? text + ": the server is busy" : text;
}

// The tag is the request's, which is empty.
bool read_reply(XDR* in, Reply& reply) {
  std::uint32_t status = 0, tag_bytes = 0, results = 0, operation = 0, own_status = 0;
  if (!read_number(in, status) || status > std::numeric_limits<std::uint16_t>::max()) return false;
  reply.status = static_cast<Status>(status);
  if (reply.status != Status::ok) return true;
  if (!read_number(in, tag_bytes) || tag_bytes != 0 || !read_number(in, results) || results != 1 ||
      !read_number(in, operation) || operation != static_cast<std::uint32_t>(reply.operation) ||
      !read_number(in, own_status) || own_status != 0)
    return false;
  if (reply.operation == Operation::exchange_id)
    return read_bytes(in, reply.client.id) && read_number(in, reply.client.sequence);
  return reply.operation != Operation::create_session || read_bytes(in, reply.session);
}

std::optional<Reply> decode_reply(std::span<const std::uint8_t> bytes, Operation asked) {
  std::vector<char> copy(bytes.begin(), bytes.end());
  XDR in{};
  xdrmem_create(&in, copy.data(), static_cast<unsigned>(copy.size()), XDR_DECODE);
  Reply reply{asked};
  return read_reply(&in, reply) ? std::optional(reply) : std::nullopt;
}

}  // namespace wardom::nfs
