#include "libha/features/hosts/reboot_watch.hpp"

#include <algorithm>
#include <string>

#include "libha/api/reboot_order.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::daemon {
namespace {

// A large server's self-test alone can take as long as the default timeout.
Duration longest_reboot(const Config& config) { return 2 * config.reboot.timeout; }

}  // namespace

void RebootWatch::every_second() {
  const auto sight = sight_();
  if (!sight.config.reboot.migrates) return;
  const auto& member = sight.loop.member();
  const auto now = sight.loop.now().at;
  const auto longest = longest_reboot(sight.config);
  auto before = std::exchange(absent_, {});
  const auto reboots = [&](HostId host) {
    const auto order = member.maintenance(host);
    return order && order->on && api::is_ordered_by_reboot(order->by);
  };
  if (std::ranges::none_of(sight.config.members(sight.self.domain), reboots, &HostConfig::id))
    return;
  for (const auto& view : member.hosts(now)) {
    if (view.judged.state != core::HostState::left || !reboots(view.host)) continue;
    auto& absence = absent_[view.host] = before.try_emplace(view.host, Absence{now}).first->second;
    absence.is_overdue = now - absence.since >= longest;
    if (absence.is_overdue && member.lock(now).decider == sight.self.id &&
        !std::exchange(absence.is_reported, true))
      tell_(core::host_note(core::Severity::error, "operator", view.host,
                            "has not come back from its reboot within " + wardom::to_text(longest),
                            core::Event::update_stopped));
  }
}

void RebootWatch::add_problems(std::vector<core::Problem>& problems) const {
  for (const auto& [host, absence] : absent_)
    if (absence.is_overdue)
      problems.push_back({"host-not-back"_problem,
                          core::about(host),
                          {{"time", wardom::to_text(longest_reboot(sight_().config))}}});
}

}  // namespace wardom::daemon
