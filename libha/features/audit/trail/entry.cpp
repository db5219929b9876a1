#include "libha/features/audit/trail/entry.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <ctime>

#include "libha/base/json/lookup.hpp"
#include "libha/base/json/mapping.hpp"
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

}  // namespace

BOOST_DESCRIBE_STRUCT(Entry, (),
                      (unix_ms, host, chain, seq, kind, user, uid, role, action, subject, detail,
                       result, error, request, count))

static void json_keys(mapping::Keys<Entry>& keys) {
  keys.may_lack()
      .tolerate_wrong_values()
      .require(&Entry::unix_ms, &Entry::seq, &Entry::kind, &Entry::result)
      .null_if_default(&Entry::request)
      .limit({0, kMaxNumber}, &Entry::unix_ms, &Entry::request, &Entry::count)
      .limit({1, kMaxNumber}, &Entry::seq)
      .derive_before(&Entry::unix_ms, "time",
                     [](const Entry& entry) { return utc_text(entry.unix_ms); });
}

std::string_view to_text(Kind kind) { return mapping::word_of(kind); }

std::string_view to_text(Outcome outcome) { return mapping::word_of(outcome); }

std::optional<Kind> kind_named(std::string_view name) {
  return mapping::if_read(mapping::read<Kind>(boost::json::value(name)));
}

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

boost::json::object to_json(const Entry& entry) { return mapping::write_object(entry); }

std::optional<std::uint64_t> number_at(const boost::json::value& root, const char* pointer) {
  const auto* number = json_lookup::value_at(root, pointer).if_int64();
  if (number == nullptr || *number < 0 || *number > kMaxNumber) return std::nullopt;
  return static_cast<std::uint64_t>(*number);
}

std::optional<Entry> entry_from(const boost::json::value& value) {
  return mapping::if_read(mapping::read(value, Entry{.user = ""}));
}

}  // namespace wardom::audit
