#include "libha/features/health/store/database.hpp"

#include <sqlite3.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

namespace wardom::health_store {
namespace {

constexpr int kBusyTimeoutMs = 500;

[[noreturn]] void throw_last_error(sqlite3* connection) {
  const int code = sqlite3_errcode(connection);
  const std::string what = sqlite3_errmsg(connection);
  if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB) throw StoreFailure(Cause::damaged, what);
  if (code == SQLITE_BUSY) throw StoreFailure(Cause::busy, what);
  const bool of_system = code == SQLITE_IOERR || code == SQLITE_CANTOPEN;
  const int number = of_system ? sqlite3_system_errno(connection) : 0;
  if (code == SQLITE_FULL || number == ENOSPC || number == EDQUOT)
    throw StoreFailure(Cause::full, what);
  throw StoreFailure(Cause::other, number == 0 ? what : std::generic_category().message(number));
}

void check_bound(sqlite3_stmt* statement, int code) {
  if (code != SQLITE_OK) throw_last_error(sqlite3_db_handle(statement));
}

std::string uri_of(const std::string& path, Database::Access access) {
  if (path == ":memory:") return path;
  std::error_code ignored;
  std::string uri = "file://";
  for (const char c : std::filesystem::absolute(path, ignored).string())
    uri += c == '%' ? "%25" : c == '?' ? "%3f" : c == '#' ? "%23" : std::string(1, c);
  return access == Database::Access::read_unshared ? uri + "?immutable=1" : uri;
}

}  // namespace

void Rows::Reset::operator()(sqlite3_stmt* statement) const { sqlite3_reset(statement); }

bool Rows::next() {
  const int code = sqlite3_step(statement_.get());
  if (code != SQLITE_ROW && code != SQLITE_DONE)
    throw_last_error(sqlite3_db_handle(statement_.get()));
  return code == SQLITE_ROW;
}

bool Rows::is_null(int column) const {
  return sqlite3_column_type(statement_.get(), column) == SQLITE_NULL;
}

std::int64_t Rows::whole(int column) const {
  return sqlite3_column_int64(statement_.get(), column);
}

std::string_view Rows::bytes(int column) const {
  const auto* data = static_cast<const char*>(sqlite3_column_blob(statement_.get(), column));
  if (data == nullptr) return {};
  return {data, static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
}

void Rows::bind(int place, std::int64_t value) {
  check_bound(statement_.get(), sqlite3_bind_int64(statement_.get(), place, value));
}

void Rows::bind(int place, std::string_view text) {
  check_bound(statement_.get(),
              sqlite3_bind_text64(statement_.get(), place, text.empty() ? "" : text.data(),
                                  text.size(), SQLITE_TRANSIENT, SQLITE_UTF8));
}

void Rows::bind(int place, Blob blob) {
  check_bound(statement_.get(), sqlite3_bind_blob64(statement_.get(), place, blob.bytes.data(),
                                                    blob.bytes.size(), SQLITE_TRANSIENT));
}

void Rows::bind_row(const Rows& other) {
  auto* from = other.statement_.get();
  for (int column = 0; column < sqlite3_column_count(from); ++column)
    check_bound(statement_.get(), sqlite3_bind_value(statement_.get(), column + 1,
                                                     sqlite3_column_value(from, column)));
}

void Database::Close::operator()(sqlite3* connection) const { sqlite3_close_v2(connection); }
void Database::Close::operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }

Database::Database(const std::string& path, Access access) {
  const int mode =
      access == Access::write ? SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE : SQLITE_OPEN_READONLY;
  sqlite3* opened = nullptr;
  const int code = sqlite3_open_v2(uri_of(path, access).c_str(), &opened,
                                   mode | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX, nullptr);
  connection_.reset(opened);
  if (code != SQLITE_OK) throw_last_error(opened);
  sqlite3_busy_timeout(opened, kBusyTimeoutMs);
  script("PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON; PRAGMA temp_store = MEMORY");
}

void Database::script(const std::string& sql) {
  if (sqlite3_exec(connection_.get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    throw_last_error(connection_.get());
}

bool Database::has_moved() const {
  int moved = 0;
  sqlite3_file_control(connection_.get(), "main", SQLITE_FCNTL_HAS_MOVED, &moved);
  return moved != 0;
}

sqlite3_stmt* Database::prepared(std::string_view sql) {
  if (const auto found = statements_.find(sql); found != statements_.end())
    return found->second.get();
  sqlite3_stmt* statement = nullptr;
  if (sqlite3_prepare_v2(connection_.get(), sql.data(), static_cast<int>(sql.size()), &statement,
                         nullptr) != SQLITE_OK)
    throw_last_error(connection_.get());
  statements_[std::string(sql)].reset(statement);
  return statement;
}

std::int64_t Database::changes() const { return sqlite3_changes(connection_.get()); }

}  // namespace wardom::health_store
