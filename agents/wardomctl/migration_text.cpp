#include "agents/wardomctl/migration_text.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

constexpr std::size_t kNarrowestBar = 8;
constexpr std::size_t kWidestBar = 30;

std::string mebibytes_text(std::int64_t bytes) {
  const double mib = static_cast<double>(bytes) / (1024 * 1024);
  std::array<char, 32> text{};
  if (mib >= 10 * 1024)
    std::snprintf(text.data(), text.size(), "%.1f GiB", mib / 1024);
  else
    std::snprintf(text.data(), text.size(), "%.*f MiB", mib < 10 ? 1 : 0, mib);
  return text.data();
}

// Of memory and disks, the share that the target has as it is now. It falls at each new pass.
std::optional<std::size_t> percent_there(const json::value& migration) {
  const auto* progress = find(migration, {"progress"});
  const auto total = progress == nullptr ? 0 : whole(*progress, "total_bytes").value_or(0);
  if (total <= 0) return std::nullopt;
  const auto left =
      std::clamp<std::int64_t>(whole(*progress, "remaining_bytes").value_or(total), 0, total);
  return static_cast<std::size_t>(100 * static_cast<double>(total - left) /
                                  static_cast<double>(total));
}

// The most important first.
std::vector<std::string> progress_parts(const json::value& migration) {
  const auto state = field_text(migration, "state");
  const auto percent = percent_there(migration);
  if (!percent) {
    const auto why = field_text(migration, "why");
    return {(state == "running" ? "starting" : state) + (why.empty() ? "" : ": " + why)};
  }
  const auto& progress = migration.at("progress");
  std::vector<std::string> parts{std::to_string(*percent) + "%"};
  if (field_text(progress, "stalled") == "true") parts.emplace_back("stalled");
  parts.push_back(mebibytes_text(whole(progress, "bytes_per_second").value_or(0)) + "/s");
  parts.push_back(field_text(migration, "mode") == "post-copy"
                      ? "post-copy"
                      : "pass " + field_text(progress, "pass", "1"));
  if (const auto left = whole(progress, "left_ms"))
    parts.push_back(
        (*left < 100'000 ? std::to_string((*left + 999) / 1000) + " s" : span_text(*left)) +
        " left");
  if (const auto throttle = whole(progress, "throttle_percent").value_or(0); throttle > 0)
    parts.push_back("throttled " + std::to_string(throttle) + "%");
  if (const auto attempts = field_list(migration, "attempts").size(); attempts > 1)
    parts.push_back("attempt " + std::to_string(attempts));
  if (const auto action = field_text(progress, "action"); !action.empty()) parts.push_back(action);
  return parts;
}

// A character beyond ASCII takes no more columns than it has bytes.
std::string second_text(const json::value& of, const char* key) {
  const auto ms = whole(of, key);
  const auto text = ms ? clock_text(*ms, true) : "-";
  return text.substr(0, text.find('.'));
}

}  // namespace

TextCell migration_state_cell(const std::string& state) {
  if (state == "done") return {state, Colour::good};
  if (state == "cancelled") return {state, Colour::faint};
  if (state == "failed" || state == "unverified" || state == "interrupted")
    return {state, Colour::bad};
  return {state, Colour::warning};
}

std::string silent_hosts_text(const json::value& result, const Paint& paint) {
  std::string lines;
  for (const auto& one : field_list(result, "silent"))
    lines += paint(Colour::warning, "no answer from " + field_text(one, "host")) + ": " +
             field_text(one, "why") + "\n";
  return lines;
}

std::string progress_text(const json::value& migration) {
  return joined(progress_parts(migration));
}

std::string progress_line(const json::value& migration, std::size_t columns) {
  const auto room = columns > 0 ? columns - 1 : 0;  // in the last column some terminals wrap
  const auto to = field_text(migration, "to");
  const auto head = field_text(migration, "guest") + (to.empty() ? "" : " -> " + to) + " ";
  auto parts = progress_parts(migration);
  while (parts.size() > 1 && head.size() + joined(parts).size() > room) parts.pop_back();
  const auto tail = joined(parts);
  const auto percent = percent_there(migration);
  const auto used = head.size() + tail.size() + 3;
  if (!percent || used + kNarrowestBar > room) return std::string(first_bytes(head + tail, room));
  // In steps, so that the bar keeps its width while the figures change theirs.
  const auto width = std::min(kWidestBar, (room - used) / kNarrowestBar * kNarrowestBar);
  const auto full = width * *percent / 100;
  return head + "[" + std::string(full, '#') + std::string(width - full, '.') + "] " + tail;
}

std::string migration_summary(const json::value& migration) {
  std::vector<std::string> parts;
  const auto mode = field_text(migration, "mode");
  if (!mode.empty()) parts.push_back(mode + " in " + span(migration, "total_ms"));
  if (whole(migration, "pause_ms")) parts.push_back("paused for " + span(migration, "pause_ms"));
  const auto passes = whole(migration, "passes").value_or(0);
  if (const auto bytes = whole(migration, "bytes"))
    parts.push_back(mebibytes_text(*bytes) +
                    (passes > 1 ? " in " + std::to_string(passes) + " passes" : ""));
  if (const auto encrypted = field_text(migration, "encrypted"); !encrypted.empty())
    parts.emplace_back(encrypted == "true" ? "encrypted" : "not encrypted");
  return joined(parts);
}

std::string print_migration(const json::value& migration, const Paint& paint) {
  std::string out;
  const auto line = [&](const std::string& title, const std::string& value) {
    constexpr std::size_t kTitleWidth = 11;
    if (value.empty() || value == "-") return;
    out +=
        paint(Colour::strong, title) + std::string(kTitleWidth - title.size(), ' ') + value + "\n";
  };
  const auto state = migration_state_cell(field_text(migration, "state"));
  line("migration", field_text(migration, "id"));
  line("guest", field_text(migration, "guest") + " (" + field_text(migration, "uuid") + ")");
  line("from", field_text(migration, "from"));
  line("to", field_text(migration, "to"));
  line("state", paint(state.colour, state.text));
  line("why", field_text(migration, "why"));
  if (percent_there(migration)) line("progress", progress_text(migration));
  line("cause", field_text(migration, "cause"));
  line("reason", field_text(migration, "reason"));
  line("by", field_text(migration, "by"));
  line("asked", second_text(migration, "asked_at_ms"));
  line("ended", second_text(migration, "ended_at_ms"));
  line("waited", span(migration, "waited_ms"));
  line("total", span(migration, "total_ms"));
  if (whole(migration, "pause_ms"))
    line("pause", span(migration, "pause_ms") + " (+/- " + span(migration, "pause_error_ms") + ")");
  line("downtime", span(migration, "downtime_ms"));
  if (const auto bytes = whole(migration, "bytes")) line("sent", mebibytes_text(*bytes));
  for (const auto* key : {"passes", "encrypted", "verified"}) line(key, text(migration, {key}));
  for (const auto& attempt : field_list(migration, "attempts")) {
    const auto why = field_text(attempt, "why");
    line("attempt", second_text(attempt, "began_at_ms") + " to " + field_text(attempt, "to") +
                        " by " + field_text(attempt, "mode") + (why.empty() ? "" : ": " + why));
  }
  return out + silent_hosts_text(migration, paint);
}

std::string print_migrations(const json::value& list, const Paint& paint) {
  TextTable table(
      {"ID", "ASKED", "GUEST", "FROM", "TO", "CAUSE", "STATE", "TIME", "PAUSE", "NOTE"});
  for (const auto& one : field_list(list, "migrations"))
    table.add({{field_text(one, "id")},
               {second_text(one, "asked_at_ms")},
               {field_text(one, "guest")},
               {field_text(one, "from")},
               {field_text(one, "to", "-")},
               {field_text(one, "cause")},
               migration_state_cell(field_text(one, "state")),
               {span(one, "total_ms"), Colour::none, true},
               {span(one, "pause_ms"), Colour::none, true},
               {percent_there(one) ? progress_text(one) : field_text(one, "why", "-")}});
  return (table.empty() ? "no migration is on record\n" : table.print(paint)) +
         silent_hosts_text(list, paint);
}

}  // namespace wardom::ctl
