#include "libha/features/audit/trail/entry.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <ctime>
#include <limits>

#include "libha/base/json/lookup.hpp"
#include "libha/base/text/table.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::audit {
namespace {

constexpr std::size_t kMaxWordBytes = 64;
constexpr std::size_t kMaxNameBytes = 256;
constexpr std::size_t kMaxErrorBytes = 512;

void clean_text(std::string& text, std::size_t most) {
  constexpr std::string_view kCut = "...";
  text = text.size() <= most ? printable(text)
                             : printable(first_bytes(text, most - kCut.size())).append(kCut);
}

template <class Enum, std::size_t size>
std::optional<Enum> enum_named(const std::array<std::string_view, size>& names,
                               std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

}  // namespace

std::string_view to_text(Kind kind) { return kKindNames.at(static_cast<std::size_t>(kind)); }

std::string_view to_text(Outcome outcome) {
  return kOutcomeNames.at(static_cast<std::size_t>(outcome));
}

std::optional<Kind> kind_named(std::string_view name) { return enum_named<Kind>(kKindNames, name); }

Outcome outcome_of(std::int64_t exit_code) {
  if (exit_code == kDone) return Outcome::ok;
  return exit_code == kRefused ? Outcome::refused : Outcome::failed;
}

std::int64_t now_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::string utc_text(std::int64_t unix_ms) {
  const auto seconds = static_cast<std::time_t>(unix_ms / 1000);
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  const auto size = std::strftime(text.data(), text.size(), "%FT%T.", &parts);
  return std::string(text.data(), size) + std::to_string(1000 + unix_ms % 1000).substr(1) + "Z";
}

Entry cleaned(Entry entry) {
  clean_text(entry.user, kMaxNameBytes);
  clean_text(entry.role, kMaxWordBytes);
  clean_text(entry.action, kMaxWordBytes);
  clean_text(entry.subject, kMaxNameBytes);
  clean_text(entry.detail, kMaxDetailBytes);
  clean_text(entry.error, kMaxErrorBytes);
  entry.unix_ms = std::clamp<std::int64_t>(entry.unix_ms, 0, kMaxNumber);
  return entry;
}

boost::json::object to_json(const Entry& entry) {
  using boost::json::value;
  return {
      {"time", utc_text(entry.unix_ms)},
      {"unix_ms", entry.unix_ms},
      {"host", entry.host},
      {"chain", entry.chain},
      {"seq", static_cast<std::int64_t>(entry.seq)},
      {"kind", to_text(entry.kind)},
      {"user", entry.user},
      {"uid", entry.uid ? value(std::int64_t{*entry.uid}) : value()},
      {"role", entry.role},
      {"action", entry.action},
      {"subject", entry.subject},
      {"detail", entry.detail},
      {"result", to_text(entry.result)},
      {"error", entry.error},
      {"request", entry.request == 0 ? value() : value(static_cast<std::int64_t>(entry.request))},
      {"count", static_cast<std::int64_t>(entry.count)}};
}

std::optional<std::uint64_t> number_at(const boost::json::value& root, const char* pointer) {
  const auto* number = json_lookup::value_at(root, pointer).if_int64();
  if (number == nullptr || *number < 0 || *number > kMaxNumber) return std::nullopt;
  return static_cast<std::uint64_t>(*number);
}

std::optional<Entry> entry_from(const boost::json::value& value) {
  using json_lookup::text_at;
  const auto kind = kind_named(text_at(value, "/kind"));
  const auto result = enum_named<Outcome>(kOutcomeNames, text_at(value, "/result"));
  const auto time = number_at(value, "/unix_ms");
  const auto seq = number_at(value, "/seq").value_or(0);
  if (!kind || !result || !time || seq == 0) return std::nullopt;
  Entry entry{.kind = *kind,
              .user = text_at(value, "/user"),
              .role = text_at(value, "/role"),
              .action = text_at(value, "/action"),
              .subject = text_at(value, "/subject"),
              .detail = text_at(value, "/detail"),
              .result = *result,
              .error = text_at(value, "/error"),
              .request = number_at(value, "/request").value_or(0),
              .count = number_at(value, "/count").value_or(1),
              .unix_ms = static_cast<std::int64_t>(*time),
              .host = text_at(value, "/host"),
              .chain = text_at(value, "/chain"),
              .seq = seq};
  if (const auto uid = number_at(value, "/uid");
      uid && *uid <= std::numeric_limits<std::uint32_t>::max())
    entry.uid = static_cast<std::uint32_t>(*uid);
  return entry;
}

}  // namespace wardom::audit
