// The keyed forms of the trail: an entry's line, and a chain's head record. Each is a JSON object
// whose last member, "hash", is the keyed BLAKE2b-256 of all bytes before that member. Pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libha/features/audit/trail/entry.hpp"
#include "libha/wire/key.hpp"

namespace wardom::audit {

// Each chain has its own, so that it outlives every change of the cluster's key.
using ChainKey = wire::Secret;

struct ChainName {
  std::string host;
  std::string id;  // 8 hex digits for the host's installation, and 8 random ones

  // "n1.5f1c0e9a7b3d2c41": also the name of the chain's folder.
  std::string text() const { return host + "." + id; }
  std::string installation() const { return id.substr(0, id.size() / 2); }
  // nullopt unless it is safe as a file name.
  static std::optional<ChainName> parse(std::string_view text);
  friend auto operator<=>(const ChainName&, const ChainName&) = default;
};

// Entries, both ends included.
struct Range {
  std::uint64_t first{0};
  std::uint64_t last{0};
  friend bool operator==(const Range&, const Range&) = default;
};

inline constexpr std::size_t kMaxSkippedRanges = 64;

// How far a chain reaches.
struct Head {
  ChainName name{};
  std::uint64_t first_seq{1};  // the entries before it have expired
  std::uint64_t seq{0};        // of the last entry; first_seq - 1 if there is none
  std::string hash{};          // of that entry, or empty
  std::int64_t unix_ms{0};     // its time
  // Of a copy, in order: they had expired at its source before they could be fetched.
  std::vector<Range> skipped{};

  bool has_expired(Range range) const;
  friend bool operator==(const Head&, const Head&) = default;
};

struct Line {
  Entry entry{};
  std::string prev{};  // the hash of the entry before; empty in a chain's first
  std::string hash{};
  std::string text{};     // without its newline
  bool authentic{false};  // the hash is right, and the entry is of this chain
};

std::string hex_of(std::span<const std::uint8_t> bytes);
// False: `text` is not that many bytes in hex.
bool read_hex(std::string_view text, std::span<std::uint8_t> bytes);
// 64 hex digits.
std::string keyed_hash(const ChainKey& key, std::string_view text);

Line seal_line(const ChainKey& key, const Entry& entry, const std::string& prev);
// nullopt: it is no entry at all.
std::optional<Line> read_line(const ChainKey& key, const ChainName& name, std::string_view text);

api::AuditHead as_sent(const Head& head);
std::optional<Head> head_from(const api::AuditHead& sent);
std::string seal_head(const ChainKey& key, const Head& head);
// nullopt: it is not authentic.
std::optional<Head> read_head(const ChainKey& key, std::string_view text);

}  // namespace wardom::audit
