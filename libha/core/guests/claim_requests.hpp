// Open requests for this host to claim a guest: to protect it, or to start it for Pacemaker or an
// operator. Asks the decider for the assignment, and replies once the outcome is stored or the time
// is over.
#pragma once

#include <map>
#include <set>
#include <string>

#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

struct ClaimRequest {
  Ticket ticket;  // none: this host has asked by itself, and nobody gets a reply
  GuestEntry entry;
  Instant deadline;
  Instant ask_again;
  bool start{false};             // the guest is to run here, under `entry.manager`
  bool accepts_old_copy{false};  // as in GuestCommand
  std::string followed_xml{};    // as in StartGuest
};

class ClaimRequests {
 public:
  ClaimRequests(const Board& board, const OwnTable& table, const LocalGuests& guests)
      : board_(board), table_(table), guests_(guests) {}

  // These three replace an open request for the same guest without a reply.
  void add_protect(Ticket ticket, const GuestEntry& entry, Turn& turn);
  void add_start(const StartGuest& start, Instant now);
  // By the guest's newest record. If the start fails, the guest is wanted as `record` says.
  void add_operator_start(Ticket ticket, const GuestEntry& record, Instant deadline, Instant now,
                          bool accepts_old_copy = false);

  // Ends the guest's request, if there is one.
  void fail(GuestId guest, int exit_code, const std::string& why, Turn& turn);
  // The same, only for a start.
  void fail_start(GuestId guest, const std::string& why, Turn& turn);
  // Replies to the requests that the stored table fulfils.
  void reply_to_fulfilled(Turn& turn);
  // Fails overdue requests and repeats the others to the decider. `starting`: the guests whose
  // claim is in progress.
  void tick(const std::set<GuestId>& starting, Turn& turn);
  void on_lease_ended(Turn& turn);

  const ClaimRequest* find(GuestId guest) const;
  bool contains(GuestId guest) const { return requests_.contains(guest); }
  const std::map<GuestId, ClaimRequest>& all() const { return requests_; }
  Instant next_deadline(const std::set<GuestId>& starting) const;

 private:
  bool needs_assignment(GuestId guest, const ClaimRequest& request,
                        const std::set<GuestId>& starting) const;
  void ask_decider(GuestId guest, ClaimRequest& request, Turn& turn);
  std::string why_not_started(GuestId guest) const;
  static void reply(const ClaimRequest& request, bool done, int exit_code, std::string text,
                    Turn& turn);

  const Board& board_;
  const OwnTable& table_;
  const LocalGuests& guests_;
  std::map<GuestId, ClaimRequest> requests_;
};

}  // namespace wardom::core
