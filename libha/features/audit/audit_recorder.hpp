// wardomd's writer of the audit trail. One thread does the file work and another feeds the journal,
// so the loop waits for neither. Entries that cannot be written wait in memory, within a limit.
// Called on the loop's thread.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "libha/features/audit/trail/folder.hpp"
#include "libha/features/audit/trail/own_chain.hpp"

namespace wardom::daemon {

inline constexpr std::size_t kMaxWaitingEntries = 10000;
// Refusals get only the first part of that room.
inline constexpr std::size_t kMaxWaitingRefusals = 1000;

class AuditRecorder {
 public:
  // Runs on the files' thread. What it returns, unless empty, then runs on the loop's.
  using Job = std::function<std::function<void()>()>;

  // `on_written`: the own chain may have grown, also by wardomctl.
  AuditRecorder(boost::asio::io_context& io, audit::Folder folder, audit::Owner owner,
                std::function<void()> on_written);

  const audit::Folder& folder() const { return folder_; }
  const std::string& host() const { return owner_.host; }

  // An entry without a time is of now.
  void add(audit::Entry entry, audit::RequestLink link = {});
  // The entries that follow go into a new chain.
  void abandon_chain(std::string why);
  // False: too many jobs wait, and this one is dropped. Entries go before jobs.
  bool work(Job job);
  // Tries again what has failed.
  void every_second();
  // Before the program ends.
  void flush(std::chrono::milliseconds timeout);
  // Why entries do not reach the disk; empty: they do.
  std::string trouble() const;

 private:
  using Clock = std::chrono::steady_clock;

  void schedule();
  void write_waiting();
  void tell_journal(const audit::Entry& entry);

  boost::asio::io_context& io_;
  const audit::Folder folder_;
  const audit::Owner owner_;
  std::function<void()> on_written_;
  std::atomic<std::size_t> jobs_{0};
  std::atomic<std::size_t> for_journal_{0};

  mutable std::mutex mutex_;  // for the next six; never held during I/O
  std::deque<audit::Pending> waiting_;
  std::uint64_t lost_{0};
  std::string abandon_;
  std::string error_;
  bool scheduled_{false};
  std::optional<Clock::time_point> unanswered_since_;

  boost::asio::thread_pool journal_{1};
  boost::asio::thread_pool files_{1};
};

}  // namespace wardom::daemon
