// The audit trail for a terminal and for a spreadsheet. Pure.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

std::string audit_table(const boost::json::array& entries, const Paint& paint);
std::string audit_csv(const boost::json::array& entries);
// Of the request "audit-verify".
std::string audit_verdict(const boost::json::value& result, const Paint& paint);

}  // namespace wardom::ctl
