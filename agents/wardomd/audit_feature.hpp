// The audit trail.
#pragma once

#include <memory>

#include "agents/wardomd/feature.hpp"
#include "libha/features/audit/audit_desk.hpp"

namespace wardom::daemon {

class AuditFeature final : public Feature {
 public:
  using Feature::Feature;

  // Empty until open().
  [[nodiscard]] const CommandWatch& watch() const { return watch_; }

  void subscribe(runtime::LoopEvents& events) override {
    listen(events.note, [this](const core::Note& note, WallTime /*at*/) {
      if (desk_) desk_->on_note(note);
    });
  }
  void open(CommandHandlers& handlers) override {
    desk_ = std::make_unique<AuditDesk>(
        context_.io, context_.config, context_.self, *context_.loop, *context_.relay,
        AuditDesk::Places{context_.history_dir() / "audit", context_.run_dir(),
                          context_.options.config_file});
    watch_ = desk_->watch();
    handlers.add(*desk_, watch_);
  }
  void every_second() override { desk_->every_second(); }
  void add_to(StatusContext& status) override {
    desk_->add_problems(context_.self.id, status.problems);
  }
  void flush(std::chrono::milliseconds timeout) override { desk_->flush(timeout); }

 private:
  std::unique_ptr<AuditDesk> desk_;
  CommandWatch watch_;
};

}  // namespace wardom::daemon
