#include "libha/core/detect/observed_bmcs.hpp"

#include <algorithm>

#include "libha/core/base/digest.hpp"
#include "libha/core/detect/judge.hpp"

namespace wardom::core {
namespace {

// From Wardom's stop to the end of a host's shutdown.
constexpr Duration kLongestShutdown = std::chrono::minutes{5};
// The record's write is not to delay the recovery.
constexpr Duration kRecordedAfter = std::chrono::seconds{3};

bool has_left_in_order(const MemberEvidence& member) {
  return member.disk.slot && member.disk.slot->state == SlotState::left;
}

// Another machine may go off by chance while a host shuts down, so that counts for one boot only.
std::uint64_t pairing_of(const Evidence& evidence, const MemberEvidence& member, bool one_boot) {
  Digest digest;
  if (one_boot) digest.word(member.disk.incarnation.number);
  digest.text(member.bmc_address);
  for (const auto& id :
       {evidence.identities().reported(member.host), member.machine_id(), member.dmi_uuid()})
    for (const auto byte : id.bytes) digest.byte(byte);
  return digest.value();
}

bool is_unverified(const Evidence& evidence, HostId host) {
  return evidence.identities().of(host) == BmcIdentity{BmcIdentity::State::unknown, kNoHost};
}

// A power-off of a host that was silent already shows nothing. Nor do two hosts that go together.
bool went_off_with_its_host(const Evidence& evidence, const MemberEvidence& member, Instant now) {
  const auto& timing = evidence.timing();
  const auto& power = member.power;
  const auto lived = member.last_activity();
  if (!lived || !power.off_since || !member.disk.slot || now - *power.off_since < kRecordedAfter ||
      (power.off_ordered && power.off_ordered->first > *lived + timing.beat_interval &&
       power.off_ordered->first < *power.off_since))
    return false;
  const auto delay = *power.off_since - *lived;
  const bool together =
      has_left_in_order(member)
          ? delay <= kLongestShutdown
          : delay <= bmc_word_lasts(timing) && evidence.deciding_since().value_or(now) <= *lived;
  const auto is_apart = [&](HostId host) {
    const auto& other = evidence.of(host);
    return host == member.host || host == evidence.self() || other.heard(now, timing) ||
           other.last_activity() < *lived - kLongestShutdown;
  };
  if (!together || !std::ranges::all_of(evidence.members(), is_apart)) return false;
  const auto proof = power_proof(evidence, member.host, now);
  return proof.complete && proof.device == 0;
}

}  // namespace

bool bmc_is_its_own(const Evidence& evidence, HostId host) {
  if (evidence.identities().of(host).state == BmcIdentity::State::verified) return true;
  const auto is_recorded = [&](bool one_boot) {
    const ObservedBmc wanted{host, pairing_of(evidence, evidence.of(host), one_boot)};
    return std::ranges::contains(evidence.observed_bmcs(), wanted);
  };
  return is_unverified(evidence, host) && (is_recorded(false) || is_recorded(true));
}

std::vector<ObservedBmc> observe_bmcs(const Evidence& evidence,
                                      const std::vector<ObservedBmc>& recorded, Instant now) {
  std::vector<ObservedBmc> list;
  for (const HostId host : evidence.members()) {
    const auto& member = evidence.of(host);
    if (member.bmc_distrusted()) continue;
    if (member.power.offs > 0 && is_unverified(evidence, host) && !bmc_is_its_own(evidence, host) &&
        went_off_with_its_host(evidence, member, now))
      list.push_back({host, pairing_of(evidence, member, has_left_in_order(member))});
    else if (const auto found = std::ranges::find(recorded, host, &ObservedBmc::host);
             found != recorded.end())
      list.push_back(*found);
  }
  return list;
}

}  // namespace wardom::core
