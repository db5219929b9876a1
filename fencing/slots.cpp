#include "fencing/slots.hpp"

#include <optional>
#include <sstream>
#include <string>

#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/base/proc/forked.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::fencing {
namespace {

constexpr std::string_view kSlotsFollow = "slots\n";

// kSlotsFollow and a line for each slot, or an error's text.
std::string slots_as_text(const Config& config, const std::vector<HostId>& hosts) {
  const auto volume = disk::VolumeFile::open(config.volume.path.string(), disk::Access::read_only,
                                             {config.cluster.name, config.volume.uuid});
  if (!volume) return volume.error().message;
  std::ostringstream text;
  text << kSlotsFollow;
  for (const HostId host : hosts) {
    std::optional<wire::Extent> newest;
    for (const auto twin : {wire::kTwinA, wire::kTwinB}) {
      const auto look = disk::look_at(volume.value(), wire::slot_cell(host), twin);
      if (!look || look->extent.state != wire::ExtentState::valid) continue;
      if (!newest || look->extent.head.sequence > newest->head.sequence) newest = look->extent;
    }
    if (!newest) continue;
    if (const auto slot = wire::decode_slot(newest->payload, newest->head.level))
      text << host.value << ' ' << to_hex(slot.value().dmi_uuid) << ' '
           << newest->head.incarnation.number << ' ' << newest->head.sequence.value << '\n';
  }
  return text.str();
}

}  // namespace

Result<Slots> read_slots(const Config& config, const std::vector<HostId>& hosts,
                         std::chrono::milliseconds timeout) {
  const auto text = proc::run_forked([&] { return slots_as_text(config, hosts); }, timeout).text;
  if (text.empty())
    return failure("the state volume " + config.volume.path.string() + " does not answer");
  if (!text.starts_with(kSlotsFollow)) return failure(text);
  Slots slots;
  std::istringstream lines(text.substr(kSlotsFollow.size()));
  std::string uuid;
  for (SlotSeen slot; lines >> slot.host.value >> uuid >> slot.boot >> slot.sequence;) {
    slot.dmi_uuid = parse_bits(uuid).value_or(Bits128{});
    slots[slot.host] = slot;
  }
  return slots;
}

bool grew(HostId host, const Slots& before, const Slots& after) {
  const auto then = before.find(host);
  const auto now = after.find(host);
  return then != before.end() && now != after.end() && now->second.boot == then->second.boot &&
         now->second.sequence > then->second.sequence;
}

}  // namespace wardom::fencing
