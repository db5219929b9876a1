// What the hosts' libvirts have of guests, protected or not.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::api {

struct FindRequest {
  std::string guest{};  // its name or UUID; empty: all that are not protected
};
BOOST_DESCRIBE_STRUCT(FindRequest, (), (guest))
inline void json_keys(mapping::Keys<FindRequest>& keys) { keys.omit_default(); }

struct NamedGuest {
  GuestId uuid{};
  std::string name{};
};
BOOST_DESCRIBE_STRUCT(NamedGuest, (), (uuid, name))

struct GuestInLibvirt : NamedGuest {
  bool runs{false};
};
BOOST_DESCRIBE_STRUCT(GuestInLibvirt, (NamedGuest), (runs))
// On the host that answers.
struct FindGuests : Command<FindRequest, std::vector<GuestInLibvirt>> {
  static constexpr std::string_view kName = "guest-find";
};

struct CopyOfGuest {
  bool absent{false};
  bool runs{false};
  bool saved{false};
  std::string digest{};
  std::vector<std::string> written{};  // disks
};
BOOST_DESCRIBE_STRUCT(CopyOfGuest, (), (absent, runs, saved, digest, written))
inline void json_keys(mapping::Keys<CopyOfGuest>& keys) { keys.may_lack(); }
struct ShowCopy : Command<AboutGuest, CopyOfGuest> {
  static constexpr std::string_view kName = "guest-copy";
};

struct GuestOnHost {
  std::string name{};
  std::string host{};
};
BOOST_DESCRIBE_STRUCT(GuestOnHost, (), (name, host))

struct UnprotectedGuests {
  std::vector<NamedGuest> guests{};
  std::vector<std::string> silent_hosts{};
  std::vector<GuestOnHost> running{};
  std::vector<std::string> silent{};  // the same hosts, each with the reason

  // nullopt: that host does not say.
  [[nodiscard]] std::optional<std::vector<std::string>> running_on(std::string_view host) const {
    if (std::ranges::contains(silent_hosts, host)) return std::nullopt;
    if (silent_hosts.size() < silent.size()) return std::nullopt;  // ed687a8 lacks that key
    std::vector<std::string> names;
    for (const auto& guest : running)
      if (guest.host == host) names.push_back(guest.name);
    return names;
  }
};
BOOST_DESCRIBE_STRUCT(UnprotectedGuests, (), (guests, silent_hosts, running, silent))
inline void json_keys(mapping::Keys<UnprotectedGuests>& keys) {
  keys.may_lack(&UnprotectedGuests::silent_hosts);
}
struct ListUnprotected : Command<NoArguments, UnprotectedGuests> {
  static constexpr std::string_view kName = "guest-list-unprotected";
};

using GuestSearchCommands = std::tuple<FindGuests, ShowCopy, ListUnprotected>;

}  // namespace wardom::api
