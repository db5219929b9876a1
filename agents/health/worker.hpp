// One thread for calls that may never return. It does one job at a time, and nobody ever waits for
// it, not even its destructor. Used from the main thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "agents/health/mailbox.hpp"

namespace wardom::collector {

class Worker {
 public:
  Worker(const std::string& name, std::shared_ptr<Mailbox> main);
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;
  Worker(Worker&&) = delete;
  Worker& operator=(Worker&&) = delete;

  // From run() until just before its `done` is called.
  [[nodiscard]] bool busy() const;
  // Of the last job.
  [[nodiscard]] Clock::time_point began() const { return began_; }

  // Only while it is not busy. `work` runs in the thread, and must own all that it uses. `done`
  // gets its result in the main thread, unless the worker has been destroyed by then.
  template <class Work, class Done>
  void run(Work work, Done done) {
    start([work = std::move(work), done = std::move(done)]() -> std::function<void()> {
      auto result = std::make_shared<std::invoke_result_t<const Work&>>(work());
      return [result, done] { done(std::move(*result)); };
    });
  }

 private:
  struct Shared;
  void start(std::function<std::function<void()>()> job);

  std::shared_ptr<Shared> shared_;
  Clock::time_point began_{};
};

}  // namespace wardom::collector
