// Carries unrecorded definitions (core/model/unrecorded.hpp) between the hosts of a domain, and
// keeps them in files until their records have caught up. On the loop's thread.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <filesystem>
#include <map>

#include "libha/api/guest_commands.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/core_requests.hpp"

namespace wardom::daemon {

class DefinitionExchange {
 public:
  // Tells the core of those that `folder` holds.
  DefinitionExchange(CoreRequests& core, Relay& relay, std::filesystem::path folder);

  void every_second(const core::Member& member, Instant now);
  // Another host's announcement.
  void take(const Call<api::AnnounceDefinition>& call);

 private:
  struct Kept {
    core::UnrecordedDefinition told;
    Instant heard_at;  // or sent
  };
  void drop_recorded(const core::Member& member);
  // false: it is known already, or there is no room.
  bool keep(const core::UnrecordedDefinition& told);
  void store(const core::UnrecordedDefinition& told);

  CoreRequests& core_;
  Relay& relay_;
  const std::filesystem::path folder_;
  Instant now_;
  std::map<GuestId, Kept> kept_;
  boost::asio::thread_pool writer_{1};
};

}  // namespace wardom::daemon
