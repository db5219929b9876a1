// After a migration's switch: whether the guest runs at its target and answers its `--up-when`
// probe there, and how long it has stood still. The source asks, again and again; the target keeps
// no state. Nothing here acts on the guest. On the loop's thread.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "libha/api/migrations.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/migration/log/guest_pause.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

struct Verification {
  bool failed{false};
  std::optional<bool> answered{};  // the probe; none: there is none, or nobody could try it
  std::optional<history::GuestPause> pause{};
  std::string why{};  // it has failed, or the probe was not tried
};

class MigrationVerifier {
 public:
  // Tries a guest's probe once, on this host.
  using Probe = std::function<void(GuestId, const UpWhen&, std::function<void(bool answers)>)>;

  MigrationVerifier(SightSource sight, Relay& relay, Probe probe)
      : sight_(std::move(sight)), relay_(relay), probe_(std::move(probe)) {}

  void before_turn(std::span<const runtime::Arrival> arrivals, core::Now now) {
    pauses_.before_turn(arrivals, now);
  }
  // At the source. `paused_at`: libvirt's word, if there is one. `then` is called from tick().
  void verify(GuestId guest, HostId to, std::optional<WallTime> paused_at,
              std::function<void(const Verification&)> then);
  void tick();

  // At the target.
  void probe(const Call<api::ProbeMigratedGuest>& call);

 private:
  struct Pending {
    GuestId guest;
    HostId to;
    std::optional<WallTime> paused_at;
    std::string probe;  // as people write it; empty: none
    bool was_up{false};
    Instant deadline;
    std::function<void(const Verification&)> then;
    std::optional<Instant> ask_at{Instant{}};  // none: an answer is awaited
    bool ended{false};
    Verification outcome{};
  };

  void ask(Pending& pending);
  void take(Pending& pending, const boost::json::value& reply, Instant asked);

  SightSource sight_;
  Relay& relay_;
  Probe probe_;
  history::PauseWatch pauses_;
  std::list<Pending> pending_;  // none leaves while its answer is awaited
};

}  // namespace wardom::daemon
