#include "libha/features/audit/trail/entry.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>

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

std::string_view to_text(Kind kind) { return mapping::word_of(kind); }

std::string_view to_text(Outcome outcome) { return mapping::word_of(outcome); }

Outcome outcome_of(std::int64_t exit_code) {
  if (exit_code == kDone) return Outcome::ok;
  return exit_code == kRefused ? Outcome::refused : Outcome::failed;
}

std::int64_t now_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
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

}  // namespace wardom::audit
