#include "agents/wardomctl/migration_text.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <vector>

#include "libha/base/text/join.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::ctl {
namespace {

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
std::optional<std::size_t> percent_there(const api::Migration& migration) {
  if (!migration.progress || migration.progress->total_bytes == 0) return std::nullopt;
  const auto total = migration.progress->total_bytes;
  const auto left = std::min(migration.progress->remaining_bytes, total);
  return static_cast<std::size_t>(100 * static_cast<double>(total - left) /
                                  static_cast<double>(total));
}

// The most important first.
std::vector<std::string> progress_parts(const api::Migration& migration) {
  const auto& record = migration.record;
  const auto percent = percent_there(migration);
  if (!percent) {
    const bool starts = record.state == history::MigrationState::running;
    return {(starts ? "starting" : mapping::word_of(record.state)) +
            (record.why.empty() ? "" : ": " + printable(record.why))};
  }
  const auto& progress = *migration.progress;
  const auto& attempts = record.attempts;
  std::vector<std::string> parts{std::to_string(*percent) + "%"};
  if (progress.stalled) parts.emplace_back("stalled");
  parts.push_back(mebibytes_text(static_cast<std::int64_t>(progress.bytes_per_second)) + "/s");
  parts.push_back(!attempts.empty() && attempts.back().method == core::MigrationMethod::post_copy
                      ? "post-copy"
                      : "pass " + std::to_string(progress.pass));
  if (const auto left = progress.left_ms)
    parts.push_back(
        (*left < 100'000 ? std::to_string((*left + 999) / 1000) + " s" : span_text(*left)) +
        " left");
  if (progress.throttle_percent > 0)
    parts.push_back("throttled " + std::to_string(progress.throttle_percent) + "%");
  if (attempts.size() > 1) parts.push_back("attempt " + std::to_string(attempts.size()));
  if (!progress.action.empty()) parts.push_back(printable(progress.action));
  return parts;
}

std::string second_text(std::optional<WallTime> time) {
  const auto text = time ? clock_text(time->ms, true) : "-";
  return text.substr(0, text.find('.'));
}

std::string recorded_span(std::optional<std::int64_t> ms) { return ms ? span_text(*ms) : "-"; }

}  // namespace

TextCell migration_state_cell(history::MigrationState state) {
  using State = history::MigrationState;
  const auto& word = mapping::word_of(state);
  if (state == State::done) return {word, Colour::good};
  if (state == State::cancelled) return {word, Colour::faint};
  if (state == State::failed || state == State::unverified || state == State::interrupted)
    return {word, Colour::bad};
  return {word, Colour::warning};
}

std::string silent_hosts_text(const std::vector<api::SilentHost>& silent, const Paint& paint) {
  std::string lines;
  for (const auto& one : silent)
    lines += paint(Colour::warning, "no answer from " + printable(one.host)) + ": " +
             printable(one.why) + "\n";
  return lines;
}

std::string progress_text(const api::Migration& migration) {
  return joined(progress_parts(migration));
}

std::string progress_line(const api::Migration& migration, std::size_t columns) {
  const auto room = columns > 0 ? columns - 1 : 0;  // in the last column some terminals wrap
  const auto to = printable(migration.record.to);
  const auto head = printable(migration.record.name) + (to.empty() ? "" : " -> " + to) + " ";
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

std::string migration_summary(const history::MigrationRecord& migration) {
  const auto& figures = migration.figures;
  std::vector<std::string> parts;
  if (!migration.attempts.empty())
    parts.push_back(mapping::word_of(migration.attempts.back().method) + " in " +
                    recorded_span(figures.total_ms));
  if (figures.pause_ms) parts.push_back("paused for " + recorded_span(figures.pause_ms));
  const auto passes = figures.passes.value_or(0);
  if (const auto bytes = figures.bytes)
    parts.push_back(mebibytes_text(*bytes) +
                    (passes > 1 ? " in " + std::to_string(passes) + " passes" : ""));
  if (figures.encrypted) parts.emplace_back(*figures.encrypted ? "encrypted" : "not encrypted");
  return joined(parts);
}

std::string print_migration(const api::MigrationDetails& details, const Paint& paint) {
  const auto& migration = details.migration;
  const auto& record = migration.record;
  const auto& figures = record.figures;
  std::string out;
  const auto line = [&](const std::string& title, const std::string& value) {
    constexpr std::size_t kTitleWidth = 11;
    if (value.empty() || value == "-") return;
    out +=
        paint(Colour::strong, title) + std::string(kTitleWidth - title.size(), ' ') + value + "\n";
  };
  const auto state = migration_state_cell(record.state);
  line("migration", printable(record.id));
  line("guest", printable(record.name) + " (" + to_uuid(record.guest) + ")");
  line("from", printable(record.from));
  line("to", printable(record.to));
  line("state", paint(state.colour, state.text));
  line("why", printable(record.why));
  if (percent_there(migration)) line("progress", progress_text(migration));
  line("cause", printable(migration.cause));
  line("reason", printable(record.reason));
  line("by", printable(record.by));
  line("asked", second_text(record.asked_at));
  line("ended", second_text(record.ended_at));
  line("waited", recorded_span(figures.waited_ms));
  line("total", recorded_span(figures.total_ms));
  if (figures.pause_ms)
    line("pause",
         recorded_span(figures.pause_ms) + " (+/- " + recorded_span(figures.pause_error_ms) + ")");
  line("downtime", recorded_span(figures.downtime_ms));
  if (const auto bytes = figures.bytes) line("sent", mebibytes_text(*bytes));
  if (figures.passes) line("passes", std::to_string(*figures.passes));
  if (figures.encrypted) line("encrypted", *figures.encrypted ? "yes" : "no");
  if (figures.verified) line("verified", *figures.verified ? "yes" : "no");
  for (const auto& attempt : record.attempts) {
    const auto why = printable(attempt.why);
    line("attempt", second_text(attempt.began_at) + " to " + printable(attempt.to) + " by " +
                        mapping::word_of(attempt.method) + (why.empty() ? "" : ": " + why));
  }
  return out + silent_hosts_text(details.silent, paint);
}

std::string print_migrations(const api::MigrationList& list, const Paint& paint) {
  TextTable table(
      {"ID", "ASKED", "GUEST", "FROM", "TO", "CAUSE", "STATE", "TIME", "PAUSE", "NOTE"});
  for (const auto& one : list.migrations)
    table.add({{printable(one.record.id)},
               {second_text(one.record.asked_at)},
               {printable(one.record.name)},
               {printable(one.record.from)},
               {one.record.to.empty() ? "-" : printable(one.record.to)},
               {printable(one.cause)},
               migration_state_cell(one.record.state),
               {recorded_span(one.record.figures.total_ms), Colour::none, true},
               {recorded_span(one.record.figures.pause_ms), Colour::none, true},
               {percent_there(one)       ? progress_text(one)
                : one.record.why.empty() ? "-"
                                         : printable(one.record.why)}});
  return (table.empty() ? "no migration is on record\n" : table.print(paint)) +
         silent_hosts_text(list.silent, paint);
}

}  // namespace wardom::ctl
