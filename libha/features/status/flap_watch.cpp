#include "libha/features/status/flap_watch.hpp"

#include <utility>
#include <variant>

namespace wardom::daemon {
namespace {

std::string minutes_text(Duration time) {
  return std::to_string(std::chrono::duration_cast<std::chrono::minutes>(time).count()) + " min";
}

}  // namespace

std::string FlapRule::text() const {
  return "at least " + std::to_string(times) + " times within " + minutes_text(within);
}

core::Argument quiet_time() { return {"quiet_time", minutes_text(kQuietTime)}; }

void Recurrence::add(const FlapRule& rule, Instant at) {
  if (times_.size() == rule.times) times_.erase(times_.begin());
  times_.push_back(at);
  const bool often = times_.size() == rule.times && at - times_.front() <= rule.within;
  // Single beats get lost on any network: they do not keep the problem up.
  if (often || (recurs(at) && rule.within >= kQuietTime)) until_ = at + kQuietTime;
}

void FlapWatch::Service::on_up(Instant now) {
  if (std::exchange(interrupted, false)) returns.add(kInterruptions, now);
  was_up = true;
}

void FlapWatch::on_turn(std::span<const runtime::Arrival> arrivals, Instant now) {
  if (last_turn_ && now - *last_turn_ > timing_.suspect_after) stalled_at_ = now;
  last_turn_ = now;
  for (const auto& arrival : arrivals) on_arrival(arrival, now);
}

void FlapWatch::on_arrival(const runtime::Arrival& arrival, Instant now) {
  if (std::holds_alternative<port::HeartbeatDone>(arrival)) {
    if (last_write_ && *last_write_ > stalled_at_ && now - *last_write_ > longest_write_gap())
      write_gaps_.add(kInterruptions, now);
    last_write_ = now;
  } else if (const auto* lost = std::get_if<port::VolumeLost>(&arrival)) {
    last_write_.reset();
    if (is_hold(lost->fault)) keeper_.was_up = false;  // by an operator
    keeper_.on_down();
  } else if (std::holds_alternative<port::VolumeReady>(arrival)) {
    keeper_.on_up(now);
  } else if (std::holds_alternative<port::HypervisorDown>(arrival)) {
    libvirt_.on_down();
  } else if (std::holds_alternative<port::HypervisorUp>(arrival)) {
    libvirt_.on_up(now);
  } else if (std::holds_alternative<port::RingLost>(arrival)) {
    corosync_.on_down();
  } else if (std::holds_alternative<port::RingMembers>(arrival)) {
    corosync_.on_up(now);
  }
}

// Long enough for the others to have called this host storage-cut.
Duration FlapWatch::longest_write_gap() const {
  return disk_silent_after(timing_) + 2 * timing_.disk_interval;
}

// Losses are told by the beats' numbers, so a sender that was slow or stopped has lost none.
void FlapWatch::on_beat(const Beat& beat, Instant now) {
  auto& peer = peers_[beat.from];
  if (peer.run != beat.run) {
    if (peer.run != 0 && !peer.stops && peer.incarnation == beat.incarnation)
      peer.crashes.add(kInterruptions, now);
    for (auto& link : peer.links) link.last.reset();
  }
  peer.run = beat.run;
  peer.incarnation = beat.incarnation;
  peer.stops = beat.restarting || beat.leaving;
  auto& link = peer.links[static_cast<std::size_t>(beat.link)];
  if (link.last && *link.last > stalled_at_ && beat.sequence.value > link.sequence.value + 1) {
    if (now - *link.last > timing_.suspect_after)
      link.outages.add(kLinkOutages, now);
    else
      link.losses.add(kLostBeats, now);
  }
  link.sequence = beat.sequence;
  link.last = now;
}

std::vector<wire::Observation> FlapWatch::observations(Instant now) const {
  using wire::Sign;
  std::vector<wire::Observation> list;
  for (const auto& [host, peer] : peers_) {
    if (peer.crashes.recurs(now)) list.push_back({host, Sign::crashes});
    for (const Link which : {Link::mgmt, Link::storage}) {
      const auto& link = peer.links[static_cast<std::size_t>(which)];
      if (link.outages.recurs(now))
        list.push_back({host, which == Link::mgmt ? Sign::mgmt_flaps : Sign::storage_flaps});
      else if (link.losses.recurs(now))
        list.push_back({host, which == Link::mgmt ? Sign::mgmt_lossy : Sign::storage_lossy});
    }
  }
  return list;
}

void FlapWatch::add_problems(std::vector<core::Problem>& list, HostId self, Instant now) const {
  const auto add = [&](const Recurrence& fault, core::ProblemId id, core::Argument detail) {
    if (fault.recurs(now))
      list.push_back({id,
                      core::about(self),
                      {std::move(detail), {"how_often", kInterruptions.text()}, quiet_time()}});
  };
  add(write_gaps_, "disk-heartbeat-flapping"_problem, {"gap", longest_write_gap()});
  add(keeper_.returns, "service-restarts"_problem, {"service", "wardom-keeper"});
  add(libvirt_.returns, "service-restarts/libvirt"_problem, {"service", "libvirt"});
  add(corosync_.returns, "service-restarts/corosync"_problem, {"service", "corosync"});
}

}  // namespace wardom::daemon
