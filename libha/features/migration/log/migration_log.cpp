#include "libha/features/migration/log/migration_log.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cerrno>
#include <condition_variable>
#include <fstream>
#include <limits>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "libha/base/proc/descriptor.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::history {
namespace {

// Above the longest record, with each character of its texts escaped.
constexpr std::size_t kMaxMigrationLineBytes = 64 * 1024;

// A line has this key after those of its record.
struct MigrationLineFormat {
  int format{kMigrationLogFormat};
};
BOOST_DESCRIBE_STRUCT(MigrationLineFormat, (), (format))

Result<void> append_lines(const std::string& path, const std::string& lines) {
  const proc::Descriptor file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  const auto written = file.get() < 0 ? -1 : ::write(file.get(), lines.data(), lines.size());
  const bool whole = written == static_cast<ssize_t>(lines.size());
  if (whole && ::fdatasync(file.get()) == 0) return success();
  return failure(path + ": " +
                 std::generic_category().message(written >= 0 && !whole ? ENOSPC : errno));
}

}  // namespace

class MigrationLog::Writer {
 public:
  explicit Writer(std::string path) : path_(std::move(path)), thread_([this] { work(); }) {}
  ~Writer() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    more_.notify_one();
    thread_.join();
  }

  // `whole`: these are all lines of the file from now on.
  void write(const std::string& lines, bool whole) {
    const std::lock_guard lock(mutex_);
    if (whole) waiting_.clear();
    waiting_ += lines;
    whole_ = whole_ || whole;
    more_.notify_one();
  }

  std::string trouble() {
    const std::lock_guard lock(mutex_);
    return trouble_;
  }

  // Whether lines were lost since it was last asked, so that it needs all of them.
  bool take_loss() {
    const std::lock_guard lock(mutex_);
    return std::exchange(lost_, false);
  }

 private:
  void work() {
    std::string unwritten;  // all lines of the file, while it cannot be replaced
    std::unique_lock lock(mutex_);
    for (;;) {
      more_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
      if (waiting_.empty()) return;
      if (whole_) unwritten.clear();
      const bool whole = std::exchange(whole_, false) || !unwritten.empty();
      auto lines = std::exchange(waiting_, {});
      const bool torn = !trouble_.empty();
      lock.unlock();
      lines.insert(0, std::exchange(unwritten, {}));
      const auto written = whole ? proc::replace_file(path_, lines, proc::Flush::all)
                                 : append_lines(path_, torn ? "\n" + lines : lines);
      lock.lock();
      if (!written) trouble_ = written.error().message;
      if (written && whole) trouble_.clear();
      if (!written && !whole) lost_ = true;
      if (!written && whole) unwritten = std::move(lines);
    }
  }

  const std::string path_;
  std::mutex mutex_;
  std::condition_variable more_;
  std::string waiting_;
  bool whole_{false};
  bool lost_{false};
  bool stopping_{false};
  std::string trouble_;
  std::thread thread_;  // the last: it uses what is above
};

std::optional<MigrationRecord> read_migration_line(std::string_view line) {
  boost::system::error_code error;
  const auto value = boost::json::parse({line.data(), line.size()}, error);
  const auto stamp = mapping::read<MigrationLineFormat>(value);
  if (!stamp || stamp.value().format != kMigrationLogFormat) return std::nullopt;
  return read_migration_record(value);
}

std::string migration_line(const MigrationRecord& record) {
  return boost::json::serialize(mapping::overlaid(to_json(record), MigrationLineFormat{})) + "\n";
}

MigrationLog::MigrationLog(const std::filesystem::path& file)
    : writer_(std::make_unique<Writer>(file.native())) {
  std::ifstream in(file, std::ios::binary);
  damaged_ = !in;
  std::vector<char> line(kMaxMigrationLineBytes);
  while (in.peek() != std::ifstream::traits_type::eof()) {
    in.getline(line.data(), static_cast<std::streamsize>(line.size()));
    if (in.bad()) break;
    const bool too_long = in.fail();
    const auto length = static_cast<std::size_t>(in.gcount()) - (in.good() ? 1 : 0);
    const auto record = too_long ? std::nullopt : read_migration_line({line.data(), length});
    damaged_ = damaged_ || !record || in.eof();
    if (record) remember(*record);
    ++lines_;
    if (!too_long) continue;
    in.clear();
    in.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
  }
}

MigrationLog::~MigrationLog() = default;

const MigrationRecord* MigrationLog::find(std::string_view id) const {
  const auto found = std::find_if(records_.rbegin(), records_.rend(),
                                  [&](const MigrationRecord& one) { return one.id == id; });
  return found == records_.rend() ? nullptr : &*found;
}

bool MigrationLog::remember(const MigrationRecord& record) {
  const auto known = std::ranges::find(records_, record.id, &MigrationRecord::id);
  if (known != records_.end()) {
    if (known->revision >= record.revision) return false;
    *known = record;
    return true;
  }
  if (records_.size() >= kMaxLoggedMigrations) records_.pop_front();
  records_.push_back(record);
  return true;
}

void MigrationLog::put(const MigrationRecord& record) {
  if (!remember(record)) return;
  if (!damaged_ && ++lines_ <= kMaxMigrationLogLines && !writer_->take_loss())
    return writer_->write(migration_line(record), false);
  std::string all;
  for (const auto& one : records_) all += migration_line(one);
  writer_->write(all, true);
  lines_ = records_.size();
  damaged_ = false;
}

std::string MigrationLog::trouble() const { return writer_->trouble(); }

}  // namespace wardom::history
