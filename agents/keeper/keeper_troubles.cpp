// The keeper's part that says what is wrong with it, and what to do.
#include <utility>

#include "agents/keeper/keeper.hpp"

namespace wardom::keeper {
namespace {

constexpr Duration kRunDirLook = std::chrono::seconds{1};

std::string emptied(const std::string& run_dir) {
  return run_dir + " was emptied under the running wardom-keeper: one that starts anew is refused, "
                   "and then this host is reset";
}

}  // namespace

wire::KeeperTrouble Keeper::bound(const Options& options) {
  const auto id = std::to_string(options.self.value);
  return {"wardom.toml gives this host the id " + std::to_string(options.wanted_self->value) +
              ", and this boot holds its lease as host " + id + ": it goes on as that",
          "give it the id " + id + " back and restart wardomd; or move its guests away, stop "
          "wardomd and wardom-keeper, and start them again"};
}

void Keeper::look_at_run_dir(Instant now) {
  if (!running_ || now < next_run_dir_look_) return;
  next_run_dir_look_ = now + kRunDirLook;
  const bool before =
      std::exchange(run_dir_emptied_, !load_incarnation(options_.run_dir, identity_.boot_id));
  if (run_dir_emptied_ && !before) log(Severity::error, emptied(options_.run_dir));
}

std::vector<wire::KeeperTrouble> Keeper::troubles() const {
  auto found = lease_.troubles();
  for (auto& trouble : rollback_.troubles(disk::raw_now())) found.push_back(std::move(trouble));
  if (options_.wanted_self) found.push_back(bound(options_));
  if (!options_.config_fault.empty())
    found.push_back({"wardom-keeper goes on with the wardom.toml that it was started with first: " +
                         options_.config_fault,
                     "`wardomctl config check`, mend the file, then restart wardom-keeper"});
  if (running_ && !running_->in_flight.trouble().empty())
    found.push_back({running_->in_flight.trouble() +
                         ": a keeper that starts anew waits for L_late, and may lose its lease",
                     "make room in " + options_.run_dir});
  if (options_.volume_path != configured_path_)
    found.push_back({"volume.path in wardom.toml is " + configured_path_ + ", and that volume was "
                         "moved to " + options_.volume_path,
                     "change volume.path on this host while the old volume can still be read"});
  if (running_ && 4 * running_->patience != options_.feed_window)
    found.push_back({"timing.profile in wardom.toml stands for T_F = " +
                         wardom::to_text(options_.feed_window) + ", and the state volume for " +
                         wardom::to_text(4 * running_->patience) +
                         ": no silence proves another host dead here",
                     "make them agree: timing.profile on every host with a restart of wardomd and "
                     "wardom-keeper, or `wardomctl volume profile`"});
  if (run_dir_emptied_)
    found.push_back({emptied(options_.run_dir), "move its guests away, then reboot it"});
  if (auto guests = guests_.for_operator()) found.push_back(std::move(*guests));
  return found;
}

void Keeper::tell_troubles(Session session) {
  told_troubles_ = troubles();
  server_.send(session, wire::TroublesMessage{told_troubles_});
}

}  // namespace wardom::keeper
