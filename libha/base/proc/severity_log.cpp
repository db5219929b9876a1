#include "libha/base/proc/severity_log.hpp"

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>

#include "libha/core/model/severity_text.hpp"

namespace wardom::proc {
namespace {

int syslog_level(core::Severity severity) {
  switch (severity) {
    case core::Severity::debug:
      return 7;
    case core::Severity::info:
      return 6;
    case core::Severity::notice:
      return 5;
    case core::Severity::warning:
      return 4;
    case core::Severity::error:
      return 3;
  }
  return 3;
}

std::string time_of_day() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  const std::time_t seconds = ms / 1000;
  std::tm split{};
  ::localtime_r(&seconds, &split);
  char text[32];
  const auto size = std::strftime(text, sizeof text, "%H:%M:%S", &split);
  char full[48];
  std::snprintf(full, sizeof full, "%.*s.%03d", static_cast<int>(size), text,
                static_cast<int>(ms % 1000));
  return full;
}

}  // namespace

// systemd names the journal's socket in JOURNAL_STREAM when stderr goes there (systemd.exec(5)).
SeverityLog::SeverityLog()
    : to_journal_(std::getenv("JOURNAL_STREAM") != nullptr), lines_(STDERR_FILENO) {}

void SeverityLog::write(core::Severity severity, const std::string& text) {
  lines_.write(to_journal_ ? "<" + std::to_string(syslog_level(severity)) + ">" + text
                           : time_of_day() + " " + to_text(severity) + " " + text);
}

}  // namespace wardom::proc
