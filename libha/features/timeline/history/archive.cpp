#include "libha/features/timeline/history/archive.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <fstream>
#include <utility>

#include "libha/base/json/core_values.hpp"
#include "libha/base/proc/descriptor.hpp"

template <>
struct wardom::mapping::WrittenAs<wardom::core::StepName> {
  using As = std::string;
  static constexpr const char* kMustBe = "must be a text";
  static As to(const core::StepName& step) { return step.text(); }
  static std::optional<core::StepName> from(const As& text) { return core::StepName(text); }
};

namespace wardom::wire {

BOOST_DESCRIBE_STRUCT(StepMessage, (), (recovery, at, teller, host, guest, source, step, text))
inline void json_keys(mapping::Keys<StepMessage>& keys) { keys.rename(&StepMessage::at, "at_ms"); }

}  // namespace wardom::wire

namespace wardom::daemon {

Archive::Archive(std::filesystem::path file)
    : file_(std::move(file)), writer_([this] { work(); }) {}

Archive::~Archive() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  more_.notify_one();
  writer_.join();
}

std::vector<wire::StepMessage> Archive::load() const {
  std::vector<wire::StepMessage> steps;
  std::ifstream in(file_);
  std::string line;
  while (std::getline(in, line)) {
    if (line.size() > kMaxArchiveLine) continue;
    // One that cannot be read is torn by a power cut, or of another release.
    if (auto step = mapping::parse<wire::StepMessage>(line))
      steps.push_back(std::move(step).value());
  }
  return steps;
}

void Archive::add(const wire::StepMessage& step) {
  {
    const std::lock_guard lock(mutex_);
    if (waiting_.size() >= kMaxArchiveQueue) {
      trouble_ = file_.string() + ": writing does not keep up, steps were dropped";
      return;
    }
    waiting_.push_back(boost::json::serialize(mapping::write(step)) + "\n");
    flush_ = flush_ || step.recovery.is_zero();
  }
  more_.notify_one();
}

std::string Archive::trouble() const {
  const std::lock_guard lock(mutex_);
  return trouble_;
}

void Archive::work() {
  std::unique_lock lock(mutex_);
  while (true) {
    more_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
    if (waiting_.empty()) return;
    const auto lines = std::exchange(waiting_, {});
    const bool flush = std::exchange(flush_, false);
    lock.unlock();
    write(lines, flush);
    lock.lock();
  }
}

void Archive::write(const std::deque<std::string>& lines, bool flush) {
  std::error_code ignored;
  const auto size = std::filesystem::file_size(file_, ignored);
  if (!ignored && size > kMaxArchiveBytes) {
    auto old = file_;
    old += ".old";
    std::filesystem::rename(file_, old, ignored);
  }
  std::ofstream out(file_, std::ios::app);
  for (const auto& line : lines) out << line;
  out.close();
  if (flush) {
    const proc::Descriptor written(::open(file_.c_str(), O_WRONLY | O_CLOEXEC));
    if (::fdatasync(written.get()) != 0) out.setstate(std::ios::failbit);
  }
  const std::lock_guard lock(mutex_);
  trouble_.clear();
  if (!out) trouble_ = file_.string() + ": cannot be written; timelines end with this daemon";
}

}  // namespace wardom::daemon
