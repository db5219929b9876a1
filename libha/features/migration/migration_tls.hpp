// Whether this host may send a guest's memory in clear, and wardomd's part in `wardomctl migration
// tls-setup` (decision 0050). On the loop's thread, except for encrypts().
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "libha/api/migration_tls.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/migration/tls_views.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::tls {
class SetupHost;
struct HostState;
}  // namespace wardom::tls

namespace wardom::daemon {

class MigrationTls {
 public:
  struct Hands {
    // Runs jobs one by one on another thread, and what each returns on the loop's.
    std::function<void(std::function<std::function<void()>()>)> work;
    std::function<void(const std::string&)> log;
    std::function<Relay&()> relay;
  };

  MigrationTls(const Config& config, const HostConfig& self, const std::string& state_directory,
               Hands hands);

  // For libvirt::MigrationOptions. While it is not known whether encryption is required, a call
  // waits for some seconds, and then says yes. It may outlive this object.
  [[nodiscard]] std::function<bool()> encrypts() const;
  [[nodiscard]] const TlsState& state() const { return state_; }

  void on_report(const wire::HostReport& report);
  void after_turn(const core::Member& member, const HostReports& reports, Instant now);

  // Passes a step of a setup to the request's "host".
  void forward(const Sight& sight, const Call<api::ForwardTlsStep>& call);
  // The hosts of the domain, with their addresses and why they cannot be asked.
  void list_hosts(const Sight& sight, const Call<api::ListTlsHosts>& call);
  void step(const Sight& sight, const Call<api::RunTlsStep>& call);

 private:
  class Gate;
  void adopt(wire::TlsEpoch epoch);
  void take(const tls::HostState& found);
  void refresh();
  bool has_heard_peers(const core::Member& member, const HostReports& reports, Instant now);
  void publish();

  Hands hands_;
  std::shared_ptr<tls::SetupHost> host_;  // only for jobs of `work`
  std::shared_ptr<Gate> gate_;
  TlsState state_;
  bool set_up_{false};
  bool refreshing_{false};
  std::optional<Instant> next_refresh_;
  std::optional<Instant> first_report_;
  bool synchronized_{false};  // it has had the reports of its peers since it started
  unsigned steps_waiting_{0};
};

}  // namespace wardom::daemon
