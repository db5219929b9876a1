#include "test/sim/orphaned_move.hpp"

#include <algorithm>
#include <utility>

#include "test/sim/world.hpp"

namespace wardom::sim {

void OrphanedMove::begin(Host& by) {
  by_ = d_.options.site_events && by.powered && by.keeper_up ? &by : nullptr;
  if (by_ == nullptr) return;
  life_ = by.life;
  change_ = d_.use.change;
  d_.use.boot_id = boot_id_of(by);
  gone_since_.clear();
}

void OrphanedMove::command_in(Duration delay, std::function<void()> step) {
  if (by_ == nullptr) return d_.clock.in(delay, std::move(step));
  if (by_->life == life_) d_.on_host(*by_, delay, std::move(step));
}

void OrphanedMove::commit_in(Duration delay, std::function<void()> lands) {
  const auto checked = [this, change = d_.use.change, lands = std::move(lands)] {
    if (change == ended_) d_.fail(129, "OneVolume: a move is committed after it was undone");
    lands();
  };
  command_in(delay / 2, [this, delay, checked] {
    d_.clock.in(delay - delay / 2, [this, delay, checked] {
      if (by_ == nullptr || by_->life == life_) return checked();
      d_.clock.in(d_.disk.between(ms(0), kLate - delay), checked);
    });
  });
}

bool OrphanedMove::awaits_command() const { return by_ != nullptr && d_.use.change == change_; }

void OrphanedMove::on_look(const Host& host) {
  if (!awaits_command()) return;
  const bool silent = by_->frozen && d_.options.planted == Planted::orphan_by_silence;
  // The keeper also watches that boot's slot, which a lying BMC does not stop.
  const bool off = std::ranges::count(host.view.off_boots, d_.use.boot_id) != 0 &&
                   (by_->life != life_ || by_->frozen || !by_->storage_ok || !by_->keeper_up);
  if (!off && !silent) return void(gone_since_.erase(host.id));
  const auto since = gone_since_.try_emplace(host.id, d_.clock.now()).first->second;
  const auto late = d_.options.planted == Planted::orphan_unwaited ? Duration{} : kLate;
  if (d_.clock.now() - since >= late) end();
}

// A keeper that starts has waited for its earlier boot's writes.
void OrphanedMove::on_join(const Host& host) {
  if (awaits_command() && &host == by_ && host.life != life_) end();
}

void OrphanedMove::on_heal() {
  if (!awaits_command() || !d_.volumes_settling || by_->life == life_) return;
  d_.use = {};
  d_.volumes_settling = false;
}

void OrphanedMove::end() {
  d_.trace("a keeper ends the move, whose command's host has died");
  ++d_.marks[d_.volumes_settling ? "orphaned move completed" : "orphaned move undone"];
  ended_ = change_;
  d_.use = {};
  d_.volumes_settling = false;
}

}  // namespace wardom::sim
