// Times as people write and read them, in this machine's time zone.
#pragma once

#include <cstdint>
#include <ctime>
#include <optional>
#include <string>

namespace wardom::ctl::past {

// "90s", "30m", "12h", "7d", "2w" or "1y", in milliseconds. nullopt: anything else, also zero.
std::optional<std::int64_t> parse_length(const std::string& text);
// "now", a length before now, "2026-12-24", "2026-12-24 18:00[:30]", "18:00[:30]" of today, or a
// time as iso_time() writes it.
std::optional<std::int64_t> parse_time(const std::string& text, std::int64_t now_ms);

std::tm local_parts(std::int64_t at_s);
// `format` is strftime's.
std::string local_time(std::int64_t at_ms, const char* format = "%Y-%m-%d %H:%M:%S");
// "2026-12-24T18:00:30+01:00"
std::string iso_time(std::int64_t at_ms);
// "10 s", "20 min", "2 h", "1 d": a step, in its largest whole unit.
std::string step_text(std::int64_t ms);

}  // namespace wardom::ctl::past
