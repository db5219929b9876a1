// What is still to be brought to one sink, oldest first. Every report is a file as well, so that a
// daemon that starts anew goes on with it; the files are written by a thread of the owner's, and a
// slow or full disk holds nobody up. One thread.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <deque>
#include <filesystem>
#include <functional>
#include <string>

#include "libha/features/reports/delivery/report.hpp"

namespace wardom::report {

inline constexpr std::size_t kMaxQueued = 1000;  // each has at most wire::kMaxReportBytes

class Queue {
 public:
  // Reads what is there. `writer` has one thread; `on_fault` is called on it, or here: a file that
  // cannot be written, and why.
  Queue(std::filesystem::path folder, boost::asio::thread_pool& writer,
        std::function<void(std::string)> on_fault);

  bool empty() const { return waiting_.empty(); }
  std::size_t size() const { return waiting_.size(); }
  const Report& front() const { return waiting_.front(); }
  bool has(const Bits128& id) const;
  // false: there is no room, and it is not kept.
  bool add(Report report);
  void pop();

 private:
  std::string file_of(const Report& report) const;

  std::filesystem::path folder_;
  boost::asio::thread_pool& writer_;
  std::function<void(std::string)> on_fault_;
  std::deque<Report> waiting_;
};

}  // namespace wardom::report
