// How other threads hand work to the main thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <utility>
#include <vector>

namespace wardom::collector {

using Clock = std::chrono::steady_clock;

class Mailbox {
 public:
  // Any thread.
  void post(std::function<void()> call) {
    const std::lock_guard lock(mutex_);
    calls_.push_back(std::move(call));
    posted_.notify_one();
  }

  // Waits until something is posted, at most until `deadline`, and calls all that is.
  void deliver(Clock::time_point deadline) {
    std::vector<std::function<void()>> calls;
    {
      std::unique_lock lock(mutex_);
      posted_.wait_until(lock, deadline, [&] { return !calls_.empty(); });
      calls.swap(calls_);
    }
    for (const auto& call : calls) call();
  }

 private:
  std::mutex mutex_;
  std::condition_variable posted_;
  std::vector<std::function<void()>> calls_;
};

}  // namespace wardom::collector
