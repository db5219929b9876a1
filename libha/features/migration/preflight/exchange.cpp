#include "libha/features/migration/preflight/exchange.hpp"

#include <map>
#include <mutex>

#include "libha/adapters/libvirt/quiet_signals.hpp"
#include "libha/adapters/libvirt/session.hpp"
#include "libha/base/proc/within.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::preflight {
namespace {

// More than the callers have threads, so that only those which hang can reach it.
constexpr long kMaxConversations = 12;
constexpr std::chrono::seconds kHungConnectionTimeout{30};

// Each conversation holds a copy while it lasts. nullptr: there are too many.
std::shared_ptr<int> seat_at(const std::string& uri) {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<int>> seats;
  const std::lock_guard lock(mutex);
  auto& seat = seats[uri];
  if (!seat) seat = std::make_shared<int>();
  return seat.use_count() > kMaxConversations ? nullptr : seat;
}

}  // namespace

std::optional<libvirt::Fault> converse(const std::string& uri, std::chrono::milliseconds timeout,
                                       std::function<void(virConnectPtr)> talk) {
  using Outcome = std::optional<libvirt::Fault>;
  libvirt::Fault silence{VIR_ERR_OPERATION_TIMEOUT, VIR_FROM_NONE,
                         "no answer within " + to_text(Duration{timeout})};
  auto seat = seat_at(uri);
  if (!seat) return silence;
  const libvirt::QuietSignals quiet;
  libvirt::start_event_loop();
  auto work = [uri, seat = std::move(seat), talk = std::move(talk)]() mutable -> Outcome {
    const auto held = std::move(seat);
    const libvirt::Connect conn(virConnectOpen(uri.c_str()));
    if (!conn) return libvirt::last_fault();
    libvirt::set_keep_alive(conn.get(), kHungConnectionTimeout);
    talk(conn.get());
    if (virConnectIsAlive(conn.get()) == 0)
      return libvirt::Fault{VIR_ERR_RPC, VIR_FROM_RPC, "the connection broke"};
    return std::nullopt;
  };
  return proc::within(timeout, std::move(work)).value_or(silence);
}

}  // namespace wardom::preflight
