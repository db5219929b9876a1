#include "libha/wire/decision.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/wire/balance_records.hpp"
#include "libha/wire/domain_messages.hpp"
#include "libha/wire/health_records.hpp"
#include "libha/wire/storage_fence.hpp"
#include "libha/wire/wishes.hpp"

namespace wardom::wire {
namespace {

constexpr std::size_t kVerdictLeast = 2 + 24 + 1 + 8 + 16 + 8 + 8 + 1;
constexpr std::size_t kEndedBytes = 2 + 24 + 8;
constexpr std::size_t kLyingBmcBytes = 2 + 8 + 2;
constexpr std::size_t kAssignmentLeast = 16 + 8 + 2 + 24 + 4 + 8 + 1 + 2 + 24 + 16 + 4 + 2;

void write(Writer& out, const Verdict& v, Level level) {
  out.u16(v.host.value);
  out.incarnation(v.incarnation);
  out.u8(static_cast<std::uint8_t>(v.proof));
  out.u64(v.version.value);
  out.bits(v.recovery);
  out.i64(v.first_sign.ms);
  out.i64(v.judged.ms);
  out.text8(std::string_view(v.detail).substr(0, kMaxVerdictDetailBytes));
  if (level >= kThirdLevel) out.flag(v.unrecorded);
  if (level >= kFourthLevel)
    for (const auto word : v.changed.words) out.u64(word);
}

Verdict read_verdict(Reader& in, Level level) {
  Verdict v;
  v.host = HostId{in.u16()};
  v.incarnation = in.incarnation();
  v.proof = in.enumeration(Proof::operator_word);
  v.version = LockVersion{in.u64()};
  v.recovery = RecoveryId{in.bits()};
  v.first_sign = WallTime{in.i64()};
  v.judged = WallTime{in.i64()};
  v.detail = in.text8(kMaxVerdictDetailBytes);
  if (level >= kThirdLevel) v.unrecorded = in.flag();
  if (level >= kFourthLevel)
    for (auto& word : v.changed.words) word = in.u64();
  // A verdict without host or proof is no verdict: refuse the block rather than half-believe it.
  if (v.host == kNoHost || v.proof == Proof::none) in.fail();
  return v;
}

void write(Writer& out, const Assignment& a) {
  out.bits(a.guest);
  out.u64(a.generation.value);
  out.u16(a.target.value);
  out.incarnation(a.target_incarnation);
  out.u32(a.target_epoch.value);
  out.u64(a.version.value);
  out.u8(static_cast<std::uint8_t>(a.cause));
  out.u16(a.from.value);
  out.incarnation(a.from_incarnation);
  out.bits(a.recovery);
  out.i32(a.priority);
  out.u16(static_cast<std::uint16_t>(a.ended.size()));
  for (const auto& ended : a.ended) {
    out.u16(ended.host.value);
    out.incarnation(ended.incarnation);
    out.u64(ended.generation.value);
  }
}

Assignment read_assignment(Reader& in, Level level) {
  Assignment a;
  a.guest = GuestId{in.bits()};
  a.generation = Generation{in.u64()};
  a.target = HostId{in.u16()};
  a.target_incarnation = in.incarnation();
  a.target_epoch = DaemonEpoch{in.u32()};
  a.version = LockVersion{in.u64()};
  a.cause = in.enumeration(level >= kThirdLevel ? Cause::fenced : Cause::migrate);
  a.from = HostId{in.u16()};
  a.from_incarnation = in.incarnation();
  a.recovery = RecoveryId{in.bits()};
  a.priority = in.i32();
  a.ended.resize(in.count16(kMaxEndedClaims, kEndedBytes));
  for (auto& ended : a.ended) {
    ended.host = HostId{in.u16()};
    ended.incarnation = in.incarnation();
    ended.generation = Generation{in.u64()};
  }
  if (a.target == kNoHost || a.guest.is_zero()) in.fail();
  return a;
}

// Level 2: for each migration, whether its link is known, and which it is.
void write_links(Writer& out, const std::vector<Assignment>& assignments) {
  for (const auto& a : assignments) {
    if (a.cause != Cause::migrate) continue;
    out.flag(a.link.has_value());
    if (a.link) out.u8(static_cast<std::uint8_t>(*a.link));
  }
}

void read_links(Reader& in, std::vector<Assignment>& assignments) {
  for (auto& a : assignments)
    if (a.cause == Cause::migrate && in.flag()) a.link = in.enumeration(Link::storage);
}

void write(Writer& out, const Disarmed& d) {
  out.u64(static_cast<std::uint64_t>(d.left.count()));
  out.i64(d.since.ms);
  out.text8(std::string_view(d.by).substr(0, kMaxOperatorBytes));
}

Disarmed read_disarmed(Reader& in) {
  Disarmed d;
  const auto left = in.u64();
  if (left > kMaxDisarmedMs) in.fail();
  d.left = std::chrono::milliseconds{left};
  d.since = WallTime{in.i64()};
  d.by = in.text8(kMaxOperatorBytes);
  return d;
}

enum class Arming : std::uint8_t { armed = 0, disarmed = 1 };

void write(Writer& out, const std::vector<HostId>& group) {
  out.u8(static_cast<std::uint8_t>(group.size()));
  for (HostId host : group) out.u16(host.value);
}

// Ordered by host id, none of them twice.
std::vector<HostId> read_group(Reader& in) {
  const std::size_t count = in.u8();
  if (count == 0 || count > kMaxDomainHosts || count * 2 > in.left()) in.fail();
  std::vector<HostId> group(in.failed() ? 0 : count);
  HostId last;
  for (auto& host : group) {
    host = HostId{in.u16()};
    if (host <= last) in.fail();
    last = host;
  }
  return group;
}

void write(Writer& out, const std::vector<LyingBmc>& liars) {
  out.u8(static_cast<std::uint8_t>(liars.size()));
  for (const auto& liar : liars) {
    out.u16(liar.host.value);
    out.u64(liar.boot);
    out.u16(liar.turn);
  }
}

std::vector<LyingBmc> read_liars(Reader& in) {
  const std::size_t count = in.u8();
  if (count > kMaxDomainHosts || count * kLyingBmcBytes > in.left()) in.fail();
  std::vector<LyingBmc> liars(in.failed() ? 0 : count);
  HostId last;
  for (auto& liar : liars) {
    liar.host = HostId{in.u16()};
    liar.boot = in.u64();
    liar.turn = in.u16();
    if (liar.host <= last || liar.boot == 0 || liar.turn == 0) in.fail();
    last = liar.host;
  }
  return liars;
}

bool in_order(const std::vector<LyingBmc>& liars) {
  HostId last;
  return std::all_of(liars.begin(), liars.end(), [&](const LyingBmc& liar) {
    return std::exchange(last, liar.host) < liar.host && liar.boot != 0 && liar.turn != 0;
  });
}

void write(Writer& out, const std::vector<WishesOf>& list, Level level) {
  out.u16(static_cast<std::uint16_t>(list.size()));
  for (const auto& one : list) {
    out.bits(one.guest);
    write(out, one.wishes, level);
  }
}

std::vector<WishesOf> read_list_of_wishes(Reader& in, Level level) {
  std::vector<WishesOf> list(in.count16(kMaxWishes, 16 + kWishesLeast));
  for (auto& one : list) {
    one.guest = GuestId{in.bits()};
    one.wishes = read_wishes(in, level);
    if (one.guest.is_zero()) in.fail();
  }
  return list;
}

constexpr std::size_t kNumberBytes = 8 + 4;
constexpr std::size_t kBidBytes = kNumberBytes + 2 + 16;
constexpr std::size_t kTakenBytes = 16 + 8 + 2 + 8 + 1 + kNumberBytes;
constexpr std::size_t kCededBytes = 16 + 8 + 2 + 2 + 1 + kNumberBytes + 1;

void write(Writer& out, const BidNumber& number) {
  out.u64(number.version.value);
  out.u32(number.count);
}

BidNumber read_number(Reader& in) {
  BidNumber number;
  number.version = LockVersion{in.u64()};
  number.count = in.u32();
  return number;
}

void write(Writer& out, const std::vector<GuestId>& list) {
  out.u16(static_cast<std::uint16_t>(list.size()));
  for (const auto& guest : list) out.bits(guest);
}

std::vector<GuestId> read_sought(Reader& in) {
  std::vector<GuestId> list(in.count16(kMaxSought, 16));
  for (auto& guest : list) {
    guest = GuestId{in.bits()};
    if (guest.is_zero()) in.fail();
  }
  return list;
}

void write(Writer& out, const std::vector<Bid>& list) {
  out.u16(static_cast<std::uint16_t>(list.size()));
  for (const auto& bid : list) {
    write(out, bid.number);
    out.u16(bid.domain.value);
    out.bits(bid.guest);
  }
}

std::vector<Bid> read_bids(Reader& in) {
  std::vector<Bid> list(in.count16(kMaxBids, kBidBytes));
  for (auto& bid : list) {
    bid.number = read_number(in);
    bid.domain = DomainId{in.u16()};
    bid.guest = GuestId{in.bits()};
    if (bid.number.version == LockVersion{} || bid.domain == DomainId{} || bid.guest.is_zero())
      in.fail();
  }
  return list;
}

// Level 4.
void write_live_bids(Writer& out, const std::vector<Bid>& list) {
  for (const auto& bid : list) {
    out.u16(bid.to.value);
    if (!bid.is_live()) continue;
    out.u16(bid.from.value);
    out.u64(bid.generation.value);
  }
}

void read_live_bids(Reader& in, std::vector<Bid>& list) {
  for (auto& bid : list) {
    bid.to = HostId{in.u16()};
    if (!bid.is_live()) continue;
    bid.from = HostId{in.u16()};
    bid.generation = Generation{in.u64()};
    if (bid.from == kNoHost) in.fail();
  }
}

void write(Writer& out, const std::vector<Takeover>& list) {
  out.u16(static_cast<std::uint16_t>(list.size()));
  for (const auto& one : list) {
    out.u16(one.domain.value);
    out.u64(one.version.value);
    out.flag(one.stands);
    out.u16(static_cast<std::uint16_t>(one.guests.size()));
    for (const auto& taken : one.guests) {
      out.bits(taken.guest);
      out.u64(taken.generation.value);
      out.u16(taken.from.value);
      out.u64(taken.as.value);
      out.flag(taken.here);
      write(out, taken.bid);
    }
  }
}

std::vector<Takeover> read_takeovers(Reader& in) {
  std::vector<Takeover> list(in.count16(kMaxTakeovers, 2 + 8 + 1 + 2));
  for (auto& one : list) {
    one.domain = DomainId{in.u16()};
    one.version = LockVersion{in.u64()};
    one.stands = in.flag();
    one.guests.resize(in.count16(kMaxCeded, kTakenBytes));
    for (auto& taken : one.guests) {
      taken.guest = GuestId{in.bits()};
      taken.generation = Generation{in.u64()};
      taken.from = HostId{in.u16()};
      taken.as = Generation{in.u64()};
      taken.here = in.flag();
      taken.bid = read_number(in);
      if (taken.guest.is_zero() || taken.from == kNoHost) in.fail();
    }
    if (one.domain == DomainId{}) in.fail();
  }
  return list;
}

void write(Writer& out, const std::vector<CededGuest>& list) {
  out.u16(static_cast<std::uint16_t>(list.size()));
  for (const auto& one : list) {
    out.bits(one.guest);
    out.u64(one.generation.value);
    out.u16(one.domain.value);
    out.u16(one.to.value);
    out.flag(one.there);
    write(out, one.bid);
    out.flag(one.asked_back);
  }
}

std::vector<CededGuest> read_ceded(Reader& in) {
  std::vector<CededGuest> list(in.count16(kMaxCeded, kCededBytes));
  for (auto& one : list) {
    one.guest = GuestId{in.bits()};
    one.generation = Generation{in.u64()};
    one.domain = DomainId{in.u16()};
    one.to = HostId{in.u16()};
    one.there = in.flag();
    one.bid = read_number(in);
    one.asked_back = in.flag();
    if (one.guest.is_zero() || one.to == kNoHost) in.fail();
  }
  return list;
}

// Level 3.
void write_planned_work(Writer& out, const Decision& decision) {
  if (decision.disarmed) {
    out.u16(static_cast<std::uint16_t>(decision.disarmed->boots.size()));
    for (const auto& boot : decision.disarmed->boots) {
      out.u16(boot.host.value);
      out.u64(boot.number);
      if (decision.level >= kFourthLevel) out.bits(boot.id);
    }
  }
  out.u16(static_cast<std::uint16_t>(decision.maintenances.size()));
  for (const auto& one : decision.maintenances) {
    out.u16(one.host.value);
    write(out, one.maintenance);
  }
}

void read_planned_work(Reader& in, Decision& decision) {
  if (decision.disarmed) {
    decision.disarmed->boots.resize(in.count16(kMaxDomainHosts, 2 + 8));
    for (auto& boot : decision.disarmed->boots) {
      boot = {HostId{in.u16()}, in.u64()};
      if (decision.level >= kFourthLevel) boot.id = in.bits();
    }
  }
  decision.maintenances.resize(in.count16(kMaxDomainHosts, 2 + 1 + 1 + 8 + 1));
  for (auto& one : decision.maintenances) one = {HostId{in.u16()}, read_maintenance(in)};
}

void write(Writer& out, const std::vector<Retirement>& list) {
  out.u16(static_cast<std::uint16_t>(list.size()));
  for (const auto& one : list) {
    out.u16(one.host.value);
    out.u64(one.version.value);
    out.u64(one.void_below.value);
    out.u64(one.void_boot);
  }
}

std::vector<Retirement> read_retirements(Reader& in) {
  std::vector<Retirement> list(in.count16(kMaxRetirements, 2 + 8 + 8 + 8));
  for (auto& one : list) {
    one = {HostId{in.u16()}, LockVersion{in.u64()}, LockVersion{in.u64()}, in.u64()};
    if (one.host == kNoHost || one.void_below > one.version) in.fail();
  }
  return list;
}

void write(Writer& out, const std::vector<ObservedBmc>& list) {
  out.u16(static_cast<std::uint16_t>(list.size()));
  for (const auto& one : list) {
    out.u16(one.host.value);
    out.u64(one.pairing);
  }
}

std::vector<ObservedBmc> read_observed_bmcs(Reader& in) {
  std::vector<ObservedBmc> list(in.count16(kMaxDomainHosts, 2 + 8));
  for (auto& one : list) one = {HostId{in.u16()}, in.u64()};
  return list;
}

std::string too_many(const char* what, std::size_t count, std::size_t limit) {
  return "decision: " + std::to_string(count) + " " + what + "; the limit is " +
         std::to_string(limit);
}

// Level 4.
void write_announced(Writer& out, const std::vector<Assignment>& assignments) {
  std::vector<DefinitionStamp> stamps;
  for (const auto& a : assignments)
    if (a.announced) stamps.push_back(*a.announced);
  write_stamps(out, stamps);
}

// In the order of their assignments.
void read_announced(Reader& in, std::vector<Assignment>& assignments) {
  auto next = assignments.begin();
  for (const auto& stamp : read_stamps(in, kMaxAssignments)) {
    next = std::ranges::find(next, assignments.end(), stamp.guest, &Assignment::guest);
    if (next == assignments.end()) return in.fail();
    (next++)->announced = stamp;
  }
}

}  // namespace

Result<Bytes> encode_decision(const Decision& decision, std::size_t capacity) {
  if (!spoken_levels().has(decision.level))
    return failure("decision: of a level that is not spoken here");
  if (decision.verdicts.size() > kMaxVerdicts)
    return failure(too_many("verdicts", decision.verdicts.size(), kMaxVerdicts));
  if (decision.assignments.size() > kMaxAssignments)
    return failure(too_many("assignments", decision.assignments.size(), kMaxAssignments));
  for (const auto& a : decision.assignments)
    if (a.ended.size() > kMaxEndedClaims)
      return failure(too_many("ended claims of one guest", a.ended.size(), kMaxEndedClaims));
  if (decision.groups.size() > kMaxDomainHosts)
    return failure(too_many("split groups", decision.groups.size(), kMaxDomainHosts));
  for (const auto& group : decision.groups)
    if (group.empty() || group.size() > kMaxDomainHosts ||
        !std::is_sorted(group.begin(), group.end()))
      return failure("decision: a split group is empty, too large, or not ordered by host id");
  if (decision.lying_bmcs.size() > kMaxDomainHosts)
    return failure(too_many("lying BMCs", decision.lying_bmcs.size(), kMaxDomainHosts));
  if (!in_order(decision.lying_bmcs))
    return failure("decision: the lying BMCs are not ordered by host id, or one names no boot");
  if (decision.wishes.size() > kMaxWishes)
    return failure(too_many("guests with new wishes", decision.wishes.size(), kMaxWishes));
  for (const auto& one : decision.wishes)
    if (const auto fault = fault_of(one.wishes); !fault.empty())
      return failure("decision: guest " + to_uuid(one.guest) + " " + fault);
  if (decision.takeovers.size() > kMaxTakeovers)
    return failure(too_many("takeovers", decision.takeovers.size(), kMaxTakeovers));
  for (const auto& one : decision.takeovers)
    if (one.guests.size() > kMaxCeded)
      return failure(too_many("guests of one takeover", one.guests.size(), kMaxCeded));
  if (decision.ceded.size() > kMaxCeded)
    return failure(too_many("ceded guests", decision.ceded.size(), kMaxCeded));
  if (decision.seeks.size() > kMaxSought)
    return failure(too_many("guests without a place", decision.seeks.size(), kMaxSought));
  if (decision.bids.size() > kMaxBids)
    return failure(too_many("bids", decision.bids.size(), kMaxBids));
  if (decision.level < kFourthLevel && std::ranges::any_of(decision.bids, &Bid::is_live))
    return failure("decision: a migration from another domain needs format level 4");
  if (decision.maintenances.size() > kMaxDomainHosts ||
      (decision.disarmed && decision.disarmed->boots.size() > kMaxDomainHosts))
    return failure("decision: a maintenance or a shutdown of more hosts than a domain has");
  if (decision.fences.size() > (decision.level >= kThirdLevel ? kMaxVerdicts : 0) ||
      !std::ranges::all_of(decision.fences, [](const auto& one) { return fits(one.stores); }))
    return failure("decision: storage fences exceed their limits, or need format level 3");
  if (decision.retirements.size() > kMaxRetirements)
    return failure(too_many("retired hosts", decision.retirements.size(), kMaxRetirements));
  if (decision.observed_bmcs.size() > kMaxDomainHosts)
    return failure(too_many("BMCs", decision.observed_bmcs.size(), kMaxDomainHosts));
  if (decision.ward_changes.size() > kMaxRecordedStamps)
    return failure(too_many("changes in wards", decision.ward_changes.size(), kMaxRecordedStamps));
  Writer out;
  out.u64(decision.version.value);
  out.u16(decision.domain.value);
  out.u16(static_cast<std::uint16_t>(decision.verdicts.size()));
  out.u16(static_cast<std::uint16_t>(decision.assignments.size()));
  for (const auto& v : decision.verdicts) write(out, v, decision.level);
  for (const auto& a : decision.assignments) write(out, a);
  out.u8(static_cast<std::uint8_t>(decision.disarmed ? Arming::disarmed : Arming::armed));
  if (decision.disarmed) write(out, *decision.disarmed);
  out.u8(static_cast<std::uint8_t>(decision.groups.size()));
  for (const auto& group : decision.groups) write(out, group);
  write(out, decision.lying_bmcs);
  write(out, decision.wishes, decision.level);
  out.u16(decision.guardian.value);
  out.flag(decision.looks_back);
  write(out, decision.takeovers);
  write(out, decision.ceded);
  write(out, decision.seeks);
  write(out, decision.bids);
  if (decision.level >= kSecondLevel) write_links(out, decision.assignments);
  if (decision.level >= kThirdLevel) write_planned_work(out, decision);
  if (decision.level >= kThirdLevel) out.u16(static_cast<std::uint16_t>(decision.fences.size()));
  for (const auto& fence : decision.fences) write(out, fence);
  if (decision.level >= kFourthLevel) write(out, decision.retirements);
  if (decision.level >= kFourthLevel) write(out, decision.observed_bmcs);
  if (decision.level >= kFourthLevel) write_live_bids(out, decision.bids);
  if (decision.level >= kFourthLevel) write_stamps(out, decision.ward_changes);
  if (decision.level >= kFourthLevel) write_announced(out, decision.assignments);
  if (decision.level >= kSecondLevel) {
    Writer ruling;
    write_health_ruling(ruling, decision.health);
    Writer moves;
    write_recorded_moves(moves, decision.balance);
    if (out.size() + moves.size() + ruling.size() <= capacity)
      out.bytes(moves.view());
    else
      write_recorded_moves(out, {});
    const bool fits = out.size() + ruling.size() <= capacity;
    write_health_ruling(out, fits ? decision.health : core::HealthRuling{});
  }
  if (out.size() > capacity)
    return failure("decision: " + std::to_string(out.size()) + " bytes; the volume has room for " +
                   std::to_string(capacity));
  return out.take();
}

Result<Decision> decode_decision(View payload, Level level) {
  if (!spoken_levels().has(level)) return failure("decision: of a level that is not spoken here");
  Reader in(payload);
  Decision decision;
  decision.level = level;
  decision.version = LockVersion{in.u64()};
  decision.domain = DomainId{in.u16()};
  const auto verdicts = in.count16(kMaxVerdicts, kVerdictLeast);
  const auto assignments = in.count16(kMaxAssignments, kAssignmentLeast);
  for (std::size_t i = 0; i < verdicts && !in.failed(); ++i)
    decision.verdicts.push_back(read_verdict(in, level));
  for (std::size_t i = 0; i < assignments && !in.failed(); ++i)
    decision.assignments.push_back(read_assignment(in, level));
  if (in.enumeration(Arming::disarmed) == Arming::disarmed) decision.disarmed = read_disarmed(in);
  const std::size_t groups = in.u8();
  if (groups > kMaxDomainHosts) in.fail();
  for (std::size_t i = 0; i < groups && !in.failed(); ++i)
    decision.groups.push_back(read_group(in));
  decision.lying_bmcs = read_liars(in);
  decision.wishes = read_list_of_wishes(in, level);
  decision.guardian = DomainId{in.u16()};
  decision.looks_back = in.flag();
  decision.takeovers = read_takeovers(in);
  decision.ceded = read_ceded(in);
  decision.seeks = read_sought(in);
  decision.bids = read_bids(in);
  if (level >= kSecondLevel) read_links(in, decision.assignments);
  if (level >= kThirdLevel) read_planned_work(in, decision);
  if (level >= kThirdLevel) decision.fences.resize(in.count16(kMaxVerdicts, kFenceLeast));
  for (auto& fence : decision.fences) fence = read_fence(in);
  if (level >= kFourthLevel) decision.retirements = read_retirements(in);
  if (level >= kFourthLevel) decision.observed_bmcs = read_observed_bmcs(in);
  if (level >= kFourthLevel) read_live_bids(in, decision.bids);
  if (level >= kFourthLevel) decision.ward_changes = read_stamps(in, kMaxRecordedStamps);
  if (level >= kFourthLevel) read_announced(in, decision.assignments);
  if (level >= kSecondLevel) decision.balance = read_recorded_moves(in);
  if (level >= kSecondLevel) decision.health = read_health_ruling(in);
  if (!in.complete()) return failure("decision: malformed");
  return decision;
}

}  // namespace wardom::wire
