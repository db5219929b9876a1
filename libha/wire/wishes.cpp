#include "libha/wire/wishes.hpp"

#include <algorithm>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::wire {
namespace {

// 0: none; else one more than the value.
template <class Word>
void write_optional(Writer& out, const std::optional<Word>& word) {
  out.u8(word ? static_cast<std::uint8_t>(1 + static_cast<std::uint8_t>(*word)) : 0);
}
template <class Word>
std::optional<Word> read_optional(Reader& in, Word highest) {
  const auto said = in.enumeration<std::uint8_t>(static_cast<std::uint8_t>(highest) + 1);
  return said == 0 ? std::nullopt : std::optional{static_cast<Word>(said - 1)};
}

void write_hosts(Writer& out, const std::vector<HostId>& hosts) {
  out.u16(static_cast<std::uint16_t>(hosts.size()));
  for (const auto host : hosts) out.u16(host.value);
}
std::vector<HostId> read_hosts(Reader& in) {
  std::vector<HostId> hosts(in.count16(kMaxDomainHosts, 2));
  for (auto& host : hosts) host = HostId{in.u16()};
  return hosts;
}

bool within_limits(const MigrationSettings& settings) {
  const auto pause = settings.max_pause.value_or(core::kLeastMaxPause);
  return pause >= core::kLeastMaxPause && pause <= core::kMostMaxPause;
}

void write_migration(Writer& out, const MigrationSettings& settings) {
  out.u32(static_cast<std::uint32_t>(whole_ms(settings.max_pause.value_or(Duration::zero()))));
  write_optional(out, settings.post_copy);
}
MigrationSettings read_migration(Reader& in) {
  MigrationSettings settings;
  if (const auto ms = in.u32(); ms != 0) settings.max_pause = std::chrono::milliseconds{ms};
  settings.post_copy = read_optional(in, true);
  if (!within_limits(settings)) in.fail();
  return settings;
}

void write_sign(Writer& out, const UpWhen& when) {
  out.u8(static_cast<std::uint8_t>(when.sign));
  out.u16(when.number);
  out.text8(when.address);
}
UpWhen read_sign(Reader& in) {
  UpWhen when;
  when.sign = in.enumeration(UpSign::port);
  when.number = in.u16();
  when.address = in.text8(kMaxAddressBytes);
  return when;
}

bool is_valid(const HangRule& rule) {
  return rule.alive_when.sign != UpSign::lasts && rule.response != FailureResponse::resume &&
         rule.alive_when.address.size() <= kMaxAddressBytes;
}

void write_tagged(Writer& out, const TaggedSettings& settings) {
  out.u8(static_cast<std::uint8_t>(settings.values.size()));
  for (const auto& [tag, value] : settings.values) {
    out.u8(tag);
    out.text8(value);
  }
}
TaggedSettings read_tagged(Reader& in) {
  TaggedSettings settings;
  for (std::uint8_t left = in.u8(), last = 0; left > 0 && !in.failed(); --left) {
    const auto tag = in.u8();
    const auto& value = settings.values[tag] = in.text8(kMaxTaggedValueBytes);
    if (tag <= std::exchange(last, tag) || value.empty()) in.fail();
  }
  return settings;
}

}  // namespace

void write_words(Writer& out, const std::vector<std::string>& words) {
  out.u16(static_cast<std::uint16_t>(words.size()));
  for (const auto& word : words) out.text8(word);
}

std::vector<std::string> read_words(Reader& in, std::size_t most, std::size_t most_bytes) {
  std::vector<std::string> words(in.count16(most, 1));
  for (auto& word : words) word = in.text8(most_bytes);
  return words;
}

bool within(const std::vector<std::string>& words, std::size_t most, std::size_t most_bytes) {
  return words.size() <= most && std::all_of(words.begin(), words.end(), [&](const auto& word) {
    return word.size() <= most_bytes;
  });
}

void write(Writer& out, const GuestWishes& wishes, Level level) {
  out.i32(wishes.priority);
  write_optional(out, wishes.isolation);
  for (const auto& response : wishes.on_failure) write_optional(out, response);
  write_hosts(out, wishes.rules.prefer);
  write_hosts(out, wishes.rules.avoid);
  write_words(out, wishes.rules.apart);
  write_words(out, wishes.rules.labels);
  out.u16(static_cast<std::uint16_t>(wishes.after.size()));
  for (const auto& guest : wishes.after) out.bits(guest);
  write_sign(out, wishes.up_when);
  if (level >= kSecondLevel) write_migration(out, wishes.migration);
  if (level >= kSecondLevel) out.flag(wishes.pinned);
  if (level < kThirdLevel) return;
  out.flag(wishes.rules.apart_soft);
  out.text8(wishes.rules.apart_by);
  out.text8(wishes.rules.together);
  write_sign(out, wishes.hang.alive_when);
  out.u8(static_cast<std::uint8_t>(wishes.hang.response));
  out.flag(wishes.storage_fence);
  if (level >= kFourthLevel) write_tagged(out, wishes.tagged);
}

GuestWishes read_wishes(Reader& in, Level level) {
  constexpr std::size_t kGuestIdBytes = 16;
  GuestWishes wishes;
  wishes.priority = in.i32();
  if (wishes.priority < -kMaxPriority || wishes.priority > kMaxPriority) in.fail();
  wishes.isolation = read_optional(in, IsolationResponse::kill);
  for (auto& response : wishes.on_failure) response = read_optional(in, FailureResponse::resume);
  wishes.rules.prefer = read_hosts(in);
  wishes.rules.avoid = read_hosts(in);
  wishes.rules.apart = read_words(in, kMaxRuleWords, kMaxWordBytes);
  wishes.rules.labels = read_words(in, kMaxRuleWords, kMaxWordBytes);
  wishes.after.resize(in.count16(kMaxAfter, kGuestIdBytes));
  for (auto& guest : wishes.after) guest = GuestId{in.bits()};
  wishes.up_when = read_sign(in);
  if (level >= kSecondLevel) wishes.migration = read_migration(in);
  if (level >= kSecondLevel) wishes.pinned = in.flag();
  if (level < kThirdLevel) return wishes;
  wishes.rules.apart_soft = in.flag();
  wishes.rules.apart_by = in.text8(kMaxWordBytes);
  wishes.rules.together = in.text8(kMaxWordBytes);
  wishes.hang.alive_when = read_sign(in);
  wishes.hang.response = in.enumeration(FailureResponse::elsewhere);
  if (!is_valid(wishes.hang)) in.fail();
  wishes.storage_fence = in.flag();
  if (level >= kFourthLevel) wishes.tagged = read_tagged(in);
  return wishes;
}

void write(Writer& out, const Maintenance& maintenance) {
  out.flag(maintenance.on);
  out.flag(maintenance.restart);
  out.i64(maintenance.since.ms);
  out.text8(std::string_view(maintenance.by).substr(0, kMaxOperatorBytes));
}

Maintenance read_maintenance(Reader& in) {
  Maintenance maintenance;
  maintenance.on = in.flag();
  maintenance.restart = in.flag();
  maintenance.since = WallTime{in.i64()};
  maintenance.by = in.text8(kMaxOperatorBytes);
  return maintenance;
}

std::string fault_of(const GuestWishes& wishes) {
  if (wishes.priority < -kMaxPriority || wishes.priority > kMaxPriority)
    return "has a priority outside -1000..1000";
  const auto& rules = wishes.rules;
  if (rules.prefer.size() > kMaxDomainHosts || rules.avoid.size() > kMaxDomainHosts)
    return "prefers or avoids more than 128 hosts";
  if (!within(rules.apart, kMaxRuleWords, kMaxWordBytes) ||
      !within(rules.labels, kMaxRuleWords, kMaxWordBytes) ||
      std::max(rules.apart_by.size(), rules.together.size()) > kMaxWordBytes)
    return "has more than 16 groups or labels, or one of more than 64 bytes";
  if (wishes.after.size() > kMaxAfter) return "starts after more than 16 guests";
  if (wishes.up_when.address.size() > kMaxAddressBytes) return "is up by no IP address";
  if (!within_limits(wishes.migration)) return "has a pause budget outside 10 ms to 60 s";
  if (!is_valid(wishes.hang)) return "has a rule for hangs that makes no sense";
  for (const auto& [tag, value] : wishes.tagged.values)
    if (tag == 0 || value.empty() || value.size() > kMaxTaggedValueBytes)
      return "has a setting without a tag, or of more than 255 bytes";
  return {};
}

}  // namespace wardom::wire
