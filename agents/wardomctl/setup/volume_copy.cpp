#include "agents/wardomctl/setup/volume_copy.hpp"

#include <cstddef>
#include <utility>

#include "libha/input/text.hpp"

namespace wardom::setup {
namespace {

// Follows `volume move`. The view is empty if the path cannot be read.
std::pair<std::string, VolumeView> newest_volume(Hosts& hosts, std::size_t host, std::string path) {
  for (int moves = 0;; ++moves) {
    const auto views = hosts.ask<VolumeView>({{host, "volume", path.c_str()}});
    auto view = views.front() ? views.front().value() : VolumeView{};
    if (view.moved_to.empty() || moves == kMaxVolumeMoves) return {path, std::move(view)};
    path = view.moved_to;
  }
}

}  // namespace

Result<std::string> check_is_no_copy(const Cluster& cluster, Hosts& hosts, const Config& config,
                                     const std::vector<VolumeView>& views) {
  std::string note;
  for (std::size_t at = 0; at < views.size() && !views[at].uuid.empty(); ++at) {
    const auto& member = cluster.members[at];
    const auto theirs = check_config(member.facts.config);
    if (!theirs.problems.empty() || theirs.config.find_host(member.name()) == nullptr ||
        theirs.config.volume.path == config.volume.path)
      continue;
    const auto [path, old] = newest_volume(hosts, at, theirs.config.volume.path);
    const auto shown = input::printable(path);
    if (old.uuid == views[at].uuid && old.store != views[at].store)
      return failure("it is a copy of the state volume that " + member.name() + " uses, " + shown +
                     ", and may name older owners of guests; give that path. `wardomctl volume " +
                     "move` moves a volume");
    if (old.uuid.empty() && views[at].used_slots > 0)
      note = shown + " cannot be read on " + member.name() + ", so setup cannot tell whether " +
             config.volume.path.string() + " is the same volume or an older copy of it";
  }
  return note;
}

}  // namespace wardom::setup
