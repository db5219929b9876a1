// The hosts that are to be divided, and what each of them stands on: a rack, a switch, a power
// feed, a store. Whatever a host stands on alone takes it along when it fails. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "libha/config/config.hpp"

namespace wardom::split {

inline constexpr std::size_t kMaxHosts = kMaxHostId;
inline constexpr std::size_t kMostOfAKind = 8;  // switches or feeds of one host
std::string too_many_hosts();                   // the message

enum class Kind : std::uint8_t { rack, network_switch, feed, store };
inline constexpr std::array kKinds{Kind::rack, Kind::network_switch, Kind::feed, Kind::store};
const char* to_text(Kind kind);  // "rack", "switch", "feed", "store": also the keys in files

struct Host {
  std::string name;
  // By Kind. Several of a kind: any one of them is enough, so that no single one takes the host
  // along. None: unknown, and it shares none with others.
  std::array<std::vector<std::string>, kKinds.size()> on;
  std::string domain;  // that it is in now; empty: in none
  // For the files of a new cluster (files.hpp), as in wardom.toml; empty: not given.
  std::string mgmt;
  std::string storage;
  std::string bmc;

  const std::vector<std::string>& of(Kind kind) const {
    return on[static_cast<std::size_t>(kind)];
  }
};

struct Site {
  std::vector<Host> hosts;
  bool runs{false};  // read from a cluster's wardom.toml
  std::set<Kind> kinds;               // that the inventory has a column or a value of
  std::vector<std::string> warnings;  // what was ignored or assumed
};

// From an inventory of `name`: a table or TOML, which may be a wardom.toml; by the name's ending,
// else by the content. Error: all that is wrong with it, each as FILE:LINE:COLUMN.
Result<Site> read_site(const std::string& text, const std::string& name);

}  // namespace wardom::split
