#include "agents/wardomctl/report_command.hpp"

#include <iostream>
#include <memory>
#include <thread>

#include "agents/wardomctl/command.hpp"

namespace wardom::ctl {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kLookInterval{100};
constexpr int kWaitDefaultSeconds = 15;
constexpr int kReportWaitMostSeconds = 3600;

struct ReportOptions {
  const std::string& socket;
  int& exit_code;
  int wait_s{kWaitDefaultSeconds};
  bool as_json{false};
};

TextCell state_of(const api::ReportSink& sink) {
  if (!sink.failing_ms) return {"good", Colour::good};
  return {"failing for " + span_text(sink.failing_ms->count()) + ": " + printable(sink.why),
          Colour::bad};
}

std::string print_reports(const api::ReportSinks& reports, const Paint& paint) {
  TextTable table({"SINK", "ARRIVED", "WAITING", "LOST", "STATE"});
  for (const auto& sink : reports.sinks)
    table.add({{printable(sink.name)},
               {std::to_string(sink.delivered), Colour::none, true},
               {std::to_string(sink.waiting), Colour::none, true},
               {std::to_string(sink.lost), Colour::none, true},
               state_of(sink)});
  return table.empty() ? "nobody is told: wardom.toml has no [[report]]\n" : table.print(paint);
}

// Why a report has not arrived at the sinks that it waits for.
std::string reasons(const api::ReportSinks& reports) {
  std::vector<std::string> reasons;
  for (const auto& sink : reports.sinks)
    if (std::ranges::count(reports.waits_for, sink.name) > 0)
      reasons.push_back(sink.name + ": " + (sink.why.empty() ? "under way" : sink.why));
  return printable(joined(reasons, "; "));
}

int test(const ReportOptions& options) {
  const auto sent = call<api::TestReports>(options.socket, {}, kAskPatience, who());
  if (sent.exit_code != kDone) return fail(sent.exit_code, sent.error);
  const auto until = Clock::now() + std::chrono::seconds(options.wait_s);
  while (true) {
    const auto answer = call<api::ListReports>(options.socket, *sent.reply, kAskPatience);
    if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
    if (answer.reply->waits_for.empty()) {
      if (options.as_json)
        std::cout << answer.result << "\n";
      else
        std::cout << "the test has arrived at " << answer.reply->sinks.size() << " sinks\n";
      return kDone;
    }
    if (Clock::now() >= until)
      return fail(kFailed,
                  "the test has not arrived yet, and is tried again: " + reasons(*answer.reply));
    std::this_thread::sleep_for(kLookInterval);
  }
}

}  // namespace

void add_report_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<ReportOptions>(ReportOptions{socket, exit_code});
  auto* report = app.add_subcommand("report", "Notifications: webhooks, commands, Masakari");
  report->require_subcommand(1);
  auto* all =
      report->add_subcommand("list", "List the receivers in wardom.toml, and what waits for them");
  add_json_flag<api::ReportSinks>(*all, options->as_json);
  all->callback([options] {
    options->exit_code = show(call<api::ListReports>(options->socket, {}, kAskPatience),
                              options->as_json, print_reports);
  });
  auto* test_ = report->add_subcommand("test", "Send a test notification to every receiver");
  add_json_flag<api::ReportSinks>(*test_, options->as_json);
  test_->add_option("--wait", options->wait_s, "Seconds to wait for delivery")
      ->check(CLI::Range(0, kReportWaitMostSeconds))
      ->capture_default_str();
  test_->callback([options] { options->exit_code = test(*options); });
}

}  // namespace wardom::ctl
