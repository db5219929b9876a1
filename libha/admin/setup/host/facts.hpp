// What setup reads of the host that this runs on. Nothing here changes anything.
#pragma once

#include <string>

#include "libha/admin/setup/messages.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

Result<HostFacts> host_facts(const FactsQuery& query);
// The device that this wardom.toml names is there. It is not opened: that would arm it.
Result<void> check_watchdog(const std::string& config_text);

// The IP address of this host that a link of corosync.conf stands for; empty: none.
std::string own_address(const std::string& link, bool prefers_ipv4);
bool has_chosen_encryption();

}  // namespace wardom::setup
