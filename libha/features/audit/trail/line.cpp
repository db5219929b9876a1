#include "libha/features/audit/trail/line.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

namespace wardom::audit {
namespace {

constexpr std::string_view kHashMember = R"(,"hash":")";
constexpr std::string_view kSealEnd = R"("})";
constexpr std::size_t kHashDigits = std::size_t{2} * crypto_generichash_BYTES;
constexpr std::size_t kSealBytes = kHashMember.size() + kHashDigits + kSealEnd.size();
constexpr std::size_t kChainIdDigits = 16;
constexpr std::size_t kMaxHostBytes = 200;

bool is_hex(std::string_view text, std::size_t digits) {
  return text.size() == digits && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

bool is_host_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
         c == '_' || c == '.';
}

// `body`: a JSON object without its closing brace.
std::string with_seal(const ChainKey& key, std::string_view body) {
  return std::string(body).append(kHashMember).append(keyed_hash(key, body)).append(kSealEnd);
}

std::string sealed(const ChainKey& key, const boost::json::object& object) {
  auto body = boost::json::serialize(object);
  body.pop_back();
  return with_seal(key, body);
}

bool is_sealed(const ChainKey& key, std::string_view text) {
  if (text.size() <= kSealBytes) return false;
  const auto right = with_seal(key, text.substr(0, text.size() - kSealBytes));
  return sodium_memcmp(right.data(), text.data(), text.size()) == 0;
}

std::string seal_of(std::string_view text) {
  return std::string(text.substr(text.size() - kSealEnd.size() - kHashDigits, kHashDigits));
}

// Null where it is too long, more than one line, or no JSON.
boost::json::value parse_line(std::string_view text) {
  if (text.size() > kMaxLineBytes ||
      std::ranges::any_of(text, [](unsigned char c) { return c < ' '; }))
    return nullptr;
  boost::system::error_code error;
  return boost::json::parse(text, error);
}

}  // namespace

BOOST_DESCRIBE_STRUCT(Line, (), (entry, prev))
static void json_keys(mapping::Keys<Line>& keys) {
  keys.may_lack().tolerate_wrong_values().flatten(&Line::entry);
}

std::optional<ChainName> ChainName::parse(std::string_view text) {
  const auto dot = text.rfind('.');
  if (dot == std::string_view::npos || dot == 0 || dot > kMaxHostBytes) return std::nullopt;
  ChainName name{std::string(text.substr(0, dot)), std::string(text.substr(dot + 1))};
  if (!is_hex(name.id, kChainIdDigits) || !std::ranges::all_of(name.host, is_host_letter))
    return std::nullopt;
  return name;
}

std::string hex_of(std::span<const std::uint8_t> bytes) {
  std::string text(2 * bytes.size() + 1, '\0');
  sodium_bin2hex(text.data(), text.size(), bytes.data(), bytes.size());
  text.pop_back();
  return text;
}

bool read_hex(std::string_view text, std::span<std::uint8_t> bytes) {
  return is_hex(text, 2 * bytes.size()) &&
         sodium_hex2bin(bytes.data(), bytes.size(), text.data(), text.size(), nullptr, nullptr,
                        nullptr) == 0;
}

std::string keyed_hash(const ChainKey& key, std::string_view text) {
  std::array<std::uint8_t, crypto_generichash_BYTES> hash{};
  crypto_generichash(hash.data(), hash.size(), reinterpret_cast<const unsigned char*>(text.data()),
                     text.size(), key.data(), key.size());
  return hex_of(hash);
}

Line seal_line(const ChainKey& key, const Entry& entry, const std::string& prev) {
  Line line{.entry = entry, .prev = prev, .authentic = true};
  line.text = sealed(key, mapping::write_object(line));
  line.hash = seal_of(line.text);
  return line;
}

std::optional<Line> read_line(const ChainKey& key, const ChainName& name, std::string_view text) {
  auto line = mapping::if_read(mapping::read(parse_line(text), Line{.entry = {.user = ""}}));
  if (!line) return std::nullopt;
  line->text = text;
  line->authentic =
      is_sealed(key, text) && line->entry.host == name.host && line->entry.chain == name.id;
  if (line->authentic) line->hash = seal_of(text);
  return line;
}

bool Head::has_expired(Range range) const {
  return range.last < first_seq ||
         std::ranges::any_of(
             skipped,
             [&](const Range& one) { return one.first <= range.first && range.last <= one.last; });
}

api::AuditHead as_sent(const Head& head) {
  api::AuditHead sent{head.name.text(), head.first_seq, head.seq, head.hash, head.unix_ms};
  for (const auto& [first, last] : head.skipped) sent.skipped.push_back({first, last});
  return sent;
}

std::optional<Head> head_from(const api::AuditHead& sent) {
  auto name = ChainName::parse(sent.chain);
  if (!name || sent.seq + 1 < sent.first || sent.skipped.size() > kMaxSkippedRanges)
    return std::nullopt;
  if (!sent.last.empty() && !is_hex(sent.last, kHashDigits)) return std::nullopt;
  Head head{std::move(*name), sent.first, sent.seq, sent.last, sent.ms};
  for (const auto& range : sent.skipped) {
    if (range.size() < 2 || range[1] < range[0]) return std::nullopt;
    head.skipped.push_back({range[0], range[1]});
  }
  return head;
}

std::string seal_head(const ChainKey& key, const Head& head) {
  return sealed(key, mapping::write_object(as_sent(head)));
}

std::optional<Head> read_head(const ChainKey& key, std::string_view text) {
  if (!is_sealed(key, text)) return std::nullopt;
  const auto sent = mapping::read<api::AuditHead>(parse_line(text));
  return sent ? head_from(sent.value()) : std::nullopt;
}

}  // namespace wardom::audit
