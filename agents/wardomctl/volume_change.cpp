// `wardomctl volume move`, `profile`, `hold` and `resume`. The protocols are in libha/admin/volume.
#include "libha/admin/volume/volume_change.hpp"

#include <signal.h>

#include <chrono>
#include <cmath>
#include <functional>
#include <future>
#include <iostream>
#include <optional>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/volume_common.hpp"
#include "agents/wardomctl/volume_output.hpp"
#include "libha/config/config.hpp"
#include "libha/config/values.hpp"
#include "libha/admin/volume/lease_times.hpp"
#include "libha/admin/volume/maintenance_hold.hpp"
#include "libha/admin/volume/move.hpp"

namespace wardom::ctl {
namespace {

using volume_admin::ChangeEnd;
using volume_admin::ChangeResult;
using volume_admin::VolumeChange;

volatile sig_atomic_t interrupted = 0;

// Until the change is decided, an interrupted command undoes it.
class Interrupts {
 public:
  Interrupts() {
    struct sigaction action {};
    action.sa_handler = [](int) { interrupted = 1; };
    for (const int number : kSignals) ::sigaction(number, &action, nullptr);
  }
  ~Interrupts() {
    for (const int number : kSignals) ::signal(number, SIG_DFL);
  }
  Interrupts(const Interrupts&) = delete;
  Interrupts& operator=(const Interrupts&) = delete;

 private:
  static constexpr int kSignals[] = {SIGINT, SIGTERM, SIGHUP};
};

void print_change(const VolumeOptions& options, const std::string& path,
                  const ChangeResult& result) {
  const bool moved = result.end == ChangeEnd::moved;
  const auto& skipped = result.skipped_hosts;
  if (options.as_json) {
    print_json(mapping::write(ChangedVolume{api::word_of(result.end), path,
                                            known_if(moved, options.path), skipped, result.hold}));
    return;
  }
  for (const auto& host : skipped) std::cout << "without " << host << "\n";
  if (moved)
    std::cout << "moved: " << options.path << " has taken the place of " << path
              << "\nnow set volume.path to it in wardom.toml on every host; keep " << path
              << " readable until then\n";
  else if (result.hold)
    std::cout << path << ": " << disk::describe(*result.hold)
              << "\nthe storage may go away now, and wardomd and wardom-keeper may be stopped; "
                 "`wardomctl volume resume` ends the hold\n";
  else
    std::cout << path << ": " << api::word_of(result.end) << "\n";
}

// Opening reads the volume, which lasts for as long as its storage is paused.
auto open_or_say_why(const std::string& path) {
  constexpr std::chrono::seconds kUsualTime{3};
  auto opening = std::async(std::launch::async, [&] {
    return disk::VolumeFile::open(path, disk::Access::read_write, {});
  });
  if (opening.wait_for(kUsualTime) != std::future_status::ready)
    std::cerr << "wardomctl: " << path << " does not answer; waiting until its storage is back\n";
  return opening.get();
}

// The volume's commands also work while wardomd is down or hangs.
constexpr std::chrono::seconds kDaemonTimeout{2};

// Its slot is silent, but it may live on with its guests, and would lose them by the change.
Result<void> check_no_gone_host_is_heard(const VolumeOptions& options) {
  if (options.gone.empty()) return success();
  using enum api::HostState;
  const auto hosts = hosts_by_daemon(options, kDaemonTimeout);
  if (!hosts) return hosts.error();
  for (const auto& host : hosts.value())
    if (std::ranges::count(options.gone, host.id.value) > 0 &&
        (host.state == storage_cut || host.state == storage_lost || host.state == mgmt_lost))
      return failure(printable(host.name) + " is not gone, it is heard; restore its path to the " +
                     "state volume, or power it off");
  return success();
}

using ChangeProtocol =
    std::function<volume_admin::Outcome<ChangeResult>(VolumeChange&, const Config&)>;

// `named_path`: of the volume to change; empty: volume.path.
int run_change(const VolumeOptions& options, const std::string& named_path,
               const ChangeProtocol& protocol) {
  const auto config = load_config(options.config);
  if (!config) return fail(kUsage, config.error().message);
  const auto path = named_path.empty() ? config.value().volume.path.string() : named_path;
  if (const auto silent = check_no_gone_host_is_heard(options); !silent)
    return fail(kRefused, "--gone: " + silent.error().message);
  const auto lock = volume_admin::ChangeLock::acquire(volume_admin::kChangeLockFile);
  if (!lock) return fail_with(lock.error());
  auto volume = open_or_say_why(path);
  if (!volume) return fail(kFailed, volume.error().message);
  volume_admin::Assurances assurances{{}, options.other_is_gone};
  for (const auto id : options.gone) assurances.gone_hosts.insert(HostId{id});
  const Interrupts interrupts;
  VolumeChange change(lock.value(), path, std::move(volume).value(), assurances, audit_log(options),
                      print_notice, [] { return interrupted != 0; });
  const auto result = protocol(change, config.value());
  if (!result) return fail_with(result.error());
  print_change(options, path, result.value());
  return kDone;
}

// Hosts without the volume can learn of a hold, or of its end, only over the network. wardomd
// refuses if there is no such host. Returns the exit code if the command ends with that.
std::optional<int> hold_over_network(const VolumeOptions& options, std::chrono::milliseconds length,
                                     const std::string& done) {
  if (options.no_wait)
    return show(call<api::HoldInOutage>(options.socket, {length}, kAskPatience), options.as_json,
                [&](const api::Done&, const Paint&) { return done + "\n"; });
  if (call<api::HoldInOutage>(options.socket, {length}, kDaemonTimeout).reply)
    std::cerr << "wardomctl: " << done << "\nwardomctl: that stays, even if the rest of this "
              << "command fails or is interrupted; --no-wait leaves the rest out\n";
  return std::nullopt;
}

}  // namespace

int volume_move(const VolumeOptions& options) {
  if (options.abandon != options.path.empty())
    return fail(kUsage, "give the new volume's path, or --abandon alone");
  return run_change(options, options.from, [&](VolumeChange& change, const Config&) {
    if (options.abandon) return change.abandon();
    if (options.force) warn_if_it_may_split(options.path);
    return volume_admin::move_volume(
        change, {.target = options.path,
                 .hosts = options.hosts,
                 .domains = options.domains,
                 .force = options.force,
                 .space = options.sparse ? disk::Space::sparse : disk::Space::allocated});
  });
}

int volume_profile(const VolumeOptions& options) {
  if (options.abandon !=
      (options.new_profile.empty() && options.late_s < 0 && options.late_after_off_s < 0))
    return fail(kUsage,
                "give the new profile (fast, default or tolerant), or --abandon alone; "
                "--l-late and --l-late-after-off go with a profile or in its place");
  return run_change(options, options.path, [&](VolumeChange& change, const Config& config) {
    if (options.abandon) return change.abandon();
    volume_admin::LeaseTimesRequest request{{}, {}, config.timing, options.config};
    if (!options.new_profile.empty()) request.profile = profile_named(options.new_profile);
    if (options.late_s >= 0)
      request.l_late_ms = static_cast<std::uint32_t>(std::lround(options.late_s * 1000));
    if (options.late_after_off_s >= 0)
      request.l_late_after_off_ms =
          static_cast<std::uint32_t>(std::lround(options.late_after_off_s * 1000));
    return volume_admin::change_lease_times(change, request);
  });
}

int volume_hold(const VolumeOptions& options) {
  // Hours are minutes to the parser of wardom.toml.
  auto time = options.hold_for;
  const bool hours = time.ends_with('h');
  if (hours) time.back() = 'm';
  const auto parsed = parse_duration(time);
  const int factor = hours ? 60 : 1;
  if (!parsed || *parsed > Duration{disk::kLongestHold} / factor ||
      *parsed * factor < std::chrono::seconds{1})
    return fail(kUsage, "volume hold --for " + options.hold_for +
                            ": give a time from a second to a day, such as 90s, 30m or 2h");
  const auto length = std::chrono::ceil<std::chrono::seconds>(*parsed * factor);
  if (const auto code = hold_over_network(
          options, length,
          "for " + options.hold_for + " no host without the state volume kills its guests for a "
          "restart elsewhere; leases run on, so stop no Wardom service, and see `wardomctl status` "
          "for hosts that are missing"))
    return *code;
  return run_change(options, options.path, [&](VolumeChange& change, const Config&) {
    return volume_admin::hold_volume(change, length);
  });
}

int volume_resume(const VolumeOptions& options) {
  if (const auto code = hold_over_network(
          options, {},
          "what `volume hold` and `--stays-off` have said in this outage is withdrawn"))
    return *code;
  return run_change(options, options.path, [](VolumeChange& change, const Config&) {
    return volume_admin::resume_volume(change);
  });
}

}  // namespace wardom::ctl
