// The end of one start that is called off. libvirt may be at a start that this daemon or a killed
// one has ordered: a kill that it answers afterwards settles both. Then the writes of the QEMU that
// may have existed are waited out (decisions 0032 and 0035).
#pragma once

#include <optional>
#include <string>

#include "libha/core/guests/claim_writer.hpp"
#include "libha/core/guests/late_writes.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/start_progress.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class StartCancellation {
 public:
  struct Parts {
    OwnTable& table;
    LocalGuests& guests;
    const LateWrites& late_writes;
    ClaimWriter& writer;
    StartProgress& progress;
  };

  // From `abort_at` on it is ended without libvirt. `is_gone`: libvirt has said that no QEMU is
  // left.
  StartCancellation(GuestId guest, std::string reason, Instant now, Instant abort_at, bool is_gone);

  // true: nothing of the guest is left here, and it can be refused.
  bool advance(const Parts& parts, Turn& turn);
  // For any answer of libvirt about the guest.
  void on_done(const ActDone& done, const Parts& parts, Turn& turn);
  // A kill in progress may have been lost with the connection.
  void on_libvirt_disconnected(Instant now);

  [[nodiscard]] const std::string& reason() const { return reason_; }
  [[nodiscard]] Instant since() const { return since_; }
  [[nodiscard]] bool drains() const { return drain_.has_value(); }
  // When its QEMU was gone. Only if it drains().
  [[nodiscard]] Instant ended() const { return drain_->ended; }
  [[nodiscard]] Instant next_deadline(bool libvirt_connected) const;

 private:
  GuestId guest_;
  std::string reason_;
  Instant since_;
  std::optional<Ticket> killing_;
  Instant kill_at_;
  std::optional<Ticket> aborting_;
  Instant abort_at_;
  bool writes_late_{false};
  std::optional<WriteDrain> drain_;  // once its QEMU is gone
};

}  // namespace wardom::core
