// What the daemon knows, as the replies about the domain, its hosts and its guests.
// Reads the loop's state; changes nothing.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/api/commands.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

std::optional<api::Power> power_word(core::Power power);
std::vector<std::vector<std::string>> split_groups(const Names& names, const core::Member& member);
std::optional<unsigned> spare_hosts(const StatusContext& sight);
std::optional<api::Disarmed> disarmed_object(const core::Member& member);
// One word for people, with what the guest's host reports of it.
api::GuestState guest_state(const Sight& sight, const core::GuestView& view);
// `state`: its guest_state().
std::optional<api::GuestCondition> guest_condition(const Sight& sight, const core::GuestView& view,
                                                   api::GuestState state);
// For whoever acts on it: as libvirt says for own guests, as the tables say for others'.
api::GuestState state_known_here(const Sight& sight, const core::GuestView& view);

api::Status status(const StatusContext& sight);
std::vector<api::Host> host_list(const Sight& sight);
Result<api::HostDetails> host_show(const StatusContext& sight, const api::AboutHost& request);
Result<std::vector<api::ListedGuest>> guest_list(const Sight& sight);
Result<api::GuestDetails> guest_show(const StatusContext& sight, const api::AboutGuest& request);
// Without its owner, its state and its problems.
api::GuestDetails recorded_details(const Sight& sight, const GuestEntry& entry);
api::GuestHere guest_here(const Sight& sight, const api::AboutGuest& request);
api::HostHere host_here(const Sight& sight);

}  // namespace wardom::daemon
