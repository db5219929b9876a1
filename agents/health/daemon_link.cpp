#include "agents/health/daemon_link.hpp"

#include <chrono>
#include <utility>

namespace wardom::collector {
namespace {

constexpr std::chrono::seconds kReportTimeout{3};

}  // namespace

DaemonLink::DaemonLink(std::string socket, std::shared_ptr<Mailbox> main, Log log, Guide guide)
    : socket_(std::move(socket)),
      log_(std::move(log)),
      guide_(std::move(guide)),
      worker_("reports", std::move(main)) {}

void DaemonLink::send(health::Report report) {
  actions_.insert(actions_.end(), report.actions.begin(), report.actions.end());
  waiting_ = std::move(report);
  send_waiting();
}

void DaemonLink::send_waiting() {
  if (worker_.busy() || !waiting_) return;
  if (actions_.size() > health::kMaxActions)
    actions_.erase(actions_.begin(), actions_.end() - health::kMaxActions);
  waiting_->actions = actions_;
  worker_.run(
      [socket = socket_, report = *std::exchange(waiting_, std::nullopt)] {
        return control::ask(socket, health::report_request(report), kReportTimeout);
      },
      [this, sent = actions_.size()](const control::Answer& answer) {
        take(answer, sent);
        send_waiting();
      });
}

void DaemonLink::take(const control::Answer& answer, std::size_t actions_sent) {
  using core::Severity;
  if (answer.heard != control::Heard::answer) return tell(Severity::warning, answer.error);
  if (answer.error_id == ErrorId::bad_request)
    return tell(Severity::warning, "wardomd refuses the report: " + answer.error +
                                       "; are wardom-health and wardomd of the same release?");
  if (answer.exit_code != 0)
    return tell(Severity::warning,
                answer.error_id == ErrorId::unknown_request
                    ? "wardomd is of an older release, and takes no reports; upgrade and restart it"
                    : "wardomd refuses the report: " + answer.error);
  actions_.erase(actions_.begin(), actions_.begin() + static_cast<std::ptrdiff_t>(actions_sent));
  auto guidance = health::guidance_from(answer.result);
  if (!guidance) return tell(Severity::warning, guidance.error().message);
  tell(Severity::info, "wardomd takes the reports");
  guide_(std::move(guidance).value());
}

void DaemonLink::tell(core::Severity severity, const std::string& text) {
  if (std::exchange(told_, text) != text) log_(severity, text);
}

}  // namespace wardom::collector
