#include "libha/admin/hosts/shutdown.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <csignal>
#include <map>
#include <optional>
#include <set>
#include <thread>
#include <tuple>
#include <utility>

#include "libha/admin/remote/failure.hpp"
#include "libha/api/rules.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::host_admin {
namespace {

using SteadyClock = std::chrono::steady_clock;

// If the hosts never go down, the domain arms itself and starts its guests so much later.
constexpr Duration kArmsAfterDeadline = std::chrono::minutes{15};
constexpr Duration kLeastTimeForKills = std::chrono::seconds{5};
constexpr Duration kRepeatStopsAfter = std::chrono::seconds{3};
constexpr Duration kDaemonAnswersWithin = std::chrono::seconds{3};
constexpr std::size_t kGuestsInRequest = 200;

// nullopt: wardomd does not say.
template <class Command>
std::optional<typename Command::Reply> view_once() {
  return control::call<Command>(control::kDefaultSocket, {}, ctl::kAskPatience).reply;
}

// Those of a guest's rules that order the stops.
struct OrderRules {
  std::int64_t priority{0};
  std::vector<std::string> after{};
};
BOOST_DESCRIBE_STRUCT(OrderRules, (), (priority, after))
void json_keys(mapping::Keys<OrderRules>& keys) { keys.may_lack().tolerate_wrong_values(); }

Outcome<std::vector<StoppedGuest>> running_guests() {
  BOOST_OUTCOME_TRY(const auto exported,
                    LocalDomain::call<api::ExportRules>({}, kDaemonAnswersWithin));
  std::vector<StoppedGuest> guests;
  for (const auto& one : exported.guests) {
    if (one.manager != Manager::wardom || one.wanted != Wanted::running) continue;
    BOOST_OUTCOME_TRY(const auto rules, or_failure(mapping::read<OrderRules>(one.rules)));
    guests.push_back({one.name, one.uuid, rules.priority, rules.after});
  }
  return guests;
}

// Each wave has its share of the time to itself, and no guest is killed before `kill_at`.
class GuestStops {
 public:
  GuestStops(SteadyClock::time_point kill_at, SteadyClock::time_point deadline)
      : kill_at_(kill_at), deadline_(deadline) {}

  // Returns the guests that still have a host at the deadline.
  std::vector<std::string> run(const StopWaves& waves) {
    static_cast<void>(await(std::chrono::seconds{2}, [&]() -> Outcome<std::string> {
      return std::string(is_cancelled() || was_disarmed_ ? "" : "this host has not read it yet");
    }));
    for (std::size_t at = 0; at < waves.size() && !is_cancelled(); ++at) {
      std::vector<std::string> names;
      for (const auto& guest : waves[at]) {
        names.push_back(guest.name);
        asked_.insert(guest.uuid);
      }
      tell("shutting down " + some_names(names));
      const auto now = SteadyClock::now();
      const auto left = static_cast<std::int64_t>(waves.size() - at);
      await_off(left == 1 ? deadline_ : now + (kill_at_ - now) / left);
    }
    return running_;
  }

  // Somebody has armed the domain. A host that has lost the state volume never sees it disarmed.
  bool is_cancelled() {
    const auto status = view_once<api::GetStatus>();
    if (!status) return false;
    was_disarmed_ = was_disarmed_ || !status->armed;
    return was_disarmed_ && status->armed && status->decider;
  }

 private:
  void await_off(SteadyClock::time_point until) {
    for (auto repeat_at = SteadyClock::now();;
         std::this_thread::sleep_for(std::chrono::milliseconds{200})) {
      const auto by_host = look();
      if (by_host && by_host->empty()) return;
      if (by_host && SteadyClock::now() >= repeat_at) {
        send(*by_host);
        repeat_at = SteadyClock::now() + kRepeatStopsAfter;
      }
      if (SteadyClock::now() >= until || is_cancelled()) return;
    }
  }

  using ByHost = std::map<std::string, std::vector<GuestId>>;

  // The UUIDs of the guests that were asked for and still have a host; nullopt: not known.
  std::optional<ByHost> look() {
    const auto listed = view_once<api::ListGuests>();
    if (!listed) return std::nullopt;
    ByHost by_host;
    running_.clear();
    for (const auto& guest : *listed) {
      if (!asked_.contains(to_uuid(guest.uuid)) || !guest.owner || guest.wanted != Wanted::running)
        continue;
      by_host[*guest.owner].push_back(guest.uuid);
      running_.push_back(guest.name);
    }
    return by_host;
  }

  // A host that does not answer must not hold up the others.
  void send(const ByHost& by_host) const {
    const auto time = std::max<Duration>(kill_at_ - SteadyClock::now(), Duration::zero());
    std::vector<std::jthread> senders;
    for (const auto& [host, guests] : by_host)
      senders.emplace_back([time, &host = host, &guests = guests] {
        std::vector<GuestId> some;
        for (const auto& guest : guests) {
          some.emplace_back(guest);
          if (some.size() == kGuestsInRequest || &guest == &guests.back())
            control::call<api::StopGuestsOfHost>(
                control::kDefaultSocket,
                {host, std::exchange(some, {}), api::Milliseconds{whole_ms(time)}},
                ctl::kAskPatience, ctl::who());
        }
      });
  }

  const SteadyClock::time_point kill_at_;
  const SteadyClock::time_point deadline_;
  std::set<std::string> asked_;
  std::vector<std::string> running_;
  bool was_disarmed_{false};
};

Outcome<void> cancelled() {
  return stop(kRefused,
              "somebody has armed the domain, which ends the shutdown; the hosts stay on");
}

// Only the error kRefused keeps the hosts from being powered off.
Outcome<void> stop_guests(const StopWaves& waves, Duration time, SteadyClock::time_point deadline) {
  const auto recorded = LocalDomain::call<api::ShutDownDomain>(
      {api::Milliseconds{whole_ms(time + kArmsAfterDeadline)}}, time / 4);
  if (!recorded) return stop(kFailed, recorded.error().message);
  // The last tenth is for the kills.
  GuestStops stops(deadline - std::max(time / 10, kLeastTimeForKills), deadline);
  const auto left = stops.run(waves);
  if (stops.is_cancelled()) return cancelled();
  if (left.empty()) return success();
  return stop(kFailed, some_names(left) + " did not stop in time; see `wardomctl status`");
}

// For when this host's wardomd cannot do it.
Outcome<void> stop_guests_from_elsewhere(LocalDomain& domain, SteadyClock::time_point deadline) {
  using std::chrono::seconds;
  for (const auto* host : domain.members()) {
    const auto left = std::chrono::ceil<seconds>(deadline - SteadyClock::now());
    if (host == &domain.self() || left <= seconds{0}) continue;
    tell("shutting the guests down from " + host->name);
    const auto time = std::max(left, kShortestShutdown);
    const auto ran = domain.ssh().run(domain.remote(*host),
                                      {{"wardomctl", "domain", "shutdown", "--guests-only", "--yes",
                                        "--deadline", std::to_string(time.count()) + "s"},
                                       {},
                                       time + seconds{5}});
    if (ran && ran.value().code == kDone) return success();
    if (ran && ran.value().code == kRefused) return cancelled();
  }
  return stop(kFailed, "no host's wardomd has stopped the guests, so they stop with their hosts");
}

// This host last.
std::vector<const HostConfig*> hosts_that_run(const LocalDomain& domain) {
  const auto status = view_once<api::GetStatus>();
  auto hosts = domain.members();
  std::erase_if(hosts, [&](const HostConfig* host) {
    return host == &domain.self() ||
           (status && status->state_of(host->name) == api::HostState::dead);
  });
  hosts.push_back(&domain.self());
  return hosts;
}

// The connection to a host that obeys may end before the command does.
Result<void> power_off_one(LocalDomain& domain, const HostConfig& host) {
  const auto target = domain.remote(host);
  BOOST_OUTCOME_TRY(domain.ssh().run(target, {{"true"}}));
  const auto ran = domain.ssh().run(target, {{"systemctl", "poweroff"}});
  constexpr int kFirstSignalCode = 128;
  if (!ran) {
    const auto state = domain.ssh().run(target, {{"systemctl", "is-system-running"}});
    if (state ? state.value().out.starts_with("stopping") : !domain.ssh().run(target, {{"true"}}))
      return success();
  } else if (ran.value().code == 0 || ran.value().code > kFirstSignalCode) {
    return success();
  }
  return failure(host.name + " stays on: `systemctl poweroff` failed (" +
                 (ran ? remote::last_words(ran.value().err) : ran.error().message) +
                 "); power it off by hand");
}

// The last of `hosts` is this one.
void power_off(LocalDomain& domain, const std::vector<const HostConfig*>& hosts,
               std::vector<std::string>& errors) {
  std::vector<Result<void>> results(hosts.size(), success());
  domain.ssh().for_each(hosts.size() - 1,
                        [&](std::size_t at) { results[at] = power_off_one(domain, *hosts[at]); });
  // So that the result is still printed.
  for (const int signal : {SIGTERM, SIGHUP}) std::ignore = std::signal(signal, SIG_IGN);
  results.back() = power_off_one(domain, *hosts.back());
  for (const auto& one : results)
    if (!one) errors.push_back(one.error().message);
}

}  // namespace

StopWaves stop_waves(std::vector<StoppedGuest> guests) {
  StopWaves waves;
  while (!guests.empty()) {
    std::set<std::string> needed;
    for (const auto& guest : guests) needed.insert(guest.after.begin(), guest.after.end());
    const auto rank = [&](const StoppedGuest& guest) {
      return std::pair(needed.contains(guest.name) || needed.contains(guest.uuid), guest.priority);
    };
    const auto lowest = rank(*std::ranges::min_element(guests, {}, rank));
    const auto next = std::ranges::stable_partition(
        guests, [&](const StoppedGuest& guest) { return rank(guest) != lowest; });
    waves.emplace_back(next.begin(), next.end());
    guests.erase(next.begin(), next.end());
  }
  return waves;
}

Outcome<ShutdownResult> shut_down_domain(const ShutdownOptions& options) {
  const auto began = SteadyClock::now();
  BOOST_OUTCOME_TRY(const auto domain, LocalDomain::open("domain shutdown", options));
  ShutdownResult result;
  const auto guests = running_guests();
  if (guests) result.waves = stop_waves(guests.value());
  const auto status = guests ? view_once<api::GetStatus>() : std::nullopt;
  result.stays_disarmed = status && status->disarmed && !status->disarmed->left_ms;
  const auto list_hosts = [&] {
    auto hosts = options.guests_only ? std::vector<const HostConfig*>{} : hosts_that_run(*domain);
    result.hosts.clear();
    for (const auto* host : hosts) result.hosts.push_back(host->name);
    return hosts;
  };
  if (options.dry_run) {
    if (!guests) result.errors.push_back(guests.error().message);
    if (const auto reached = domain->connect(list_hosts()); !reached)
      result.errors.push_back(reached.error().message);
    return result;
  }
  const auto asked = SteadyClock::now();
  BOOST_OUTCOME_TRY(domain->confirm(options.guests_only
                                        ? "All guests of the domain are shut down."
                                        : "All guests and hosts of the domain are shut down."));
  const auto deadline = began + (SteadyClock::now() - asked) + options.deadline;
  Outcome<void> stopped = guests ? stop_guests(result.waves, options.deadline, deadline)
                                 : Outcome<void>(stop(kFailed, guests.error().message));
  if (!guests && !options.guests_only) {
    tell(guests.error().message);
    stopped = stop_guests_from_elsewhere(*domain, deadline);
  }
  if (!stopped && stopped.error().code == kRefused) return stopped.error();
  if (!stopped) result.errors.push_back(stopped.error().message);
  if (options.guests_only) return result;
  const auto hosts = list_hosts();  // one may have booted meanwhile
  tell("powering off " + some_names(result.hosts));
  power_off(*domain, hosts, result.errors);
  return result;
}

}  // namespace wardom::host_admin
