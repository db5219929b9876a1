#include "libha/admin/setup/volume_copy.hpp"

#include <cstddef>
#include <utility>

#include "libha/base/input/text.hpp"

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

// The volume.path of a host's file; empty: the file is none of that host's.
std::string volume_path_in(const std::string& text, const std::string& host) {
  const auto checked = check_config(text);
  const bool is_own = checked.problems.empty() && checked.config.find_host(host) != nullptr;
  return is_own ? checked.config.volume.path.string() : "";
}

}  // namespace

Result<std::string> check_is_no_copy(const Cluster& cluster, Hosts& hosts, const Config& config,
                                     const std::vector<VolumeView>& views) {
  std::string note;
  for (std::size_t at = 0; at < views.size() && !views[at].uuid.empty(); ++at) {
    const auto& member = cluster.members[at];
    // The file may have been edited since the keeper read it.
    const auto in_use =
        volume_path_in(member.facts.state_of(unit::kKeeper).other_config, member.name());
    for (const auto& named : {in_use, volume_path_in(member.facts.config, member.name())}) {
      if (named.empty() || named == config.volume.path) continue;
      const auto [path, old] = newest_volume(hosts, at, named);
      const auto shown = input::printable(path);
      if (old.uuid == views[at].uuid && old.store != views[at].store)
        return failure("it is a copy of the state volume that " + member.name() + " uses, " +
                       shown + ", and may name older owners of guests; give that path. " +
                       "`wardomctl volume move` moves a volume");
      if (!old.uuid.empty() || views[at].used_slots == 0) continue;
      note = shown + " cannot be read on " + member.name() + ", so setup cannot tell whether " +
             config.volume.path.string() + " is the same volume or an older copy of it";
      if (named == in_use)
        return failure(note + "; restore that path, or stop wardom-keeper on all hosts");
    }
  }
  return note;
}

}  // namespace wardom::setup
