#include "libha/features/health/store/recorder.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>

#include "libha/features/health/store/store.hpp"

namespace wardom::health_store {
namespace {

using Steady = std::chrono::steady_clock;

// In parts, events, guests and findings: some minutes of a large host, and a few MiB.
constexpr std::size_t kMaxQueuedWeight = 10'000;
constexpr std::size_t kRequestWeight = 500;
constexpr std::chrono::seconds kStopTimeout{2};
// A request has what waits written first, but no more often than this.
constexpr std::chrono::seconds kFreshness{2};
// For so long, trouble() tells that something was dropped.
constexpr std::chrono::minutes kDropToldFor{10};

Moment moment_now() {
  return {{Steady::now().time_since_epoch()},
          {whole_ms(std::chrono::system_clock::now().time_since_epoch())}};
}

}  // namespace

class Recorder::Worker {
 public:
  using Job = std::function<void(Store&)>;

  explicit Worker(RecorderOptions options)
      : file_(options.file),
        interval_(options.write_interval),
        log_(std::exchange(options.log, {})),
        store_(std::make_unique<Store>(std::move(options))) {}

  // False: the queue is full.
  bool put(std::size_t weight, Job job) {
    const std::lock_guard lock(mutex_);
    if (weight_ + weight > kMaxQueuedWeight && !jobs_.empty()) return false;
    weight_ += weight;
    jobs_.emplace_back(weight, std::move(job));
    changed_.notify_all();
    return true;
  }

  void record(std::size_t weight, Job job) {
    if (put(weight + 1, std::move(job))) return;
    const std::lock_guard lock(mutex_);
    dropped_at_ = Steady::now();
  }

  std::optional<health::Trouble> trouble() {
    const std::lock_guard lock(mutex_);
    if ((!trouble_ || trouble_->note) && dropped_at_ && Steady::now() - *dropped_at_ < kDropToldFor)
      return health::Trouble{"history has gaps: writing " + file_.string() + " does not keep up",
                             "check whether its disk is slow or hangs"};
    return trouble_;
  }

  void run() {
    write();
    std::unique_lock lock(mutex_);
    while (!stopping_ || !jobs_.empty()) {
      if (!store_->is_due())
        changed_.wait_until(lock, written_at_ + interval_,
                            [this] { return stopping_ || !jobs_.empty(); });
      Job job;
      if (!jobs_.empty()) {
        weight_ -= jobs_.front().first;
        job = std::move(jobs_.front().second);
        jobs_.pop_front();
      }
      lock.unlock();
      if (job) job(*store_);
      if (store_->is_due() || Steady::now() >= written_at_ + interval_) write();
      lock.lock();
    }
    lock.unlock();
    write();
    store_.reset();
    lock.lock();
    stopped_ = true;
    changed_.notify_all();
  }

  // On the worker's thread.
  void freshen() {
    if (Steady::now() - written_at_ >= kFreshness) write();
  }

  // After it, nothing is logged.
  void stop() {
    {
      std::unique_lock lock(mutex_);
      stopping_ = true;
      changed_.notify_all();
      changed_.wait_for(lock, kStopTimeout, [this] { return stopped_; });
    }
    const std::lock_guard lock(log_mutex_);
    log_ = nullptr;
  }

  bool has_stopped() {
    const std::lock_guard lock(mutex_);
    return stopped_;
  }

 private:
  void write() {
    store_->write(moment_now().wall);
    written_at_ = Steady::now();
    const auto& now = store_->trouble();
    {
      const std::lock_guard lock(mutex_);
      if (std::exchange(trouble_, now) == now) return;
    }
    const std::lock_guard lock(log_mutex_);
    if (log_) log_(now ? now->what + "; " + now->remedy : "history is recorded without trouble");
  }

  const std::filesystem::path file_;
  const Duration interval_;

  std::mutex log_mutex_;
  std::function<void(const std::string&)> log_;

  // Of the worker's thread alone.
  std::unique_ptr<Store> store_;
  Steady::time_point written_at_;

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::pair<std::size_t, Job>> jobs_;
  std::size_t weight_{0};
  std::optional<Steady::time_point> dropped_at_;
  std::optional<health::Trouble> trouble_;
  bool stopping_{false};
  bool stopped_{false};
};

Recorder::Recorder(RecorderOptions options)
    : worker_(std::make_shared<Worker>(std::move(options))),
      thread_([worker = worker_] { worker->run(); }) {}

Recorder::~Recorder() {
  worker_->stop();
  if (worker_->has_stopped())
    thread_.join();
  else
    thread_.detach();
}

void Recorder::record(core::Sample sample) {
  const auto weight = sample.parts.size() + sample.events.size() + sample.guests.size();
  worker_->record(weight, [sample = std::move(sample), now = moment_now()](Store& store) {
    store.add(sample, now);
  });
}

void Recorder::set_findings(std::vector<core::Finding> findings) {
  const auto weight = findings.size();
  worker_->record(weight, [findings = std::move(findings), at = moment_now().wall](Store& store) {
    store.set_findings(findings, at);
  });
}

void Recorder::set_emptied(bool emptied) {
  worker_->record(0, [emptied](Store& store) { store.set_emptied(emptied); });
}

void Recorder::record_action(std::string what) {
  worker_->record(0, [what = std::move(what), at = moment_now().wall](Store& store) {
    store.add_action(what, at);
  });
}

std::optional<health::Trouble> Recorder::trouble() const { return worker_->trouble(); }

void Recorder::ask(const boost::json::object& request,
                   const std::function<void(Result<boost::json::value>)>& answer) {
  const auto query = health_query::query_from(request);
  if (!query) return answer(query.error());
  const auto job = [worker = worker_.get(), query = query.value(), answer](Store& store) {
    worker->freshen();
    answer(store.answer(query));
  };
  if (!worker_->put(kRequestWeight, job))
    answer(failure("too much waits for the history's disk; ask again, or check that disk"));
}

}  // namespace wardom::health_store
