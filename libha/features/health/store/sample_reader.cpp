#include "libha/features/health/store/sample_reader.hpp"

#include <algorithm>
#include <string>

#include "libha/features/health/store/sample_tables.hpp"

namespace wardom::health_store {
namespace {

// The second test holds when the block that went last was written by a clock that was ahead.
bool reaches_back_to(Database& database, const Tier& tier, std::int64_t at_s) {
  return database.whole("SELECT value FROM facts WHERE name = ?", forgotten_fact(tier)) <= at_s ||
         database.whole("SELECT 1 FROM " + table_of(tier) + " WHERE key BETWEEN ? AND ?",
                        key_of(at_s - tier.block_s, 0), key_of(at_s, 0) - 1) == 1;
}

}  // namespace

const Tier& tier_for(Database& database, Period period, std::int64_t step_s) {
  for (std::size_t index = 0; index + 1 < kTiers.size(); ++index)
    if (kTiers.at(index + 1).step_s > step_s &&
        reaches_back_to(database, kTiers.at(index), period.first_s))
      return kTiers.at(index);
  return kTiers.back();
}

// It seeks from step to step, past the rows of all other subjects.
void read_frames(Database& database, const Tier& tier, std::int64_t subject, Period period,
                 const std::function<void(std::int64_t at_s, const Frame&)>& take) {
  const auto seek = "SELECT key, frame FROM " + table_of(tier) + " WHERE key >= ? LIMIT 1";
  for (auto at_s = period.first_s / tier.step_s * tier.step_s; at_s <= period.last_s;) {
    auto rows = database.select(seek, key_of(at_s, subject));
    if (!rows.next()) return;
    const auto found_s = rows.whole(0) / kSubjects;
    const auto found_subject = rows.whole(0) % kSubjects;
    if (rows.whole(0) < key_of(at_s, subject))
      throw StoreFailure(Cause::damaged, "its samples are out of order");
    if (found_subject == subject && found_s <= period.last_s)
      take(found_s, stored_frame(rows.bytes(1)));
    at_s = found_subject < subject ? found_s : found_s + tier.step_s;
  }
}

}  // namespace wardom::health_store
