#include "libha/core/balance/draft.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <tuple>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/migration/estimate.hpp"
#include "libha/core/placement/filters.hpp"

namespace wardom::core::balancing {
namespace {

constexpr std::uint64_t kStepsOfStage = 5'000'000;
// Seconds, by eagerness.
constexpr std::array<double, kMostEagerness> kHorizons{225, 450, 900, 1800, 3600};
// A migration keeps a processor busy, and slows its guest by a tenth, while it runs.
constexpr double kMigrationCpus = 1;
constexpr double kMigrationSlowdown = 0.1;
// Processor seconds for the pause, the cold caches and the risk.
constexpr double kLeastCost = 20;
constexpr std::uint64_t kAssumedBytesPerSecond = 100U << 20U;
// A host is short of memory with less than this share free, and suffers from that with this
// pressure, in permille.
constexpr double kShortMemory = 0.05;
constexpr std::uint32_t kHarmfulPressure = 50;

// By so much the load of a host may be off without a migration being made in vain.
constexpr double kDoubt = 0.02;

double missing_mib(const Layout::Host& host) {
  return kShortMemory * static_cast<double>(host.total_mib()) - static_cast<double>(host.free_mib);
}

// Guests without figures may be busy.
Usage feared_usage(const Layout::Host& host) { return host.usage + Usage{host.unmeasured_cpus}; }

std::uint32_t permille(double part, double whole) {
  return whole > 0
             ? static_cast<std::uint32_t>(std::clamp(std::round(part / whole * 1000), 0., 1e9))
             : 0;
}

HostUse use_of(const Layout::Host& host) {
  const auto total = static_cast<double>(host.total_mib());
  const auto used =
      std::max(static_cast<double>(host.held_mib), total - static_cast<double>(host.free_mib));
  return {host.scene->known ? permille(host.usage.cpu, host.supply.cpus)
                            : host.scene->candidate.load.cpu_permille,
          permille(used, total)};
}

}  // namespace

Draft::Draft(const BalanceScene& scene) : layout_(scene), deaths_(layout_), surveys_{survey()} {
  for (const auto& host : layout_.hosts())
    plan_.hosts.push_back({host.id(), host.scene->known, use_of(host)});
}

void Draft::begin_stage() { stage_began_ = layout_.steps(); }

bool Draft::out_of_work() const { return layout_.steps() - stage_began_ > kStepsOfStage; }

bool Draft::done() const { return closed_ || size() >= policy().max_migrations || out_of_work(); }

bool Draft::movable(Index guest) const {
  const auto& one = layout_.guest(guest);
  return one.scene->movable && one.scene->demand && one.host == one.origin &&
         layout_.host(one.host).scene->known;
}

bool Draft::ready(Index guest) const {
  return movable(guest) && layout_.guest(guest).scene->here_for >= policy().rest;
}

bool Draft::prefers(Index guest, Index host) const {
  return has(layout_.guest(guest).seeker().rules.prefer, layout_.host(host).id());
}

bool Draft::may_go(Index guest, Index to) const {
  return (!prefers(guest, layout_.guest(guest).host) || prefers(guest, to)) &&
         layout_.fits(guest, to);
}

std::vector<Index> Draft::targets(Index guest) const {
  const bool packs = policy().goal == BalanceGoal::pack;
  std::vector<std::tuple<bool, bool, double, double, Index>> ranked;
  for (Index to = 0; to < layout_.hosts().size(); ++to) {
    if (!layout_.fits(guest, to)) continue;
    const auto& host = layout_.host(to);
    ranked.emplace_back(!prefers(guest, to), !has_memory_to_spare(guest, to), harm(guest, to),
                        packs
                            ? -static_cast<double>(host.guest_mib)
                            : (host.usage.cpu + layout_.guest(guest).usage.cpu) / host.supply.cpus,
                        to);
  }
  layout_.spend(layout_.hosts().size() * 20);
  std::ranges::sort(ranked);
  std::vector<Index> hosts;
  hosts.reserve(ranked.size());
  for (const auto& one : ranked) hosts.push_back(std::get<Index>(one));
  return hosts;
}

// Pressure on a host with memory to spare comes from a guest's own limit, and would follow it.
double Draft::memory_relief(Index guest) const {
  const auto& one = layout_.guest(guest);
  const auto& host = layout_.host(one.host);
  const double missing = missing_mib(host);
  if (host.scene->memory_pressure < kHarmfulPressure || missing <= 0) return 0;
  return host.scene->memory_pressure / 1000.0 * host.supply.cpus *
         std::min(static_cast<double>(one.resident_mib) / missing, 1.0);
}

double Draft::relief(Index guest) const {
  const auto& one = layout_.guest(guest);
  const auto& host = layout_.host(one.host);
  const auto supply = host.supply.times(1 + kDoubt);
  return contention(host.usage, supply).total() -
         contention(host.usage - one.usage, supply).total() + memory_relief(guest);
}

double Draft::harm(Index guest, Index to) const {
  const auto& host = layout_.host(to);
  const auto usage = feared_usage(host);
  const auto supply = host.supply.times(1 - kDoubt);
  const double with = contention(usage + layout_.guest(guest).usage, supply).total();
  return with > 0 ? with - contention(usage, supply).total() : 0;
}

bool Draft::has_memory_to_spare(Index guest, Index to) const {
  const auto& host = layout_.host(to);
  return host.scene->memory_pressure < kHarmfulPressure &&
         missing_mib(host) + static_cast<double>(layout_.guest(guest).mib) <= 0;
}

bool Draft::stays_comfortable(Index guest, Index to) const {
  const auto& host = layout_.host(to);
  auto usage = feared_usage(host) + layout_.guest(guest).usage;
  usage.steal = host.usage.steal;  // what the guest waits for now is its old host's doing
  return has_memory_to_spare(guest, to) && comfortable(usage, host.supply);
}

double Draft::horizon() const {
  return kHorizons.at(std::clamp(policy().eagerness, kLeastEagerness, kMostEagerness) - 1);
}

Duration Draft::migration_time(Index guest) const {
  const auto& one = layout_.guest(guest);
  const auto& migration = layout_.scene().migration;
  MigrationSize size{one.seeker().memory_kib << 10U, one.seeker().memory_kib << 10U};
  if (const auto& demand = one.scene->demand; demand && demand->memory_mib > 0)
    size.used_bytes = std::min(size.used_bytes, std::uint64_t{demand->memory_mib} << 20U);
  auto pace = layout_.host(one.origin).scene->pace;
  if (pace.bytes_per_second == 0) pace.bytes_per_second = kAssumedBytesPerSecond;
  MigrationSpec spec;
  spec.rate_mib = migration.bandwidth_mib;
  return estimate_migration(size, pace, MigrationMode::pre_copy, spec, migration)
      .time.value_or(migration.max_throttle_time);
}

double Draft::cost(Index guest) const {
  return kLeastCost + std::chrono::duration<double>(migration_time(guest)).count() *
                          (kMigrationCpus + kMigrationSlowdown * layout_.guest(guest).usage.cpu);
}

Draft::Survey Draft::survey() const {
  return {deaths_.survey(Margin::none), deaths_.survey(Margin::narrow)};
}

bool Draft::trial_keeps_room() const {
  return deaths_.no_worse_than(surveys_.back().narrow, Margin::narrow) &&
         deaths_.no_worse_than(surveys_.back().exact, Margin::none);
}

// Whichever migrations fail, the hosts have no less room than with each guest at both its ends.
bool Draft::keeps_room(BalanceReason reason) {
  const bool kept = reason == BalanceReason::rule ? deaths_.no_worse_than(outcomes(), Margin::none)
                                                  : trial_keeps_room();
  if (!kept || moved_.empty()) return kept;
  layout_.count_departed(true);
  const bool kept_anyway = deaths_.no_worse_than(surveys_.front().exact, Margin::none);
  layout_.count_departed(false);
  return kept_anyway;
}

bool Draft::add(Index guest, Index to, BalanceReason reason, std::string why) {
  const auto& one = layout_.guest(guest);
  const double gain = std::max(relief(guest) - harm(guest, to), 0.0) * horizon();
  layout_.move(guest, to);
  if (!keeps_room(reason)) {
    layout_.move_back(guest);
    return false;
  }
  moved_.push_back(guest);
  surveys_.push_back(survey());
  plan_.moves.push_back({one.seeker().guest, one.seeker().name, one.scene->host,
                         layout_.host(to).id(), reason, std::move(why), gain, cost(guest),
                         migration_time(guest)});
  return true;
}

void Draft::shrink(std::size_t size) {
  while (moved_.size() > size) {
    layout_.move_back(moved_.back());
    moved_.pop_back();
    plan_.moves.pop_back();
    surveys_.pop_back();
  }
}

BalancePlan Draft::finish() {
  for (Index host = 0; host < plan_.hosts.size(); ++host)
    plan_.hosts[host].after = use_of(layout_.host(host));
  return std::move(plan_);
}

std::string percent_text(double share) { return std::to_string(std::llround(share * 100)) + " %"; }

std::string cpus_text(double cpus) {
  const auto tenths = std::llround(std::max(cpus, 0.0) * 10);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10);
}

std::string name_of(const Layout::Host& host) { return host_text(host.id()); }

}  // namespace wardom::core::balancing
