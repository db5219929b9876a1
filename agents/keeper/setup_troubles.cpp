#include "agents/keeper/setup_troubles.hpp"

#include <utility>

#include "agents/keeper/log.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::keeper {
namespace {

constexpr Duration kRunDirInterval = std::chrono::seconds{1};

std::string emptied(const std::string& run_dir) {
  return run_dir +
         " was emptied under the running wardom-keeper: one that starts anew is refused, "
         "and then this host is reset";
}

wire::KeeperTrouble bound_to_other_id(const Options& options) {
  const auto id = std::to_string(options.self.value);
  return {"wardom.toml gives this host the id " + std::to_string(options.wanted_self->value) +
              ", and this boot holds its lease as host " + id + ": it goes on as that",
          "give it the id " + id +
              " back and restart wardomd; or move its guests away, stop "
              "wardomd and wardom-keeper, and start them again"};
}

}  // namespace

SetupTroubles::SetupTroubles(const Options& options, const Bits128& boot_id)
    : options_(options), boot_id_(boot_id), configured_path_(options.volume_path) {
  if (!options.wanted_self) return;
  const auto trouble = bound_to_other_id(options);
  log(Severity::error, trouble.what + "; " + trouble.remedy);
}

void SetupTroubles::poll_run_dir(Instant now) {
  if (now < next_poll_) return;
  next_poll_ = now + kRunDirInterval;
  const bool before =
      std::exchange(run_dir_emptied_, !load_incarnation(options_.run_dir, boot_id_));
  if (run_dir_emptied_ && !before) log(Severity::error, emptied(options_.run_dir));
}

void SetupTroubles::add_to(std::vector<wire::KeeperTrouble>& found,
                           const JoinedVolume* volume) const {
  if (options_.wanted_self) found.push_back(bound_to_other_id(options_));
  if (!options_.config_fault.empty())
    found.push_back({"wardom-keeper goes on with the wardom.toml that it was started with first: " +
                         options_.config_fault,
                     "`wardomctl config check`, mend the file, then restart wardom-keeper"});
  if (volume != nullptr && !volume->in_flight.trouble().empty())
    found.push_back({volume->in_flight.trouble() +
                         ": a keeper that starts anew waits for L_late, and may lose its lease",
                     "make room in " + options_.run_dir});
  if (options_.volume_path != configured_path_)
    found.push_back({"volume.path in wardom.toml is " + configured_path_ +
                         ", and that volume was moved to " + options_.volume_path,
                     "change volume.path on this host while the old volume can still be read"});
  if (volume != nullptr && 4 * volume->timeout != options_.feed_window)
    found.push_back(
        {"timing.profile in wardom.toml stands for T_F = " + wardom::to_text(options_.feed_window) +
             ", and the state volume for " + wardom::to_text(4 * volume->timeout) +
             ": no silence proves another host dead here",
         "make them agree: timing.profile on every host with a restart of wardomd and "
         "wardom-keeper, or `wardomctl volume profile`"});
  if (run_dir_emptied_)
    found.push_back({emptied(options_.run_dir), "move its guests away, then reboot it"});
}

}  // namespace wardom::keeper
