// The groups that guests' rules name, and where their guests are. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libha/core/placement/placement.hpp"

namespace wardom::core {

using HostLabels = std::map<HostId, std::vector<std::string>>;

class GuestGroups {
 public:
  struct Member {
    GuestId guest;
    std::string name;
    HostId host;           // kNoHost: none has it
    HostId to;             // where it is assigned; kNoHost: nowhere
    std::uint64_t mib{0};  // need_mib()
    bool runs{false};      // it is wanted running
    GuestRules rules{};
  };
  using ByName = std::map<std::string, std::vector<Member>>;

  void add(const GuestEntry& entry, const GuestRules& rules, HostId host, HostId to);
  // As if the guests on these hosts had none.
  void lose(const std::vector<HostId>& hosts);

  // Tells the seeker of the other guests of its groups.
  void introduce(Seeker& seeker, const HostLabels& labels) const;

  const ByName& apart() const { return apart_; }
  const ByName& together() const { return together_; }
  // The guests that avoid hosts, or need labels.
  const std::vector<Member>& restricted() const { return restricted_; }
  bool has_guest_called(const std::string& name) const;

 private:
  std::vector<std::string> names_;  // of all guests
  std::vector<Member> restricted_;
  ByName apart_;
  ByName together_;
};

// Tells the seeker that another guest is on that host, or about to be.
void add_peer(Seeker& seeker, const GuestEntry& other, HostId host, const HostLabels& labels);

}  // namespace wardom::core
