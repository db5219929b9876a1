// What is known of the agents of fence-agents beyond their metadata, by their file names.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace wardom {

// They cut storage or a network, only wait or ask, or cannot read the power back.
inline bool agent_reads_no_power(std::string_view agent) {
  constexpr auto kAgents = std::to_array<std::string_view>(
      {"fence_ack_manual", "fence_aws_vpc_net", "fence_compute", "fence_crosslink",
       "fence_evacuate", "fence_ifmib", "fence_kdump", "fence_legacy", "fence_mpath", "fence_ovh",
       "fence_rcd_serial", "fence_sbd", "fence_scsi", "fence_wardom", "fence_watchdog"});
  return agent.starts_with("fence_heuristics_") || std::ranges::contains(kAgents, agent);
}

// They may say "off" of a machine that is suspended, saved or shutting down, and can run on.
inline bool agent_reads_suspended_as_off(std::string_view agent) {
  constexpr auto kPrefixes = std::to_array<std::string_view>(
      {"fence_aliyun", "fence_amt",     "fence_aws",       "fence_azure",    "fence_ecloud",
       "fence_gce",    "fence_ibm_",    "fence_ibmz",      "fence_kubevirt", "fence_ldom",
       "fence_lpar",   "fence_nutanix", "fence_openstack", "fence_pve",      "fence_rhevm",
       "fence_skalar", "fence_vbox",    "fence_virsh",     "fence_virt",     "fence_vmware",
       "fence_xenapi", "fence_xvm",     "fence_zvm"});
  return std::ranges::any_of(kPrefixes, [&](auto prefix) { return agent.starts_with(prefix); });
}

}  // namespace wardom
