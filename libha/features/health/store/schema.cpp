#include "libha/features/health/store/schema.hpp"

#include <system_error>

#include "libha/features/health/store/frame.hpp"

namespace wardom::health_store {
namespace {

constexpr std::int64_t kApplicationId = 0x57444d48;  // "WDMH"

// A file is held against this text, so any change of it is a new kSchemaVersion.
constexpr const char* kTables = R"(
CREATE TABLE facts(name TEXT PRIMARY KEY, value) WITHOUT ROWID;
CREATE TABLE series(id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE, unit TEXT,
  last_seen_s INTEGER, interval_ms INTEGER);
CREATE TABLE guests(id INTEGER PRIMARY KEY AUTOINCREMENT, uuid TEXT UNIQUE, name TEXT,
  last_seen_s INTEGER, interval_ms INTEGER);
CREATE TABLE blocks(step_s INTEGER, start_s INTEGER, turn INTEGER, recorded_ms INTEGER,
  PRIMARY KEY(step_s, start_s)) WITHOUT ROWID;
CREATE TABLE events(seq INTEGER PRIMARY KEY, id INTEGER UNIQUE, kind TEXT, at_ms INTEGER,
  ended_ms INTEGER, host INTEGER, guest TEXT, ref TEXT, revision INTEGER, body TEXT);
CREATE INDEX events_by_time ON events(at_ms, id);
CREATE INDEX events_by_kind ON events(kind, ended_ms);
CREATE INDEX events_by_guest ON events(guest, at_ms) WHERE guest <> '';
CREATE INDEX events_by_ref ON events(ref, host) WHERE ref <> '';
CREATE TABLE drives(serial TEXT UNIQUE, model TEXT, name TEXT, first_seen_ms INTEGER,
  last_seen_ms INTEGER, host_emptied INTEGER);
CREATE TABLE drive_readings(seq INTEGER PRIMARY KEY, serial TEXT, at_ms INTEGER, condition TEXT,
  says TEXT, host_emptied INTEGER, measures TEXT);
CREATE INDEX drive_readings_by_serial ON drive_readings(serial);
CREATE TABLE totals(kind TEXT PRIMARY KEY, entries INTEGER, bytes INTEGER) WITHOUT ROWID;
CREATE TRIGGER event_added AFTER INSERT ON events BEGIN
  INSERT INTO totals VALUES(new.kind, 1, 250 + length(CAST(new.body AS BLOB)))
  ON CONFLICT(kind) DO UPDATE SET entries = entries + 1, bytes = bytes + excluded.bytes; END;
CREATE TRIGGER event_removed AFTER DELETE ON events BEGIN
  UPDATE totals SET entries = entries - 1, bytes = bytes - 250 - length(CAST(old.body AS BLOB))
  WHERE kind = old.kind; END;
CREATE TRIGGER reading_added AFTER INSERT ON drive_readings BEGIN
  INSERT INTO totals VALUES('drive', 1, 100 + length(new.says) + length(new.measures))
  ON CONFLICT(kind) DO UPDATE SET entries = entries + 1, bytes = bytes + excluded.bytes; END;
CREATE TRIGGER reading_removed AFTER DELETE ON drive_readings BEGIN
  UPDATE totals SET entries = entries - 1,
  bytes = bytes - 100 - length(old.says) - length(old.measures) WHERE kind = 'drive'; END;
)";

void make_tables(Database& database) {
  std::string sql = std::string("BEGIN IMMEDIATE;") + kTables;
  for (const auto& tier : kTiers)
    sql += "CREATE TABLE " + table_of(tier) + "(key INTEGER PRIMARY KEY, frame BLOB);";
  database.script(sql + "PRAGMA application_id = " + std::to_string(kApplicationId) +
                  "; PRAGMA user_version = " + std::to_string(kSchemaVersion) + "; COMMIT");
}

// False: it is empty.
bool check_schema(Database& database) {
  const bool ours = database.whole("PRAGMA application_id") == kApplicationId;
  const auto version = database.whole("PRAGMA user_version");
  if (ours && version > kSchemaVersion)
    throw StoreFailure(Cause::newer, "its schema has version " + std::to_string(version) +
                                         ", and this release knows " +
                                         std::to_string(kSchemaVersion));
  if (!ours && database.whole("SELECT count(*) FROM sqlite_master") == 0) return false;
  if (!ours) throw StoreFailure(Cause::foreign, "it is a database of another program");
  Database model(":memory:", Database::Access::write);
  make_tables(model);
  for (auto rows = model.select("SELECT name, sql FROM sqlite_master"); rows.next();)
    if (database.text("SELECT sql FROM sqlite_master WHERE name = ?", rows.bytes(0)) !=
        rows.bytes(1))
      throw StoreFailure(Cause::damaged, rows.text(0) + " is missing or changed");
  return true;
}

Database open_unchanged(const std::filesystem::path& file) {
  std::error_code error;
  const auto status = std::filesystem::status(file, error);
  if (error) throw StoreFailure(Cause::other, error.message());
  if (!is_regular_file(status)) throw StoreFailure(Cause::foreign, "it is not a regular file");
  // A writer keeps this file for as long as it runs.
  const bool shared = exists(beside(std::filesystem::canonical(file, error), "-wal"), error);
  return {file, shared ? Database::Access::read : Database::Access::read_unshared};
}

}  // namespace

Database open_for_reading(const std::filesystem::path& file) {
  auto database = open_unchanged(file);
  if (!check_schema(database)) throw StoreFailure(Cause::foreign, "it is empty");
  return database;
}

Database open_for_writing(const std::filesystem::path& file, bool check_pages) {
  std::error_code ignored;
  // The umask is narrow for a moment while another thread makes a socket.
  if (create_directories(file.parent_path(), ignored))
    permissions(file.parent_path(), std::filesystem::perms::owner_all,
                std::filesystem::perm_options::add, ignored);
  if (exists(file, ignored)) {
    auto unchanged = open_unchanged(file);
    if (check_schema(unchanged) && check_pages && unchanged.text("PRAGMA quick_check(1)") != "ok")
      throw StoreFailure(Cause::damaged, "a check of its pages has failed");
  }
  Database database(file, Database::Access::write);
  const bool empty = !check_schema(database);
  if (empty)
    database.script("PRAGMA page_size = " + std::to_string(kPageBytes) +
                    "; PRAGMA auto_vacuum = INCREMENTAL");
  // With these, a commit is not synced, a checkpoint is, and a power cut damages nothing.
  database.script(
      "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0;"
      "PRAGMA secure_delete = OFF; PRAGMA cache_size = -1024");
  if (empty) make_tables(database);
  return database;
}

std::filesystem::path beside(std::filesystem::path file, const char* ending) {
  return file += ending;
}

health::Trouble trouble_of(const std::filesystem::path& file, const StoreFailure& failed) {
  const auto name = file.string();
  const std::string why = failed.what();
  switch (failed.cause()) {
    case Cause::damaged:
      return {name + " is damaged (" + why + ")",
              "wardom-health sets a damaged history aside when it starts, and begins a new one"};
    case Cause::full:
      return {"the file system of " + name + " is full",
              "free space there; recording resumes by itself"};
    case Cause::busy:
      return {"another process holds " + name,
              "end the program that has it open; `fuser " + name + "` names it"};
    case Cause::newer:
      return {name + " is of a newer release of Wardom (" + why + ") and is left untouched",
              "install that release, or move the file away"};
    case Cause::foreign:
      return {name + " is no history of Wardom (" + why + ") and is left untouched",
              "check the path, or move the file away"};
    case Cause::other:
      break;
  }
  return {name + " cannot be used: " + why,
          "check the path, its permissions and its disk, or move the file away"};
}

std::string error_of(const std::filesystem::path& file, const StoreFailure& failed) {
  const auto trouble = trouble_of(file, failed);
  return trouble.what + "; " + trouble.remedy;
}

}  // namespace wardom::health_store
