#include "agents/wardomctl/volume_json.hpp"

#include <chrono>
#include <functional>

#include "agents/wardomctl/volume_text.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/api/policy/guest_settings.hpp"
#include "libha/base/text/table.hpp"
#include "libha/wire/ballot.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/slot.hpp"
#include "libha/wire/superblock.hpp"
#include "libha/wire/table.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// With hosts by id and guests by UUID. A setting of a later release stands under its tag.
json::object settings_json(const GuestWishes& policy) {
  auto settings = api::own_settings(
      policy, {.host_name = [](HostId host) { return std::to_string(host.value); },
               .guest_name = [](GuestId guest) { return to_uuid(guest); }});
  for (const auto& [tag, value] : policy.tagged.values)
    if (std::ranges::count(api::guest_settings(), tag, &api::GuestSetting::tag) == 0)
      settings["tag_" + std::to_string(tag)] = printable(value);
  return settings;
}

DumpedTable dumped_table(const HostTable& table) {
  DumpedTable out;
  for (const auto& g : table.guests)
    out.guests.push_back({g, g.memory_kib, g.vcpus, g.under, g.recovery, g.since, g.reason,
                          g.waived, settings_json(g), g.xml});
  return out;
}

ShownSuperblock dumped_superblock(const wire::Superblock& superblock) {
  return {shown_geometry(std::nullopt, superblock.geometry), shown_use(superblock.state)};
}

template <class Record, class Convert = std::identity>
std::optional<DumpedRecord> decoded(const Result<Record>& record, Convert convert = {}) {
  if (!record) return std::nullopt;
  return convert(record.value());
}

}  // namespace

const char* cause_text(Cause cause) {
  switch (cause) {
    case Cause::protect:
      return "protect";
    case Cause::verdict:
      return "verdict";
    case Cause::retry:
      return "retry";
    case Cause::operator_word:
      return "operator";
    case Cause::yielded:
      return "yielded";
    case Cause::start:
      return "start";
    case Cause::migrate:
      return "migrate";
    case Cause::fenced:
      return "storage-fenced";
  }
  return "?";
}

std::vector<std::size_t> member_positions(const MemberSet& set) {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < set.size(); ++i)
    if (set.test(i)) out.push_back(i);
  return out;
}

json::object keys_by_store(const StorageFence& fence) {
  json::object stores;
  for (const auto& one : fence.stores) stores[one.store] = mapping::write(one.keys);
  return stores;
}

Sums sums_of(const Geometry& g) {
  Timing timing;
  timing.feed_window = std::chrono::milliseconds{g.t_f_ms};
  timing.watchdog = std::chrono::milliseconds{g.w_ms};
  const auto d = std::chrono::ceil<std::chrono::milliseconds>(lease_silence(timing)).count();
  return {d, d + g.l_late_ms, whole_ms(self_fence_after(timing.feed_window)),
          std::int64_t{g.t_f_ms} + g.w_ms};
}

UseOfVolume shown_use(const VolumeState& state) {
  if (const auto hold = disk::planned_hold(state))
    return {state.use, state.change, state.path, hold->host, hold->until};
  return {state.use, state.change, state.path, state.by};
}

VolumeGeometry shown_geometry(std::optional<std::string> path, const Geometry& g) {
  const auto sums = sums_of(g);
  return {.path = std::move(path),
          .uuid = to_uuid(g.volume_uuid),
          .cluster = g.cluster,
          .format_version = wire::kFormatVersion,
          .formatted_ms = g.formatted,
          .hosts = g.hosts,
          .domains = g.domains,
          .size_bytes = wire::Layout(g).size(),
          .table_bytes = g.table_blocks * wire::kBlockBytes,
          .decision_bytes = g.decision_blocks * wire::kBlockBytes,
          .profile = {.t_f_s = to_s(g.t_f_ms),
                      .w_s = to_s(g.w_ms),
                      .d_s = to_s(sums.d_ms),
                      .l_late_s = to_s(g.l_late_ms),
                      .l_late_after_off_s = to_s(g.l_late_after_off_ms),
                      .d_and_l_late_s = to_s(sums.starts_ms),
                      .outage_kills_s = to_s(sums.kills_ms),
                      .outage_resets_s = to_s(sums.resets_ms)}};
}

std::optional<DumpedRecord> dumped_record(Region region, wire::View payload, Level level) {
  switch (region) {
    case Region::superblock:
      return decoded(wire::decode_superblock(payload), dumped_superblock);
    case Region::slot:
      return decoded(wire::decode_slot(payload, level));
    case Region::decision:
      return decoded(wire::decode_decision(payload, level));
    case Region::table:
      return decoded(wire::decode_table(payload, level), dumped_table);
    case Region::ballot:
      return decoded(wire::decode_ballot(payload, level));
    case Region::directory:
      break;
  }
  return DumpedBytes{to_hex_text(payload)};
}

CellOwner owner_of_cell(const Geometry& geometry, const Cell& cell) {
  switch (cell.region) {
    case Region::superblock:
      break;
    case Region::directory:
      return {.domain = cell.index};
    case Region::slot:
    case Region::decision:
    case Region::table:
      return {.host = cell.index};
    case Region::ballot: {
      const auto owner = wire::ballot_owner(geometry, cell);
      return {owner.host.value, owner.domain.value};
    }
  }
  return {};
}

std::string to_hex_text(wire::View bytes) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  text.reserve(2 * bytes.size());
  for (const auto b : bytes) {
    text += kDigits[b >> 4];
    text += kDigits[b & 15];
  }
  return text;
}

}  // namespace wardom::ctl
