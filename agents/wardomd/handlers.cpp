#include "agents/wardomd/handlers.hpp"

#include <utility>

#include "libha/features/domains/site/keeper_source.hpp"
#include "libha/features/guests/copy_search.hpp"

namespace wardom::daemon {
namespace {

// For a change that is begun outside a turn of the loop.
runtime::Loop& woken(const Context& context) {
  boost::asio::post(context.io, context.turn);
  return *context.loop;
}

KeyWishes key_commands(const Context& context) {
  return {
      [&context](const auto& drawn, const auto& by) {
        return woken(context).keys().begin(drawn, by, read_clocks());
      },
      [&context](const auto& by) { return woken(context).keys().give_up(by, read_clocks().at); }};
}

}  // namespace

Handlers::Handlers(const Context& context, GuestsFeature& guests,
                   const std::function<control::Handler(Socket)>& serve)
    : link(context.config, *context.loop),
      relay(link, serve(Socket::relay)),
      router(context.sight, relay),
      second_copies(context.sight, relay),
      requests(context.sight, *context.hypervisor, guests.needs().inspections(),
               guests.conflict_check(), context.arrives<core::Input>(), key_commands(context),
               [&context](wire::DeviceAsk ask) {
                 return woken(context).devices().begin(std::move(ask), read_clocks().at);
               }),
      definitions(requests.to_core, relay, context.state_dir() / "unrecorded"),
      owners(context.io, context.config, context.self.domain,
             site::through_keeper(context.options.keeper_socket), [] { return read_clocks().at; }),
      history(context.io),
      volume_service(context.io),
      applier(context.sight, context.io, serve(Socket::control)),
      live(context.config, context.self, context.status, read_clocks,
           site::through_keeper(context.options.keeper_socket)),
      what_if(context.io, context.sight),
      audit(context.io, context.config, context.self, *context.loop, relay,
            {context.history_dir() / "audit", context.run_dir(), context.options.config_file}) {
  relay.tick();
  requests.hook.update_disks_by([&guests] { return guests.update_disk_list(); });
  requests.to_core.search_copies_by([this](const Newcomer& guest, CopiesChecked then) {
    search_copies(requests.to_core.sight(), relay, guest, std::move(then));
  });
  if (context.config.domains.size() > 1)
    requests.to_core.search_owners_by(
        [this](GuestId guest, OwnerFound then) { owners.find(guest, std::move(then)); });
}

}  // namespace wardom::daemon
