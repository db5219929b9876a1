// Polls the BMCs and outlets of another domain's hosts while that domain is silent and a proof is
// missing (decision 0093). Only the decider does so, with one session for each BMC. It never
// switches anything. One thread, pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// Of the hosts of other domains, as in MemberSettings.
struct OtherDevices {
  std::map<HostId, std::string> bmc_names{};
  std::map<HostId, Bits128> bmc_guids{};
  std::map<HostId, std::vector<OutletSetSettings>> outlets{};
};

class OtherPower {
 public:
  // evidence: of the other domain.
  OtherPower(const OtherDevices& devices, Evidence& evidence);

  // After each read of the slots: notes which devices their writers have watched.
  void on_slots(Instant now);
  // Polls the devices of these hosts, and adds the BMCs that it needs a session with to `sessions`.
  // Returns when the next reading is due.
  Instant poll(const std::vector<HostId>& hosts, std::set<HostId>& sessions, Turn& turn);
  // false: not asked for here.
  bool on_power(const PowerSeen& answer, Instant now);
  bool on_outlets(const OutletAnswer& answer, Instant now);
  // The domain lives: what was read says nothing about its next silence.
  void forget_readings();

  // Each device of that host has answered or failed, so one that contradicts another was heard.
  [[nodiscard]] bool has_asked_all(HostId host) const;

 private:
  struct Device {
    HostId host;
    std::size_t index{0};              // as for MemberEvidence::readings_of
    std::optional<Instant> watched{};  // by its own domain, until then
    std::optional<Ticket> pending{};
    Instant asked{};
    std::optional<Instant> answered{};
  };

  Device* take_answer(Ticket ticket, Instant now);
  [[nodiscard]] Instant due(const Device& device) const;

  Evidence& evidence_;
  std::uint64_t digest_;
  std::vector<Device> devices_;
};

}  // namespace wardom::core
