// One entry of the audit trail (docs/reference/audit.md), and its JSON form.
#pragma once

#include <boost/describe/enum.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wardom::audit {

enum class Kind : std::uint8_t { change, refusal, wardom, direct, trail };
enum class Outcome : std::uint8_t { requested, ok, failed, refused };
BOOST_DESCRIBE_ENUM(Kind, change, refusal, wardom, direct, trail)
BOOST_DESCRIBE_ENUM(Outcome, requested, ok, failed, refused)

// No number in a line or message is larger, so sums of them cannot overflow.
inline constexpr std::int64_t kMaxNumber = std::int64_t{1} << 53;
inline constexpr std::size_t kMaxDetailBytes = 1024;

std::string_view to_text(Kind kind);
std::string_view to_text(Outcome outcome);
std::optional<Kind> kind_named(std::string_view name);
// By an exit code of wardomctl or of a request.
Outcome outcome_of(std::int64_t exit_code);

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

std::int64_t now_ms();
// "2026-03-01T12:00:00.123Z"
std::string utc_text(std::int64_t unix_ms);

// With every text cut to its limit, as valid UTF-8 without control characters.
Entry cleaned(Entry entry);

boost::json::object to_json(const Entry& entry);
std::optional<Entry> entry_from(const boost::json::value& value);
// nullopt: it is missing, or no whole number from 0 to kMaxNumber.
std::optional<std::uint64_t> number_at(const boost::json::value& root, const char* pointer);

}  // namespace wardom::audit
