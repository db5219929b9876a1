// Commands about hosts and the whole domain: its key, quorum device and state volume.
#pragma once

#include <utility>

#include "agents/wardomd/feature.hpp"
#include "libha/features/hosts/host_requests.hpp"
#include "libha/features/hosts/key_requests.hpp"
#include "libha/features/hosts/quorum_requests.hpp"
#include "libha/features/hosts/volume_client.hpp"

namespace wardom::daemon {

class HostsFeature final : public Feature {
 public:
  using Feature::Feature;

  void subscribe(runtime::LoopEvents& events) override {
    listen(events.device_round, [this](const auto& ended) { quorum_.on_device_round(ended); });
  }
  void open(CommandHandlers& handlers) override { handlers.add(hosts_, keys_, quorum_, volume_); }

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

  HostRequests hosts_{context_.to_core};
  KeyRequests keys_{context_.sight, key_commands()};
  QuorumRequests quorum_{context_.to_core, [this](wire::DeviceAsk ask) {
                           return woken().devices().begin(std::move(ask), read_clocks().at);
                         }};
  VolumeClient volume_{context_.io};
};

}  // namespace wardom::daemon
