// What hosts send each other of their chains, as JSON over the relay. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/audit/trail/line.hpp"
#include "libha/wire/key.hpp"

namespace wardom::audit {

// Of lines. Quoting may double them, and they still fit a relayed request or reply.
inline constexpr std::size_t kOfferBytes = std::size_t{12} * 1024;
inline constexpr std::size_t kFetchBytes = std::size_t{24} * 1024;
inline constexpr std::size_t kMaxBatchLines = 256;

// Lines of one chain, in order.
struct Batch {
  Head head{};      // of the sender, which may have more than these
  wire::Box key{};  // the chain's, sealed with the cluster's
  std::vector<std::string> lines{};
  friend bool operator==(const Batch&, const Batch&) = default;
};

api::AuditBatch as_sent(const Batch& batch);
std::optional<Batch> batch_from(const api::AuditBatch& sent);

// Of the newest chains, as many as a relayed reply holds.
std::vector<api::AuditHead> newest_heads(std::vector<Head> heads);
// Leaves out what is no head.
std::vector<Head> heads_from(const boost::json::value& value);
// The same on two hosts whose chains end alike.
std::string digest_of(const std::vector<Head>& heads);

}  // namespace wardom::audit
