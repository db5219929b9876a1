// For making and showing entries of the audit trail.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "libha/api/audit.hpp"

namespace wardom::audit {

inline constexpr std::size_t kMaxDetailBytes = 1024;

std::string_view to_text(Kind kind);
std::string_view to_text(Outcome outcome);
// By an exit code of wardomctl or of a request.
Outcome outcome_of(std::int64_t exit_code);

std::int64_t now_ms();

// With every text cut to its limit, as valid UTF-8 without control characters.
Entry cleaned(Entry entry);

}  // namespace wardom::audit
