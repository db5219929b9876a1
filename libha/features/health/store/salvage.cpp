#include "libha/features/health/store/salvage.hpp"

#include <optional>
#include <string>
#include <system_error>

#include "libha/features/health/store/schema.hpp"

namespace wardom::health_store {
namespace {

constexpr int kSalvagedAtOnce = 20;

bool next_readable(Rows& rows) {
  try {
    return rows.next();
  } catch (const StoreFailure&) {
    return false;
  }
}

// From both ends of the table up to the damage.
void copy_table(Database& from, Database& to, SizeBound& bound, const std::string& table,
                const std::string& values) {
  const auto insert = "INSERT OR IGNORE INTO " + table + " VALUES(" + values + ")";
  const auto select = "SELECT * FROM " + table + " ORDER BY rowid ";
  for (const char* order : {"ASC", "DESC"}) {
    std::optional<Rows> rows;
    try {
      rows = from.select(select + order);
    } catch (const StoreFailure&) {
      return;
    }
    for (bool more = next_readable(*rows); more;)
      bound.transaction([&] {
        for (int row = 0; more && row < kSalvagedAtOnce; ++row, more = next_readable(*rows)) {
          auto copy = to.select(insert);
          copy.bind_row(*rows);
          copy.next();
        }
      });
  }
}

}  // namespace

std::filesystem::path damaged_path(const std::filesystem::path& file) {
  return beside(file, ".damaged");
}

void set_aside(const std::filesystem::path& file) {
  const auto aside = damaged_path(file);
  std::error_code error;
  rename(file, aside, error);
  if (error)
    throw StoreFailure(Cause::other, "it is damaged and cannot be moved: " + error.message());
  for (const char* ending : {"-wal", "-shm"}) {
    remove(beside(aside, ending), error);
    rename(beside(file, ending), beside(aside, ending), error);
  }
}

void salvage(Database& database, SizeBound& bound, const std::filesystem::path& file) {
  if (database.whole("SELECT 1 FROM facts WHERE name = 'salvaged'") == 1) return;
  std::optional<Database> damaged;
  try {
    damaged = open_for_reading(damaged_path(file));
  } catch (const StoreFailure&) {
    damaged.reset();  // there is none, or nothing of it can be read
  }
  if (damaged) {
    copy_table(*damaged, database, bound, "drives", "?, ?, ?, ?, ?, ?");
    copy_table(*damaged, database, bound, "drive_readings", "?, ?, ?, ?, ?, ?, ?");
    copy_table(*damaged, database, bound, "events", "?, ?, ?, ?, ?, ?, ?, ?, ?, ?");
  }
  bound.transaction([&] { database.run("INSERT INTO facts VALUES('salvaged', 1)"); });
}

}  // namespace wardom::health_store
