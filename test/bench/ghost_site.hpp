// Hosts that exist only on the state volume: what they would write there, for a large site to look
// at. The first domains each have a fault; the others are well.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/wire/block.hpp"
#include "libha/wire/table.hpp"

namespace wardom::ghosts {

// Of the domain that has this number among the ghosts' domains. It strikes the second host.
enum class Fault : std::uint8_t {
  none,
  dead_host,  // its guests run on the third host
  silent_host,
  disarmed,
  daemon_down,  // and the third host is in maintenance
  no_decider,
  damaged_table,
  ill_host,  // and nobody hears the third host on the management network
  given_up,  // its first guest, which has a name with markup; its second one has no place
  all_silent,
};

// Domains d1, d2… with hosts n1, n2…
Config numbered_hosts(unsigned domains, unsigned hosts_each);

class GhostSite {
 public:
  using Write = std::function<void(const wire::Head& head, const wire::Bytes& payload)>;

  // The domains from `first` on are ghosts, of at least three hosts each. Writes all their cells.
  GhostSite(const Config& config, Geometry geometry, DomainId first, std::size_t guests,
            Write write);
  // One heartbeat of every host that lives.
  void beat();

 private:
  struct Ghost {
    const HostConfig* config;
    Slot slot;
    bool beats;
  };
  void add_domain(const DomainConfig& domain, const std::vector<const HostConfig*>& hosts,
                  Fault fault, std::vector<HostTable> tables);
  void write_slot(const Ghost& ghost);
  void write(const HostConfig& host, const Cell& cell, const wire::Bytes& payload);

  Geometry geometry_;
  Write write_;
  std::vector<Ghost> ghosts_;
  std::map<Cell, Sequence> sequences_;
  wire::TablePacker packer_;
};

}  // namespace wardom::ghosts
