// The audit trail for a terminal and for a spreadsheet. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/api/audit.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl {

std::string audit_table(const std::vector<api::CheckedEntry>& entries, const Paint& paint);
std::string audit_csv(const std::vector<api::CheckedEntry>& entries);
std::string audit_verdict(const api::AuditVerdict& result, const Paint& paint);

}  // namespace wardom::ctl
