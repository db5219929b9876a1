// The command "whatif": where the guests of some hosts would go if those died now, and why not
// elsewhere. The loop's thread only copies the scene; another places the guests and renders them.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/groups.hpp"
#include "libha/features/request_parts.hpp"
#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// A user's reply shares so many rejected hosts among its guests, but gives each at least a few.
inline constexpr std::size_t kRejectionsForUsers = 10'000;
inline constexpr std::size_t kLeastRejectionsOfGuest = 8;

struct WhatIfScene {
  std::vector<std::string> failed{};
  bool armed{true};
  core::RecoveryScene recovery{};
  std::vector<std::string> placed_by_pacemaker{};
  core::GuestGroups groups{};
};

Result<WhatIfScene> what_if_scene(const Sight& sight, const std::vector<std::string>& hosts);
// On any thread. Unless `in_full`, a guest's `more_rejected` counts the hosts that are left out.
api::WhatIf what_if(const WhatIfScene& scene, const Names& names, bool in_full);
// Both at once, and in full.
Result<api::WhatIf> what_if(const Sight& sight, const std::vector<std::string>& hosts);

class WhatIfDesk {
 public:
  WhatIfDesk(boost::asio::io_context& loop, SightSource sight)
      : loop_(loop), sight_(std::move(sight)) {}

  void ask(const Call<api::AskWhatIf>& call);

 private:
  boost::asio::io_context& loop_;
  SightSource sight_;
  std::optional<boost::asio::thread_pool> worker_;  // from the first request on
};

}  // namespace wardom::daemon
