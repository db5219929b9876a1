#include "libha/features/timeline/history/incident.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string_view>

#include "libha/core/base/host_text.hpp"
#include "libha/features/timeline/history/observation.hpp"
#include "libha/wire/released_text.hpp"
#include "libha/wire/step_proof.hpp"

namespace wardom::history {
namespace {

using core::Step;

// So many recoveries before this one are searched for a guest that was still on its way.
constexpr std::ptrdiff_t kChainedRecoveries = 3;

// What the steps say about one guest.
struct GuestSteps {
  Outage outage;
  std::optional<DownSince> stopped;  // by libvirt
  std::optional<WallTime> last_io;
  std::optional<WallTime> parting;  // the last one: a kill follows a shutdown that had no effect
  const wire::StepMessage* yield{nullptr};
  std::optional<WallTime> first;  // step that acts on it
};

void take_step(const wire::StepMessage& step, GuestSteps& guest) {
  auto& outage = guest.outage;
  const auto place = [&](HostId to, const char* result) {
    outage.to = to;
    outage.result = result;
    outage.until.reset();
  };
  if (is(step, Observation::last_io))
    guest.last_io = step.at;
  else if (is(step, Observation::guest_down))
    guest.stopped = {step.at, Bound::exact, "libvirt's report that it had stopped"};
  else if (is(step, Observation::guest_seen))
    guest.stopped = {step.at, Bound::at_most, "the last time that it was seen running"};
  else if (!guest.first)
    guest.first = step.at;
  if (step.step == Step::parting) guest.parting = step.at;
  if (step.step == Step::parting || step.step == Step::failed) outage.result = "stopping";
  if (step.step == Step::stays) outage.result = "stays";
  if (step.step == Step::yielded) {
    guest.yield = &step;
    if (outage.to == kNoHost) outage.result = "yielded";
  }
  if (step.step == Step::assigned) place(step.host, "assigned");
  if (step.step == Step::starting) outage.result = "starting";
  if (step.step == Step::unplaced) place(kNoHost, "unplaced");
  if (step.step == Step::refused && !outage.until) outage.result = "refused";
  if (step.step == Step::running) {
    place(step.host, "running");
    outage.until = step.at;
  }
}

// An isolated host cannot tell when it stopped the guest. Its yield says how long it had been
// isolated by then, and that began after it was last heard.
WallTime stop_in_isolation(const wire::StepMessage& yield, WallTime last_heard) {
  return std::min(yield.at, WallTime{last_heard.ms + wire::ms_until_isolated_stop(yield)});
}

// What the steps say about the host, for all of its guests.
struct HostSteps {
  std::optional<DownSince> silent;
  std::optional<WallTime> last_heard;
  StorageStory storage;
  WallTime first;
};

HostSteps host_steps(const Incident& incident, const runtime::Recovery& recovery) {
  HostSteps host{{}, {}, storage_story(incident.steps), recovery.first_sign()};
  const bool power_cut = incident.cause == IncidentCause::power_loss;
  for (const auto* step : incident.steps) {
    if (is(*step, Observation::last_heard)) host.last_heard = step->at;
    if (host.silent) continue;
    if (step->step == Step::last_sign)
      host.silent = {step->at, power_cut ? Bound::exact : Bound::at_most,
                     "its host's last sign of life"};
    if (is(*step, Observation::unwatched) || is(*step, Observation::last_alive))
      host.silent = {step->at, Bound::at_most, "the last time that its host is known to have run"};
  }
  return host;
}

// The earliest of the times at which the guest may have stopped working.
DownSince down_since(const GuestSteps& guest, const HostSteps& host) {
  std::optional<DownSince> since = host.silent;
  const auto consider = [&](std::optional<WallTime> at, Bound bound, const char* what) {
    if (at && (!since || *at < since->at)) since = {*at, bound, what};
  };
  const auto& storage = host.storage;
  if (storage.lost && guest.last_io > storage.lost)
    consider(guest.last_io, Bound::at_most,
             "its last disk request that is known to have completed");
  else
    consider(storage.lost, Bound::at_most, "its host's last write to the storage");
  consider(storage.killed, Bound::at_most, "the kill by wardom-keeper");
  if (guest.stopped) consider(guest.stopped->at, guest.stopped->bound, guest.stopped->what);
  if (guest.parting)
    consider(guest.parting, Bound::at_most, "the moment its host began to stop it");
  else if (guest.yield != nullptr && host.last_heard && !guest.stopped)
    consider(stop_in_isolation(*guest.yield, *host.last_heard), Bound::at_most,
             "the earliest moment at which its isolated host can have stopped it");
  if (since) return *since;
  return {guest.yield != nullptr ? *guest.first : host.first, Bound::at_least,
          "the first step on record; when it stopped is not known"};
}

Incident by_itself(const runtime::RecordBook& book, const runtime::Recovery& recovery) {
  Incident incident;
  incident.host = recovery.victim();
  incident.steps = steps_around(book, recovery);
  incident.cause = cause_of(incident.steps);
  std::map<GuestId, GuestSteps> guests;
  std::vector<GuestId> order;
  bool fenced = false;
  for (const auto* step : incident.steps) {
    // A verdict follows a storage fence sooner or later.
    if (wire::is_proof(*step) && !fenced) incident.proof = wire::proof_of(*step).text();
    fenced = fenced || step->step == Step::storage_fenced;
    if (step->step == Step::yielded) incident.proof = "yielded";
    if (step->guest.is_zero()) continue;
    auto& guest = guests[step->guest];
    const bool listed = guest.first.has_value();
    take_step(*step, guest);
    if (!listed && guest.first) order.push_back(step->guest);
  }
  const auto host = host_steps(incident, recovery);
  for (const auto& id : order) {
    auto& guest = guests.at(id);
    guest.outage.guest = id;
    guest.outage.since = down_since(guest, host);
    incident.guests.push_back(guest.outage);
  }
  return incident;
}

// A guest that was on its way to a host which then failed too has been down since the first loss.
void continue_outages(const Incident& earlier, Incident& incident) {
  std::map<GuestId, DownSince> open;
  for (const auto& outage : earlier.guests)
    if (!outage.until && outage.to == incident.host) open.emplace(outage.guest, outage.since);
  for (auto& outage : incident.guests)
    if (const auto found = open.find(outage.guest);
        found != open.end() && found->second.at < outage.since.at)
      outage.since = {found->second.at, found->second.bound,
                      "an earlier failure, after which it had not started yet"};
}

}  // namespace

std::optional<std::int64_t> Outage::down_ms() const {
  if (!until) return std::nullopt;
  return std::max<std::int64_t>(until->ms - since.at.ms, 0);
}

std::string Outage::down_text() const {
  return std::string("was down for ") +
         (since.bound == Bound::exact     ? ""
          : since.bound == Bound::at_most ? "at most "
                                          : "at least ") +
         core::seconds_text(std::chrono::milliseconds{down_ms().value_or(0)});
}

std::vector<std::string> unprotected_guests(const runtime::Recovery& recovery) {
  std::set<std::string> names;
  for (const auto& step : recovery.steps)
    if (is(step, Observation::unprotected)) names.insert(step.text);
  return {names.begin(), names.end()};
}

std::string unprotected_text(const std::string& name) {
  return name + " was not protected, and went down with its host";
}

Incident incident_of(const runtime::RecordBook& book, const runtime::Recovery& recovery) {
  auto incident = by_itself(book, recovery);
  const auto all = book.grounded();
  const auto self = std::ranges::find(all, &recovery);
  if (self == all.end() || incident.guests.empty()) return incident;
  for (auto at = self - std::min(kChainedRecoveries, self - all.begin()); at != self; ++at)
    continue_outages(by_itself(book, **at), incident);
  return incident;
}

WallTime counted_from(const runtime::RecordBook& book, const wire::StepMessage& step) {
  const auto* recovery = book.find(step.recovery);
  if (recovery == nullptr) return step.at;
  if (step.step == Step::running)
    for (const auto& outage : incident_of(book, *recovery).guests)
      if (outage.guest == step.guest) return outage.since.at;
  return recovery->first_sign();
}

}  // namespace wardom::history
