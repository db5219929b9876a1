// `wardomctl volume format`.
#include <sys/random.h>

#include <algorithm>
#include <chrono>
#include <iostream>

#include "agents/wardomctl/volume_common.hpp"
#include "agents/wardomctl/volume_json.hpp"
#include "agents/wardomctl/volume_text.hpp"
#include "libha/core/base/check.hpp"
#include "libha/adapters/volume/disk/format.hpp"
#include "libha/base/text/table.hpp"
#include "libha/admin/volume/lease_times.hpp"

namespace wardom::ctl {
namespace {

std::uint32_t to_ms(double seconds) { return static_cast<std::uint32_t>(seconds * 1000 + 0.5); }

// The table's extent: as said, or for so many guests of one host.
Result<std::uint32_t> wanted_table_blocks(const VolumeOptions& options) {
  auto bytes = options.table_bytes;
  if (options.guests_per_host != 0)
    bytes = options.guests_per_host * kTableBytesPerGuest;
  else if (bytes == 0)
    bytes = wire::kDefaultTableBlocks * wire::kBlockBytes;
  else if (bytes % wire::kBlockBytes != 0)
    return failure("--table-size must be a multiple of 4KiB");
  const auto blocks = (bytes + wire::kBlockBytes - 1) / wire::kBlockBytes;
  return std::max(static_cast<std::uint32_t>(blocks), wire::kMinTableBlocks);
}

Result<Geometry> wanted_geometry(const VolumeOptions& options) {
  Geometry g;
  g.cluster = options.cluster;
  auto profile = options.profile;
  if (g.cluster.empty() || profile.empty()) {
    auto config = load_config(options.config);
    if (!config && g.cluster.empty())
      return failure(
          "the cluster's name is needed: give --cluster, or a --config that can be "
          "read: " +
          config.error().message);
    if (g.cluster.empty()) g.cluster = config.value().cluster.name;
    if (profile.empty())
      profile = to_text(config ? config.value().timing.profile : Profile::normal);
  }
  g.hosts = options.hosts;
  g.domains = options.domains;
  g.decision_blocks = wire::kDefaultDecisionBlocks;
  const auto table_blocks = wanted_table_blocks(options);
  if (!table_blocks) return failure(table_blocks.error().message);
  g.table_blocks = table_blocks.value();
  volume_admin::set_lease_times(g, profile_named(profile));
  g.l_late_ms =
      options.late_s < 0 ? volume_admin::default_late_ms(options.path) : to_ms(options.late_s);
  g.l_late_after_off_ms = options.late_after_off_s < 0 ? 0 : to_ms(options.late_after_off_s);
  g.formatted = WallTime{std::chrono::duration_cast<std::chrono::milliseconds>(
                             std::chrono::system_clock::now().time_since_epoch())
                             .count()};
  WARDOM_CHECK(::getrandom(g.volume_uuid.bytes.data(), g.volume_uuid.bytes.size(), 0) ==
               static_cast<ssize_t>(g.volume_uuid.bytes.size()));
  if (auto ok = wire::check_geometry(g); !ok) return failure(ok.error().message);
  return g;
}

// kDone: nothing forbids to format.
int may_format(const VolumeOptions& options, const disk::Contents& found) {
  if (found.empty) return kDone;
  std::string slots;
  for (const auto& slot : found.used_slots) slots += "\n  slot " + slot;
  const auto what = options.path + " holds " + found.what + slots;
  if (!options.force)
    return fail(kRefused, what + "\nnot formatted; to lose all of that, say --force");
  if (found.unknown_version && !options.destroy_living)
    return fail(kRefused, what +
                              "\nnot formatted: whether a cluster uses it cannot be seen by this "
                              "version (--force --destroy-living-cluster formats it all the same)");
  if (found.moving && !options.destroy_living)
    return fail(kRefused, what +
                              "\nnot formatted: a slot moves, so a living cluster uses the volume; "
                              "stop wardom-keeper on its hosts first (--force "
                              "--destroy-living-cluster formats it all the same)");
  std::cerr << "wardomctl: " << what << "\nthe format overwrites all of that\n";
  return kDone;
}

int report(const VolumeOptions& options, const Geometry& geometry) {
  if (options.as_json)
    print_json(mapping::write(shown_geometry(options.path, geometry)));
  else
    print_geometry(options.path, geometry);
  return kDone;
}

}  // namespace

int volume_format(const VolumeOptions& options) {
  const auto geometry = wanted_geometry(options);
  if (!geometry) return fail(kUsage, geometry.error().message);
  if (!options.as_json) {
    print_plan(geometry.value());
    print_costs(geometry.value());
  }
  const auto size = wire::Layout(geometry.value()).size();
  const auto space = options.sparse ? disk::Space::sparse : disk::Space::allocated;
  if (const auto room = disk::check_room(options.path, size); !options.sparse && !room)
    return fail(kFailed, room.error().message);
  const auto found = disk::inspect(options.path);
  if (!found) return fail(kFailed, found.error().message);
  if (const int code = may_format(options, found.value()); code != kDone) return code;
  warn_if_it_may_split(options.path);
  if (options.dry_run) return report(options, geometry.value());
  if (auto done = disk::format_volume(options.path, geometry.value(), space); !done)
    return fail(kFailed, done.error().message);
  return report(options, geometry.value());
}

}  // namespace wardom::ctl
