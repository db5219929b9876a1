// From what this host tells people to the reports that go out (libha/features/reports/delivery),
// and what operators ask about them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/request_parts.hpp"
#include "libha/control/control_server.hpp"
#include "libha/features/reports/delivery/reporter.hpp"

namespace wardom::daemon {

class ReportDesk {
 public:
  ReportDesk(const Config& config, const HostConfig& self, const std::filesystem::path& folder,
             report::Hands hands)
      : config_(config),
        self_(self),
        wall_(hands.wall),
        reporter_(config.reports, folder, std::move(hands)) {}

  // One without an event stays in the log.
  void on_note(const core::Note& note, WallTime at, const Names& names);
  // The handlers of commands (commands.cpp).
  void list(const Call<api::ListReports>& call) const;
  void test(const Call<api::TestReports>& call);
  // Of sinks that take nothing, or ignore what they take.
  void add_problems(std::vector<core::Problem>& list) const;
  report::Reporter& reporter() { return reporter_; }

 private:
  report::Report new_report(core::Event event, core::Severity severity, WallTime at) const;

  const Config& config_;
  const HostConfig& self_;
  std::function<WallTime()> wall_;
  report::Reporter reporter_;
};

}  // namespace wardom::daemon
