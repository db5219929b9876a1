#include "libha/features/health/store/store.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "libha/features/health/store/answers.hpp"
#include "libha/features/health/store/archive_follower.hpp"
#include "libha/features/health/store/salvage.hpp"
#include "libha/features/health/store/sample_tables.hpp"
#include "libha/features/health/store/schema.hpp"
#include "libha/features/health/store/size_bound.hpp"
#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {
namespace {

// These keep the memory and each transaction small.
constexpr std::size_t kMaxReadingValues = 4096;
constexpr std::size_t kDueValues = 8000;
constexpr std::size_t kMaxWaitingEntries = 1024;
constexpr std::size_t kMaxWaitingFindings = 32;
constexpr std::size_t kEntriesAtOnce = 100;

WallTime storable(WallTime at) {
  return {std::clamp<std::int64_t>(at.ms, 1000, health_query::kLastSecond * 1000)};
}

template <class Entry>
void keep_newest(std::deque<Entry>& entries, Entry entry, std::size_t most) {
  if (entries.size() >= most) entries.pop_front();
  entries.push_back(std::move(entry));
}

// An entry waits until its transaction has been committed.
template <class Entry, class Write>
void write_entries(SizeBound& bound, std::deque<Entry>& entries, std::size_t at_once, Write write) {
  while (!entries.empty()) {
    const auto end =
        entries.begin() + static_cast<std::ptrdiff_t>(std::min(entries.size(), at_once));
    bound.transaction([&] { std::for_each(entries.begin(), end, write); });
    entries.erase(entries.begin(), end);
  }
}

}  // namespace

struct Store::File {
  File(const RecorderOptions& options, bool check)
      : database(open_for_writing(options.file, check)),
        bound(database, options.file, options.max_mib),
        samples(database, static_cast<std::int64_t>(
                              std::clamp<std::uint64_t>(64 * options.max_mib, 5000, 50'000))) {}

  Database database;
  SizeBound bound;
  SampleWriter samples;
};

Store::Store(RecorderOptions options) : options_(std::move(options)) {}
Store::~Store() = default;

void Store::add(const core::Sample& sample, Moment now) {
  now.wall = storable(now.wall);
  if (failing_ && waiting_.values >= kDueValues) {
    waiting_.readings.clear();
    waiting_.values = 0;
  }
  auto reading = readings_.of(sample, now);
  if (reading.values.size() > kMaxReadingValues) reading.values.resize(kMaxReadingValues);
  if (reading.guests.size() > health::kMaxGuestLoads)
    reading.guests.erase(reading.guests.begin() + health::kMaxGuestLoads, reading.guests.end());
  waiting_.values += 1 + reading.values.size() + reading.guests.size() * kGuestSeries.size();
  waiting_.readings.push_back(std::move(reading));
  for (const auto& fault : sample.events)
    keep_newest(waiting_.events, fault_event(sample.source, fault, now.wall), kMaxWaitingEntries);
  for (const auto& part : sample.parts)
    if (is_drive(part))
      keep_newest(waiting_.drives, {part, now.wall, emptied_}, kMaxWaitingEntries);
}

void Store::set_findings(const std::vector<core::Finding>& findings, WallTime at) {
  Findings now{storable(at), {}};
  for (const auto& finding : findings) now.events.push_back(finding_event(finding, now.at));
  std::ranges::sort(now.events, {}, &Event::ref);
  if (findings_ && std::ranges::equal(findings_->events, now.events, {}, &Event::ref, &Event::ref))
    return;
  findings_ = now;
  keep_newest(waiting_.findings, std::move(now), kMaxWaitingFindings);
  waiting_.to_sync = true;
}

void Store::add_action(const std::string& what, WallTime at) {
  keep_newest(waiting_.events, action_event(what, storable(at)), kMaxWaitingEntries);
  waiting_.to_sync = true;
}

bool Store::is_due() const {
  return !failing_ && (waiting_.to_sync || waiting_.lines || waiting_.values >= kDueValues ||
                       waiting_.events.size() + waiting_.drives.size() >= kMaxWaitingEntries / 2);
}

void Store::write(WallTime now) {
  // The second attempt is for the file that takes a damaged one's place.
  for (int attempt = 0; attempt < 2; ++attempt) {
    try {
      open();
      write_waiting();
      follow(storable(now));
      failing_ = false;
      return note_damaged_file();
    } catch (const StoreFailure& failed) {
      fail(failed);
      if (failed.cause() != Cause::damaged) return;
    }
  }
}

void Store::open() {
  if (file_ && file_->database.has_moved()) {
    file_.reset();
    checked_ = false;
    std::error_code ignored;  // this log belongs to the file that has gone
    for (const char* ending : {"-wal", "-shm"}) remove(beside(options_.file, ending), ignored);
  }
  if (file_) return;
  file_ = std::make_unique<File>(options_, !checked_);
  checked_ = true;
  salvage(file_->database, file_->bound, options_.file);
  file_->bound.transaction([&] {
    file_->database.run("REPLACE INTO facts VALUES('host', ?), ('host_id', ?)",
                        stored_name(options_.host), std::int64_t{options_.host_id.value});
  });
  if (findings_ && waiting_.findings.empty()) waiting_.findings.push_back(*findings_);
}

void Store::write_waiting() {
  auto& database = file_->database;
  auto& bound = file_->bound;
  write_entries(bound, waiting_.findings, 1, [&](const Findings& findings) {
    set_open_findings(database, findings.events, findings.at);
  });
  write_entries(bound, waiting_.events, kEntriesAtOnce,
                [&](const Event& event) { add_event(database, event); });
  write_entries(bound, waiting_.drives, kEntriesAtOnce,
                [&](const DriveSighting& sighting) { add_sighting(database, sighting); });
  if (!waiting_.readings.empty()) {
    bound.transaction([&] { file_->samples.write(waiting_.readings); });
    waiting_.readings.clear();
    waiting_.values = 0;
    bound.expire();
  }
  if (std::exchange(waiting_.to_sync, false)) bound.checkpoint();
}

// The older file first, so that the oldest lines are also the first to be forgotten.
void Store::follow(WallTime now) {
  const auto more_in = [&](const std::filesystem::path& file, const char* ending) {
    return !file.empty() &&
           follow_file(file_->database, file_->bound, beside(file, ending), *ending != '\0', now);
  };
  waiting_.lines = more_in(options_.recoveries, ".old") || more_in(options_.recoveries, "") ||
                   more_in(options_.migrations, "");
}

void Store::fail(const StoreFailure& failed) {
  file_.reset();
  failing_ = true;
  trouble_ = trouble_of(options_.file, failed);
  if (failed.cause() == Cause::damaged) {
    try {
      set_aside(options_.file);
    } catch (const StoreFailure& unmoved) {
      trouble_ = trouble_of(options_.file, unmoved);
    }
  }
  trouble_->what = "no history is recorded: " + trouble_->what;
}

void Store::note_damaged_file() {
  const auto aside = damaged_path(options_.file);
  std::error_code ignored;
  trouble_.reset();
  if (exists(aside, ignored))
    trouble_ = {
        "the history was damaged and has begun anew, with the drives and events that could "
        "still be read; the damaged file is " +
            aside.string(),
        "check the disk, then remove " + aside.string() + "*", true};
}

Result<boost::json::value> Store::answer(const health_query::Query& query) {
  try {
    auto answer = [&] {
      if (file_) return answer_query(file_->database, query);
      auto unwritable = open_for_reading(options_.file);
      return answer_query(unwritable, query);
    }();
    if (trouble_)
      answer.troubles =
          std::vector{stored_text(options_.host + ": " + trouble_->what + "; " + trouble_->remedy)};
    return mapping::write(answer);
  } catch (const StoreFailure& failed) {
    if (file_ && failed.cause() == Cause::damaged) {
      fail(failed);
      failing_ = false;
      waiting_.to_sync = true;
      return failure(options_.file.string() + " is damaged (" + failed.what() +
                     "), and a new history begins; ask again");
    }
    return failure(trouble_ && failing_ ? trouble_->what + "; " + trouble_->remedy
                                        : error_of(options_.file, failed));
  }
}

}  // namespace wardom::health_store
