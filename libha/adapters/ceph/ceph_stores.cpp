#include "libha/adapters/ceph/ceph_stores.hpp"

#include <sys/eventfd.h>

#include <boost/asio/post.hpp>
#include <utility>

#include "libha/adapters/ceph/helper.hpp"
#include "libha/base/proc/clock.hpp"

namespace wardom::ceph {
namespace {

// A monitor's death delays a command by 15 s.
constexpr std::chrono::seconds kOrderTimeout{28};

Action action_of(core::StoreAction action) {
  if (action == core::StoreAction::fence) return Action::fence;
  return action == core::StoreAction::verify ? Action::verify : Action::lift;
}

}  // namespace

CephStores::CephStores(Config::Ceph ceph, std::function<Bits128()> volume_uuid,
                       port::StoreEvents answered)
    : ceph_(std::move(ceph)),
      volume_uuid_(std::move(volume_uuid)),
      answered_(std::move(answered)),
      closing_(::eventfd(0, EFD_CLOEXEC)) {}

CephStores::~CephStores() {
  ::eventfd_write(closing_.get(), 1);
  worker_.stop();
  worker_.join();
}

// CLOCK_BOOTTIME goes on while this host is suspended.
void CephStores::submit(const core::StoreOrder& order, Duration within) {
  boost::asio::post(worker_, [this, order, volume = volume_uuid_(),
                              not_after = proc::read_clock(CLOCK_BOOTTIME) + within] {
    answered_(carry_out(order, volume, not_after));
  });
}

core::StoreAnswer CephStores::carry_out(const core::StoreOrder& order, const Bits128& volume,
                                        Duration not_after) const {
  using core::StoreState;
  const auto login = login_of(ceph_);
  if (!login) return {order.ticket, StoreState::unknown, login.error().message};
  const bool lifts = order.action == core::StoreAction::lift;
  const auto kind = store_name("");
  for (const auto& store : order.stores) {
    if (!store.store.starts_with(kind))
      return {order.ticket, StoreState::unknown, store.store + " is no Ceph cluster"};
    Request request{.action = action_of(order.action),
                    .login = login.value(),
                    .fsid = store.store.substr(kind.size()),
                    .addresses = store.keys,
                    .volume = to_uuid(volume),
                    .not_after_ns = not_after.count()};
    if (store.holds_volume) request.images = {ceph_.volume};
    const auto reply = ask(std::move(request), kOrderTimeout, closing_.get());
    if (reply.fault != Fault::none) return {order.ticket, StoreState::unknown, reply.error};
    if (reply.barred != lifts) continue;
    if (order.action == core::StoreAction::verify) return {order.ticket, StoreState::open};
    return {order.ticket, StoreState::unknown, "Ceph's blocklist does not show the change"};
  }
  return {order.ticket, lifts ? StoreState::open : StoreState::fenced};
}

}  // namespace wardom::ceph
