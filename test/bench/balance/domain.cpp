#include "test/bench/balance/domain.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <random>
#include <utility>

#include "libha/core/placement/placement.hpp"

namespace wardom::replay {
namespace {

constexpr std::size_t kGuestsPerHost = 21;
constexpr double kBusyShare = 0.85;  // of the hosts' CPU, at the domain's 99th percentile
constexpr double kMemoryShare = 0.7;
constexpr double kMostHostCpus = 4096;

double percentile(std::vector<double> values, double percent) {
  const auto rank = std::lround(percent / 100 * static_cast<double>(values.size() - 1));
  std::ranges::nth_element(values, values.begin() + rank);
  return values[static_cast<std::size_t>(rank)];
}

double host_mhz_for(const Domain& domain) {
  std::vector<double> total(domain.steps);
  double busiest = 0;
  for (const auto* guest : domain.guests) {
    std::vector<double> own(domain.steps);
    for (std::size_t step = 0; step < domain.steps; ++step) {
      own[step] = guest->samples[step].cpu_mhz;
      total[step] += own[step];
    }
    busiest = std::max(busiest, percentile(std::move(own), 99.5));
  }
  const double share = percentile(std::move(total), 99) / static_cast<double>(domain.hosts);
  return std::max({share / kBusyShare, busiest, 1.0});
}

std::uint64_t host_mib_for(const Domain& domain) {
  double total = 0;
  for (const auto* guest : domain.guests) total += static_cast<double>(need_mib(*guest));
  const double share = total / static_cast<double>(domain.hosts) / kMemoryShare;
  return std::max(static_cast<std::uint64_t>(share), need_mib(*domain.guests.front()));
}

}  // namespace

std::uint64_t need_mib(const TraceGuest& guest) { return core::need_mib(guest.memory_mib * 1024); }

std::vector<Domain> deal(const Trace& trace, const Packing& packing, std::uint64_t seed) {
  std::vector<const TraceGuest*> deck;
  deck.reserve(trace.guests.size());
  for (const auto& guest : trace.guests) deck.push_back(&guest);
  std::mt19937_64 random(seed);  // std::shuffle differs from one library to another
  for (std::size_t left = deck.size(); left > 1; --left)
    std::swap(deck[left - 1], deck[random() % left]);

  const std::size_t full = packing.hosts * kGuestsPerHost;
  const std::size_t count = packing.domains > 0 ? packing.domains : (deck.size() + full / 2) / full;
  std::vector<Domain> domains(std::clamp<std::size_t>(count, 1, deck.size()));
  for (std::size_t i = 0; i < deck.size(); ++i)
    domains[i % domains.size()].guests.push_back(deck[i]);
  for (auto& domain : domains) {
    std::ranges::stable_sort(domain.guests, std::greater{}, &TraceGuest::memory_mib);
    domain.steps = trace.steps;
    domain.hosts = packing.hosts;
    const double mhz = packing.host_mhz > 0 ? packing.host_mhz : host_mhz_for(domain);
    domain.host_cpus =
        static_cast<std::uint32_t>(std::clamp(mhz / trace.core_mhz, 1.0, kMostHostCpus));
    domain.cpu_mhz = mhz / domain.host_cpus;
    domain.host_mib = packing.host_mib > 0 ? packing.host_mib : host_mib_for(domain);
  }
  return domains;
}

}  // namespace wardom::replay
