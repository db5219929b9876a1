// For how long one store has not answered this host. It has one probe under way at most. A probe
// may be slow or unwelcome where guests are served well, so the wait also ends whenever the kernel
// shows that the store has answered anybody on this host. Never blocks. One thread.
#pragma once

#include <algorithm>
#include <functional>
#include <future>
#include <optional>
#include <vector>

#include "libha/adapters/host/probes/tcp_connections.hpp"
#include "libha/features/guests/probes/store_probe.hpp"

namespace wardom::daemon {

class StoreMonitor {
 public:
  // As tcp_connections(). It is called only where needed.
  using Connections = std::function<const std::optional<std::vector<TcpConnection>>&()>;

  // Call it several times a second. `urgent`: probes every second.
  void poll(const needs::Site& site, bool urgent, const Connections& connections, Instant now);

  // It has answered an earlier daemon's probes, so it is not one that takes none.
  void recall_answer() { answered_ = Instant{}; }
  [[nodiscard]] bool has_answered() const { return answered_.has_value(); }
  // The next poll() begins a probe, unless one has begun since then.
  void probe_after(Instant then) { wanted_after_ = std::max(wanted_after_, then); }
  // A probe that began since then was answered, or the store cannot be probed.
  [[nodiscard]] bool answered_since(Instant then) const {
    return answered_ >= then || cannot_be_probed();
  }

  // Zero: it answers, or that is not known.
  [[nodiscard]] Duration waited(Instant now) const;
  [[nodiscard]] bool answers(Instant now) const { return is_current(StoreProbed::answers, now); }
  [[nodiscard]] bool fails(Instant now) const { return is_current(StoreProbed::fails, now); }
  [[nodiscard]] bool cannot_be_probed() const { return last_ == StoreProbed::unknown; }
  [[nodiscard]] bool is_probing() const { return probe_.valid(); }
  // A closed connection may still deliver a write to it.
  [[nodiscard]] bool has_unsent_writes(const Connections& connections) const;

  GuestStore store;

 private:
  void take(StoreProbed result);
  // The last probe had this result, and the next is not overdue.
  [[nodiscard]] bool is_current(StoreProbed result, Instant now) const;
  [[nodiscard]] bool leads_here(const TcpConnection& connection) const;
  // When the store last served a request of this host's; long ago if that is not known.
  Instant last_served(const needs::Site& site, const Connections& connections, Instant now);

  std::future<StoreProbed> probe_;
  std::optional<Instant> probed_at_;
  std::optional<StoreProbed> last_;
  std::optional<Instant> silent_since_;
  Instant wanted_after_;
  std::optional<Instant> answered_;  // when the last probe began that was
  std::uint64_t completed_{0};       // requests of a block device
};

}  // namespace wardom::daemon
