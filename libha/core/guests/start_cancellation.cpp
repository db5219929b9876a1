#include "libha/core/guests/start_cancellation.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/guests/post_copy_arrival.hpp"

namespace wardom::core {

StartCancellation::StartCancellation(GuestId guest, std::string reason, Instant now,
                                     Instant abort_at, bool is_gone)
    : guest_(guest), reason_(std::move(reason)), since_(now), kill_at_(now), abort_at_(abort_at) {
  if (is_gone) drain_ = WriteDrain{now};
}

bool StartCancellation::advance(const Parts& parts, Turn& turn) {
  const auto now = turn.now.at;
  const auto* seen = parts.guests.find(guest_);
  parts.progress.on_guest(seen);
  if (drain_ && runs(seen)) {  // a start has overtaken the kill
    drain_.reset();
    kill_at_ = now;
  }
  if (drain_ && parts.progress.may_have_run() &&
      parts.late_writes.awaits_stores(guest_, *drain_, writes_late_, now))
    return false;
  // An abort that is still in progress could hit the guest's next start on this host.
  if (drain_) return !aborting_ && parts.late_writes.drained(*drain_, writes_late_, now);
  writes_late_ = writes_late_ || parts.late_writes.possible(guest_, now);
  const auto* own = parts.table.find(guest_);
  if (own == nullptr) return false;
  // For its source, which must not resume its own QEMU after this one has run.
  if (own->phase == GuestPhase::claimed_incoming && !own->up && PostCopyArrival::has_switched(seen))
    parts.table.change(guest_)->up = true;
  if (!aborting_ && now >= abort_at_) {
    aborting_ = order_act(Act::abort_start, *own, turn).ticket;
    writes_late_ = true;  // libvirt cannot report the state of its disks
  }
  if (!parts.guests.connected() || killing_ || now < kill_at_) return false;
  killing_ = order_act(Act::kill, *own, turn).ticket;
  const char* what = own->phase == GuestPhase::claimed_incoming
                         ? " does not arrive here, and its QEMU on this host is ended: "
                         : " is given up here, after a kill: ";
  turn.note({Severity::warning, "target", parts.table.self(), guest_, own->recovery, Step::none,
             own->name + what + reason_});
  return false;
}

void StartCancellation::on_done(const ActDone& done, const Parts& parts, Turn& turn) {
  const auto now = turn.now.at;
  if (killing_ == done.ticket) {
    killing_.reset();
    kill_at_ = now + kActRetryPause;
  } else if (aborting_ == done.ticket) {
    aborting_.reset();
    abort_at_ = now + kActRetryPause;
    if (!done.ok || done.stopped != Stopped::none)
      parts.progress.assume_run();
    else if (!drain_)  // else libvirt has killed what there was
      parts.progress.on_failed();
    if (done.ok)
      parts.writer.report_delay(
          guest_, Step::aborted,
          "was stopped without libvirt: no QEMU of it is left, and none can be spawned; "
          "waiting for writes in flight",
          turn);
    else if (!drain_)
      parts.writer.report_delay(guest_, Step::stuck, "cannot be called off yet: " + done.error,
                                turn);
  } else {
    return;
  }
  if (!done.ok || done.running != Running::no) return;
  parts.guests.mark_off(guest_);
  if (!drain_) drain_ = WriteDrain{now};
}

void StartCancellation::on_libvirt_disconnected(Instant now) {
  killing_.reset();
  kill_at_ = now + kActRetryPause;
}

Instant StartCancellation::next_deadline(bool libvirt_connected) const {
  if (drain_) return aborting_ ? Instant::never() : drain_->next;
  return std::min(aborting_ ? Instant::never() : abort_at_,
                  libvirt_connected && !killing_ ? kill_at_ : Instant::never());
}

}  // namespace wardom::core
