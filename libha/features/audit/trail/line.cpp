#include "libha/features/audit/trail/line.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

#include "libha/base/json/lookup.hpp"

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
  auto object = to_json(entry);
  object["prev"] = prev;
  auto text = sealed(key, object);
  auto hash = seal_of(text);
  return {entry, prev, std::move(hash), std::move(text), true};
}

std::optional<Line> read_line(const ChainKey& key, const ChainName& name, std::string_view text) {
  const auto value = parse_line(text);
  auto entry = entry_from(value);
  if (!entry) return std::nullopt;
  const bool authentic =
      is_sealed(key, text) && entry->host == name.host && entry->chain == name.id;
  return Line{std::move(*entry), json_lookup::text_at(value, "/prev"),
              authentic ? seal_of(text) : std::string(), std::string(text), authentic};
}

bool Head::has_expired(Range range) const {
  return range.last < first_seq ||
         std::ranges::any_of(
             skipped,
             [&](const Range& one) { return one.first <= range.first && range.last <= one.last; });
}

boost::json::object to_json(const Head& head) {
  boost::json::object object{{"chain", head.name.text()},
                             {"first", static_cast<std::int64_t>(head.first_seq)},
                             {"seq", static_cast<std::int64_t>(head.seq)},
                             {"last", head.hash},
                             {"ms", head.unix_ms}};
  boost::json::array skipped;
  for (const auto& [first, last] : head.skipped)
    skipped.push_back(
        boost::json::array{static_cast<std::int64_t>(first), static_cast<std::int64_t>(last)});
  if (!skipped.empty()) object["skipped"] = std::move(skipped);
  return object;
}

std::optional<Head> head_from(const boost::json::value& value) {
  auto name = ChainName::parse(json_lookup::text_at(value, "/chain"));
  const auto first = number_at(value, "/first").value_or(0);
  const auto seq = number_at(value, "/seq");
  const auto time = number_at(value, "/ms");
  auto hash = json_lookup::text_at(value, "/last");
  if (!name || first == 0 || !seq || *seq + 1 < first || !time) return std::nullopt;
  if (!hash.empty() && !is_hex(hash, kHashDigits)) return std::nullopt;
  Head head{std::move(*name), first, *seq, std::move(hash), static_cast<std::int64_t>(*time)};
  for (const auto& one : json_lookup::list_at(value, "/skipped")) {
    const Range range{number_at(one, "/0").value_or(0), number_at(one, "/1").value_or(0)};
    if (range.first == 0 || range.last < range.first || head.skipped.size() >= kMaxSkippedRanges)
      return std::nullopt;
    head.skipped.push_back(range);
  }
  return head;
}

std::string seal_head(const ChainKey& key, const Head& head) { return sealed(key, to_json(head)); }

std::optional<Head> read_head(const ChainKey& key, std::string_view text) {
  if (!is_sealed(key, text)) return std::nullopt;
  return head_from(parse_line(text));
}

}  // namespace wardom::audit
