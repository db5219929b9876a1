#include "libha/core/guests/late_writes.hpp"

#include <algorithm>

#include "libha/core/model/needs.hpp"

namespace wardom::core {
namespace {

constexpr Duration kAwaitedStoreInterval = std::chrono::seconds{1};
// In a longer time, an offer could be withdrawn and made again.
constexpr Duration kOfferUnreadAtMost = std::chrono::seconds{1};
// For a store that cannot even be looked up. One that is silent is known to be within 30 s.
constexpr Duration kStoreProbeTimeout = std::chrono::seconds{45};

// The table of any other host keeps its last offers, for as long as that host stays away.
bool updates_its_table(const MemberEvidence& member, Instant now, const Timing& timing) {
  return member.heard(now, timing) ? member.beats.newest && member.beats.newest->volume_ok
                                   : member.daemon_progresses(now, timing);
}

}  // namespace

StoreOffer LateWrites::store_offer(HostId host, GuestId guest, Instant now) const {
  if (host == evidence_.self() ||
      !need::reaches_stores(table_.board().table(host).record.offers, guest))
    return StoreOffer::none;
  const auto* member = evidence_.find(host);
  const bool current = member != nullptr && table_.board().table(host).known() &&
                       updates_its_table(*member, now, evidence_.timing());
  return current ? StoreOffer::current : StoreOffer::stale;
}

bool LateWrites::possible(GuestId guest, Instant now) const {
  const auto* seen = guests_.find(guest);
  const auto killed = kill_list_.killed_at(guest);
  return (seen != nullptr && seen->running == Running::io_error) ||
         guests_.store_wait(guest) != nullptr ||
         (killed && now - *killed < counted_by_clock(table_.me().late_writes));
}

const DiskWait* LateWrites::awaited_store(GuestId guest, Instant now) const {
  const auto* wait = guests_.store_wait(guest);
  if (wait == nullptr || wait->writes == DiskWait::Writes::failed) return nullptr;
  const bool answers_another = std::ranges::any_of(table_.board().members(), [&](HostId host) {
    return store_offer(host, guest, now) == StoreOffer::current;
  });
  return wait->writes == DiskWait::Writes::sent && answers_another ? nullptr : wait;
}

bool LateWrites::has_certain_offer(GuestId guest, Instant now) const {
  return std::ranges::any_of(table_.board().members(), [&](HostId host) {
    return store_offer(host, guest, now) == StoreOffer::current &&
           !table_.board().table(host).in_doubt();
  });
}

bool LateWrites::stores_answered(GuestId guest, Instant ended) const {
  const auto& answered = guests_.disks().answered;
  return !probes_stores_ || (answered.contains(guest) && answered.at(guest) == ended);
}

bool LateWrites::awaits_stores(GuestId guest, WriteDrain& drain, bool& writes_late,
                               Instant now) const {
  const auto count_from = [&](Instant gone) {
    writes_late = true;
    drain = {.ended = drain.ended, .gone = gone, .probed = true};
  };
  if (!drain.probed && !stores_answered(guest, drain.ended)) {
    drain.next = drain.ended + kStoreProbeTimeout;
    if (guests_.store_wait(guest) == nullptr && now < drain.next) return true;
    count_from(now);
  }
  drain.probed = true;
  if (awaited_store(guest, now) != nullptr) {
    count_from(now + kAwaitedStoreInterval);  // the store may answer at any time before that
    drain.store_silent = true;
    return true;
  }
  const auto* wait = guests_.store_wait(guest);
  const bool by_offer = wait != nullptr && wait->writes == DiskWait::Writes::sent;
  // This host may have missed the withdrawal of an offer, or the moment when the store returned.
  const bool unobserved = (by_offer || drain.store_silent) && unobserved_ > drain.gone;
  const bool left_unread =
      drain.offers_in_doubt && (!by_offer || now - *drain.offers_in_doubt > kOfferUnreadAtMost);
  if (unobserved || left_unread) count_from(now);
  drain.store_silent = by_offer;
  if (!by_offer || has_certain_offer(guest, now)) {
    drain.offers_in_doubt.reset();
    return false;
  }
  // Every write of a table is announced before it is read, so this alone does not restart the wait.
  if (!drain.offers_in_doubt) drain.offers_in_doubt = now;
  drain.next = now + inquiry_interval(evidence_.timing());
  return true;
}

void LateWrites::add_pending_write(const GuestEntry& own, std::vector<Problem>& list,
                                   Instant now) const {
  if (const auto* wait = awaited_store(own.guest, now))
    list.push_back({wait->writes == DiskWait::Writes::queued ? "guest-write-pending/queued"_problem
                                                             : "guest-write-pending"_problem,
                    about_guest(own.name),
                    {{"store", wait->store}}});
}

// Storage that stalled for the volume may have stalled for the guest's disks too, whose connections
// outlive the guest and may resume later. Only a later heartbeat shows that there was no stall when
// the guest ended. Stalls after that heartbeat extend the wait but do not restart it, since they
// may never cease.
bool LateWrites::drained(WriteDrain& drain, bool writes_late, Instant now) const {
  if (!evidence_.written_after(drain.gone) || evidence_.storage_stalls(now)) {
    drain.next = now + inquiry_interval(evidence_.timing());
    return false;
  }
  if (!drain.until) {
    const auto late = late_wait(table_.me().late_writes);
    auto until = writes_late ? drain.gone + late : drain.gone;
    if (const auto stalled = evidence_.storage_stalled(now))
      until = std::max(until, *stalled + late);
    drain.until = until - evidence_.stalled_for();
  }
  drain.next = *drain.until + evidence_.stalled_for();
  return now >= drain.next;
}

Instant LateWrites::restart_time(GuestId guest, Instant earliest) const {
  const auto late = counted_by_clock(table_.me().late_writes);
  if (const auto killed = kill_list_.killed_at(guest))
    earliest = std::max(earliest, *killed + late);
  if (storage_failed_) earliest = std::max(earliest, *storage_failed_ + late);
  return earliest;
}

bool LateWrites::quiet_long_enough(GuestId guest, Instant now) const {
  const auto since = std::max(guests_.last_activity(guest), storage_failed_.value_or(Instant{}));
  return now >= since + late_wait(table_.me().late_writes);
}

}  // namespace wardom::core
