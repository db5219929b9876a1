// The answer to an NFSv4 COMPOUND of one operation (RFC 8881, section 16.2), as far as it is used.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

struct __rpc_xdr;  // NOLINT(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): libtirpc's

namespace wardom::nfs {

enum class Operation : std::uint8_t {
  exchange_id = 42,
  create_session = 43,
  destroy_session = 44,
  sequence = 53,
  destroy_clientid = 57,
};

// Any other number may come too.
enum class Status : std::uint16_t {
  ok = 0,
  perm = 1,
  noent = 2,
  delay = 10008,
  clid_inuse = 10017,
  stale_clientid = 10022,
  not_same = 10027,
  badsession = 10052,
};
// For people, such as "NFSv4 error 10017".
std::string to_text(Status status);

struct ClientId {
  std::array<char, 8> id{};
  std::uint32_t sequence{0};  // for its next CREATE_SESSION
};
using SessionId = std::array<char, 16>;

struct Reply {
  Operation operation{Operation::exchange_id};  // that was asked
  Status status{Status::ok};
  ClientId client{};    // of exchange_id
  SessionId session{};  // of create_session
};

// Fills `reply`, whose operation is set. false: it is malformed, or about another operation.
bool read_reply(__rpc_xdr* in, Reply& reply);
std::optional<Reply> decode_reply(std::span<const std::uint8_t> bytes, Operation asked);

}  // namespace wardom::nfs
