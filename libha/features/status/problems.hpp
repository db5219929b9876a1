// The problems and notes of `status`, with hosts' names in them.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// What this host finds by itself.
std::vector<wire::ShownProblem> own_problems(const StatusContext& sight);
// With what the other hosts report: each problem once, and in the same order on every host.
std::vector<wire::ShownProblem> domain_problems(const StatusContext& sight);

// Guests that Wardom is to run and whose state is `lost`, by the host whose boot is over.
class LostGuests {
 public:
  void note(const core::GuestView& view, api::GuestState state);
  // One problem for each host that is no problem any more, with those of its guests that
  // `problems` does not name.
  void add_problems(const Sight& sight, std::vector<wire::ShownProblem>& problems) const;

 private:
  std::map<HostId, std::vector<std::string>> names_;
};

}  // namespace wardom::daemon
