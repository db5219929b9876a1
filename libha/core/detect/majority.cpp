#include "libha/core/detect/majority.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <vector>

#include "libha/core/base/third_level.hpp"
#include "libha/core/detect/judge.hpp"

namespace wardom::core {
namespace {

// Since when that host has given the victim no grant, if this is known to last until `end`. A host
// without a heartbeat of a new boot in its slot grants nothing.
std::optional<Instant> abstains_since(const MemberEvidence& member, std::size_t victim,
                                      Instant end) {
  const auto& disk = member.disk;
  if (!disk.slot) return disk.empty_issued >= end ? std::optional(Instant{}) : std::nullopt;
  if (member.dead_since && !disk.twin_damaged && disk.shown_issued >= end) return member.dead_since;
  return member.abstention.start_if_lasts(victim, end);
}

// Since when at least half of the directory has given the victim no grant, up to `end`.
std::optional<Instant> half_abstains_since(const Evidence& evidence, HostId victim, Instant end) {
  std::vector<Instant> starts;
  for (const HostId host : evidence.directory()) {
    const auto* member = evidence.find(host);
    if (member == nullptr || host == victim) continue;
    // An own grant restarts the timing of the silence itself.
    const auto since = host == evidence.self()
                           ? Instant{}
                           : abstains_since(*member, evidence.index_of(victim), end);
    if (since) starts.push_back(*since);
  }
  const std::size_t half = (evidence.directory().size() + 1) / 2;
  if (half == 0 || starts.size() < half) return std::nullopt;
  std::ranges::sort(starts);
  return starts[half - 1];
}

}  // namespace

MajorityTerms published_terms(const Evidence& evidence) {
  const auto& terms = evidence.majority_terms();
  return terms.machines == 0 ? MajorityTerms{} : terms;
}

Duration longest_majority_delay(const Evidence& evidence) {
  auto longest = evidence.majority_terms().timeout_ms;
  for (const HostId host : evidence.members())
    if (const auto& slot = evidence.of(host).disk.slot)
      longest = std::max(longest, slot->majority.timeout_ms);
  return majority_silence(std::chrono::milliseconds{longest});
}

// Without a majority's grant during one T_F the window ends, and no later grant reopens it.
Duration majority_delay(const Evidence& evidence, const MemberEvidence& member, const Slot& slot,
                        Duration d, Instant since, Instant seen) {
  const auto& own = evidence.majority_terms();
  // The extent that cannot be read may have had other terms.
  const bool settled = slot.majority.timeout_ms == own.timeout_ms &&
                       slot.majority.directory == own.directory &&
                       (own.directory != 0 || member.disk.speaks.newest < kThirdLevel);
  if (member.disk.twin_damaged && !settled) return majority_silence(kMajorityTimeoutMax);
  if (slot.majority.timeout_ms == 0) return {};
  const auto longest = majority_silence(std::chrono::milliseconds{slot.majority.timeout_ms});
  if (slot.majority.directory != own.directory) return longest;
  const auto window =
      counted_by_clock(counted_by_clock(evidence.timing().feed_window + kClockGranularity));
  const auto abstains = half_abstains_since(evidence, member.host, seen - d + window);
  return abstains ? std::clamp(*abstains - since, Duration{}, longest) : longest;
}

std::uint64_t pair_digest(HostId one, HostId other) {
  return directory_digest({{std::min(one, other), false}, {std::max(one, other), false}});
}

bool bmc_is_recalled_credible(const Evidence& evidence, const MemberEvidence& member) {
  const auto& known = member.recalled;
  const bool same_bmc = member.power.last == Power::unknown ||
                        evidence.identities().reported(member.host) == known.bmc_guid;
  return known.bmc_credible && same_bmc && !member.last_life() &&
         member.newest_boot() == known.newest && !member.bmc_distrusted();
}

std::optional<Instant> credibly_off_at(const Evidence& evidence, HostId host, Instant now) {
  const auto* member = evidence.find(host);
  if (member == nullptr || member->power.last != Power::off || member->power.silenced != kNoHost ||
      !member->machine_is_known() || member->heard_booting(now, evidence.timing()))
    return std::nullopt;
  const bool recalled = member->power.offs >= 2 && bmc_is_recalled_credible(evidence, *member);
  if (!recalled && !bmc_reads_off(evidence, host, now)) return std::nullopt;
  return member->power.off_asked;
}

std::vector<Bits128> credibly_off_boots(const Evidence& evidence, Instant now) {
  std::vector<Bits128> boots;
  for (const HostId host : evidence.members())
    if (const auto& slot = evidence.of(host).disk.slot;
        slot && credibly_off_at(evidence, host, now) && bmc_reads_off(evidence, host, now))
      boots.push_back(slot->boot_id);
  return boots;
}

}  // namespace wardom::core
