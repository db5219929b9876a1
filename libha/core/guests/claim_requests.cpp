#include "libha/core/guests/claim_requests.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"

namespace wardom::core {

void ClaimRequests::add_protect(Ticket ticket, const GuestEntry& entry, Turn& turn) {
  auto& request = requests_[entry.guest];
  request = {ticket, entry, turn.now.at + kProtectTimeout, {}};
  ask_decider(entry.guest, request, turn);
}

void ClaimRequests::add_start(const StartGuest& start, Instant now) {
  auto& request = requests_[start.entry.guest];
  request = {start.request, start.entry, now + start.patience, now, true};
  request.entry.manager = Manager::pacemaker;
  request.followed_xml = start.followed_xml;
}

void ClaimRequests::add_operator_start(Ticket ticket, const GuestEntry& record, Instant deadline,
                                       Instant now, bool accepts_old_copy) {
  GuestEntry entry;
  entry.guest = record.guest;
  entry.name = record.name;
  entry.priority = record.priority;
  entry.wanted = record.wanted;
  entry.manager = Manager::wardom;
  requests_[record.guest] = {ticket, std::move(entry), deadline, now, true, accepts_old_copy};
}

void ClaimRequests::fail(GuestId guest, int exit_code, const std::string& why, Turn& turn) {
  const auto found = requests_.find(guest);
  if (found == requests_.end()) return;
  reply(found->second, false, exit_code, why, turn);
  requests_.erase(found);
}

void ClaimRequests::fail_start(GuestId guest, const std::string& why, Turn& turn) {
  const auto found = requests_.find(guest);
  if (found == requests_.end() || !found->second.start) return;
  reject_request(found->second.ticket, 1, why, turn);
  requests_.erase(found);
}

void ClaimRequests::reply_to_fulfilled(Turn& turn) {
  if (!table_.settled()) return;
  for (auto at = requests_.begin(); at != requests_.end();) {
    const auto* own = table_.find_held(at->first);
    const auto* seen = guests_.find(at->first);
    bool done = own != nullptr;
    if (at->second.start)
      done = done && !own->parting && own->manager == at->second.entry.manager &&
             own->wanted == Wanted::running && runs(seen) && seen->running != Running::crashed;
    if (done) reply(at->second, true, 0, "", turn);
    at = done ? requests_.erase(at) : std::next(at);
  }
}

void ClaimRequests::tick(const std::set<GuestId>& starting, Turn& turn) {
  for (auto at = requests_.begin(); at != requests_.end();) {
    auto& [guest, request] = *at;
    if (turn.now.at < request.deadline) {
      if (needs_assignment(guest, request, starting) && turn.now.at >= request.ask_again)
        ask_decider(guest, request, turn);
      ++at;
      continue;
    }
    reply(request, false, 1,
          request.start ? why_not_started(guest)
                        : "the decider gave no assignment within " +
                              std::to_string(whole_ms(kProtectTimeout) / 1000) +
                              " s; is corosync's ring complete? see `wardomctl status`",
          turn);
    at = requests_.erase(at);
  }
}

void ClaimRequests::on_lease_ended(Turn& turn) {
  for (const auto& [guest, request] : requests_) reject_for_ended_lease(request.ticket, turn);
  requests_.clear();
}

const ClaimRequest* ClaimRequests::find(GuestId guest) const {
  const auto found = requests_.find(guest);
  return found == requests_.end() ? nullptr : &found->second;
}

Instant ClaimRequests::next_deadline(const std::set<GuestId>& starting) const {
  auto next = Instant::never();
  for (const auto& [guest, request] : requests_) {
    next = std::min(next, request.deadline);
    if (needs_assignment(guest, request, starting)) next = std::min(next, request.ask_again);
  }
  return next;
}

bool ClaimRequests::needs_assignment(GuestId guest, const ClaimRequest& request,
                                     const std::set<GuestId>& starting) const {
  return !starting.contains(guest) && !(request.start && table_.find_held(guest) != nullptr);
}

void ClaimRequests::ask_decider(GuestId guest, ClaimRequest& request, Turn& turn) {
  request.ask_again = turn.now.at + kAssignRequestInterval;
  turn.orders.asks.push_back({table_.self(), table_.me().incarnation, table_.me().epoch, guest,
                              request.entry.priority, request.start, kNoHost});
}

std::string ClaimRequests::why_not_started(GuestId guest) const {
  if (!table_.loaded()) return "the state volume is not read yet; see `wardomctl status`";
  if (const auto* own = table_.find(guest); own != nullptr && own->parting)
    return own->name + " is still being ended here";
  if (!guests_.connected()) return "libvirt does not answer on this host";
  if (const auto* facts = find_guest_facts(board_, guest))
    for (const auto& claim : facts->claims)
      if (claim.host != table_.self() && is_active(claim.entry->phase)) {
        const bool dead = holder_is_dead(board_, claim);
        if (!dead && claim.entry->wanted == Wanted::stopped)
          return claim.entry->name + " is off and " + host_text(claim.host) +
                 "'s, which has not given it up: start it there first";
        return claim.entry->name + (dead ? " was " : " is ") + host_text(claim.host) +
               (dead ? "'s, which is dead; what it wrote may still land"
                     : "'s, of which nothing proves that it does not run the guest");
      }
  return "the decider gave no assignment in time; see `wardomctl status`";
}

void ClaimRequests::reply(const ClaimRequest& request, bool done, int exit_code, std::string text,
                          Turn& turn) {
  if (request.ticket == Ticket{}) return;
  turn.orders.replies.push_back({request.ticket, done, exit_code, std::move(text)});
}

}  // namespace wardom::core
