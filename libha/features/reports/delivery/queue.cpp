#include "libha/features/reports/delivery/queue.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstdio>
#include <utility>
#include <vector>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::report {

Queue::Queue(std::filesystem::path folder, boost::asio::thread_pool& writer,
             std::function<void(std::string)> on_fault)
    : folder_(std::move(folder)), writer_(writer), on_fault_(std::move(on_fault)) {
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  std::vector<std::string> files;
  for (std::filesystem::directory_iterator at(folder_, error), end; !error && at != end;
       at.increment(error))
    files.push_back(at->path().native());
  if (error) on_fault_(folder_.native() + ": " + error.message());
  std::sort(files.begin(), files.end());  // by time
  for (const auto& file : files) {
    const auto text = proc::read_file(file);
    auto report = text ? from_json(*text) : failure("cannot be read");
    if (report && waiting_.size() < kMaxQueued && file == file_of(report.value()))
      waiting_.push_back(std::move(report).value());
    else
      std::filesystem::remove(file, error);  // of a write that a crash has cut short
  }
}

std::string Queue::file_of(const Report& report) const {
  char time[32] = {};
  std::snprintf(time, sizeof time, "%016lld", static_cast<long long>(report.at.ms));
  return (folder_ / (time + ("-" + to_hex(report.id)))).native();
}

bool Queue::has(const Bits128& id) const {
  return std::any_of(waiting_.begin(), waiting_.end(),
                     [&](const Report& one) { return one.id == id; });
}

bool Queue::add(Report report) {
  if (waiting_.size() >= kMaxQueued) return false;
  boost::asio::post(writer_, [file = file_of(report), text = to_json(report), fault = on_fault_] {
    if (const auto kept = proc::replace_file(file, text, proc::Flush::content); !kept)
      fault(kept.error().message + "; this report ends with the daemon");
  });
  waiting_.push_back(std::move(report));
  return true;
}

void Queue::pop() {
  boost::asio::post(writer_, [file = file_of(waiting_.front())] {
    std::error_code gone_already;
    std::filesystem::remove(file, gone_already);
  });
  waiting_.pop_front();
}

}  // namespace wardom::report
