#include "agents/wardomctl/migration_follower.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <atomic>
#include <boost/json.hpp>
#include <csignal>
#include <cstdlib>
#include <future>
#include <iostream>
#include <optional>
#include <random>
#include <string_view>
#include <thread>
#include <utility>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/migration_text.hpp"
#include "libha/api/balance.hpp"
#include "libha/core/base/migration_id.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;
using FollowClock = std::chrono::steady_clock;

// The end is seen at once; this is how soon a Ctrl-C and a progress report are.
constexpr std::chrono::milliseconds kFollowStep{50};
constexpr std::chrono::milliseconds kBarInterval{400};
// Where standard error is no terminal.
constexpr std::chrono::seconds kFirstProgressLine{3};
constexpr std::chrono::seconds kProgressLineInterval{5};
constexpr std::chrono::milliseconds kCancelAgainPause{300};

std::atomic<int> ctrl_c_count{0};

// Only wardomd's first answer about a migration has it.
struct FirstAdmission {
  std::optional<api::Warning> admission{};
};
BOOST_DESCRIBE_STRUCT(FirstAdmission, (), (admission))

// A request whose answer can be abandoned.
class PendingAnswer {
 public:
  [[nodiscard]] bool open() const { return answer_.valid(); }
  void ask(const std::string& socket, const json::object& request,
           std::chrono::milliseconds timeout) {
    std::packaged_task task([=] { return control::ask(socket, request, timeout); });
    answer_ = task.get_future();
    std::thread(std::move(task)).detach();
  }
  std::optional<control::Answer> take(std::chrono::milliseconds wait = {}) {
    if (!open() || answer_.wait_for(wait) != std::future_status::ready) return std::nullopt;
    return answer_.get();
  }

 private:
  std::future<control::Answer> answer_;
};

class ProgressDisplay {
 public:
  ProgressDisplay() = default;
  ProgressDisplay(const ProgressDisplay&) = delete;
  ~ProgressDisplay() { clear(); }

  [[nodiscard]] bool on_terminal() const { return terminal_; }
  void show(const api::Migration& migration) {
    if (!terminal_) return say(printable(migration.record.name) + ": " + progress_text(migration));
    winsize size{};
    const bool known = ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
    std::cerr << "\r" + progress_line(migration, known ? size.ws_col : 80) + "\033[K";
    drawn_ = true;
  }
  void say(const std::string& text) {
    clear();
    std::cerr << "wardomctl: " + text + "\n";
  }

 private:
  static bool can_redraw() {
    const char* kind = std::getenv("TERM");
    return ::isatty(STDERR_FILENO) == 1 && (kind == nullptr || std::string_view(kind) != "dumb");
  }
  void clear() {
    if (std::exchange(drawn_, false)) std::cerr << "\r\033[K";
  }

  const bool terminal_{can_redraw()};
  bool drawn_{false};
};

class MigrationFollower {
 public:
  // `line` is sent at once, and `at_interrupt` at the first Ctrl-C.
  MigrationFollower(const std::string& socket, const api::MigrateRequest& request,
                    const json::object& line, json::object at_interrupt = {})
      : socket_(socket),
        at_interrupt_(std::move(at_interrupt)),
        id_(*request.id),
        about_{.about = id_, .owner_of = request.guest},
        detaches_(request.detach) {
    end_.ask(socket_, line,
             request.patience_ms.value_or(kLongestMigrationWait) + kMigrationAnswerMargin);
  }

  control::Answer run() {
    for (;;) {
      if (ctrl_c_count > 0 && !at_interrupt_.empty())
        control::ask(socket_, std::exchange(at_interrupt_, {}), kAskPatience);
      if (auto answer = end_.take(kFollowStep); answer && !asks_again(*answer))
        return concluded(std::move(*answer));
      if (ctrl_c_count > 0 && !at_interrupt_.empty()) continue;
      if (ctrl_c_count > 1) return abandoned();
      if (ctrl_c_count > 0) cancel();
      show_progress();
    }
  }

 private:
  bool asks_again(const control::Answer& answer) {
    const auto outcome = mapping::read<api::MigrationOutcome>(answer.result);
    if (answer.exit_code != kDone || !outcome || (detaches_ && ctrl_c_count == 0)) return false;
    const auto& record = outcome.value().migration.record;
    if (record.state == history::MigrationState::done || record.id != id_) return false;
    if (outcome.value().admission) first_.admission = outcome.value().admission;
    end_.ask(socket_, control::wait_request(id_, record.from),
             kLongestMigrationWait + kMigrationAnswerMargin);
    return true;
  }

  control::Answer concluded(control::Answer answer) {
    if (first_.admission && answer.result.is_object())
      answer.result = mapping::overlaid(answer.result.get_object(), first_);
    if (answer.heard == control::Heard::silence || answer.host_silent)
      answer.error += "; `wardomctl migration show " + id_ + "` tells what became of the migration";
    if (answer.exit_code == kDone && ctrl_c_count > 0)
      display_.say("too late to cancel: the guest had switched to its target");
    return answer;
  }

  [[nodiscard]] control::Answer abandoned() const {
    control::Answer answer;
    answer.error = "interrupted again, before migration " + id_ +
                   " had ended; see `wardomctl migration show " + id_ + "`";
    return answer;
  }

  // Again after a failure: the request may not have reached the source yet.
  void cancel() {
    if (!cancel_at_) display_.say("cancelling; another Ctrl-C stops waiting for the outcome");
    if (cancellation_.take()) cancel_at_ = FollowClock::now() + kCancelAgainPause;
    if (cancellation_.open() || (cancel_at_ && FollowClock::now() < *cancel_at_)) return;
    cancel_at_ = FollowClock::now();
    cancellation_.ask(socket_, api::request_of<api::CancelMigration>(about_, who()),
                      kCancelAnswerTimeout);
  }

  void show_progress() {
    if (const auto answer = progress_.take(); answer && answer->exit_code == kDone)
      if (const auto shown = mapping::read<api::Migration>(answer->result))
        display_.show(shown.value());
    if (progress_.open() || FollowClock::now() < progress_at_) return;
    progress_at_ =
        FollowClock::now() + (display_.on_terminal() ? kBarInterval : kProgressLineInterval);
    progress_.ask(socket_, api::request_of<api::ShowMigration>(about_, who()), kAskPatience);
  }

  const std::string& socket_;
  json::object at_interrupt_;
  const std::string id_;
  const api::MigrationQuery about_;
  const bool detaches_;
  ProgressDisplay display_;
  PendingAnswer end_;
  PendingAnswer progress_;
  PendingAnswer cancellation_;
  FollowClock::time_point progress_at_{
      FollowClock::now() + (display_.on_terminal() ? kBarInterval : kFirstProgressLine)};
  std::optional<FollowClock::time_point> cancel_at_;
  FirstAdmission first_;
};

}  // namespace

void count_interrupts() {
  struct sigaction action{};
  action.sa_handler = [](int /*signal*/) { ++ctrl_c_count; };
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGINT, &action, nullptr);
}

control::Answer follow_migration(const std::string& socket, json::object request) {
  count_interrupts();
  if (ctrl_c_count > 0) {
    control::Answer answer;
    answer.error = "not migrated, because of the Ctrl-C";
    return answer;
  }
  auto asked = mapping::read<api::MigrateRequest>(request).value();
  asked.id = draw_migration_id(std::random_device{});
  return MigrationFollower(socket, asked, mapping::overlaid(std::move(request), asked)).run();
}

control::Answer follow_move(const std::string& socket, const std::string& guest,
                            const std::string& id) {
  return MigrationFollower(socket, {.guest = guest, .id = id},
                           api::request_of<api::WaitForMove>({id, kLongestMigrationWait}),
                           api::request_of<api::StopBalance>({id}, who()))
      .run();
}

}  // namespace wardom::ctl
