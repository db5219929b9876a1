// A connection to an SQLite file, for one thread at a time. Whatever fails throws a StoreFailure,
// which the layer's public functions catch.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

struct sqlite3;
struct sqlite3_stmt;

namespace wardom::health_store {

enum class Cause : std::uint8_t { other, damaged, full, busy, newer, foreign };

class StoreFailure : public std::runtime_error {
 public:
  StoreFailure(Cause cause, const std::string& what) : std::runtime_error(what), cause_(cause) {}
  [[nodiscard]] Cause cause() const { return cause_; }

 private:
  Cause cause_;
};

struct Blob {
  std::string_view bytes;
};

// A statement while it runs.
class Rows {
 public:
  explicit Rows(sqlite3_stmt* statement) : statement_(statement) {}

  bool next();
  [[nodiscard]] bool is_null(int column) const;
  [[nodiscard]] std::int64_t whole(int column) const;
  // Of a text or a blob; valid until next().
  [[nodiscard]] std::string_view bytes(int column) const;
  [[nodiscard]] std::string text(int column) const { return std::string(bytes(column)); }

  void bind(int place, std::int64_t value);
  void bind(int place, std::string_view text);
  void bind(int place, Blob blob);
  // Binds each column of the other's present row.
  void bind_row(const Rows& other);

 private:
  struct Reset {
    void operator()(sqlite3_stmt* statement) const;
  };
  std::unique_ptr<sqlite3_stmt, Reset> statement_;
};

class Database {
 public:
  enum class Access : std::uint8_t {
    write,
    read,
    read_unshared,  // nobody writes the file, so no locks are taken and no files are made beside it
  };

  Database(const std::string& path, Access access);

  // Statements are prepared once. One text must not run twice at a time.
  template <class... Values>
  Rows select(std::string_view sql, const Values&... values) {
    Rows rows(prepared(sql));
    [[maybe_unused]] int place = 0;
    (rows.bind(++place, values), ...);
    return rows;
  }
  // Returns the number of rows that it has changed.
  template <class... Values>
  std::int64_t run(std::string_view sql, const Values&... values) {
    auto rows = select(sql, values...);
    while (rows.next()) continue;
    return changes();
  }
  // The first column of the first row; 0 if there is none.
  template <class... Values>
  std::int64_t whole(std::string_view sql, const Values&... values) {
    auto rows = select(sql, values...);
    return rows.next() ? rows.whole(0) : 0;
  }
  template <class... Values>
  std::string text(std::string_view sql, const Values&... values) {
    auto rows = select(sql, values...);
    return rows.next() ? rows.text(0) : std::string();
  }
  void script(const std::string& sql);

  // The path names another file now, or none.
  [[nodiscard]] bool has_moved() const;

 private:
  struct Close {
    void operator()(sqlite3* connection) const;
    void operator()(sqlite3_stmt* statement) const;
  };

  sqlite3_stmt* prepared(std::string_view sql);
  [[nodiscard]] std::int64_t changes() const;

  std::unique_ptr<sqlite3, Close> connection_;
  std::map<std::string, std::unique_ptr<sqlite3_stmt, Close>, std::less<>> statements_;
};

}  // namespace wardom::health_store
