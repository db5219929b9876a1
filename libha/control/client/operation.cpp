#include "libha/control/client/operation.hpp"

#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "libha/api/operations.hpp"
#include "libha/control/client/call.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::ctl {
namespace {

constexpr std::chrono::seconds kFirstNewsAfter{1};
// A wardomd that has restarted learns of the operation within this time.
constexpr std::chrono::seconds kRepeatNewsAfter{3};
// The operation may restart this host's wardomd, or Corosync.
constexpr std::chrono::minutes kNewsIsValid{2};
constexpr std::chrono::seconds kNewsTimeout{1};

struct Sender {
  std::mutex mutex;
  std::condition_variable_any changed;
  std::optional<api::OperationNews> news;
  bool is_changed{false};
  bool was_sent{false};
  std::jthread thread;
};

Sender& sender() {
  static Sender only;
  return only;
}

void send_news(const api::OperationNews& news) {
  static_cast<void>(control::call<api::ReportOperation>(kDefaultSocket, news, kNewsTimeout));
}

void repeat_news(const std::stop_token& ends) {
  auto& state = sender();
  std::unique_lock lock(state.mutex);
  state.changed.wait_for(lock, ends, kFirstNewsAfter, [] { return false; });
  while (!ends.stop_requested() && state.news) {
    const auto news = *state.news;
    state.is_changed = false;
    state.was_sent = true;
    lock.unlock();
    send_news(news);
    lock.lock();
    state.changed.wait_for(lock, ends, kRepeatNewsAfter, [&] { return state.is_changed; });
  }
}

void change_news(std::string api::Operation::* field, const std::string& value) {
  auto& state = sender();
  const std::lock_guard lock(state.mutex);
  if (!state.news) return;
  (*state.news).*field = value;
  state.is_changed = true;
  state.changed.notify_all();
}

}  // namespace

RunningOperation::RunningOperation(const std::string& kind) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  auto& state = sender();
  state.was_sent = false;
  state.news = {
      {.kind = kind, .by = who(), .since_ms = WallTime{whole_ms(now)}}, kNewsIsValid, ::getpid()};
  // Signals are for the command's own threads.
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  state.thread = std::jthread(repeat_news);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

RunningOperation::~RunningOperation() {
  auto& state = sender();
  state.thread = {};
  const std::lock_guard lock(state.mutex);
  auto news = std::exchange(state.news, std::nullopt);
  if (!news || !state.was_sent || news->pid == 0) return;
  news->valid_ms = {};
  send_news(*news);
}

void report_step(const std::string& step) { change_news(&api::Operation::step, step); }
void report_host(const std::string& host) { change_news(&api::Operation::host, host); }
void report_asker(const std::string& by) { change_news(&api::Operation::by, by); }

void report_own_reboot(Duration within) {
  auto& state = sender();
  state.thread = {};
  const std::lock_guard lock(state.mutex);
  if (!state.news) return;
  state.news->valid_ms = api::Milliseconds{std::min(whole_ms(within), api::kDayMs)};
  state.news->pid = 0;
  send_news(*state.news);
}

}  // namespace wardom::ctl
