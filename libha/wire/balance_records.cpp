#include "libha/wire/balance_records.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "libha/core/base/utf8.hpp"

namespace wardom::wire {
namespace {

constexpr std::size_t kConflictTextBytes = 500;
constexpr std::size_t kConflictNameBytes = 64;
constexpr std::int64_t kLongestDemandIntervalMs = whole_ms(std::chrono::hours{24});
constexpr std::uint32_t kWholePressure = 1000;

std::string_view short_text(std::string_view text) {
  return first_bytes(text, core::kMaxBalanceTextBytes);
}

void write_short_time(Writer& out, Duration time) {
  out.u32(static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(whole_ms(time), 0, std::numeric_limits<std::uint32_t>::max())));
}
Duration read_short_time(Reader& in) { return std::chrono::milliseconds{in.u32()}; }

void write_real(Writer& out, double value) {
  out.u64(std::bit_cast<std::uint64_t>(std::isfinite(value) ? value : 0.0));
}
double read_real(Reader& in) {
  const auto value = std::bit_cast<double>(in.u64());
  if (!std::isfinite(value)) in.fail();
  return value;
}

template <class Item, class Write>
void write_at_most(Writer& out, const std::vector<Item>& items, std::size_t most, Write write) {
  const auto count = std::min(items.size(), most);
  out.u16(static_cast<std::uint16_t>(count));
  for (std::size_t i = 0; i < count; ++i) write(out, items[i]);
}
template <class Read>
auto read_at_most(Reader& in, std::size_t most, Read read) {
  std::vector<decltype(read(in))> items(in.count16(most, 1));
  for (auto& item : items) item = read(in);
  return items;
}

void write_guest_demand(Writer& out, const core::GuestDemand& one) {
  out.bits(one.guest);
  out.u32(one.demand.cpu);
  out.u32(one.demand.cpu_spread);
  out.u32(one.demand.steal);
  out.u32(one.demand.memory_mib);
  out.u32(one.demand.disk_kib_per_second);
  out.u32(one.demand.network_kib_per_second);
  write_short_time(out, one.here_for);
}
core::GuestDemand read_guest_demand(Reader& in) {
  return {GuestId{in.bits()},
          {in.u32(), in.u32(), in.u32(), in.u32(), in.u32(), in.u32()},
          read_short_time(in)};
}

void write_move(Writer& out, const core::BalanceMove& move) {
  out.bits(move.guest);
  out.text8(short_text(move.name));
  out.u16(move.from.value);
  out.u16(move.to.value);
  out.u8(static_cast<std::uint8_t>(move.reason));
  out.text8(short_text(move.why));
  write_real(out, move.gain);
  write_real(out, move.cost);
  write_short_time(out, move.time);
}
core::BalanceMove read_move(Reader& in) {
  return {GuestId{in.bits()},
          in.text8(core::kMaxBalanceTextBytes),
          HostId{in.u16()},
          HostId{in.u16()},
          in.enumeration(core::BalanceReason::pack),
          in.text8(core::kMaxBalanceTextBytes),
          read_real(in),
          read_real(in),
          read_short_time(in)};
}

void write_host_balance(Writer& out, const core::HostBalance& host) {
  out.u16(host.host.value);
  out.flag(host.known);
  for (const auto& use : {host.before, host.after}) {
    out.u32(use.cpu);
    out.u32(use.memory);
  }
}
core::HostBalance read_host_balance(Reader& in) {
  return {HostId{in.u16()}, in.flag(), {in.u32(), in.u32()}, {in.u32(), in.u32()}};
}

void write_conflict(Writer& out, const core::RuleConflict& conflict) {
  write_at_most(
      out, conflict.guests, core::kMaxConflictGuests,
      [](Writer& to, const std::string& name) { to.text8(first_bytes(name, kConflictNameBytes)); });
  out.text16(first_bytes(conflict.what, kConflictTextBytes));
}
core::RuleConflict read_conflict(Reader& in) {
  const auto read_name = [](Reader& from) { return from.text8(kConflictNameBytes); };
  return {read_at_most(in, core::kMaxConflictGuests, read_name), in.text16(kConflictTextBytes)};
}

void write_recorded_move(Writer& out, const core::RecordedMove& one) {
  write_move(out, one.move);
  out.u64(one.round);
  out.i64(one.at.ms);
  out.u8(static_cast<std::uint8_t>(one.result));
  out.text8(short_text(one.detail));
}
core::RecordedMove read_recorded_move(Reader& in) {
  return {read_move(in), in.u64(), WallTime{in.i64()}, in.enumeration(core::MoveResult::withdrawn),
          in.text8(core::kMaxBalanceTextBytes)};
}

void write_abandoned_move(Writer& out, const core::AbandonedMove& one) {
  out.bits(one.guest);
  out.u64(one.round);
  out.flag(one.withdrawn);
  out.text8(short_text(one.why));
}
core::AbandonedMove read_abandoned_move(Reader& in) {
  return {GuestId{in.bits()}, in.u64(), in.flag(), in.text8(core::kMaxBalanceTextBytes)};
}

}  // namespace

void write_host_demand(Writer& out, const core::HostDemand& demand) {
  out.u16(demand.host.value);
  out.u8(static_cast<std::uint8_t>(demand.mode));
  write_short_time(out, demand.interval);
  out.u32(demand.other_cpu);
  out.u32(std::min(demand.memory_pressure, kWholePressure));
  write_at_most(out, demand.guests, kMaxGuestsPerHost, write_guest_demand);
}

core::HostDemand read_host_demand(Reader& in) {
  core::HostDemand demand;
  demand.host = HostId{in.u16()};
  demand.mode = in.enumeration(core::BalanceMode::act);
  demand.interval = read_short_time(in);
  demand.other_cpu = in.u32();
  demand.memory_pressure = in.u32();
  demand.guests = read_at_most(in, kMaxGuestsPerHost, read_guest_demand);
  if (whole_ms(demand.interval) > kLongestDemandIntervalMs ||
      demand.memory_pressure > kWholePressure)
    in.fail();
  return demand;
}

void write_balance_advice(Writer& out, const core::BalanceAdvice& advice) {
  out.u16(advice.from.value);
  out.i64(advice.at.ms);
  write_at_most(out, advice.plan.moves, core::kMostRoundMigrations, write_move);
  write_at_most(out, advice.plan.hosts, kMaxDomainHosts, write_host_balance);
  write_at_most(out, advice.plan.conflicts, core::kMaxAdvisedConflicts, write_conflict);
}

core::BalanceAdvice read_balance_advice(Reader& in) {
  return {HostId{in.u16()},
          WallTime{in.i64()},
          {read_at_most(in, core::kMostRoundMigrations, read_move),
           read_at_most(in, kMaxDomainHosts, read_host_balance),
           read_at_most(in, core::kMaxAdvisedConflicts, read_conflict)}};
}

void write_recorded_moves(Writer& out, const std::vector<core::RecordedMove>& moves) {
  write_at_most(out, moves, core::kMaxRecordedMoves, write_recorded_move);
}

std::vector<core::RecordedMove> read_recorded_moves(Reader& in) {
  return read_at_most(in, core::kMaxRecordedMoves, read_recorded_move);
}

void write_abandoned_moves(Writer& out, const std::vector<core::AbandonedMove>& moves) {
  write_at_most(out, moves, core::kMostRoundMigrations, write_abandoned_move);
}

std::vector<core::AbandonedMove> read_abandoned_moves(Reader& in) {
  return read_at_most(in, core::kMostRoundMigrations, read_abandoned_move);
}

}  // namespace wardom::wire
