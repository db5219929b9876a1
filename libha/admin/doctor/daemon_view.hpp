// Reads wardomd's answers to `status` and `host-here`. Pure.
#pragma once

#include "libha/admin/doctor/facts.hpp"
#include "libha/api/status.hpp"

namespace wardom::doctor {

DaemonView daemon_view(const api::Status& status, const api::HostHere& here);

}  // namespace wardom::doctor
