#include "libha/wire/ring_messages.hpp"

#include <algorithm>
#include <string_view>

#include "libha/core/base/check.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/wire/balance_records.hpp"
#include "libha/wire/domain_messages.hpp"
#include "libha/wire/wishes.hpp"

namespace wardom::wire {
namespace {

std::string_view cut(std::string_view text, std::size_t limit) { return text.substr(0, limit); }

Bytes body(const core::PleaseAssign& please) {
  Writer out;
  out.u16(please.from.value);
  out.incarnation(please.incarnation);
  out.u32(please.epoch.value);
  out.bits(please.guest);
  out.i32(please.priority);
  out.flag(please.start);
  out.u16(please.to.value);
  if (please.link) out.u8(static_cast<std::uint8_t>(*please.link));
  return out.take();
}

Bytes body(const StepMessage& step) {
  Writer out;
  out.u16(step.teller.value);
  out.bits(step.recovery);
  out.i64(step.at.ms);
  out.u16(step.host.value);
  out.bits(step.guest);
  out.text8(cut(step.source, kMaxStepNameBytes));
  out.text8(cut(step.step.text(), kMaxStepNameBytes));
  out.text16(cut(step.text, kMaxStepTextBytes));
  return out.take();
}

Level level_of(const core::OperatorAsk& ask) {
  if (!ask.change.named_tags.empty()) return kFourthLevel;
  if (ask.change.needs_third_level() || ask.wish > core::Wish::clear_health) return kThirdLevel;
  const bool second = ask.change.needs_second_level() || ask.wish == core::Wish::clear_health;
  return second ? kSecondLevel : kFirstLevel;
}

Bytes body(const core::OperatorAsk& ask) {
  Writer out;
  out.u16(ask.from.value);
  out.u64(ask.request.value);
  out.u8(static_cast<std::uint8_t>(ask.wish));
  out.u16(ask.host.value);
  out.incarnation(ask.incarnation);
  out.u64(static_cast<std::uint64_t>(ask.time.count()));
  out.text8(cut(ask.by, kMaxOperatorBytes));
  if (ask.wish == core::Wish::set_guest) {
    out.bits(ask.guest);
    const auto named = static_cast<std::uint32_t>(ask.change.named.to_ulong());
    if (level_of(ask) >= kThirdLevel)
      out.u32(named);
    else
      out.u16(static_cast<std::uint16_t>(named));
    write(out, ask.change.to, level_of(ask));
    for (const auto tag : ask.change.named_tags) out.u8(tag);
  }
  return out.take();
}

Bytes body(const core::OperatorAnswer& answer) {
  Writer out;
  out.u16(answer.to.value);
  out.u64(answer.request.value);
  out.i32(answer.exit_code);
  out.text16(cut(answer.text, kMaxAnswerBytes));
  return out.take();
}

Bytes body(const KeyWord& word) {
  Writer out;
  out.u16(word.from.value);
  out.u64(word.present.value);
  out.u64(word.next.value);
  out.u8(static_cast<std::uint8_t>(word.step));
  out.u64(word.attempt);
  out.u64(word.config);
  out.flag(word.offer.has_value());
  if (word.offer) out.bytes(*word.offer);
  return out.take();
}

Bytes body(const DeviceAsk& ask) {
  Writer out;
  out.u16(ask.from.value);
  out.u64(ask.request.value);
  out.u8(static_cast<std::uint8_t>(ask.step));
  out.flag(ask.remove);
  out.u32(ask.timeout_ms);
  out.u32(ask.sync_timeout_ms);
  out.text8(cut(ask.by, kMaxOperatorBytes));
  const auto count = std::min(ask.passes.size(), kMaxDomainHosts);
  out.u16(static_cast<std::uint16_t>(count));
  for (std::size_t i = 0; i < count; ++i) {
    out.u16(ask.passes[i].host.value);
    out.u64(ask.passes[i].pass);
  }
  return out.take();
}

Bytes body(const DeviceAnswer& answer) {
  Writer out;
  out.u16(answer.from.value);
  out.u16(answer.to.value);
  out.u64(answer.request.value);
  out.flag(answer.ok);
  out.flag(answer.changes);
  out.flag(answer.in_force);
  out.text8(cut(answer.model, kMaxModelBytes));
  out.u32(answer.timeout_ms);
  out.u32(answer.sync_timeout_ms);
  out.u64(answer.digest);
  out.u64(answer.pass);
  out.text16(cut(answer.text, kMaxAnswerBytes));
  return out.take();
}

Bytes body(const ReportAsk& ask) {
  Writer out;
  out.u16(ask.from.value);
  out.u16(ask.to.value);
  out.u64(ask.request.value);
  out.text8(cut(ask.sink, kMaxSinkNameBytes));
  out.text16(cut(ask.report, kMaxReportBytes));
  return out.take();
}

Bytes body(const ReportAnswer& answer) {
  Writer out;
  out.u16(answer.from.value);
  out.u16(answer.to.value);
  out.u64(answer.request.value);
  out.flag(answer.delivered);
  out.text16(cut(answer.text, kMaxAnswerBytes));
  return out.take();
}

Bytes body(const HostReport& report) { return encode_host_report(report); }

Bytes body(const core::HostDemand& demand) {
  Writer out;
  write_host_demand(out, demand);
  return out.take();
}

Bytes body(const core::BalanceAdvice& advice) {
  Writer out;
  write_balance_advice(out, advice);
  return out.take();
}

MessageKind kind_of(const core::HostDemand&) { return kHostDemandKind; }
MessageKind kind_of(const core::BalanceAdvice&) { return kBalanceAdviceKind; }
MessageKind kind_of(const HostReport& report) {
  if (report.with_commands) return kHostReportWithCommandsKind;
  return report.with_ids ? kHostReportWithIdsKind : kHostReportKind;
}
MessageKind kind_of(const core::PleaseAssign& please) {
  return please.link ? kPleaseMigrateKind : kPleaseAssignKind;
}
MessageKind kind_of(const StepMessage&) { return kStepKind; }
MessageKind kind_of(const core::OperatorAsk& ask) {
  if (level_of(ask) == kFourthLevel) return kFourthOperatorAskKind;
  if (level_of(ask) == kThirdLevel) return kThirdOperatorAskKind;
  return level_of(ask) == kSecondLevel ? kSecondOperatorAskKind : kOperatorAskKind;
}
MessageKind kind_of(const core::OperatorAnswer&) { return kOperatorAnswerKind; }
MessageKind kind_of(const KeyWord&) { return kKeyWordKind; }
MessageKind kind_of(const DeviceAsk&) { return kDeviceAskKind; }
MessageKind kind_of(const DeviceAnswer&) { return kDeviceAnswerKind; }
MessageKind kind_of(const ReportAsk&) { return kReportAskKind; }
MessageKind kind_of(const ReportAnswer&) { return kReportAnswerKind; }
MessageKind kind_of(const RelayRequest&) { return kRelayRequestKind; }
MessageKind kind_of(const RelayReply&) { return kRelayReplyKind; }
MessageKind kind_of(const WardRequest&) { return kWardRequestKind; }
MessageKind kind_of(const GuardianReply&) { return kGuardianReplyKind; }
MessageKind kind_of(const ArrivalRequest&) { return kArrivalRequestKind; }
MessageKind kind_of(const ArrivalReply&) { return kArrivalReplyKind; }

Level first_level_of_kind(MessageKind kind) {
  if (kind >= kFourthOperatorAskKind) return kFourthLevel;
  if (kind >= kHostReportWithIdsKind) return kThirdLevel;
  return kind <= kLastFirstLevelKind ? kFirstLevel : kSecondLevel;
}

core::PleaseAssign read_please(Reader& in) {
  core::PleaseAssign please;
  please.from = HostId{in.u16()};
  please.incarnation = in.incarnation();
  please.epoch = DaemonEpoch{in.u32()};
  please.guest = GuestId{in.bits()};
  please.priority = in.i32();
  please.start = in.flag();
  please.to = HostId{in.u16()};
  return please;
}

core::PleaseAssign read_please_migrate(Reader& in) {
  auto please = read_please(in);
  please.link = in.enumeration(Link::storage);
  return please;
}

StepMessage read_step(Reader& in) {
  StepMessage step;
  step.teller = HostId{in.u16()};
  step.recovery = RecoveryId{in.bits()};
  step.at = WallTime{in.i64()};
  step.host = HostId{in.u16()};
  step.guest = GuestId{in.bits()};
  step.source = in.text8(kMaxStepNameBytes);
  step.step = core::StepName(in.text8(kMaxStepNameBytes));
  step.text = in.text16(kMaxStepTextBytes);
  return step;
}

core::OperatorAsk read_ask(Reader& in, MessageKind kind) {
  core::OperatorAsk ask;
  ask.from = HostId{in.u16()};
  ask.request = Ticket{in.u64()};
  ask.wish = in.enumeration(core::Wish::power_off);
  ask.host = HostId{in.u16()};
  ask.incarnation = in.incarnation();
  const auto time = in.u64();
  if (time > kMaxDisarmedMs) in.fail();
  ask.time = std::chrono::milliseconds{time};
  ask.by = in.text8(kMaxOperatorBytes);
  if (ask.wish == core::Wish::set_guest) {
    ask.guest = GuestId{in.bits()};
    const std::uint32_t named = kind >= kThirdOperatorAskKind ? in.u32() : in.u16();
    if (named >> core::GuestChange::kParts != 0) in.fail();
    ask.change.named = named;
    ask.change.to = read_wishes(in, first_level_of_kind(kind));
    std::uint8_t last = 0;
    for (const auto tag : kind == kFourthOperatorAskKind ? in.rest() : View{}) {
      if (tag <= std::exchange(last, tag)) in.fail();
      ask.change.named_tags.insert(tag);
    }
  }
  if (kind_of(ask) != kind) in.fail();
  return ask;
}

core::OperatorAnswer read_operator_answer(Reader& in) {
  core::OperatorAnswer answer;
  answer.to = HostId{in.u16()};
  answer.request = Ticket{in.u64()};
  answer.exit_code = in.i32();
  answer.text = in.text16(kMaxAnswerBytes);
  return answer;
}

KeyWord read_key_word(Reader& in) {
  KeyWord word;
  word.from = HostId{in.u16()};
  word.present = KeyId{in.u64()};
  word.next = KeyId{in.u64()};
  word.step = in.enumeration(KeyStep::dropped);
  word.attempt = in.u64();
  word.config = in.u64();
  if (in.flag()) {
    const View box = in.take(kBoxBytes);
    word.offer.emplace();
    std::copy(box.begin(), box.end(), word.offer->begin());
  }
  return word;
}

DeviceAsk read_device_ask(Reader& in) {
  constexpr std::size_t kPassBytes = 10;
  DeviceAsk ask;
  ask.from = HostId{in.u16()};
  ask.request = Ticket{in.u64()};
  ask.step = in.enumeration(DeviceStep::write);
  ask.remove = in.flag();
  ask.timeout_ms = in.u32();
  ask.sync_timeout_ms = in.u32();
  ask.by = in.text8(kMaxOperatorBytes);
  ask.passes.resize(in.count16(kMaxDomainHosts, kPassBytes));
  for (auto& one : ask.passes) {
    one.host = HostId{in.u16()};
    one.pass = in.u64();
  }
  return ask;
}

DeviceAnswer read_device_answer(Reader& in) {
  DeviceAnswer answer;
  answer.from = HostId{in.u16()};
  answer.to = HostId{in.u16()};
  answer.request = Ticket{in.u64()};
  answer.ok = in.flag();
  answer.changes = in.flag();
  answer.in_force = in.flag();
  answer.model = in.text8(kMaxModelBytes);
  answer.timeout_ms = in.u32();
  answer.sync_timeout_ms = in.u32();
  answer.digest = in.u64();
  answer.pass = in.u64();
  answer.text = in.text16(kMaxAnswerBytes);
  return answer;
}

ReportAsk read_report_ask(Reader& in) {
  ReportAsk ask;
  ask.from = HostId{in.u16()};
  ask.to = HostId{in.u16()};
  ask.request = Ticket{in.u64()};
  ask.sink = in.text8(kMaxSinkNameBytes);
  ask.report = in.text16(kMaxReportBytes);
  return ask;
}

ReportAnswer read_report_answer(Reader& in) {
  ReportAnswer answer;
  answer.from = HostId{in.u16()};
  answer.to = HostId{in.u16()};
  answer.request = Ticket{in.u64()};
  answer.delivered = in.flag();
  answer.text = in.text16(kMaxAnswerBytes);
  return answer;
}

}  // namespace

Level first_level_of(const RingMessage& message) {
  return first_level_of_kind(std::visit([](const auto& one) { return kind_of(one); }, message));
}

Bytes encode_ring_message(const Key& key, const RingMessage& message, Level level) {
  WARDOM_CHECK(level >= first_level_of(message));
  return std::visit([&](const auto& one) { return seal(key, level, kind_of(one), body(one)); },
                    message);
}

Result<RingMessage> decode_ring_message(const Key& key, View sealed) {
  const auto opened = open(key, sealed);
  if (!opened) return failure(std::string("ring message: ") + to_text(opened.error()));
  if (opened.value().level < first_level_of_kind(opened.value().kind))
    return failure("ring message: unknown kind " + std::to_string(opened.value().kind.value) +
                   " at format level " + std::to_string(opened.value().level.value));
  Reader in(opened.value().bytes);
  RingMessage message;
  if (opened.value().kind == kPleaseAssignKind)
    message = read_please(in);
  else if (opened.value().kind == kPleaseMigrateKind)
    message = read_please_migrate(in);
  else if (opened.value().kind == kHostReportKind ||
           opened.value().kind == kHostReportWithIdsKind ||
           opened.value().kind == kHostReportWithCommandsKind)
    message = read_host_report(in, first_level_of_kind(opened.value().kind));
  else if (opened.value().kind == kHostDemandKind)
    message = read_host_demand(in);
  else if (opened.value().kind == kBalanceAdviceKind)
    message = read_balance_advice(in);
  else if (opened.value().kind == kStepKind)
    message = read_step(in);
  else if (opened.value().kind == kOperatorAskKind ||
           opened.value().kind == kSecondOperatorAskKind ||
           opened.value().kind == kThirdOperatorAskKind ||
           opened.value().kind == kFourthOperatorAskKind)
    message = read_ask(in, opened.value().kind);
  else if (opened.value().kind == kOperatorAnswerKind)
    message = read_operator_answer(in);
  else if (opened.value().kind == kKeyWordKind)
    message = read_key_word(in);
  else if (opened.value().kind == kDeviceAskKind)
    message = read_device_ask(in);
  else if (opened.value().kind == kDeviceAnswerKind)
    message = read_device_answer(in);
  else if (opened.value().kind == kReportAskKind)
    message = read_report_ask(in);
  else if (opened.value().kind == kReportAnswerKind)
    message = read_report_answer(in);
  else if (opened.value().kind == kRelayRequestKind)
    message = read_relay_request(in);
  else if (opened.value().kind == kRelayReplyKind)
    message = read_relay_reply(in);
  else if (opened.value().kind == kWardRequestKind)
    message = read_ward_request(in);
  else if (opened.value().kind == kGuardianReplyKind)
    message = read_guardian_reply(in);
  else if (opened.value().kind == kArrivalRequestKind)
    message = read_arrival_request(in);
  else if (opened.value().kind == kArrivalReplyKind)
    message = read_arrival_reply(in);
  else
    return failure("ring message: unknown kind " + std::to_string(opened.value().kind.value));
  if (!in.complete()) return failure("ring message: malformed");
  return message;
}

}  // namespace wardom::wire
