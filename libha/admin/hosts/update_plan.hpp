// Which hosts `host update` takes, in which order, and whether the domain can do without each.
// Nothing here changes a host.
#pragma once

#include <string>

#include "libha/admin/hosts/update.hpp"

namespace wardom::host_admin {

// Fills `record`, from an earlier run's if this one goes on with it.
Outcome<void> plan_update(LocalDomain& domain, const UpdateOptions& options, UpdateRecord& record);
Outcome<void> check_can_leave(LocalDomain& domain, const UpdateJob& job, const HostConfig& host);
Outcome<void> check_no_unprotected_guest(const UpdateJob& job, const HostConfig& host);
// What a dry run prints.
std::string plan_text(const UpdateRecord& record);
// Empty: every host of the domain runs, or none is rebooted.
Outcome<std::string> risk_of_reboots(const UpdateJob& job);

}  // namespace wardom::host_admin
