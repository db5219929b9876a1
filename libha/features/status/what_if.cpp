#include "libha/features/status/what_if.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <set>
#include <span>

#include "libha/base/proc/thread_priority.hpp"
#include "libha/control/caller.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/access/redaction.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/placement_remedy.hpp"
#include "libha/features/timeline/history/plain_words.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

json::value what_if_reply(const WhatIfScene& scene, const Names& names, bool for_root) {
  auto result = mapping::write(what_if(scene, names, for_root));
  if (!for_root) redact_reply(result);
  return control::reply_with_serialized(json::serialize(result));
}

}  // namespace

Result<WhatIfScene> what_if_scene(const Sight& sight, const std::vector<std::string>& hosts) {
  const auto& member = sight.loop.member();
  const auto now = sight.loop.now().at;
  std::set<HostId> lost;
  for (const auto& name : hosts) {
    const auto* host = sight.config.find_host(name);
    if (host == nullptr || host->domain != sight.self.domain) return unknown_host(name);
    lost.insert(host->id);
  }
  if (!member.ready()) return failure("the state volume is not read yet; see `wardomctl status`");
  WhatIfScene scene{hosts, !member.disarmed().has_value(),
                    member.capacity().recovery_scene({lost.begin(), lost.end()}, now)};
  scene.groups = member.capacity().groups();
  for (const auto& view : guests_by_name(sight))
    if (view.entry.manager == Manager::pacemaker && lost.contains(view.owner))
      scene.placed_by_pacemaker.push_back(view.entry.name);
  return scene;
}

api::WhatIf what_if(const WhatIfScene& scene, const Names& names, bool in_full) {
  const auto foreseen = core::foresee(scene.recovery);
  const auto share = std::max(kLeastRejectionsOfGuest,
                              kRejectionsForUsers / std::max<std::size_t>(foreseen.size(), 1));
  api::WhatIf result{.failed = scene.failed,
                     .armed = scene.armed,
                     .placed_by_pacemaker = scene.placed_by_pacemaker};
  for (const auto& [seeker, from, place] : foreseen) {
    const auto listed = in_full ? place.rejected.size() : std::min(share, place.rejected.size());
    api::Placement guest{.name = seeker.name,
                         .from = names.host_text(from),
                         .to = names.host_name(place.target),
                         .why = history::in_plain_words(names.in_text(place.why)),
                         .more_rejected = place.rejected.size() - listed};
    for (const auto& no : std::span(place.rejected).first(listed))
      guest.rejected.push_back({names.host_text(no.host), core::to_text(no, seeker)});
    if (place.target == kNoHost) {
      core::Problem problem{"no-room-after-failure/remedy-only"_problem};
      set_placement_remedy(problem, seeker, place, scene.groups, true);
      guest.do_ = names.show(problem).remedy;
    }
    result.guests.push_back(std::move(guest));
  }
  return result;
}

Result<api::WhatIf> what_if(const Sight& sight, const std::vector<std::string>& hosts) {
  const auto scene = what_if_scene(sight, hosts);
  if (!scene) return scene.error();
  return what_if(scene.value(), Names(sight.config, sight.loop.member()), true);
}

void WhatIfDesk::ask(const Call<api::AskWhatIf>& call) {
  const auto sight = sight_();
  auto scene = what_if_scene(sight, call.request.fail);
  if (!scene) return call.answer(api::error_reply(kFailed, scene.error()));
  if (!worker_) worker_.emplace(1);
  // Hosts' names come from the configuration, which never changes. The answer belongs to the
  // loop's thread, and is only carried here.
  boost::asio::post(*worker_, [this, scene = std::move(scene).value(), to = call.answer,
                               names = Names(sight.config, sight.loop.member()),
                               role = control::caller_of(call.line).role]() mutable {
    proc::run_in_background("whatif");
    boost::asio::post(loop_, [reply = what_if_reply(scene, names, role == control::Role::root),
                              to = std::move(to)]() mutable { to(std::move(reply)); });
  });
}

}  // namespace wardom::daemon
