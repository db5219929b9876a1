#include "libha/admin/volume/describe.hpp"

#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::volume_admin {

std::string host_label(const disk::Holder& host) {
  const auto id = std::to_string(host.host.value);
  return (host.name.empty() ? "host " + id : printable(host.name)) + " (slot " + id + ")";
}

std::string hold_purpose(const VolumeState& state) {
  if (const auto hold = disk::planned_hold(state))
    return "for planned work by " + printable(hold->host) + " until " + printable(hold->until);
  return state.path.empty() ? "for a change of its lease times" : "for the move to " + state.path;
}

std::string describe_use(const VolumeState& state) {
  switch (state.use) {
    case VolumeUse::in_use:
      return "it is in use";
    case VolumeUse::held:
      return "it is held " + hold_purpose(state);
    case VolumeUse::incoming:
      return "it is being filled with what " + state.path + " holds";
    case VolumeUse::moved:
      return "it was moved to " + state.path;
  }
  return "?";
}

}  // namespace wardom::volume_admin
