// Commands about hosts and the whole domain: its key, quorum device and state volume.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "agents/wardomd/feature.hpp"
#include "libha/features/hosts/host_requests.hpp"
#include "libha/features/hosts/key_requests.hpp"
#include "libha/features/hosts/operation_board.hpp"
#include "libha/features/hosts/power_down.hpp"
#include "libha/features/hosts/quorum_requests.hpp"
#include "libha/features/hosts/reboot_watch.hpp"
#include "libha/features/hosts/update_watch.hpp"
#include "libha/features/hosts/volume_client.hpp"

namespace wardom::daemon {

class HostsFeature final : public Feature {
 public:
  // `host_stops`: see PowerDown.
  HostsFeature(const Context& context, std::function<void()> host_stops)
      : Feature(context), host_stops_(std::move(host_stops)) {}

  void subscribe(runtime::LoopEvents& events) override {
    listen(events.device_round, [this](const auto& ended) { quorum_.on_device_round(ended); });
  }
  void open(CommandHandlers& handlers) override {
    power_down_.emplace(context_.io, context_.to_core, *context_.hypervisor,
                        PowerDown::Outputs{context_.teller(), host_stops_});
    update_.emplace(context_.sight, *context_.relay, context_.state_dir() / api::kUpdateNewsFile,
                    context_.teller());
    handlers.add(hosts_, keys_, quorum_, volume_, *power_down_, *update_,
                 operations_.emplace(context_.sight, *context_.relay));
  }
  void every_second() override {
    power_down_->every_second();
    update_->every_second();
    reboots_.every_second();
    operations_->every_second();
  }
  void add_to(StatusContext& status) override {
    update_->add_problems(status.problems);
    reboots_.add_problems(status.problems);
    status.operations = operations_->operations();
  }

 private:
  // For a change that is begun outside a turn of the loop.
  runtime::Loop& woken() {
    boost::asio::post(context_.io, context_.turn);
    return *context_.loop;
  }
  KeyWishes key_commands() {
    return {[this](const auto& drawn, const auto& by) {
              return woken().keys().begin(drawn, by, read_clocks());
            },
            [this](const auto& by) { return woken().keys().give_up(by, read_clocks().at); }};
  }

  std::function<void()> host_stops_;
  HostRequests hosts_{context_.to_core};
  KeyRequests keys_{context_.sight, key_commands()};
  QuorumRequests quorum_{context_.to_core, [this](wire::DeviceAsk ask) {
                           return woken().devices().begin(std::move(ask), read_clocks().at);
                         }};
  VolumeClient volume_{context_.io};
  RebootWatch reboots_{context_.sight, context_.teller()};
  // From open() on.
  std::optional<PowerDown> power_down_;
  std::optional<UpdateWatch> update_;
  std::optional<OperationBoard> operations_;
};

}  // namespace wardom::daemon
