#include "libha/features/audit/audit_recorder.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <future>
#include <memory>
#include <utility>
#include <vector>

#include "libha/features/audit/trail/journal.hpp"

namespace wardom::daemon {
namespace {

constexpr std::size_t kMaxAuditJobs = 256;
constexpr std::size_t kEntriesPerWrite = 1000;
constexpr std::chrono::seconds kAuditDiskTimeout{30};

}  // namespace

AuditRecorder::AuditRecorder(boost::asio::io_context& io, audit::Folder folder, audit::Owner owner,
                             std::function<void()> on_written)
    : io_(io),
      folder_(std::move(folder)),
      owner_(std::move(owner)),
      on_written_(std::move(on_written)) {}

void AuditRecorder::add(audit::Entry entry, audit::RequestLink link) {
  if (entry.unix_ms == 0) entry.unix_ms = audit::now_ms();
  entry = audit::cleaned(std::move(entry));
  tell_journal(entry);
  const auto room = entry.kind == audit::Kind::refusal ? kMaxWaitingRefusals : kMaxWaitingEntries;
  const std::scoped_lock lock(mutex_);
  if (waiting_.size() < room)
    waiting_.push_back({std::move(entry), std::move(link)});
  else
    lost_ += entry.count;
  if (error_.empty()) schedule();
}

void AuditRecorder::abandon_chain(std::string why) {
  const std::scoped_lock lock(mutex_);
  abandon_ = std::move(why);
  schedule();
}

void AuditRecorder::every_second() {
  const std::scoped_lock lock(mutex_);
  schedule();
}

// With the mutex held.
void AuditRecorder::schedule() {
  if (!unanswered_since_) unanswered_since_ = Clock::now();
  if (!std::exchange(scheduled_, true)) boost::asio::post(files_, [this] { write_waiting(); });
}

bool AuditRecorder::work(Job job) {
  if (jobs_ >= kMaxAuditJobs) return false;
  ++jobs_;
  boost::asio::post(files_, [this, job = std::move(job)]() mutable {
    write_waiting();
    auto then = std::exchange(job, nullptr)();  // `then` alone keeps what is the loop's
    --jobs_;
    if (then) boost::asio::post(io_, std::move(then));
  });
  return true;
}

void AuditRecorder::write_waiting() {
  std::unique_lock lock(mutex_);
  if (!std::exchange(scheduled_, false)) return;
  const auto count = static_cast<std::ptrdiff_t>(std::min(waiting_.size(), kEntriesPerWrite));
  const std::vector<audit::Pending> batch(waiting_.begin(), waiting_.begin() + count);
  const auto abandon = std::exchange(abandon_, {});
  lock.unlock();
  const auto appended = audit::append_own(folder_, owner_, batch, abandon);
  for (const auto& entry : appended.added) tell_journal(entry);
  lock.lock();
  waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(appended.taken));
  error_ = appended.error;
  unanswered_since_.reset();
  if (!error_.empty()) return;
  if (lost_ > 0) {
    waiting_.push_back({audit::trail_entry(
        audit::kEntriesLost, owner_.host,
        std::to_string(std::exchange(lost_, 0)) + " entries could not be written; see the journal",
        audit::Outcome::failed)});
    tell_journal(waiting_.back().entry);
  }
  if (!waiting_.empty()) schedule();
  boost::asio::post(io_, on_written_);
}

void AuditRecorder::tell_journal(const audit::Entry& entry) {
  if (for_journal_ >= kMaxWaitingEntries) return;
  ++for_journal_;
  boost::asio::post(journal_, [this, entry] {
    audit::send_to_journal(entry, owner_.host);
    --for_journal_;
  });
}

void AuditRecorder::flush(std::chrono::milliseconds timeout) {
  const auto until = Clock::now() + timeout;
  every_second();
  for (auto* thread : {&files_, &journal_}) {
    const auto reached = std::make_shared<std::promise<void>>();
    const auto future = reached->get_future();
    boost::asio::post(*thread, [reached] { reached->set_value(); });
    future.wait_until(until);
  }
}

std::string AuditRecorder::trouble() const {
  const std::scoped_lock lock(mutex_);
  if (unanswered_since_ && Clock::now() - *unanswered_since_ > kAuditDiskTimeout)
    return "the disk of " + folder_.root().native() + " does not answer";
  return error_;
}

}  // namespace wardom::daemon
