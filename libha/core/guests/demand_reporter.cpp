#include "libha/core/guests/demand_reporter.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace wardom::core {
namespace {

constexpr double kMostOtherCpus = 100'000;

}  // namespace

DemandReporter::DemandReporter(const OwnTable& table, const LocalGuests& guests,
                               const DemandBook& book, const TargetSettings& settings)
    : table_(table),
      guests_(guests),
      book_(book),
      mode_(settings.balance.mode),
      reading_interval_(settings.health.interval),
      interval_(std::max(settings.balance.interval, settings.health.interval)) {}

std::optional<HostDemand> DemandReporter::on_report(const HostHealth& report, Instant now) {
  if (!table_.loaded() || !guests_.connected()) return std::nullopt;
  follow_table(now);
  // A host whose guests are not measured must not look idle.
  const auto runs = [&](const auto& track) { return runs_here(track.first); };
  if (report.guests.empty() &&
      (report.state == HealthState::unknown || std::ranges::any_of(tracks_, runs)))
    return std::nullopt;
  for (const auto& load : report.guests) {
    if (!load.cpus) continue;
    if (const auto track = tracks_.find(load.guest); track != tracks_.end()) {
      track->second.estimator.observe(load, now);
      track->second.read_at = now;
    } else if (const auto* own = table_.find(load.guest); own == nullptr || !table_.owns(*own)) {
      // The last reading of a guest that has just left would count it on two hosts.
      if (book_.last_known(load.guest) && !runs_here(load.guest)) continue;
      sums_.other_cpus += *load.cpus + load.steal.value_or(0);
    }
  }
  sums_.memory_pressure += report.memory_pressure;
  ++sums_.reports;
  // With the report that is nearest to the interval's end.
  if (told_at_ && now - *told_at_ < interval_ - reading_interval_ / 2) return std::nullopt;
  told_at_ = now;
  return take_demand(now);
}

// A guest that has left and come back is held by another generation.
void DemandReporter::follow_table(Instant now) {
  auto before = std::exchange(tracks_, {});
  for (const auto& own : table_.entries()) {
    if (!table_.holds(own) || own.wanted != Wanted::running) continue;
    if (auto kept = before.extract(own.guest); kept && kept.mapped().generation == own.generation) {
      tracks_.insert(std::move(kept));
      continue;
    }
    Track track{DemandEstimator(interval_), own.generation, now, now};
    if (const auto known = book_.last_known(own.guest)) track.estimator.seed(*known);
    tracks_.emplace(own.guest, track);
  }
}

bool DemandReporter::runs_here(GuestId guest) const {
  const auto* seen = guests_.find(guest);
  return seen != nullptr && seen->running == Running::yes;
}

HostDemand DemandReporter::take_demand(Instant now) {
  const auto sums = std::exchange(sums_, {});
  const auto rounded = [](double value) { return static_cast<std::uint32_t>(std::lround(value)); };
  HostDemand told{
      .host = table_.self(),
      .other_cpu = rounded(1000 * std::min(sums.other_cpus / sums.reports, kMostOtherCpus)),
      .memory_pressure = rounded(sums.memory_pressure / sums.reports),
      .mode = mode_,
      .interval = interval_};
  for (const auto& [guest, track] : tracks_) {
    const auto demand = track.estimator.demand();
    if (demand && runs_here(guest) && now - track.read_at < kFreshIntervals * interval_)
      told.guests.push_back({guest, *demand, now - track.since});
  }
  return told;
}

}  // namespace wardom::core
