#include "libha/adapters/power/redfish/redfish_power.hpp"

#include <pthread.h>
#include <signal.h>

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "libha/adapters/power/redfish/session.hpp"

namespace wardom::redfish {
namespace {

// A session that could not be closed is tried again after this.
constexpr std::chrono::seconds kCloseAgain{5};

enum class Task : std::uint8_t { read, power_off, power_on };

struct Request {
  Ticket ticket;
  HostId host;
  Task task{Task::read};
  Bits128 guid;
  Clock::time_point deadline;
};

struct Outcome {
  port::PowerState state{port::PowerState::unknown};
  std::string error{};  // empty: read, or accepted
  PowerFault fault{PowerFault::other};
};

Outcome carry_out(Session& session, const Request& request) {
  if (request.task == Task::read) {
    const auto power = session.read_power();
    if (power) return {power.value()};
    return {.error = power.error().message,
            .fault = session.has_timed_out() ? PowerFault::silence : PowerFault::other};
  }
  const auto sent =
      session.switch_power(request.task == Task::power_on, request.guid, request.deadline);
  return sent ? Outcome{} : Outcome{.error = sent.error().message};
}

// Signals are the main thread's, and OpenSSL raises SIGPIPE.
template <class Body>
std::thread thread_without_signals(Body body) {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  std::thread thread(std::move(body));
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return thread;
}

}  // namespace

class RedfishPower::Impl {
 public:
  Impl(Options options, port::PowerEvents events)
      : timeout_(options.timeout), idle_timeout_(options.idle_timeout), events_(std::move(events)) {
    for (const auto& access : options.bmcs) bmcs_[access.host].url = access.origin.url();
    for (auto& access : options.bmcs) {
      auto& bmc = bmcs_.at(access.host);
      bmc.thread = thread_without_signals(
          [this, &bmc, access = std::move(access)]() mutable { serve(bmc, std::move(access)); });
    }
    timer_ = thread_without_signals([this] { answer_overdue(); });
  }

  ~Impl() {
    {
      const std::lock_guard lock(mutex_);
      shutdown_.deadline = Clock::now() + timeout_;
    }
    timer_wake_.notify_one();
    for (auto& [host, bmc] : bmcs_) bmc.wake.notify_one();
    timer_.join();
    for (auto& [host, bmc] : bmcs_) bmc.thread.join();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  void submit(Ticket ticket, HostId host, Task task, const Bits128& guid) {
    const std::lock_guard lock(mutex_);
    const auto now = Clock::now();
    open_.emplace(++submitted_, Request{ticket, host, task, guid, now + timeout_});
    timer_wake_.notify_one();
    if (const auto found = bmcs_.find(host); found != bmcs_.end()) found->second.wake.notify_one();
  }

  // Requests that still wait are left to the timer, or they would open the session again.
  void release(HostId host) {
    const std::lock_guard lock(mutex_);
    const auto found = bmcs_.find(host);
    if (found == bmcs_.end()) return;
    found->second.released = true;
    found->second.released_after = submitted_;
    found->second.wake.notify_one();
  }

 private:
  struct Bmc {
    std::string url;
    std::thread thread;
    std::condition_variable wake;
    std::atomic<bool> logging_in{false};
    // Under mutex_.
    bool released{false};             // the session is to be closed before the next request
    std::uint64_t released_after{0};  // the number of the last request before that
  };

  // A BMC's thread.
  void serve(Bmc& bmc, Access access) {
    const HostId host = access.host;
    const auto identified = [&](const Bits128& guid) {
      if (events_.identified) events_.identified({host, guid});
    };
    Session session(std::move(access), timeout_, shutdown_,
                    {identified, [&](bool is) { bmc.logging_in = is; }});
    Clock::time_point close_at;
    std::unique_lock lock(mutex_);
    while (!shutdown_.begun()) {
      const auto now = Clock::now();
      const auto next = std::ranges::find_if(open_, [&](const auto& one) {
        return one.second.host == host && one.first > bmc.released_after &&
               now < one.second.deadline;
      });
      const bool idle = next == open_.end() && session.is_open() && now >= close_at;
      if (std::exchange(bmc.released, false) || idle) {
        close_at = now + kCloseAgain;
        lock.unlock();
        session.log_out();
        lock.lock();
      } else if (next != open_.end()) {
        const auto [number, request] = *next;
        lock.unlock();
        auto outcome = carry_out(session, request);
        const bool on = outcome.state == port::PowerState::on;
        if (claim(number)) deliver(request, std::move(outcome));
        if (on) session.survey_chassis();
        lock.lock();
        close_at = Clock::now() + idle_timeout_;
      } else if (session.is_open()) {
        bmc.wake.wait_until(lock, close_at);
      } else {
        bmc.wake.wait(lock);
      }
    }
  }

  // false: it is the timer's to answer.
  bool claim(std::uint64_t number) {
    const std::lock_guard lock(mutex_);
    const auto found = open_.find(number);
    if (found == open_.end() || Clock::now() >= found->second.deadline) return false;
    open_.erase(found);
    return true;
  }

  // The timer's thread.
  void answer_overdue() {
    std::unique_lock lock(mutex_);
    while (!open_.empty() || !shutdown_.begun()) {
      if (open_.empty()) {
        timer_wake_.wait(lock);
        continue;
      }
      const Request oldest = open_.begin()->second;
      if (!shutdown_.begun() && Clock::now() < oldest.deadline) {
        timer_wake_.wait_until(lock, oldest.deadline);
        continue;
      }
      open_.erase(open_.begin());
      lock.unlock();
      deliver(oldest, overdue(oldest));
      lock.lock();
    }
  }

  Outcome overdue(const Request& request) const {
    const auto found = bmcs_.find(request.host);
    if (found == bmcs_.end()) return {.error = "no BMC is configured for this host"};
    if (shutdown_.begun()) return {.error = "the power adapter was stopped"};
    const auto late = "no answer within " + std::to_string(timeout_.count()) + " ms";
    if (found->second.logging_in)
      return {.error = late + ": " + std::string(kSlowLogin), .fault = PowerFault::slow_session};
    return {.error = late + (request.task == Task::read ? "; " : ", but it may still switch; ") +
                     kNoAnswerRemedy,
            .fault = PowerFault::silence};
  }

  void deliver(const Request& request, Outcome outcome) const {
    const bool good = outcome.error.empty();
    if (const auto found = bmcs_.find(request.host); !good && found != bmcs_.end())
      outcome.error = "Redfish at " + found->second.url + ": " + outcome.error;
    if (request.task == Task::read)
      events_.reading(
          {request.ticket, request.host, outcome.state, std::move(outcome.error), outcome.fault});
    else
      events_.off_sent({request.ticket, request.host, good, std::move(outcome.error)});
  }

  const std::chrono::milliseconds timeout_;
  const std::chrono::milliseconds idle_timeout_;
  const port::PowerEvents events_;
  std::map<HostId, Bmc> bmcs_;  // no entry comes or goes after construction
  Shutdown shutdown_;
  std::mutex mutex_;
  // Unanswered, by number and so by deadline. Whoever removes a request answers it.
  std::map<std::uint64_t, Request> open_;
  std::uint64_t submitted_{0};
  std::condition_variable timer_wake_;
  std::thread timer_;
};

RedfishPower::RedfishPower(Options options, port::PowerEvents events)
    : impl_(std::make_unique<Impl>(std::move(options), std::move(events))) {}
RedfishPower::~RedfishPower() = default;

void RedfishPower::ask(Ticket ticket, HostId host) { impl_->submit(ticket, host, Task::read, {}); }
void RedfishPower::power_off(Ticket ticket, HostId host, const Bits128& guid) {
  impl_->submit(ticket, host, Task::power_off, guid);
}
void RedfishPower::power_on(Ticket ticket, HostId host, const Bits128& guid) {
  impl_->submit(ticket, host, Task::power_on, guid);
}
void RedfishPower::release(HostId host) { impl_->release(host); }

}  // namespace wardom::redfish
