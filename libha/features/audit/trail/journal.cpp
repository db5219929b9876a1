#include "libha/features/audit/trail/journal.hpp"

#include <sys/uio.h>
#include <systemd/sd-journal.h>

#include <vector>

namespace wardom::audit {

void send_to_journal(const Entry& entry, const std::string& host) {
  const auto clean = cleaned(entry);
  const std::string result(to_text(clean.result));
  auto message = clean.user + " " + clean.action;
  if (!clean.subject.empty()) message += " " + clean.subject;
  if (!clean.detail.empty()) message += " (" + clean.detail + ")";
  message += ": " + result;
  if (!clean.error.empty()) message += ": " + clean.error;
  if (clean.count > 1) message += " [" + std::to_string(clean.count) + " times]";
  const bool fine = clean.result == Outcome::ok || clean.result == Outcome::requested;
  std::vector<std::string> fields{"MESSAGE=" + message,
                                  fine ? "PRIORITY=5" : "PRIORITY=4",
                                  "SYSLOG_FACILITY=10",  // authpriv
                                  "SYSLOG_IDENTIFIER=wardom-audit",
                                  "WARDOM_HOST=" + host,
                                  "WARDOM_KIND=" + std::string(to_text(clean.kind)),
                                  "WARDOM_USER=" + clean.user,
                                  "WARDOM_ROLE=" + clean.role,
                                  "WARDOM_ACTION=" + clean.action,
                                  "WARDOM_SUBJECT=" + clean.subject,
                                  "WARDOM_DETAIL=" + clean.detail,
                                  "WARDOM_RESULT=" + result,
                                  "WARDOM_ERROR=" + clean.error,
                                  "WARDOM_COUNT=" + std::to_string(clean.count)};
  if (clean.uid) fields.push_back("WARDOM_UID=" + std::to_string(*clean.uid));
  std::vector<iovec> parts;
  parts.reserve(fields.size());
  for (auto& field : fields) parts.push_back({field.data(), field.size()});
  (sd_journal_sendv)(parts.data(), static_cast<int>(parts.size()));  // not the macro with CODE_FILE
}

}  // namespace wardom::audit
