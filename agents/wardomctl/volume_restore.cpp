// `wardomctl volume restore`. The protocol is in libha/admin/volume.
#include "agents/wardomctl/volume_common.hpp"
#include "libha/admin/volume/restore.hpp"

namespace wardom::ctl {

int volume_restore(const VolumeOptions& options) {
  volume_admin::RestoreRequest request{options.path, options.run_dir, options.force};
  if (request.path.empty()) {
    const auto config = load_config(options.config);
    if (!config) return fail(kUsage, config.error().message);
    request.path = config.value().volume.path;
  }
  const auto result = volume_admin::restore_volume(request, audit_log(options), print_notice);
  if (!result) return fail_with(result.error());
  std::vector<std::string> restored;
  if (result.value().superblocks) restored.emplace_back("the superblocks");
  for (const auto& cell : result.value().cells) restored.push_back(wire::to_text(cell));
  return print_repaired(
      options, result.value().audit_entry,
      (restored.empty() ? "nothing had to be restored" : "restored: " + joined(restored)) +
          "\nhosts that run have written their own records again; see `wardomctl status` on each");
}

}  // namespace wardom::ctl
