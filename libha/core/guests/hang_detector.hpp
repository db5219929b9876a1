// Tells from probes which of this host's guests hang. A wrong answer costs a guest its memory, so
// every doubt counts as life. A guest hangs only if all of this holds:
//
//  * it has answered once since this daemon began to watch it, so its rule is known to work;
//  * for `hang_after`, without a gap, each probe has found it silent, with no disk request
//    completed and no packet sent;
//  * it has run here for `hang_grace`;
//  * no other guest of the domain fell silent at about the same time, which would point to a
//    common cause, such as storage or a network.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/core/model/inputs.hpp"

namespace wardom::core {

class HangDetector {
 public:
  enum class State : std::uint8_t {
    well,  // or not known
    never_answered,
    silent_with_others,
    hung,
  };

  HangDetector(OwnTable& table, const FailurePolicy& policy) : table_(table), policy_(policy) {}

  // true: the probe shows that the guest lives.
  bool on_probed(const GuestProbed& probed, Now now);
  // The guest's silence counts from its next probe.
  void excuse(GuestId guest);
  // Forgets guests that are no longer watched, and records the silences in the own table.
  void tick(Instant now);

  State state_of(GuestId guest) const;
  std::vector<GuestId> silent_guests() const;

 private:
  struct Watched {
    Generation generation;
    UpWhen sign;
    Instant since;
    Instant probed{};
    std::uint64_t activity{0};
    bool has_answered{false};
    std::optional<Now> silent_since{};

    Duration silent_for() const {
      return silent_since ? probed - silent_since->at : Duration::zero();
    }
  };

  bool is_stale(const Watched& watched, Instant now) const;
  bool is_published(const Watched& watched) const;
  bool has_company(GuestId guest, WallTime since) const;

  OwnTable& table_;
  const FailurePolicy policy_;
  std::map<GuestId, Watched> watched_;
};

}  // namespace wardom::core
