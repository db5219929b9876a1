#include "libha/core/guests/idle_guests.hpp"

namespace wardom::core {

bool IdleGuests::is_idle(const GuestEntry& own) const {
  return table_.holds(own) && !own.parting && !own.hand_over && !starter_.contains(own.guest) &&
         !requests_.contains(own.guest) && !migrator_.contains(own.guest);
}

bool IdleGuests::is_supervised(const GuestEntry& own) const {
  return own.manager == Manager::wardom && own.wanted == Wanted::running && is_idle(own);
}

}  // namespace wardom::core
