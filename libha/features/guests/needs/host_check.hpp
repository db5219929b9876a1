// Whether this host meets the needs of guests that others hold. Both calls block for a few
// Site::timeout at most, so they are not for the daemon's loop.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/core/model/records.hpp"
#include "libha/features/guests/needs/site.hpp"

namespace wardom::needs {

// As fit_missing(). What cannot be found out is not missing, but for storage that does not answer.
std::vector<std::string> missing_needs(const Site& site, const std::vector<GuestEntry>& guests);
// For HostTable::missing: sorted, and at most kMaxMissing. Single disks give way first, and of
// equals the later one.
std::vector<std::string> fit_missing(std::vector<std::string> missing);

// Whether missing_needs() reads the XML of that entry.
bool reads_xml(const GuestEntry& guest);

// Why the guest must not start on this host now; nullopt: it may. libvirt fails by itself on most
// of what is missing. This looks for what it would take in silence: TPM state and NVRAM, which it
// makes anew, local files in the place of shared ones, and another device at the same address.
std::optional<std::string> start_refusal(const Site& site, const GuestEntry& guest, HostId self);
// The same for `virsh start` of a guest that this host holds: by the state and the mounts that its
// definition was seen to have. libvirt is not asked, since it waits for the answer.
std::optional<std::string> lacking_state(const Site& site, const GuestEntry& guest);
// The same for a guest that arrives live from another domain, whose needs nobody has probed here.
std::optional<std::string> arrival_refusal(const Site& site, const GuestEntry& guest);

}  // namespace wardom::needs
