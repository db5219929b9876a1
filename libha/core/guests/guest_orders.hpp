// The orders that several parts of Target give: calls of libvirt, and replies to requests.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include "libha/core/model/turn.hpp"

namespace wardom::core {

// How long a protect or unprotect request may take before its caller is told that it failed.
inline constexpr Duration kProtectTimeout = std::chrono::seconds{8};
// A request for an assignment is repeated at this interval: the first may have found no decider.
inline constexpr Duration kAssignRequestInterval = std::chrono::seconds{1};
// A call of libvirt that has failed is retried after this pause.
inline constexpr Duration kActRetryPause = std::chrono::seconds{2};
// The power button is pressed again at this interval: a guest that still boots ignores it.
inline constexpr Duration kPowerButtonInterval = std::chrono::seconds{10};
// A start that takes longer keeps no other guest waiting.
inline constexpr Duration kLongestUsualStart = std::chrono::seconds{30};

// Orders a call of libvirt. The result is valid until the next such order.
inline GuestAct& order_act(Act act, GuestId guest, const std::string& name, Turn& turn) {
  auto& order = turn.orders.acts.emplace_back();
  order.ticket = turn.ticket();
  order.act = act;
  order.guest = guest;
  order.name = name;
  return order;
}

inline GuestAct& order_act(Act act, const GuestEntry& entry, Turn& turn) {
  auto& order = order_act(act, entry.guest, entry.name, turn);
  order.generation = entry.generation;
  return order;
}

// Without a definition an incoming guest is transient, and libvirt deletes its TPM state when the
// migration fails. Defining it also makes libvirt find its pool volumes. The XML is libvirt's own.
inline bool is_defined_first(const std::string& xml) {
  return xml.contains("<tpm") || xml.contains(" pool=");
}

inline constexpr const char* kRanAgain =
    "it ran again at the source after the switch to post-copy, with old memory; check the file "
    "systems on its disks";

// It writes to disks that its destination has written since, so this waits for no record.
inline void kill_resumed_source(HostId self, const GuestSeen& seen, Turn& turn) {
  order_act(Act::kill, seen.guest, seen.name, turn);
  turn.note({Severity::error, "target", self, seen.guest, RecoveryId{}, Step::none,
             seen.name + " is killed: " + kRanAgain, WallTime{}, Event::guest_failed});
}

inline void reject_request(Ticket request, int exit_code, std::string why, Turn& turn) {
  turn.orders.replies.push_back({request, false, exit_code, std::move(why)});
}

// A request that this host has made by itself has no ticket, and gets no reply.
inline void reject_for_ended_lease(Ticket request, Turn& turn) {
  if (request == Ticket{}) return;
  reject_request(request, 1, "this host's lease has ended; see `wardomctl status`", turn);
}

}  // namespace wardom::core
