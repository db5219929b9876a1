// Which guest a name stands for, and which host has it. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "libha/api/guest_search.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

// A guest that the libvirt of a host has, or that is recorded as a host's.
struct FoundGuest {
  GuestId guest;
  std::string name;
  HostId host;
  bool runs{false};
};

Result<api::FindGuests::Reply> find_guests(const Sight& sight, const api::FindRequest& request);
// Reads that host's answer to it. Error: the host cannot say.
Result<std::vector<FoundGuest>> read_found(HostId host, const boost::json::value& line);
// The protected guests with that name or UUID.
std::vector<FoundGuest> recorded_as(const Sight& sight, const std::string& guest);

// Why the name is ambiguous, with the UUIDs; empty: these are all the same guest.
std::string ambiguity(const Sight& sight, const std::string& name,
                      const std::vector<FoundGuest>& found);
// The same among the protected guests and those of this host's libvirt. Empty too if no protected
// guest has that name.
std::string namesakes_here(const Sight& sight, const std::string& name);
// Its name, or its UUID if that is ambiguous here.
std::string unique_name(const Sight& sight, const core::GuestView& view);

// Its owner has booted since it wrote that record, and no verdict on the earlier boot stands yet.
bool holder_has_rebooted(const Sight& sight, const core::GuestView& view);

// To which the guest has gone; nullptr: it is this domain's.
const DomainConfig* other_domain_of(const Sight& sight, const core::GuestView& view);

std::vector<core::GuestView> guests_by_name(const Sight& sight);
// Why nothing is shown or done: none is called so.
Error no_guest(const std::string& name);

}  // namespace wardom::daemon
