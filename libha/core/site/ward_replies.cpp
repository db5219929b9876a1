#include "libha/core/site/ward_replies.hpp"

#include <algorithm>
#include <cstddef>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/detect/outage.hpp"
#include "libha/core/detect/proofs.hpp"

namespace wardom::core {

bool RequestFilter::is_new(HostId from, const Incarnation& boot, Instant at) {
  const std::pair sent{boot.number, at};
  auto& newest = newest_[from];
  if (sent <= newest) return false;
  newest = sent;
  return true;
}

void WardChanges::take(DomainId ward, const std::vector<DefinitionStamp>& stamps) {
  constexpr std::size_t kMaxStamps = 65536;
  for (const auto& stamp : stamps) {
    const std::pair key{ward, stamp.guest};
    if (newest_.size() < kMaxStamps || newest_.contains(key)) newest_[key] = stamp;
  }
}

bool WardChanges::is_unrecorded(DomainId ward, const Board& board, GuestId guest) const {
  const auto found = newest_.find({ward, guest});
  return found != newest_.end() && board.is_newer_than_record(found->second);
}

std::vector<DefinitionStamp> WardChanges::unrecorded(DomainId ward, const Board& board) const {
  std::vector<DefinitionStamp> stamps;
  for (const auto& [key, stamp] : newest_)
    if (key.first == ward && board.is_newer_than_record(stamp)) stamps.push_back(stamp);
  return stamps;
}

void speak_for_domain(GuardianReply& reply, const Evidence& evidence,
                      const std::vector<HostId>& dead) {
  const auto& own = evidence.of(evidence.self());
  const auto directory = evidence.majority_terms().directory;
  const auto& slot = own.disk.slot;
  // A daemon that has started in an outage has only its journal, and leaves nobody out.
  if (slot && (own.disk.incarnation != evidence.own() || slot->majority.directory != directory))
    return;
  reply.directory = directory;
  for (const HostId host : dead)
    if (slot && std::ranges::contains(slot->unasked, host)) reply.unasked.push_back(host);
}

HostId member_that_leaves_out(const Evidence& evidence, const Board& board) {
  const auto counts_this_host = [&](HostId host) {
    const auto* member = evidence.find(host);
    if (member == nullptr) return former_member_is_gone(evidence, board, host);
    const auto& disk = member->disk;
    if (host == evidence.self() || member->dead_since) return true;
    if (!disk.slot) return disk.empty_issued.has_value();
    // The daemon of a host that has left may reply once more.
    const bool gone = disk.slot->state == SlotState::left &&
                      disk.longest_stood >= lease_silence(evidence.timing());
    return gone || disk.speaks.newest < kFourthLevel || asks_this_host(evidence, *member);
  };
  const auto found = std::ranges::find_if_not(evidence.directory(), counts_this_host);
  return found == evidence.directory().end() ? kNoHost : *found;
}

bool wards_must_ask(const Evidence& evidence, const Board& board) {
  return evidence.asked_since() && member_that_leaves_out(evidence, board) == kNoHost;
}

}  // namespace wardom::core
