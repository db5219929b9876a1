#include "libha/features/health/store/archive_follower.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "libha/base/proc/descriptor.hpp"
#include "libha/features/health/store/event_table.hpp"
#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {
namespace {

constexpr std::size_t kLinesAtOnce = 100;
constexpr std::int64_t kMarkBytes = 256;

std::string bytes_at(int file, std::int64_t offset, std::size_t most) {
  std::string bytes(most, '\0');
  const auto got = ::pread(file, bytes.data(), most, offset);
  bytes.resize(got < 0 ? 0 : static_cast<std::size_t>(got));
  return bytes;
}

// What tells that a file is the one that was read up to `offset`.
std::int64_t mark_of(int file, ino_t inode, std::int64_t offset) {
  const auto length = std::clamp<std::int64_t>(offset, 0, kMarkBytes);
  return digest_of(std::to_string(inode) +
                   bytes_at(file, offset - length, static_cast<std::size_t>(length)));
}

void take_line(std::string_view line, WallTime now, std::vector<Event>& events) {
  if (line.empty()) return;
  events.push_back(line_event(line, now));
  if (events.back().kind != "unreadable") return;
  // After a power cut, wardomd appends its next line to the torn one.
  const auto next = line.rfind(R"({"recovery":)");
  if (next == 0 || next == std::string_view::npos) return;
  if (auto whole = line_event(line.substr(next), now); whole.kind != "unreadable")
    events.push_back(std::move(whole));
}

}  // namespace

bool follow_file(Database& database, SizeBound& bound, const std::filesystem::path& file,
                 bool closed, WallTime now) {
  const proc::Descriptor opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat status{};
  if (::fstat(opened.get(), &status) != 0 || !S_ISREG(status.st_mode)) return false;
  const auto offset_fact = file.filename().string() + " offset";
  const auto mark_fact = file.filename().string() + " mark";
  auto offset = database.whole("SELECT value FROM facts WHERE name = ?", offset_fact);
  if (offset < 0 || mark_of(opened.get(), status.st_ino, offset) !=
                        database.whole("SELECT value FROM facts WHERE name = ?", mark_fact))
    offset = 0;
  if (offset >= status.st_size) return false;

  const auto bytes = bytes_at(opened.get(), offset, kMaxFollowedLineBytes);
  std::vector<Event> events;
  std::size_t taken = 0;
  while (taken < bytes.size() && events.size() < kLinesAtOnce) {
    const auto end = bytes.find('\n', taken);
    const auto line = std::string_view(bytes).substr(taken, end - taken);
    if (end == std::string::npos) {
      const bool is_last = bytes.size() < kMaxFollowedLineBytes;
      // Half a line waits for its rest; one that lacks only its end is taken.
      if (is_last ? !closed && record_of(line).is_null() : taken > 0) break;
    }
    take_line(line, now, events);
    taken = end == std::string::npos ? bytes.size() : end + 1;
  }
  if (taken == 0) return false;
  offset += static_cast<std::int64_t>(taken);
  bound.transaction([&] {
    for (const auto& event : events) add_event(database, event);
    database.run("REPLACE INTO facts VALUES(?, ?), (?, ?)", offset_fact, offset, mark_fact,
                 mark_of(opened.get(), status.st_ino, offset));
  });
  return offset < status.st_size;
}

}  // namespace wardom::health_store
