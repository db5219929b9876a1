// Setup's steps on the services of the host that this runs on. Each looks again at what it depends
// on, since the plan may be minutes old, and does nothing if it has been done.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "libha/admin/setup/messages.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

Result<void> disable_pacemaker();
Result<void> check_pacemaker_is_stopped();
Result<void> start_corosync(bool may_restart);
Result<void> mask_sleep();
Result<void> start_wardom(const StartOrder& order);
Result<void> restart_units(const StartOrder& order);
// Until wardomd calls all hosts alive, sees them on the volume and in its ring, and knows a
// decider. Fails at once while the volume is on hold.
Result<void> await_domain(const VolumeOrder& volume);
// For all hosts.
Result<void> set_up_quorum(bool with_device);
Result<void> make_certificates(bool renews);
// What `wardomctl doctor --json` prints.
Result<boost::json::value> run_doctor();

// The path of this program.
std::string own_program();

}  // namespace wardom::setup
