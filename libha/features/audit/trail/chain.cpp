#include "libha/features/audit/trail/chain.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <ranges>
#include <string_view>
#include <system_error>

#include "libha/base/proc/descriptor.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/features/audit/trail/segment_reader.hpp"

namespace wardom::audit {
namespace {

// The end of a chain is looked for among so many of its last lines.
constexpr int kMaxEndLines = 2000;

// What is to be added to one segment.
struct Addition {
  std::filesystem::path path{};
  std::uint64_t keep{0};  // of the bytes that it has
  std::int64_t first_ms{0};
  std::string text{};
};

bool write_whole(int file, std::string_view text) {
  while (!text.empty()) {
    const auto written = ::write(file, text.data(), text.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

// All of it, or none.
Result<void> store(const Addition& addition) {
  const proc::Descriptor file(
      ::open(addition.path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  const auto keep = static_cast<off_t>(addition.keep);
  if (file.get() < 0 || ::ftruncate(file.get(), keep) != 0)
    return failure(write_error(addition.path));
  if (!write_whole(file.get(), addition.text) || ::fdatasync(file.get()) != 0) {
    auto error = write_error(addition.path);
    [[maybe_unused]] const int undone = ::ftruncate(file.get(), keep);
    return failure(std::move(error));
  }
  if (addition.keep == 0) return proc::flush_folder_of(addition.path);
  return success();
}

void advance(Head& head, const Line& line) {
  head.seq = line.entry.seq;
  head.hash = line.hash;
  head.unix_ms = line.entry.unix_ms;
}

// A chain does not begin with entries that it has skipped.
void begin_at(Head& head, std::uint64_t seq) {
  head.first_seq = std::max(head.first_seq, seq);
  for (const auto& range : head.skipped)
    if (range.first <= head.first_seq) head.first_seq = std::max(head.first_seq, range.last + 1);
  std::erase_if(head.skipped, [&](const Range& range) { return range.last < head.first_seq; });
  head.seq = std::max(head.seq, head.first_seq - 1);
}

}  // namespace

std::optional<std::int64_t> first_time_of(const Segment& segment) {
  const auto raw = ForwardReader(segment.path).next();
  const auto line = raw ? read_line({}, {}, raw->text) : std::nullopt;
  if (!line) return std::nullopt;
  return line->entry.unix_ms;
}

std::optional<Chain> Chain::open(const Folder& folder, const ChainName& name) {
  std::error_code error;
  const auto key = folder.key(name);
  const bool has_folder = std::filesystem::is_directory(folder.path_of(name), error);
  folder.note_read(folder.path_of(name), error.value());
  if (!key || !has_folder) return std::nullopt;
  return Chain(folder, name, *key);
}

// While the staged folder exists, a key without a chain is no sign of tampering.
Result<Chain> Chain::create(const Folder& folder, const ChainName& name, const ChainKey& key,
                            std::uint64_t first_seq) {
  if (auto read = folder.all_read(); !read) return read.error();
  if (auto made = folder.make(); !made) return made.error();
  const auto staged = folder.staged(name);
  const auto path = folder.path_of(name);
  std::error_code error;
  std::filesystem::remove_all(staged, error);
  if (::mkdir(staged.c_str(), 0700) != 0) return failure(write_error(staged));
  const Head head{.name = name, .first_seq = first_seq, .seq = first_seq - 1};
  auto done = proc::replace_file(staged / "head", seal_head(key, head) + "\n", proc::Flush::all);
  if (done)
    done = proc::replace_file(folder.keys() / name.text(), hex_of(key) + "\n", proc::Flush::all);
  if (done && ::rename(staged.c_str(), path.c_str()) != 0 && errno != ENOTEMPTY && errno != EEXIST)
    return failure(write_error(path));
  std::filesystem::remove_all(staged, error);
  if (done) done = proc::flush_folder_of(path);
  if (!done) return done.error();
  return Chain(folder, name, key);
}

std::optional<Head> Chain::record() const {
  auto head = read_head(key_, folder_.read(folder_.path_of(name_) / "head"));
  if (head && head->name != name_) return std::nullopt;
  return head;
}

Result<void> Chain::write_record(const Head& head) const {
  if (auto read = folder_.all_read(); !read) return read;
  return proc::replace_file(folder_.path_of(name_) / "head", seal_head(key_, head) + "\n",
                            proc::Flush::content);
}

Chain::End Chain::end() const {
  const auto recorded = record();
  const auto files = segments();
  End end{recorded.value_or(Head{.name = name_}), recorded.has_value()};
  if (!recorded && !files.empty()) {
    end.head.first_seq = files.front().first_seq;
    end.head.seq = end.head.first_seq - 1;
  }
  std::uint64_t unfinished = 0;
  std::uint64_t last_seq = end.head.first_seq - 1;
  int left = kMaxEndLines;
  for (const auto& segment : files | std::views::reverse) {
    BackwardReader reader(segment.path);
    for (; left > 0; --left) {
      const auto raw = reader.next();
      if (!raw) break;
      if (!raw->complete) {
        if (left == kMaxEndLines && &segment == &files.back()) unfinished = raw->text.size();
        continue;
      }
      const auto line = read_line(key_, name_, raw->text);
      if (!line || !line->authentic) continue;
      last_seq = line->entry.seq;
      if (last_seq > end.head.seq) advance(end.head, *line);
      left = 0;
    }
    folder_.note_read(segment.path, reader.error());
    if (left <= 0) break;
  }
  const bool torn = recorded && last_seq >= recorded->seq && unfinished <= kMaxLineBytes;
  end.torn_bytes = torn ? unfinished : 0;
  end.open_line = !torn && unfinished > 0;
  return end;
}

Head Chain::head() const {
  if (auto recorded = record()) return std::move(*recorded);
  return end().head;
}

std::vector<Line> Chain::lines_after(std::uint64_t seq, std::uint64_t last,
                                     std::size_t bytes) const {
  const auto files = segments();
  auto segment = std::ranges::upper_bound(files, seq + 1, {}, &Segment::first_seq);
  if (segment != files.begin()) --segment;
  std::vector<Line> lines;
  std::size_t size = 0;
  for (; segment != files.end() && seq < last && segment->first_seq <= last; ++segment) {
    ForwardReader reader(segment->path);
    while (const auto raw = reader.next()) {
      auto line = read_line(key_, name_, raw->text);
      if (!line || !line->authentic || line->entry.seq <= seq || line->entry.seq > last) continue;
      size += line->text.size();
      if (size > bytes && !lines.empty()) return lines;
      seq = line->entry.seq;
      lines.push_back(std::move(*line));
      if (seq == last) break;
    }
    folder_.note_read(segment->path, reader.error());
  }
  return lines;
}

std::optional<std::string> Chain::hash_at(std::uint64_t seq) const {
  if (seq == 0) return std::nullopt;
  auto lines = lines_after(seq - 1, seq, 0);
  if (lines.empty()) return std::nullopt;
  return std::move(lines.front().hash);
}

Result<void> Chain::append(const End& end, std::span<const Line> lines) const {
  if (lines.empty()) {
    const auto recorded = record();
    if (recorded && recorded->seq < end.head.seq) return write_record(end.head);
    return folder_.all_read();
  }
  std::vector<Addition> additions;
  if (const auto files = segments(); !files.empty()) {
    const auto size = folder_.size_of(files.back().path);
    additions.push_back({files.back().path, size - std::min(size, end.torn_bytes),
                         first_time_of(files.back()).value_or(lines.front().entry.unix_ms),
                         end.open_line ? "\n" : ""});
  }
  auto head = end.head;
  for (const auto& line : lines) {
    const auto time = line.entry.unix_ms;
    const auto fits = [&](const Addition& to) {
      const auto size = to.keep + to.text.size();
      return size == 0 ||
             (size < kSegmentBytes && time >= head.unix_ms && time - to.first_ms < kSegmentMs);
    };
    if (additions.empty() || !fits(additions.back())) {
      const auto path = folder_.segment_path(name_, line.entry.seq);
      if (additions.empty() || additions.back().path != path)
        additions.push_back({path, folder_.size_of(path), time});
    }
    additions.back().text.append(line.text).push_back('\n');
    advance(head, line);
  }
  if (auto read = folder_.all_read(); !read) return read;
  for (const auto& addition : additions)
    if (auto stored = store(addition); !stored) return stored;
  return write_record(head);
}

Result<void> Chain::skip(End& end, Range range) const {
  auto& skipped = end.head.skipped;
  // These are of an attempt whose lines were not stored.
  std::erase_if(skipped, [&](const Range& other) { return other.last >= range.first; });
  if (skipped.size() >= kMaxSkippedRanges) return success();
  skipped.push_back(range);
  begin_at(end.head, 0);
  return write_record(end.head);
}

std::uint64_t Chain::last_seq_in(const Segment& segment) const {
  BackwardReader reader(segment.path);
  std::uint64_t last = 0;
  for (int left = kMaxEndLines; left > 0 && last == 0; --left) {
    const auto raw = reader.next();
    if (!raw) break;
    if (const auto line = read_line(key_, name_, raw->text); line && line->authentic)
      last = line->entry.seq;
  }
  folder_.note_read(segment.path, reader.error());
  return last;
}

Result<void> Chain::expire_before(std::uint64_t seq) const {
  auto head = record();
  if (!head || seq > head->seq) return success();  // verify is to find it as it is
  begin_at(*head, seq);
  if (auto written = write_record(*head); !written) return written;
  if (auto flushed = proc::flush_folder_of(folder_.path_of(name_) / "head"); !flushed)
    return flushed;
  for (const auto& segment : segments())
    if (segment.first_seq < seq && ::unlink(segment.path.c_str()) != 0)
      return failure(write_error(segment.path));
  return success();
}

Result<void> Chain::remove() const {
  if (auto read = folder_.all_read(); !read) return read;
  const auto staged = folder_.staged(name_);
  std::error_code error;
  std::filesystem::remove_all(staged, error);
  std::filesystem::rename(folder_.path_of(name_), staged, error);
  if (!error) std::filesystem::remove(folder_.keys() / name_.text(), error);
  if (!error) std::filesystem::remove_all(staged, error);
  if (error) return failure("cannot remove " + staged.native() + ": " + error.message());
  return success();
}

}  // namespace wardom::audit
