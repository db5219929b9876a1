// Notifications to the receivers in wardom.toml.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "agents/wardomd/feature.hpp"
#include "libha/features/reports/report_desk.hpp"

namespace wardom::daemon {

class ReportsFeature final : public Feature {
 public:
  using Feature::Feature;

  // Begins to deliver what is on disk, so only once no other wardomd can be running.
  ReportDesk& load() {
    report::Hands hands;
    hands.self = context_.self.id;
    hands.say = [this](const wire::RingMessage& message) {
      boost::asio::post(context_.io, [this, message] { context_.loop->say(message); });
    };
    hands.log = [this](core::Severity severity, const std::string& text) {
      context_.journal.write(severity, text);
    };
    hands.wall = [] { return read_clocks().wall; };
    return desk_.emplace(context_.config, context_.self, context_.options.reports,
                         std::move(hands));
  }

  void subscribe(runtime::LoopEvents& events) override {
    listen(events.note, [this](const core::Note& note, WallTime at) {
      desk_->on_note(note, at, Names(context_.config, context_.member()));
    });
    listen(events.report_asked, [this](const auto& ask) { desk_->reporter().on_ask(ask); });
    listen(events.report_answered, [this](const auto& one) { desk_->reporter().on_answer(one); });
  }
  void open(CommandHandlers& handlers) override { handlers.add(*desk_); }
  void add_to(StatusContext& status) override {
    for (const auto& sink : desk_->reporter().views())
      status.reports_waiting[sink.sink] = sink.waiting;
    desk_->add_problems(status.problems);
  }
  void flush(std::chrono::milliseconds timeout) override { desk_->reporter().flush(timeout); }

 private:
  std::optional<ReportDesk> desk_;
};

}  // namespace wardom::daemon
