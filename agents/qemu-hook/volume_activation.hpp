// Makes a guest's logical volumes on shared storage usable on this host before it starts or
// arrives. Another host may have created, grown or moved them, so an active one is refreshed too.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/base/proc/logical_volumes.hpp"

namespace wardom::hook {

struct Lvm {
  std::string program{proc::kLvmProgram};
  std::string root{};  // as for proc::logical_volume_at()
};

// Only volumes below `shared_paths` are touched. nullopt: all are ready. Else why the guest must
// not start: on an outdated mapping it could write into another volume.
std::optional<std::string> activate_volumes(std::string_view xml,
                                            const std::vector<std::string>& shared_paths,
                                            const Lvm& lvm = {});

}  // namespace wardom::hook
