#include "libha/admin/hosts/shutdown.hpp"

#include <algorithm>
#include <atomic>
#include <boost/outcome/try.hpp>
#include <iterator>
#include <optional>
#include <thread>
#include <utility>

#include "libha/admin/hosts/guest_stops.hpp"
#include "libha/admin/hosts/power_down_orders.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/api/rules.hpp"
#include "libha/control/client/client.hpp"
#include "libha/core/base/fourth_level.hpp"

namespace wardom::host_admin {
namespace {

using SteadyClock = std::chrono::steady_clock;

// If the hosts never go down, the domain arms itself and starts its guests so much later.
constexpr Duration kArmsAfterDeadline = std::chrono::minutes{15};
constexpr Duration kLeastTimeForKills = std::chrono::seconds{5};
constexpr Duration kDaemonAnswersWithin = std::chrono::seconds{3};
constexpr const char* kNoVolume = "the state volume cannot be used; see `wardomctl status`";

Outcome<rules::StopWaves> waves_of_running_guests() {
  const auto exported = LocalDomain::call<api::ExportRules>({}, kDaemonAnswersWithin);
  if (!exported) {
    const auto status = view_once<api::GetStatus>();
    if (status && status->on_grants_ms) return stop(kFailed, kNoVolume);
    return exported.error();
  }
  std::vector<rules::OrderedGuest> guests;
  for (const auto& one : exported.value().guests)
    if (one.manager == Manager::wardom && one.wanted == Wanted::running)
      guests.push_back(rules::ordered_guest(one));
  return rules::stop_waves(std::move(guests));
}

Outcome<void> cancelled() {
  return stop(kRefused,
              "somebody has armed the domain, which ends the shutdown; the hosts stay on, "
              "except one that lacked the state volume and had begun to stop its guests");
}

// The ring or the decider may be changing, for what has just lost its power.
Outcome<void> record_shutdown(Duration time) {
  return await(time / 4, [&]() -> Outcome<std::string> {
    if (const auto status = view_once<api::GetStatus>(); status && is_in_outage(*status))
      return stop(kFailed, kNoVolume);
    const auto recorded = control::call<api::ShutDownDomain>(
        control::kDefaultSocket, {api::Milliseconds{whole_ms(time + kArmsAfterDeadline)}},
        ctl::kAskPatience, ctl::who());
    return recorded.reply ? "" : recorded.error;
  });
}

class DomainGuests {
 public:
  DomainGuests(const LocalDomain& domain, const ShutdownOptions& options,
               SteadyClock::time_point deadline, ShutdownResult& result)
      : domain_(domain),
        options_(options),
        // The last tenth is for the kills.
        kill_at_(deadline - std::max(options.deadline / 10, kLeastTimeForKills)),
        deadline_(deadline),
        result_(result) {}

  // Only the error kRefused keeps the hosts from being powered off.
  Outcome<void> stop_all(const Outcome<rules::StopWaves>& waves) {
    auto stopped =
        waves ? stop_in_waves(waves.value()) : Outcome<void>(stop(kFailed, waves.error().message));
    if (!stopped && (stopped.error().code == kRefused || options_.leaves_others())) return stopped;
    if (!stopped) {
      tell(stopped.error().message);
      tell("shutting all guests down at once, without the state volume");
      take(stop_guests_on_hosts(domain_, api::PowerDownStep::all, kill_at_, deadline_));
    }
    if (left_.empty()) return success();
    return stop(kFailed, some_names(left_) + " did not stop in time; see `wardomctl status`");
  }

 private:
  Outcome<void> stop_in_waves(const rules::StopWaves& waves) {
    BOOST_OUTCOME_TRY(record_shutdown(options_.deadline));
    GuestStops stops(kill_at_, deadline_, !options_.leaves_others());
    api::PowerDownProgress unmanaged;
    std::atomic<bool> others_are_off{options_.leaves_others()};
    std::jthread others;
    stops.run(waves, [&] {
      if (others_are_off) return;
      others = std::jthread([&](const std::stop_token& cancel) {
        unmanaged =
            stop_guests_on_hosts(domain_, api::PowerDownStep::others, kill_at_, deadline_, cancel);
        others_are_off = true;
      });
    });
    stops.repeat_until([&] { return others_are_off.load(); });
    if (stops.is_cancelled()) return cancelled();
    if (stops.has_lost_volume()) return stop(kFailed, "this host has lost the state volume");
    if (others.joinable()) others.join();
    take({stops.left(), stops.killed()});
    take(unmanaged);
    return success();
  }

  void take(const api::PowerDownProgress& progress) {
    for (const auto& name : progress.running)
      if (!std::ranges::contains(left_, name)) left_.push_back(name);
    std::ranges::copy(progress.killed, std::back_inserter(result_.killed));
  }

  const LocalDomain& domain_;
  const ShutdownOptions& options_;
  const SteadyClock::time_point kill_at_;
  const SteadyClock::time_point deadline_;
  ShutdownResult& result_;
  std::vector<std::string> left_;
};

// Of `domain shutdown --json`.
struct OutcomeElsewhere {
  std::vector<std::string> killed{};
  std::vector<std::string> errors{};
};
BOOST_DESCRIBE_STRUCT(OutcomeElsewhere, (), (killed, errors))
void json_keys(mapping::Keys<OutcomeElsewhere>& keys) { keys.may_lack(&OutcomeElsewhere::killed); }

// For when this host's wardomd cannot do it.
Outcome<void> stop_guests_from_elsewhere(LocalDomain& domain, SteadyClock::time_point deadline,
                                         std::vector<std::string>& killed) {
  using std::chrono::seconds;
  for (const auto* host : domain.members()) {
    const auto left = std::chrono::ceil<seconds>(deadline - SteadyClock::now());
    if (host == &domain.self() || left <= seconds{0}) continue;
    tell("shutting the guests down from " + host->name);
    const auto time = std::max(left, kShortestShutdown);
    remote::Command command{{"wardomctl", "domain", "shutdown", "--guests-only", "--yes", "--json",
                             "--deadline", std::to_string(time.count()) + "s", "--for-power-off"},
                            {},
                            time + seconds{5}};
    auto ran = domain.ssh().run(domain.remote(*host), command);
    if (ran && ran.value().code == kUsage) {  // an older release
      command.words.pop_back();
      ran = domain.ssh().run(domain.remote(*host), command);
    }
    if (!ran) continue;
    if (ran.value().code == kRefused) return cancelled();
    const auto there = mapping::read<OutcomeElsewhere>(remote::parse_message(ran.value().out));
    if (!there) continue;
    std::ranges::copy(there.value().killed, std::back_inserter(killed));
    if (there.value().errors.empty()) return success();
  }
  return stop(kFailed, "no host's wardomd has stopped the guests, so they stop with their hosts");
}

// This host last.
std::vector<const HostConfig*> hosts_that_run(const LocalDomain& domain) {
  const auto status = view_once<api::GetStatus>();
  auto hosts = domain.members();
  std::erase_if(hosts, [&](const HostConfig* host) {
    const auto* seen = status ? status->find_host(host->name) : nullptr;
    return host == &domain.self() ||
           (seen != nullptr && (seen->state == api::HostState::dead ||
                                (api::is_down(seen->state) && seen->power == api::Power::off)));
  });
  hosts.push_back(&domain.self());
  return hosts;
}

}  // namespace

Outcome<ShutdownResult> shut_down_domain(const ShutdownOptions& options) {
  const auto began = SteadyClock::now();
  BOOST_OUTCOME_TRY(const auto domain, LocalDomain::open("domain shutdown", options));
  ShutdownResult result;
  const auto waves = waves_of_running_guests();
  if (waves) result.waves = waves.value();
  const auto status = view_once<api::GetStatus>();
  result.stays_disarmed = status && status->disarmed && !status->disarmed->left_ms;
  const auto list_hosts = [&] {
    auto hosts = options.guests_only ? std::vector<const HostConfig*>{} : hosts_that_run(*domain);
    result.hosts.clear();
    for (const auto* host : hosts) result.hosts.push_back(host->name);
    return hosts;
  };
  if (options.dry_run) {
    if (!waves) result.errors.push_back(waves.error().message);
    auto by_ssh = list_hosts();
    std::erase_if(by_ssh, [&](const HostConfig* host) {
      const auto* seen = status ? status->find_host(host->name) : nullptr;
      return seen != nullptr && !api::is_down(seen->state) &&
             seen->state != api::HostState::daemon_down && seen->newest_level >= kFourthLevel.value;
    });
    if (const auto reached = domain->connect(by_ssh); !reached)
      result.errors.push_back(reached.error().message);
    return result;
  }
  const auto asked = SteadyClock::now();
  BOOST_OUTCOME_TRY(domain->confirm(options.guests_only
                                        ? "All guests of the domain are shut down."
                                        : "All guests and hosts of the domain are shut down."));
  const auto deadline = began + (SteadyClock::now() - asked) + options.deadline;
  const bool is_here = status || options.guests_only;
  if (!is_here && !waves) tell(waves.error().message);
  const auto stopped = is_here ? DomainGuests(*domain, options, deadline, result).stop_all(waves)
                               : stop_guests_from_elsewhere(*domain, deadline, result.killed);
  if (!stopped && stopped.error().code == kRefused) return stopped.error();
  if (!stopped) result.errors.push_back(stopped.error().message);
  if (options.guests_only) return result;
  const auto hosts = list_hosts();  // one may have booted meanwhile
  tell("powering off " + some_names(result.hosts));
  for (const auto& [name, why] : power_off(*domain, hosts)) {
    result.stayed_on.push_back(name);
    result.errors.push_back(joined({name, " stays on: ", why, "; power it off by hand"}, ""));
  }
  return result;
}

}  // namespace wardom::host_admin
