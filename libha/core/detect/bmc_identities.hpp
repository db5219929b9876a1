// Whether the BMC address of each host reaches that host's own BMC: the system GUID that the BMC
// reports, held against the DMI UUID in the host's slot (docs/internals/decisions/0037). Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "libha/core/base/ids.hpp"

namespace wardom::core {

struct BmcIdentity {
  enum class State : std::uint8_t {
    unread,    // the BMC has not reported yet, or the slot was not read; it is used
    verified,  // by the DMI UUID, or by `guid` in wardom.toml
    unknown,   // the identifiers tell nothing; it is used
    mismatch,  // it is another machine's, and is disabled
  };
  State state{State::unread};
  HostId owner;  // another host whose DMI UUID it reports; kNoHost: none

  bool disabled() const { return state == State::mismatch; }
  // Two addresses that report one host's UUID may both reach that host's BMC.
  bool may_switch() const { return !disabled() && owner == kNoHost; }
  friend bool operator==(const BmcIdentity&, const BmcIdentity&) = default;
};

class BmcIdentities {
 public:
  // `guid` of the host's bmc table. It takes the place of the DMI UUID.
  void set_configured(HostId host, const Bits128& guid);
  // Zero: the machine has none. true: that is news.
  bool set_dmi(HostId host, const Bits128& uuid);
  // In a new session, in the BMC's byte order. Zero: it has none. true: that is news.
  bool set_reported(HostId host, const Bits128& guid);

  BmcIdentity of(HostId host) const;
  // As set last; zero: none.
  Bits128 reported(HostId host) const;

  // For a mismatch or an unknown identity.
  struct Finding {
    std::string what;
    std::string remedy;
  };
  // device: the BMC's protocol and address; may be empty.
  Finding describe(HostId host, const std::function<std::string(HostId)>& name,
                   const std::string& device = {}) const;

 private:
  struct Guid {
    explicit Guid(const Bits128& given);
    Bits128 bits;
    Bits128 canonical;
    bool placeholder;
  };
  struct Machine {
    std::optional<Guid> configured;
    std::optional<Guid> dmi;
    std::optional<Guid> reported;
    bool superseded{false};  // another address has changed to this GUID since it was reported
    BmcIdentity identity;
  };

  void compare_all();
  BmcIdentity compare(HostId host, const Machine& machine) const;
  HostId only_host_with(const Guid& uuid) const;
  HostId other_bmc_with(const Guid& guid, HostId but) const;
  std::string why_unknown(HostId host, const std::function<std::string(HostId)>& name) const;

  std::map<HostId, Machine> machines_;
};

}  // namespace wardom::core
