// Reads the cells of all domains, look by look, and as few of them as it can (decision 0064).
// One thread; it blocks for as long as its source does.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/features/domains/site/cell_source.hpp"
#include "libha/features/domains/site/host_trace.hpp"
#include "libha/features/domains/site/locks.hpp"

namespace wardom::site {

// In each look, the calm domains that were read longest ago are read whole, up to so many hosts.
inline constexpr std::size_t kHostsPerLook = 256;
// A domain in which something has changed is read whole in so many looks: tables follow decisions.
inline constexpr unsigned kLooksAfterChange = 3;

struct TracedHost {
  const HostConfig* config{nullptr};
  HostTrace trace{};
};

struct TracedDomain {
  [[nodiscard]] LockSeen lock() const;
  // nullptr: none was read.
  [[nodiscard]] const Decision* newest_decision() const;

  const DomainConfig* config{nullptr};
  std::vector<TracedHost> hosts{};  // by id, as the bits of a MemberSet
  Instant read_whole{};
  unsigned looks_due{1};
  // Hosts that wardom.toml names no more, and whose tables still count. Only read_records().
  std::map<HostId, HostTrace> removed{};
};

class Reader {
 public:
  using Clock = std::function<Instant()>;
  Reader(const Config& config, Clock clock);

  // All slots, each decider's cells, and the whole of the domains that are due.
  Result<void> look(CellSource& source);
  // Only the slots that are not yet known to move or to stand.
  Result<void> check(CellSource& source);
  // Every decision and table, and no slot.
  Result<void> read_records(CellSource& source);
  // The next look is not in step with the last one, and reads everything.
  void interrupt();

  [[nodiscard]] const std::vector<TracedDomain>& domains() const { return domains_; }
  [[nodiscard]] const Geometry& geometry() const { return geometry_; }
  // Grows when a picture of the site may have changed.
  [[nodiscard]] std::uint64_t revision() const { return revision_; }
  [[nodiscard]] Instant oldest_reading() const;

 private:
  struct Place {
    TracedDomain* domain;
    TracedHost* host;
  };
  using Places = std::vector<Place>;
  Places places_where(const std::function<bool(const Place&)>& wanted);
  void follow_geometry(const CellSource& source);
  void choose_due();
  Result<void> read_deciders(CellSource& source);
  Result<void> read_removed(CellSource& source, TracedDomain& domain);
  Result<void> read_due(CellSource& source);
  Result<void> read(CellSource& source, Region region, std::span<const Place> places);
  bool take(HostTrace& trace, const wire::CellView& view, HostTrace::Reading reading);

  Clock clock_;
  Geometry geometry_;
  std::vector<TracedDomain> domains_;
  wire::TablePacker packer_;
  std::uint64_t revision_{0};
};

}  // namespace wardom::site
