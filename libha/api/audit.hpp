// The audit trail (docs/reference/audit.md): its entries, its commands, and what hosts send each
// other of it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::audit {

enum class Kind : std::uint8_t { change, refusal, wardom, direct, trail };
enum class Outcome : std::uint8_t { requested, ok, failed, refused };
BOOST_DESCRIBE_ENUM(Kind, change, refusal, wardom, direct, trail)
BOOST_DESCRIBE_ENUM(Outcome, requested, ok, failed, refused)

// No number in a line or message is larger, so sums of them cannot overflow.
inline constexpr std::int64_t kMaxNumber = std::int64_t{1} << 53;
inline constexpr std::size_t kMaxLineBytes = 8192;
// A host holds no more chains than this.
inline constexpr std::size_t kMaxChains = 512;
// Entries on a page.
inline constexpr std::size_t kDefaultLimit = 100;
inline constexpr std::size_t kMaxLimit = 1000;

// "2026-03-01T12:00:00.123Z"
inline std::string utc_text(std::int64_t unix_ms) {
  const auto seconds = static_cast<std::time_t>(unix_ms / 1000);
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  const auto size = std::strftime(text.data(), text.size(), "%FT%T.", &parts);
  return std::string(text.data(), size) + std::to_string(1000 + unix_ms % 1000).substr(1) + "Z";
}

// Stored and hashed: its keys, their order and its words stay.
struct Entry {
  Kind kind{Kind::wardom};
  std::string user{"wardom"};
  std::optional<std::uint32_t> uid{};
  std::string role{};
  std::string action{};
  std::string subject{};
  std::string detail{};
  Outcome result{Outcome::ok};
  std::string error{};
  std::uint64_t request{0};  // in a result: the seq of its request
  std::uint64_t count{1};
  std::int64_t unix_ms{0};
  // The chain that takes the entry sets these.
  std::string host{};
  std::string chain{};
  std::uint64_t seq{0};
  friend bool operator==(const Entry&, const Entry&) = default;
};
BOOST_DESCRIBE_STRUCT(Entry, (),
                      (unix_ms, host, chain, seq, kind, user, uid, role, action, subject, detail,
                       result, error, request, count))
inline void json_keys(mapping::Keys<Entry>& keys) {
  keys.may_lack()
      .tolerate_wrong_values()
      .require(&Entry::unix_ms, &Entry::seq, &Entry::kind, &Entry::result)
      .null_if_default(&Entry::request)
      .limit({0, kMaxNumber}, &Entry::unix_ms, &Entry::request, &Entry::count)
      .limit({1, kMaxNumber}, &Entry::seq)
      .derive_before(&Entry::unix_ms, "time",
                     [](const Entry& entry) { return utc_text(entry.unix_ms); });
}

}  // namespace wardom::audit

namespace wardom::api {

struct AuditRequest {
  std::int64_t since{0};
  std::int64_t until{audit::kMaxNumber};
  std::string host{};  // these match anything while empty
  std::string user{};
  std::string subject{};
  std::string kind{};
  std::string text{};
  std::size_t limit{audit::kDefaultLimit};
  std::string cursor{};  // the `next` of the page before
};
BOOST_DESCRIBE_STRUCT(AuditRequest, (),
                      (since, until, host, user, subject, kind, text, limit, cursor))
inline void json_keys(mapping::Keys<AuditRequest>& keys) {
  using Self = AuditRequest;
  constexpr std::int64_t kMaxFilterBytes = 256;
  constexpr std::int64_t kMaxCursorBytes = 64 * audit::kMaxChains;
  keys.omit_default()
      .limit({0, audit::kMaxNumber}, &Self::since, &Self::until)
      .limit({0, kMaxFilterBytes}, &Self::host, &Self::user, &Self::subject, &Self::text)
      .limit({1, audit::kMaxLimit}, &Self::limit)
      .limit({0, kMaxCursorBytes}, &Self::cursor);
}

struct CheckedEntry {
  audit::Entry entry{};
  bool authentic{false};
};
BOOST_DESCRIBE_STRUCT(CheckedEntry, (), (entry, authentic))
inline void json_keys(mapping::Keys<CheckedEntry>& keys) { keys.flatten(&CheckedEntry::entry); }

struct AuditPage {
  std::vector<CheckedEntry> entries{};  // the newest first
  std::optional<std::string> next{};    // none: this is the last page
  std::vector<std::string> hosts{};
  std::vector<std::string> behind{};  // of these hosts a peer holds more entries
};
BOOST_DESCRIBE_STRUCT(AuditPage, (), (entries, next, hosts, behind))
struct ListAudit : Command<AuditRequest, AuditPage> {
  static constexpr std::string_view kName = "audit";
};

struct AuditVerifyRequest {
  Milliseconds patience_ms{};
};
BOOST_DESCRIBE_STRUCT(AuditVerifyRequest, (), (patience_ms))
inline void json_keys(mapping::Keys<AuditVerifyRequest>& keys) {
  keys.omit_default().tolerate_wrong_values();
}

struct CheckedChain {
  std::string host{};
  std::string chain{};
  bool copy{false};
  std::uint64_t first_seq{0};
  std::uint64_t last_seq{0};
  std::uint64_t entries{0};
  bool intact{false};
};
BOOST_DESCRIBE_STRUCT(CheckedChain, (), (host, chain, copy, first_seq, last_seq, entries, intact))

struct AuditFinding {
  bool tampering{true};
  std::string what{};
  std::string host{};
  std::string file{};
  std::string text{};
  std::uint64_t line{0};  // 0: the file or folder as a whole
};
BOOST_DESCRIBE_STRUCT(AuditFinding, (), (tampering, what, host, file, line, text))
inline void json_keys(mapping::Keys<AuditFinding>& keys) {
  keys.null_if_default(&AuditFinding::line);
}

struct AuditVerdict {
  bool intact{false};
  std::uint64_t entries{0};
  std::vector<CheckedChain> chains{};
  std::vector<AuditFinding> findings{};
  std::vector<std::string> witnesses{};  // the hosts that were compared
};
BOOST_DESCRIBE_STRUCT(AuditVerdict, (), (intact, entries, chains, findings, witnesses))
struct VerifyAudit : Command<AuditVerifyRequest, AuditVerdict> {
  static constexpr std::string_view kName = "audit-verify";
};

// An audit::Head as it is sent, stored and hashed. audit::head_from() checks it.
struct AuditHead {
  std::string chain{};
  std::uint64_t first{0};
  std::uint64_t seq{0};
  std::string last{};
  std::int64_t ms{0};
  std::vector<std::vector<std::uint64_t>> skipped{};  // the first and last entry of each range
};
BOOST_DESCRIBE_STRUCT(AuditHead, (), (chain, first, seq, last, ms, skipped))
inline void json_keys(mapping::Keys<AuditHead>& keys) {
  keys.may_lack(&AuditHead::last)
      .omit_default(&AuditHead::skipped)
      .limit({0, audit::kMaxNumber}, &AuditHead::seq, &AuditHead::ms)
      .limit({1, audit::kMaxNumber}, &AuditHead::first, &AuditHead::skipped);
}

// An audit::Batch as it is sent. audit::batch_from() checks it.
struct AuditBatch {
  AuditHead head{};
  std::string key{};
  std::vector<std::string> lines{};
};
BOOST_DESCRIBE_STRUCT(AuditBatch, (), (head, key, lines))
inline void json_keys(mapping::Keys<AuditBatch>& keys) {
  keys.may_lack(&AuditBatch::lines).limit({0, audit::kMaxLineBytes}, &AuditBatch::lines);
}

struct AuditOffer {
  AuditBatch batch{};
};
BOOST_DESCRIBE_STRUCT(AuditOffer, (), (batch))
// The reply is null.
struct OfferAudit : Command<AuditOffer, boost::json::value> {
  static constexpr std::string_view kName = "audit-offer";
};

struct AuditHeadsRequest {
  std::string digest{};  // the reply is empty if the heads have this digest
};
BOOST_DESCRIBE_STRUCT(AuditHeadsRequest, (), (digest))
inline void json_keys(mapping::Keys<AuditHeadsRequest>& keys) { keys.omit_default(); }
struct ListAuditHeads : Command<AuditHeadsRequest, std::vector<AuditHead>> {
  static constexpr std::string_view kName = "audit-heads";
};

struct AuditFetchRequest {
  std::string chain{};
  std::uint64_t after{0};
};
BOOST_DESCRIBE_STRUCT(AuditFetchRequest, (), (chain, after))
inline void json_keys(mapping::Keys<AuditFetchRequest>& keys) {
  keys.limit({0, audit::kMaxNumber}, &AuditFetchRequest::after);
}
struct FetchAudit : Command<AuditFetchRequest, AuditBatch> {
  static constexpr std::string_view kName = "audit-fetch";
};

using AuditCommands = std::tuple<ListAudit, VerifyAudit, OfferAudit, ListAuditHeads, FetchAudit>;

}  // namespace wardom::api
