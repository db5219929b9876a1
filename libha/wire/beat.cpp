#include "libha/wire/beat.hpp"

#include "libha/core/base/check.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"

namespace wardom::wire {
namespace {

constexpr std::uint8_t kVolumeOk = 1;
constexpr std::uint8_t kHypervisorOk = 2;
constexpr std::uint8_t kLeaving = 4;
constexpr std::uint8_t kReleased = 8;
constexpr std::uint8_t kRestarting = 16;
constexpr std::uint8_t kAllFlags =
    kVolumeOk | kHypervisorOk | kLeaving | kReleased | kRestarting;
constexpr std::size_t kBmcSessionsBytes = 51;
constexpr std::size_t kThirdLevelBytes = 8 + 8 + 32 + 24;
constexpr std::size_t kFourthLevelBytes = 3 + 16 + 8 + 8 + 8 + 28 + 7 + 8 + 8;
constexpr std::size_t kBeatLevelAt = 4;
constexpr std::size_t kBeatHeadBytes = 12;  // what is the same in every level

// A field that a level adds to the beat is counted here.
std::size_t beat_bytes(Level level) {
  return kBeatBytes + (level >= kSecondLevel ? kBmcSessionsBytes : 0) +
         (level >= kThirdLevel ? kThirdLevelBytes : 0) +
         (level >= kFourthLevel ? kFourthLevelBytes : 0);
}

void write(FixedWriter& out, const DirectoryWord& word) {
  out.u64(word.version.value);
  out.u64(word.digest);
}

DirectoryWord read_directory(Reader& in) {
  const LockVersion version{in.u64()};
  return {version, in.u64()};
}

void write(FixedWriter& out, const BmcSessions& bmcs) {
  out.members(bmcs.sessions);
  out.members(bmcs.crowded);
  out.u8(bmcs.waits ? 1 : 0);
  out.u16(bmcs.host.value);
  out.bits(bmcs.guid);
}

// false: a field is out of its range.
bool read_bmc_sessions(Reader& in, BmcSessions& bmcs) {
  bmcs.sessions = in.members();
  bmcs.crowded = in.members();
  const auto waits = in.u8();
  bmcs.waits = waits == 1;
  bmcs.host = HostId{in.u16()};
  bmcs.guid = in.bits();
  return waits <= 1;
}

void write_word(FixedWriter& out, const BeatWord& word) {
  out.u64(word.knows);
  out.incarnation(word.granted_to);
  out.u64(word.granted);
  write(out, word.granted_under);
}

BeatWord read_word(Reader& in) {
  BeatWord word;
  word.knows = in.u64();
  word.granted_to = in.incarnation();
  word.granted = in.u64();
  word.granted_under = read_directory(in);
  return word;
}

void write_third_level(FixedWriter& out, const Beat& beat) {
  out.u64(beat.grants_given);
  out.u64(static_cast<std::uint64_t>(beat.sent.ms));
  out.u64(beat.word.fence.token);
  out.u64(beat.word.fence.boot);
  out.bits(beat.word.fence.guest);
  out.u64(beat.word.fence_reply.token);
  out.u64(beat.word.fence_reply.boot);
  out.u64(beat.word.fence_reply.machine);
}

void read_third_level(Reader& in, Beat& beat) {
  beat.grants_given = in.u64();
  beat.sent = {static_cast<std::int64_t>(in.u64())};
  beat.word.fence = {in.u64(), in.u64(), GuestId{in.bits()}};
  beat.word.fence_reply = {in.u64(), in.u64(), in.u64()};
}

void write_fourth_level(FixedWriter& out, const Beat& beat) {
  const auto& outage = beat.outage;
  out.flag(outage.heartbeats_late);
  out.flag(outage.disks_wait);
  out.flag(outage.takes_none);
  out.members(outage.grantees);
  out.u64(outage.grantee_changes);
  out.u64(static_cast<std::uint64_t>(outage.clock.since_boot.count()));
  out.u64(static_cast<std::uint64_t>(beat.word.echo.since_boot.count()));
  out.u64(outage.by_operator.serial);
  out.u32(outage.by_operator.hold_s);
  out.members(outage.by_operator.stays_off);
  out.u16(outage.guardian.domain.value);
  out.flag(outage.guardian.answers);
  out.u16(outage.guardian.missing.value);
  out.u8(static_cast<std::uint8_t>(outage.guardian.disks));
  out.flag(outage.guardian.awaits_takeover);
  out.u64(beat.word.guardian_granted);
  out.u64(beat.announcements);
}

void read_fourth_level(Reader& in, Beat& beat) {
  auto& outage = beat.outage;
  outage.heartbeats_late = in.flag();
  outage.disks_wait = in.flag();
  outage.takes_none = in.flag();
  outage.grantees = in.members();
  outage.grantee_changes = in.u64();
  outage.clock = Instant{Duration{in.i64()}};
  beat.word.echo = Instant{Duration{in.i64()}};
  outage.by_operator = {in.u64(), in.u32(), in.members()};
  outage.guardian = {DomainId{in.u16()}, in.flag(), HostId{in.u16()},
                     in.enumeration(GuestDisks::no_guest), in.flag()};
  beat.word.guardian_granted = in.u64();
  beat.announcements = in.u64();
}

Beat read_body(Reader& in, Link link, std::uint8_t flags) {
  Beat beat;
  beat.link = link;
  beat.volume_ok = (flags & kVolumeOk) != 0;
  beat.hypervisor_ok = (flags & kHypervisorOk) != 0;
  beat.leaving = (flags & kLeaving) != 0;
  beat.released = (flags & kReleased) != 0;
  beat.restarting = (flags & kRestarting) != 0;
  beat.incarnation = in.incarnation();
  beat.epoch = DaemonEpoch{in.u32()};
  beat.sequence = Sequence{in.u64()};
  beat.run = in.u64();
  beat.config_digest = in.u64();
  beat.sees_mgmt = in.members();
  beat.sees_storage = in.members();
  beat.sees_disk = in.members();
  beat.slot_sequence = Sequence{in.u64()};
  beat.decision_sequence = Sequence{in.u64()};
  beat.ballot_sequence = Sequence{in.u64()};
  beat.table_sequence = Sequence{in.u64()};
  beat.given_up = LockVersion{in.u64()};
  beat.load = in.load();
  beat.request = in.u64();
  beat.request_under = read_directory(in);
  beat.ring.node = in.u32();
  beat.ring.sequence = in.u64();
  beat.cleared = LockVersion{in.u64()};
  beat.device_digest = in.u64();
  beat.lying_bmc.host = HostId{in.u16()};
  beat.lying_bmc.boot = in.u64();
  beat.lying_bmc.turn = in.u16();
  beat.word = read_word(in);
  return beat;
}

}  // namespace

const char* to_text(BeatError error) {
  switch (error) {
    case BeatError::wrong_size: return "wrong size";
    case BeatError::bad_magic: return "not a beat";
    case BeatError::unknown_version: return "unknown version";
    case BeatError::bad_hash: return "bad hash";
    case BeatError::wrong_addressee: return "wrong addressee";
    case BeatError::wrong_link: return "wrong link";
    case BeatError::malformed: return "malformed";
  }
  return "?";
}

// Beats and slots are nearly all that is ever written and read: no call for each of their fields.
[[gnu::flatten]]
Bytes encode_beat(const Key& key, const Beat& beat, Bytes room) {
  room.resize(beat_bytes(beat.level));
  FixedWriter out(room);
  out.u32(kBeatMagic);
  WARDOM_CHECK(spoken_levels().has(beat.level));
  out.u8(beat.level.value);
  out.u8(beat.speaks.oldest.value);
  out.u8(beat.speaks.newest.value);
  out.u16(beat.word.to.value);
  out.u8(static_cast<std::uint8_t>(beat.link));
  out.u16(beat.from.value);
  out.u8(static_cast<std::uint8_t>((beat.volume_ok ? kVolumeOk : 0) |
                                   (beat.hypervisor_ok ? kHypervisorOk : 0) |
                                   (beat.leaving ? kLeaving : 0) |
                                   (beat.released ? kReleased : 0) |
                                   (beat.restarting ? kRestarting : 0)));
  out.incarnation(beat.incarnation);
  out.u32(beat.epoch.value);
  out.u64(beat.sequence.value);
  out.u64(beat.run);
  out.u64(beat.config_digest);
  out.members(beat.sees_mgmt);
  out.members(beat.sees_storage);
  out.members(beat.sees_disk);
  out.u64(beat.slot_sequence.value);
  out.u64(beat.decision_sequence.value);
  out.u64(beat.ballot_sequence.value);
  out.u64(beat.table_sequence.value);
  out.u64(beat.given_up.value);
  out.load(beat.load);
  out.u64(beat.request);
  write(out, beat.request_under);
  out.u32(beat.ring.node);
  out.u64(beat.ring.sequence);
  out.u64(beat.cleared.value);
  out.u64(beat.device_digest);
  out.u16(beat.lying_bmc.host.value);
  out.u64(beat.lying_bmc.boot);
  out.u16(beat.lying_bmc.turn);
  write_word(out, beat.word);
  if (beat.level >= kSecondLevel) write(out, beat.bmcs);
  if (beat.level >= kThirdLevel) write_third_level(out, beat);
  if (beat.level >= kFourthLevel) write_fourth_level(out, beat);
  out.bytes(key.beat_hash(out.view()));
  WARDOM_CHECK(out.size() == beat_bytes(beat.level));
  return room;
}

namespace {

// Magic, levels, addressee, link and sender stand at the same places in every level, and the hash
// of all that is before it at the end.
BeatResult<BeatHead> read_head(const Key& key, View datagram, Reader& in, HostId self, Link link) {
  const View signed_part = datagram.first(datagram.size() - kBeatHashBytes);
  if (!equal_hash(key.beat_hash(signed_part), datagram.last(kBeatHashBytes)))
    return BeatError::bad_hash;
  BeatHead head;
  in.take(4);
  head.level = Level{in.u8()};
  head.speaks.oldest = Level{in.u8()};
  head.speaks.newest = Level{in.u8()};
  if (HostId{in.u16()} != self) return BeatError::wrong_addressee;
  if (head.speaks.oldest > head.speaks.newest) return BeatError::malformed;
  const auto sent_on = in.u8();
  if (sent_on >= kLinks) return BeatError::malformed;
  if (static_cast<Link>(sent_on) != link) return BeatError::wrong_link;
  head.from = HostId{in.u16()};
  return head;
}

}  // namespace

BeatResult<BeatHead> decode_beat_head(const Key& key, View datagram, HostId self, Link link) {
  if (datagram.size() < kBeatHeadBytes + kBeatHashBytes) return BeatError::wrong_size;
  Reader in(datagram);
  if (Reader(datagram).u32() != kBeatMagic) return BeatError::bad_magic;
  return read_head(key, datagram, in, self, link);
}

[[gnu::flatten]]
BeatResult<Beat> decode_beat(const Key& key, View datagram, HostId self, Link link) {
  if (datagram.size() < kBeatHeadBytes) return BeatError::wrong_size;
  if (Reader(datagram).u32() != kBeatMagic) return BeatError::bad_magic;
  if (!spoken_levels().has(Level{datagram[kBeatLevelAt]})) return BeatError::unknown_version;
  if (datagram.size() != beat_bytes(Level{datagram[kBeatLevelAt]}))
    return BeatError::wrong_size;
  Reader in(datagram);
  const auto head = read_head(key, datagram, in, self, link);
  if (!head) return head.error();
  const auto flags = in.u8();
  Beat beat = read_body(in, link, flags);
  beat.level = head.value().level;
  beat.speaks = head.value().speaks;
  beat.from = head.value().from;
  beat.word.to = self;
  if (beat.level >= kSecondLevel && !read_bmc_sessions(in, beat.bmcs)) return BeatError::malformed;
  if (beat.level >= kThirdLevel) read_third_level(in, beat);
  if (beat.level >= kFourthLevel) read_fourth_level(in, beat);
  const bool in_range = (flags & ~kAllFlags) == 0 && beat.from != kNoHost &&
                        !(beat.released && beat.incarnation.is_none()) &&
                        (beat.lying_bmc.host == kNoHost) == (beat.lying_bmc.boot == 0) &&
                        beat.lying_bmc.turn != 0;
  if (in.failed() || in.left() != kBeatHashBytes || !in_range) return BeatError::malformed;
  return beat;
}

}  // namespace wardom::wire
