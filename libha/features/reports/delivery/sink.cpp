#include "libha/features/reports/delivery/sink.hpp"

#include <algorithm>

#include "libha/base/proc/child.hpp"
#include "libha/features/reports/delivery/http_sinks.hpp"
#include "libha/features/reports/delivery/mail_sink.hpp"

namespace wardom::report {
namespace {

// The shell gets the headline as $1 and the event as $2, and the letter on standard input.
class CommandSink final : public Sink {
 public:
  explicit CommandSink(const ReportSink& configured) : configured_(configured) {}

  Delivery deliver(const Report& report, std::chrono::milliseconds) override {
    constexpr int kTimedOut = 124;  // timeout(1), which also ends what the command has started
    constexpr std::chrono::seconds kForTimeout{2};
    const auto timeout = std::chrono::ceil<std::chrono::seconds>(configured_.timeout);
    const auto ran = proc::run_child(
        {"timeout", "--kill-after=1", std::to_string(timeout.count()), "/bin/sh", "-c",
         configured_.command, "wardom-report", headline(report), report.event},
        timeout + kForTimeout, letter(report));
    if (ran.code == 0) return {Outcome::delivered, ""};
    // As a mail client does whose packets are dropped.
    if (!ran.code || *ran.code == kTimedOut)
      return {Outcome::unreachable, "the command did not end in time" + first_line(ran.said)};
    return {Outcome::unreachable,
            "the command ended with exit code " + std::to_string(*ran.code) + first_line(ran.said)};
  }

 private:
  ReportSink configured_;
};

}  // namespace

std::string first_line(const std::string& text) {
  constexpr std::size_t kMost = 200;
  const auto line = text.substr(0, std::min(text.find('\n'), kMost));
  return line.empty() ? "" : ": " + line;
}

std::size_t quote_in(std::string_view text) {
  auto first = std::string_view::npos;
  for (const std::string_view lead : {"HTTP status ", "the command did not end in time",
                                      "the command ended with exit code "})
    for (auto at = text.find(lead); at < first; at = text.find(lead, at + 1))
      if (const auto end = text.find_first_not_of("0123456789", at + lead.size());
          end < first && text.substr(end).starts_with(": "))
        first = end + 2;
  return first;
}

std::unique_ptr<Sink> make_sink(const ReportSink& configured) {
  switch (configured.kind) {
    case ReportSink::Kind::webhook:
      return make_webhook(configured);
    case ReportSink::Kind::masakari:
      return make_masakari(configured);
    case ReportSink::Kind::mail:
      return make_mail_sink(configured);
    case ReportSink::Kind::command:
      break;
  }
  return std::make_unique<CommandSink>(configured);
}

}  // namespace wardom::report
