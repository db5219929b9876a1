#include "libha/admin/hosts/guests_in_place.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <utility>

#include "libha/admin/hosts/leave_checks.hpp"

namespace wardom::host_admin {
namespace {

const api::Guest* find_guest(const api::Status& status, const std::string& name) {
  const auto found = std::ranges::find(status.guests, name, &api::Guest::name);
  return found == status.guests.end() ? nullptr : &*found;
}

}  // namespace

std::vector<std::string> waiting_guests(const UpdateJob& job, const api::Status& status,
                                        const std::string& host) {
  std::vector<std::string> names;
  for (const auto& guest : status.guests)
    if (guest.owner == host && guest.wanted == Wanted::running &&
        waits_for_its_host(guest, job.stop_in_place && !job.restart))
      names.push_back(guest.name);
  return names;
}

Outcome<void> empty_but_for_guests_in_place(const UpdateJob& job, HostUpdate& progress,
                                            api::MaintenanceChange change, Duration timeout) {
  BOOST_OUTCOME_TRY(LocalDomain::call<api::ChangeMaintenance>({progress.name, change}));
  BOOST_OUTCOME_TRY(const auto left, await_guests_leaving(progress.name, timeout));
  BOOST_OUTCOME_TRY(const auto foreseen, LocalDomain::call<api::AskWhatIf>({{progress.name}}));
  BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
  progress.in_place.clear();
  for (const auto& guest : left) {
    const auto placed = std::ranges::find(foreseen.guests, guest.name, &api::Placement::name);
    const auto* known = find_guest(status, guest.name);
    const bool waits =
        known != nullptr && waits_for_its_host(*known, job.stop_in_place && !job.restart);
    const auto stays = "guest " + guest.name + " stays on it: " + guest.stays;
    if (!waits && placed != foreseen.guests.end() && placed->to)
      return stop(kFailed, stays + "; --restart lets it restart on " + *placed->to);
    if (!waits && !job.stop_in_place)
      return stop(kFailed, stays + "; --stop-in-place stops it for the reboot");
    progress.in_place.push_back(guest.name);
  }
  return success();
}

bool is_still_off(const api::Status& status, const std::string& guest) {
  const auto* found = find_guest(status, guest);
  return !status.volume_read || (found != nullptr && found->wanted != Wanted::running);
}

void forget_rescued_guests(const api::Status& status, HostUpdate& progress) {
  std::erase_if(progress.stopped, [&](const std::string& name) {
    const auto* guest = find_guest(status, name);
    return guest == nullptr || (guest->wanted == Wanted::running && guest->owner != progress.name);
  });
}

Outcome<std::vector<std::string>> choose_guests_to_stop(HostUpdate& progress) {
  BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
  forget_rescued_guests(status, progress);
  std::vector<std::string> uuids;
  for (const auto& guest : status.guests) {
    const bool was_stopped = std::ranges::contains(progress.stopped, guest.name);
    const bool is_due = guest.wanted == Wanted::running && guest.owner == progress.name &&
                        std::ranges::contains(progress.in_place, guest.name);
    if (is_due && !was_stopped) progress.stopped.push_back(guest.name);
    if (is_due || was_stopped) uuids.push_back(to_uuid(guest.uuid));
  }
  return uuids;
}

Outcome<void> start_guests_in_place(const LocalDomain& domain, const HostUpdate& progress,
                                    Duration timeout) {
  // This host may not have read the end of the maintenance yet.
  constexpr Duration kInServiceWithin = std::chrono::minutes{5};
  BOOST_OUTCOME_TRY(await(kInServiceWithin, [&]() -> Outcome<std::string> {
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    const auto state = status.state_of(progress.name);
    return state == api::HostState::alive ? "" : "it is " + api::word_of(state);
  }));
  std::vector<std::string> words{"guest", "start", "--on", progress.name, "--"};
  words.insert(words.end(), progress.stopped.begin(), progress.stopped.end());
  return domain.wardomctl(std::move(words), timeout);
}

}  // namespace wardom::host_admin
