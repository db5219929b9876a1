#include "libha/features/health/store/sample_tables.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {
namespace {

constexpr std::size_t kMaxCachedNames = 8192;
constexpr std::int64_t kForgottenPieceBytes = 256 * 1024;
constexpr std::int64_t kRowOverheadBytes = 16;

FrameEntry entry_of(std::int64_t series, double value) {
  return {series, {value, value, value, 1}};
}

std::map<std::int64_t, Frame> coarser(const std::map<std::int64_t, Frame>& frames,
                                      std::int64_t step_s) {
  std::map<std::int64_t, Frame> joined;
  for (const auto& [key, frame] : frames) {
    auto& into = joined[key_of(key / kSubjects / step_s * step_s, key % kSubjects)];
    for (const auto& entry : frame) add_to_frame(into, entry);
  }
  return joined;
}

}  // namespace

Frame stored_frame(std::string_view bytes) {
  auto frame = decode_frame(bytes);
  if (!frame) throw StoreFailure(Cause::damaged, "a row of samples makes no sense");
  return std::move(*frame);
}

// ---- writing ------------------------------------------------------------------------------------

void SampleWriter::write(const std::vector<Reading>& readings) {
  if (readings.empty()) return;
  std::map<std::int64_t, Frame> frames;
  for (const auto& reading : readings) {
    for (const auto& one : reading.values)
      add_to_frame(frames[key_of(reading.at_s, kHostSubject)],
                   entry_of(id_of(series_, one.name, one.unit, reading), one.value));
    for (const auto& guest : reading.guests) {
      const auto id = id_of(guests_, to_uuid(guest.guest), stored_name(guest.name), reading);
      for (std::size_t index = 0; index < kGuestSeries.size() && id < kSubjects; ++index)
        if (const auto value = guest.*kGuestSeries.at(index).value; value && is_storable(*value))
          add_to_frame(frames[key_of(reading.at_s, id)],
                       entry_of(static_cast<std::int64_t>(index), *value));
    }
  }
  for (const auto& tier : kTiers) {
    if (tier.step_s > 1) frames = coarser(frames, tier.step_s);
    write_frames(tier, frames);
    count_time(tier, readings);
  }
  prune(series_, readings.back().at_s);
  prune(guests_, readings.back().at_s);
}

std::int64_t SampleWriter::id_of(Names& names, const std::string& key, const std::string& label,
                                 const Reading& reading) {
  auto& known = names.known[key];
  const auto interval_ms = reading.interval_ms;
  const bool same_pace = interval_ms == 0 || (2 * interval_ms >= known.interval_ms &&
                                              interval_ms <= 2 * known.interval_ms);
  if (known.id != 0 && known.label == label && same_pace &&
      std::abs(reading.at_s - known.last_seen_s) < kLastSeenLagSeconds)
    return known.id;
  const auto where = " WHERE " + names.key_column + " = ?1";
  if (database_.run("UPDATE " + names.table + " SET " + names.label_column +
                        " = ?2, last_seen_s = ?3, interval_ms = iif(?4 > 0, ?4, interval_ms)" +
                        where,
                    key, label, reading.at_s, interval_ms) == 0) {
    database_.run("INSERT INTO " + names.table + " VALUES(NULL, ?, ?, ?, ?)", key, label,
                  reading.at_s, interval_ms);
    names.grown = true;
  }
  known = {database_.whole("SELECT id FROM " + names.table + where, key), label, reading.at_s,
           interval_ms};
  return known.id;
}

// An id is never given again, so the samples of a forgotten name only wait for their time.
void SampleWriter::prune(Names& names, std::int64_t now_s) {
  if (names.known.size() > kMaxCachedNames) names.known.clear();
  if (!std::exchange(names.grown, false)) return;
  const auto excess = database_.whole("SELECT count(*) FROM " + names.table) - max_names_;
  if (excess <= 0) return;
  database_.run("DELETE FROM " + names.table + " WHERE id IN (SELECT id FROM " + names.table +
                    " ORDER BY abs(last_seen_s - ?) DESC LIMIT ?)",
                now_s, excess);
  names.known.clear();
}

void SampleWriter::write_frames(const Tier& tier, const std::map<std::int64_t, Frame>& frames) {
  const auto select = "SELECT frame FROM " + table_of(tier) + " WHERE key = ?";
  const auto insert = "INSERT INTO " + table_of(tier) +
                      " VALUES(?, ?) ON CONFLICT(key) DO UPDATE SET frame = excluded.frame";
  for (const auto& [key, frame] : frames) {
    auto joined = stored_frame(database_.text(select, key));
    for (const auto& entry : frame) add_to_frame(joined, entry);
    database_.run(insert, key, Blob{encode_frame(joined)});
  }
}

void SampleWriter::count_time(const Tier& tier, const std::vector<Reading>& readings) {
  std::int64_t elapsed_ms = 0;
  for (std::size_t at = 0; at < readings.size(); ++at) {
    const auto block = readings[at].at_s / tier.block_s;
    elapsed_ms += readings[at].elapsed_ms;
    if (at + 1 < readings.size() && readings[at + 1].at_s / tier.block_s == block) continue;
    database_.run(
        "INSERT INTO blocks VALUES(?1, ?2,"
        " (SELECT coalesce(max(turn), 0) + 1 FROM blocks WHERE step_s = ?1), ?3)"
        " ON CONFLICT(step_s, start_s) DO UPDATE"
        " SET turn = excluded.turn, recorded_ms = recorded_ms + ?3",
        tier.step_s, block * tier.block_s, std::exchange(elapsed_ms, 0));
  }
}

// ---- forgetting ---------------------------------------------------------------------------------

std::int64_t recorded_ms(Database& database, const Tier& tier) {
  return database.whole("SELECT total(recorded_ms) FROM blocks WHERE step_s = ?", tier.step_s);
}

bool has_expired_block(Database& database, const Tier& tier) {
  const auto oldest_ms = database.whole(
      "SELECT recorded_ms FROM blocks WHERE step_s = ? ORDER BY turn LIMIT 1", tier.step_s);
  return recorded_ms(database, tier) - oldest_ms > tier.kept_s * 1000;
}

std::string forgotten_fact(const Tier& tier) { return table_of(tier) + "_forgotten_s"; }

bool forget_oldest(Database& database, const Tier& tier) {
  std::int64_t start_s = 0;
  if (auto rows = database.select(
          "SELECT start_s FROM blocks WHERE step_s = ? ORDER BY turn LIMIT 1", tier.step_s);
      rows.next())
    start_s = rows.whole(0);
  else
    return false;
  if (start_s < 0 || start_s > health_query::kLastSecond)
    throw StoreFailure(Cause::damaged, "a block of samples has no valid time");
  const auto from = " FROM " + table_of(tier) + " WHERE key BETWEEN ? AND ?";
  const auto first = key_of(start_s, 0);
  const auto last_s = std::min(start_s + tier.block_s - 1, health_query::kLastSecond);
  const auto last = key_of(last_s, kSubjects - 1);
  auto cut = first;
  std::int64_t bytes = 0;
  for (auto rows = database.select("SELECT key, length(frame)" + from, first, last);
       bytes < kForgottenPieceBytes && rows.next();) {
    cut = rows.whole(0);
    bytes += rows.whole(1) + kRowOverheadBytes;
  }
  database.run("DELETE" + from, first, cut);
  const auto cut_s = cut / kSubjects;
  const auto newest = database.whole("SELECT max(key)" + from, first, last);
  if (newest == 0)
    database.run("DELETE FROM blocks WHERE step_s = ? AND start_s = ?", tier.step_s, start_s);
  else
    database.run(
        "UPDATE blocks SET recorded_ms = min(recorded_ms, ?) WHERE step_s = ? AND start_s = ?",
        (newest / kSubjects - cut_s) * 1000, tier.step_s, start_s);
  database.run("REPLACE INTO facts VALUES(?, ?)", forgotten_fact(tier), cut_s + tier.step_s);
  return true;
}

}  // namespace wardom::health_store
