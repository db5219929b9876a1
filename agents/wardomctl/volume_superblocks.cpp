// `wardomctl volume repair --region superblock` where the superblocks contradict each other: says
// what each of them says and what it leads to, and asks which one holds.
#include <iostream>
#include <utility>

#include "agents/wardomctl/volume_common.hpp"
#include "agents/wardomctl/volume_json.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/base/text/table.hpp"
#include "libha/admin/volume/superblock_conflict.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;
using volume_admin::SuperblockConflict;

std::string copy_use_text(const VolumeState& state) {
  switch (state.use) {
    case VolumeUse::in_use:
      return "in use";
    case VolumeUse::held:
      return disk::planned_hold(state) ? "held for planned work" : "held for a change";
    case VolumeUse::incoming:
      return "being filled from " + printable(state.path);
    case VolumeUse::moved:
      return "moved to " + printable(state.path);
  }
  return "?";
}

void print_conflict(const std::string& path, const SuperblockConflict& conflict) {
  std::cerr << path << ": its superblocks contradict each other\n";
  for (std::size_t i = 0; i < conflict.copies().size(); ++i) {
    const auto& copy = conflict.copies()[i];
    std::cerr << "  copy " << i << " at offset " << copy.offset << ": ";
    if (!copy.said) {
      std::cerr << printable(copy.trouble) << "\n";
      continue;
    }
    const auto& g = copy.said->geometry;
    std::cerr << "volume " << to_uuid(g.volume_uuid) << " of cluster " << printable(g.cluster)
              << ", " << g.hosts << " hosts, " << g.domains << " domains, T_F " << g.t_f_ms
              << " ms, W " << g.w_ms << " ms; " << copy_use_text(copy.said->state)
              << "; written as number " << copy.sequence.value << "\n";
    const auto* contents = conflict.contents(i);
    if (contents == nullptr) {
      std::cerr << "    larger than what it stands on\n";
      continue;
    }
    std::cerr << "    leads to " << contents->cells << " cells of its own";
    for (bool first = true; const auto& host : contents->hosts)
      std::cerr << (std::exchange(first, false) ? ", of " : ", ") << host;
    std::cerr << (contents->live ? "; hosts live on it" : "; nobody writes to it") << "\n";
  }
}

std::optional<std::size_t> ask_for_copy() {
  std::cerr << "type \"copy N\" for the one that holds; the others will say the same: "
            << std::flush;
  std::string line;
  std::getline(std::cin, line);
  for (std::size_t i = 0; i < wire::kSuperblockCopies; ++i)
    if (line == "copy " + std::to_string(i)) return i;
  return std::nullopt;
}

struct RecordedSuperblock {
  std::size_t copy{};
  wire::Offset offset{};
  Sequence sequence;
  std::optional<VolumeGeometry> geometry{};
  std::optional<UseOfVolume> use{};
  std::optional<std::string> trouble{};  // in place of those two
};
BOOST_DESCRIBE_STRUCT(RecordedSuperblock, (), (copy, offset, sequence, geometry, use, trouble))
void json_keys(mapping::Keys<RecordedSuperblock>& keys) {
  using S = RecordedSuperblock;
  keys.omit_default(&S::geometry, &S::use, &S::trouble);
}

std::vector<json::object> copies_json(const std::string& path,
                                      const disk::SuperblockCopies& copies) {
  std::vector<json::object> all;
  for (const auto& copy : copies) {
    RecordedSuperblock out{all.size(), copy.offset, copy.sequence};
    if (copy.said) {
      out.geometry = shown_geometry(path, copy.said->geometry);
      out.use = shown_use(copy.said->state);
    } else {
      out.trouble = copy.trouble;
    }
    all.push_back(mapping::write_object(out));
  }
  return all;
}

}  // namespace

std::optional<int> settle_contradiction(const VolumeOptions& options) {
  const auto examined = SuperblockConflict::examine(options.path, print_notice);
  if (!examined) return fail_with(examined.error());
  if (!examined.value()) return std::nullopt;
  const auto& conflict = *examined.value();
  print_conflict(options.path, conflict);
  const auto chosen = ask_for_copy();
  if (!chosen) return fail_with(volume_admin::repair_refused("not confirmed"));
  const auto entry = conflict.resolve(*chosen, copies_json(options.path, conflict.copies()),
                                      audit_log(options), print_notice);
  if (!entry) return fail_with(entry.error());
  return print_repaired(options, entry.value(),
                        "all superblocks say what copy " + std::to_string(*chosen) + " said");
}

}  // namespace wardom::ctl
