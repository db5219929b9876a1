// This daemon's side of the keeper's guest list (port/volume.hpp), which says what the keeper kills
// when it self-fences and which starts are open. A guest is listed from before its start, or before
// its claim if it already runs, until nothing of it is this host's any more.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class KillList {
 public:
  KillList(const OwnTable& table, const LocalGuests& guests) : table_(table), guests_(guests) {}

  // Takes over the keeper's list.
  void adopt(const std::vector<ListedGuest>& listed);
  // Asks the keeper to list a start. It counts as listed from here on, whether or not an answer
  // comes.
  Ticket list_start(GuestId guest, Turn& turn);
  // Settles the starts of held guests and unlists what is no longer this host's, except for the
  // guests in `starting`.
  void sync(const std::set<GuestId>& starting, Turn& turn);

  // The keeper kills all listed guests, or may have done so before this daemon knew.
  void on_self_fence(Instant now);
  void on_killed(GuestId guest, Instant now) { killed_[guest] = now; }

  bool start_listed(GuestId guest) const;
  // When the keeper may last have killed the guest.
  std::optional<Instant> killed_at(GuestId guest) const;
  // The guest with its process. Where libvirt names none, that is the listed one, which libvirt
  // named last.
  std::optional<GuestHere> locate(const std::string& name_or_uuid) const;

 private:
  void settle_start(GuestId guest, Turn& turn);

  const OwnTable& table_;
  const LocalGuests& guests_;
  std::map<GuestId, ListedGuest> listed_;  // includes all that the keeper has on its list
  std::map<GuestId, Instant> killed_;
};

}  // namespace wardom::core
