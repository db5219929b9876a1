#include "libha/admin/volume/host_waiter.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "libha/admin/volume/describe.hpp"
#include "libha/admin/volume/polling.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::volume_admin {
namespace {

constexpr Duration kStorageAllowance = std::chrono::seconds{10};  // on top of the lease times

Duration feed_window_of(const disk::VolumeFile& volume) {
  return std::chrono::milliseconds{volume.geometry().t_f_ms};
}

}  // namespace

HostWaiter::HostWaiter(std::set<HostId> declared_gone, Progress progress, Cancelled cancelled)
    : declared_gone_(std::move(declared_gone)),
      progress_(std::move(progress)),
      cancelled_(std::move(cancelled)) {}

// The slot must also stand still: a released host lives on under a verdict until it begins anew.
bool HostWaiter::exempt(const disk::Holder& host) {
  const bool moves = motion_.moves(host);
  return (host.left || declared_gone_.contains(host.host) || stopped_.contains(host.host)) &&
         !moves;
}

Result<void> HostWaiter::await_heartbeats(const disk::VolumeFile& volume, bool for_planned_hold) {
  const auto until = disk::raw_now() + feed_window_of(volume) / 2;
  bool votes = false;
  for (;; poll_pause()) {
    std::vector<std::string> silent;
    const bool timed_out = disk::raw_now() >= until;
    for (const auto& host : disk::holders(volume, 0)) {
      if (timed_out && for_planned_hold && host.rests) stopped_.insert(host.host);
      if (!host.trouble.empty()) return failure(host_label(host) + ": " + host.trouble);
      votes = votes || host.votes;
      if (!exempt(host) && !motion_.moves(host)) silent.push_back(host_label(host));
    }
    if (silent.empty()) break;
    if (cancelled_()) return failure("interrupted; nothing was changed");
    if (timed_out)
      return failure(joined(silent) +
                     ": no heartbeat, and not proved dead. Wait until the domain "
                     "has decided about that host (`wardomctl status`), bring it back, or say "
                     "--gone with its id if it is gone for good; nothing was changed");
  }
  if (votes)
    progress_(Notice::status,
              "corosync's quorum device casts no vote while the volume is held: a ring without a "
              "majority of its own loses quorum meanwhile");
  return success();
}

std::optional<HostWaiter::HoldFailure> HostWaiter::await_holding(const disk::VolumeFile& volume,
                                                                 const std::string& path,
                                                                 const VolumeState& held) {
  const bool is_move = !held.path.empty();
  // A host reads the superblocks every T_F/4, its writes in flight may take L_late, and its daemon
  // T_F to end.
  const auto until = disk::raw_now() + 2 * feed_window_of(volume) +
                     std::chrono::milliseconds{volume.geometry().l_late_ms} + kStorageAllowance;
  std::string reported;
  for (;; poll_pause()) {
    std::vector<std::string> missing;
    std::size_t expected = 0;
    skipped_.clear();
    for (const auto& host : disk::holders(volume, held.change)) {
      if (exempt(host)) {
        skipped_.push_back(host_label(host) + ", " +
                           (host.left                      ? host.left_how
                            : stopped_.contains(host.host) ? "silent since an earlier hold"
                                                           : "gone, you say"));
        continue;
      }
      ++expected;
      if (!host.trouble.empty())
        missing.push_back(host_label(host) + ": " + host.trouble);
      else if (!host.holds || (host.planned && !host.rests))
        missing.push_back(host_label(host));
      else if (is_move && !host.reaches)
        missing.push_back(host_label(host) + " cannot use " + held.path + " yet");
    }
    const auto status = std::to_string(expected - missing.size()) + " of " +
                        std::to_string(expected) + " hosts hold" +
                        (missing.empty() ? "" : "; waits for " + joined(missing));
    if (status != std::exchange(reported, status)) progress_(Notice::status, status);
    if (missing.empty()) return std::nullopt;
    if (cancelled_()) return HoldFailure{"interrupted"};
    if (const auto now = disk::read_superblocks(*volume.io(), path);
        now && now.value().state != held)
      return HoldFailure{
          path + ": somebody else has changed it meanwhile: " + describe_use(now.value().state),
          true};
    if (disk::raw_now() >= until)
      return HoldFailure{"not all hosts hold: " + joined(missing) +
                         "; see `wardomctl status` and wardom-keeper's log there"};
  }
}

Result<void> HostWaiter::confirm_holding(const disk::VolumeFile& volume, std::uint64_t change) {
  SlotMotion since;
  const auto until = disk::raw_now() + feed_window_of(volume) / 2;
  for (;; poll_pause()) {
    std::vector<std::string> silent;
    for (const auto& host : disk::holders(volume, change)) {
      if (exempt(host)) continue;
      if (!host.holds) return failure(host_label(host) + " does not hold any more");
      if (!since.moves(host)) silent.push_back(host_label(host));
    }
    if (silent.empty()) return success();
    if (cancelled_()) return failure("interrupted");
    if (disk::raw_now() >= until) return failure(joined(silent) + ": no heartbeat any more");
  }
}

void HostWaiter::await_takeover(const disk::VolumeFile& volume, std::uint64_t change) {
  const auto until = disk::raw_now() + feed_window_of(volume);
  for (bool all = false; !all && disk::raw_now() < until;) {
    poll_pause();
    const auto hosts = disk::holders(volume, change);
    all = std::all_of(hosts.begin(), hosts.end(),
                      [](const disk::Holder& host) { return host.left || host.holds; });
  }
}

void HostWaiter::await_leases(const disk::VolumeFile& volume, std::uint64_t change, Duration t_f) {
  SlotMotion since;
  const auto until = disk::raw_now() + t_f + kStorageAllowance;
  std::vector<std::string> missing;
  do {
    poll_pause();
    missing.clear();
    for (const auto& host : disk::holders(volume, change)) {
      if (exempt(host)) continue;
      const bool moves = since.moves(host);
      if (host.holds || !moves) missing.push_back(host_label(host));
    }
  } while (!missing.empty() && disk::raw_now() < until && !cancelled_());
  if (!missing.empty())
    progress_(Notice::status, joined(missing) +
                                  ": not back yet; what runs there is without protection until "
                                  "then. See wardom-keeper's log there");
}

}  // namespace wardom::volume_admin
