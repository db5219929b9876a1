#include "agents/wardomctl/report_command.hpp"

#include <iostream>
#include <memory>
#include <thread>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;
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

std::string shown(const json::value& of, const char* key) { return field_text(of, key, "-"); }

TextCell state_of(const json::value& sink) {
  const auto* failing = find(sink, {"failing_ms"});
  if (failing == nullptr || !failing->is_int64()) return {"good", Colour::good};
  return {"failing for " + span_text(failing->get_int64()) + ": " + shown(sink, "why"),
          Colour::bad};
}

std::string print_reports(const json::value& reports, const Paint& paint) {
  TextTable table({"SINK", "ARRIVED", "WAITING", "LOST", "STATE"});
  for (const auto& sink : field_list(reports, "sinks"))
    table.add({{shown(sink, "name")},
               {shown(sink, "delivered"), Colour::none, true},
               {shown(sink, "waiting"), Colour::none, true},
               {shown(sink, "lost"), Colour::none, true},
               state_of(sink)});
  return table.empty() ? "nobody is told: wardom.toml has no [[report]]\n" : table.print(paint);
}

// Why a report has not arrived at the sinks that it waits for.
std::string reasons(const json::value& reports) {
  std::string reasons;
  for (const auto& name : field_list(reports, "waits_for"))
    for (const auto& sink : field_list(reports, "sinks"))
      if (name.is_string() && shown(sink, "name") == printable(name.get_string())) {
        const auto why = shown(sink, "why");
        reasons += (reasons.empty() ? "" : "; ") + shown(sink, "name") + ": " +
                   (why.empty() ? "under way" : why);
      }
  return reasons;
}

int test(const ReportOptions& options) {
  const auto sent = ask(options.socket, {{"do", "report-test"}, {"by", who()}}, kAskPatience);
  if (sent.exit_code != kDone) return fail(sent.exit_code, sent.error);
  const json::object look{{"do", "report-list"}, {"id", shown(sent.result, "id")}};
  const auto until = Clock::now() + std::chrono::seconds(options.wait_s);
  while (true) {
    const auto answer = ask(options.socket, look, kAskPatience);
    if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
    if (field_list(answer.result, "waits_for").empty()) {
      if (options.as_json)
        std::cout << answer.result << "\n";
      else
        std::cout << "the test has arrived at " << field_list(answer.result, "sinks").size()
                  << " sinks\n";
      return kDone;
    }
    if (Clock::now() >= until)
      return fail(kFailed,
                  "the test has not arrived yet, and is tried again: " + reasons(answer.result));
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
  add_json_flag(*all, options->as_json);
  all->callback([options] {
    options->exit_code =
        show(options->socket, options->as_json, {{"do", "report-list"}}, print_reports);
  });
  auto* test_ = report->add_subcommand("test", "Send a test notification to every receiver");
  add_json_flag(*test_, options->as_json);
  test_->add_option("--wait", options->wait_s, "Seconds to wait for delivery")
      ->check(CLI::Range(0, kReportWaitMostSeconds))
      ->capture_default_str();
  test_->callback([options] { options->exit_code = test(*options); });
}

}  // namespace wardom::ctl
