// An operator's requests about a host or the whole domain. The core carries them to the host
// concerned, or to the decider.
#pragma once

#include <optional>

#include "libha/control/control_server.hpp"
#include "libha/features/core_requests.hpp"

namespace wardom::daemon {

class HostRequests {
 public:
  explicit HostRequests(CoreRequests& core) : core_(core) {}

  void confirm_dead(const Call<api::ConfirmDead>& call);
  void hold_in_outage(const Call<api::HoldInOutage>& call);
  void trust_bmc(const Call<api::TrustBmc>& call);
  void clear_health(const Call<api::ClearHealth>& call);
  void fence(const Call<api::FenceHost>& call);
  // `unprotected`: nullopt if they are not known.
  void power(const std::optional<api::UnprotectedGuests>& unprotected,
             const Call<api::SwitchPower>& call);
  void shut_down_domain(const Call<api::ShutDownDomain>& call);
  void maintain(const Call<api::ChangeMaintenance>& call);
  void arm(const Call<api::Arm>& call);
  void disarm(const Call<api::Disarm>& call);

 private:
  template <class Command>
  void submit(const Call<Command>& call, core::Wish wish, api::Milliseconds time = {},
              HostId host = {});
  // About the request's host.
  template <class Command>
  void submit_about_host(const Call<Command>& call, core::Wish wish, api::Milliseconds time = {});

  CoreRequests& core_;
};

}  // namespace wardom::daemon
