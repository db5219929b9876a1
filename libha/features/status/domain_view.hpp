// The result of the request `domain` (docs/internals/console-views.md). On the loop's thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/domain_views.hpp"
#include "libha/features/domains/site/problem.hpp"
#include "libha/features/status/problems.hpp"
#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// The hosts' load is renewed only so often, or no two results would be the same.
inline constexpr Duration kShownLoadInterval = std::chrono::seconds{2};

struct RenderedDomain {
  std::string fields;  // serialized, without the braces, the stamp and the time
  std::vector<site::Problem> problems;
  bool hold{false};
};

class DomainView {
 public:
  RenderedDomain render(const StatusContext& sight);

 private:
  struct KeptGuest {
    core::GuestView view;  // without its definition
    std::string head;      // serialized, up to the value of its state
    bool down{false};      // it is to run, and does not
  };

  void keep_guests(const Sight& sight);
  void keep_loads(const Sight& sight, const std::vector<core::HostView>& hosts);
  std::string guest_list(const Sight& sight);
  [[nodiscard]] std::vector<api::DomainHost> host_list(
      const Sight& sight, const std::vector<core::HostView>& hosts) const;
  [[nodiscard]] site::Problem rated(const Sight& sight, wire::ShownProblem problem) const;

  // What changes only with the state volume's records.
  std::optional<std::uint64_t> board_revision_;
  std::vector<KeptGuest> guests_;  // by name
  std::map<HostId, std::size_t> guest_counts_;
  std::map<HostId, std::size_t> to_run_;  // of these
  std::vector<api::DomainMigration> migrations_;

  std::optional<Instant> loads_read_;
  std::map<HostId, Load> loads_;
};

}  // namespace wardom::daemon
