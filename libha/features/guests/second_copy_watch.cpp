#include "libha/features/guests/second_copy_watch.hpp"

#include <boost/json.hpp>
#include <chrono>

namespace wardom::daemon {
namespace {

constexpr Duration kSecondCopyPoll = std::chrono::seconds{5};

}  // namespace

void SecondCopyWatch::every_second() {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto now = sight.loop.now().at;
  if (now < next_poll_) return;
  next_poll_ = now + kSecondCopyPoll;
  if (!member.reads_volume(now) || !member.lock(now).mine) return unprotected_.clear();
  for (const HostId host : member.evidence().members()) {
    const auto& beat = member.evidence().of(host).beats.newest;
    if (!beat || beat->volume_ok) {
      unprotected_.erase(host);
      continue;
    }
    relay_.ask(host, api::request_of<api::FindGuests>({}), kSecondCopyPoll,
               [this, host](const boost::json::value& reply) {
                 const auto found = read_found(host, reply);
                 unprotected_[host] = found ? found.value() : std::vector<FoundGuest>{};
               });
  }
}

void SecondCopyWatch::add_problems(const core::Member& member,
                                   std::vector<core::Problem>& problems) const {
  for (const auto& [host, guests] : unprotected_)
    for (const auto& copy : guests) {
      const auto view = copy.runs ? member.guest_called(to_uuid(copy.guest)) : std::nullopt;
      if (view && view->owner != kNoHost && view->owner != host && view->arrives_on != host)
        problems.push_back({"guest-second-copy"_problem,
                            core::about_guest(copy.name),
                            {{"runs_on", host}, {"owner", view->owner}}});
    }
}

}  // namespace wardom::daemon
