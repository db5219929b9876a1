#include "libha/core/member/bmc_guids.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "libha/core/base/second_level.hpp"
#include "libha/core/member/bmc_roster.hpp"

namespace wardom::core {
namespace {

constexpr Duration kOwnGuidInterval = std::chrono::minutes{10};
constexpr Duration kOwnGuidRetry = std::chrono::seconds{30};

}  // namespace

void BmcGuids::on_identified(const BmcIdentified& bmc, Instant now) {
  evidence_.on_bmc_guid(bmc.host, bmc.guid);
  if (bmc.host == settings_.self)
    own_due_ = now + kOwnGuidInterval;
  else if (evidence_.has(bmc.host))
    identified_.set(evidence_.index_of(bmc.host));
}

// With another wardom.toml the sender may mean another address. Of two pollers only the one with
// the lower id counts, so that they cannot contradict each other with every beat.
void BmcGuids::on_beat(const Beat& beat, const MemberSet& polled, Instant now) {
  const HostId host = beat.bmcs.host;
  if (!evidence_.has(host) || beat.config_digest != settings_.config_digest) return;
  const auto bmc = evidence_.index_of(host);
  if (polled.test(bmc) || !beat.bmcs.sessions.test(bmc)) return;
  if (host == settings_.self && own_ask_) return;
  for (const HostId other : settings_.members) {
    if (other == beat.from) break;
    const auto& member = evidence_.of(other);
    if (member.beats.newest && member.beats.newest->bmcs.sessions.test(bmc) &&
        member.heard(now, settings_.timing))
      return;
  }
  evidence_.on_bmc_guid(host, beat.bmcs.guid);
}

HostId BmcGuids::to_announce(std::uint64_t beat_number) const {
  if (identified_.none()) return kNoHost;
  auto skip = beat_number % identified_.count();
  for (std::size_t i = 0;; ++i)
    if (identified_.test(i) && skip-- == 0) return settings_.members[i];
}

// In a domain of two the second session is free. A release that speaks only format level 1
// announces no GUIDs, and holds a session with every BMC anyway.
bool BmcGuids::must_ask_own_bmc(Instant now) const {
  if (settings_.members.size() <= kPollersPerBmc) return true;
  return std::ranges::any_of(settings_.members, [&](HostId host) {
    const auto& member = evidence_.of(host);
    return member.beats.newest && member.beats.newest->speaks.newest < kSecondLevel &&
           member.heard(now, settings_.timing);
  });
}

void BmcGuids::ask_own_bmc(Turn& turn) {
  const Instant now = turn.now.at;
  if (now < own_due_ || !settings_.bmc_names.contains(settings_.self) || !must_ask_own_bmc(now))
    return;
  own_due_ = now + kOwnGuidRetry;
  const auto ticket = turn.ticket();
  own_ask_ = ticket;
  turn.orders.ask_power.push_back({ticket, settings_.self});
}

void BmcGuids::on_power(const PowerSeen& answer, Turn& turn) {
  if (own_ask_ != answer.ticket) return;
  own_ask_.reset();
  turn.orders.release_bmcs.push_back(settings_.self);
}

}  // namespace wardom::core
