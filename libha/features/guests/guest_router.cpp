#include "libha/features/guests/guest_router.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <map>

#include "libha/api/migrations.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/model/device_needs.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/replicas.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/guest_requests.hpp"
#include "libha/features/guests/replication_view.hpp"
#include "libha/features/proof_text.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;
using control::reply_with;

constexpr Duration kSearchTimeout = std::chrono::seconds{3};
// For a request that names no time, and beyond the time that one names.
constexpr api::Milliseconds kPassTimeout = std::chrono::seconds{22};
constexpr Duration kPassMargin = std::chrono::seconds{15};
// A success waits so long for this host to read it, so that the next command here goes by it.
constexpr Duration kSettleTimeout = std::chrono::seconds{2};

// Unless it names a time itself.
json::object with_patience(json::object request) {
  request.emplace(mapping::key_of(&api::GuestRequest::patience_ms), kUsualGuestCommand.count());
  return request;
}

json::value with_error(const json::value& reply, const api::ErrorReply& failed) {
  return mapping::overlaid(reply.as_object(), api::error_reply(failed));
}

std::string name_of_host(const Sight& sight, HostId host) {
  return Names(sight.config, sight.loop.member()).host_text(host);
}

// Of an unprotected guest: where it runs; else where it is defined. `first` wins among several.
Result<HostId> host_of_definition(const Sight& sight, const std::vector<FoundGuest>& found,
                                  HostId first) {
  const bool runs = std::ranges::any_of(found, &FoundGuest::runs);
  std::vector<std::string> hosts;
  HostId host = kNoHost;
  for (const auto& one : found) {
    if (one.runs != runs) continue;
    if (one.host == first) return one.host;
    host = one.host;
    hosts.push_back(name_of_host(sight, host));
  }
  if (hosts.size() == 1) return host;
  return failure(found.front().name + (runs ? " runs on " : " is off, and defined on ") +
                 joined(hosts, " and ") + "; choose one with --on HOST");
}

// A host may be running guests although it cannot say which. One of format level 1 never can.
bool a_running_host_is_silent(const Sight& sight, const std::vector<HostId>& unasked) {
  using enum core::HostState;
  return std::ranges::any_of(sight.loop.member().hosts(sight.loop.now().at), [&](const auto& host) {
    const auto state = host.judged.state;
    if (state == daemon_down || state == suspect || state == isolated || state == split)
      return true;
    return state != dead && state != unknown && state != left &&
           std::ranges::contains(unasked, host.host) && host.speaks &&
           host.speaks->newest > kFirstLevel;
  });
}

// Protecting another copy would kill the one that runs. Empty: none runs on a host but `chosen`.
std::string runs_elsewhere(const Sight& sight, const std::vector<FoundGuest>& found,
                           HostId chosen) {
  std::string why;
  for (const auto& one : found) {
    if (!one.runs) continue;
    if (one.host == chosen) return {};
    why = one.name + " runs on " + name_of_host(sight, one.host) +
          "; leave out --on, or shut it down there first";
  }
  return why;
}

// Of a protected guest without an owner, the copies that may replace its record: one that runs, or
// that of its last host. Else this host's, which the core refuses if it is from an earlier stay.
std::vector<FoundGuest> current_copies(std::vector<FoundGuest> found, HostId last, HostId self) {
  const bool on_last = std::ranges::contains(found, last, &FoundGuest::host);
  std::erase_if(found, [&](const FoundGuest& one) {
    return !one.runs && one.host != (on_last ? last : self);
  });
  return found;
}

// A start there would put it beside a guest that it is kept apart from, or away from its group.
bool groups_rule_out(const core::Member& member, const GuestEntry& entry, HostId host) {
  const auto& rules = entry.rules;
  if (rules.apart.empty() && rules.together.empty()) return false;
  const auto& groups = member.capacity().groups();
  const auto runs_there = [&](const core::GuestGroups::Member& other) {
    return other.guest != entry.guest && other.runs && other.host == host;
  };
  for (const auto& name : rules.apart)
    if (const auto found = groups.apart().find(name);
        found != groups.apart().end() && std::ranges::any_of(found->second, runs_there))
      return true;
  const auto companions = member.capacity().seeker(entry, entry).companions;
  return !companions.empty() && !std::ranges::contains(companions, host, &core::Peer::host);
}

// A guest stays at `home` unless that is in maintenance. If it is not asked for, it also must not
// be in an evacuation. One of several guests also leaves it for a host that suits its groups.
// `wanted`: kNoHost for any host.
Result<HostId> host_to_start_on(const Sight& sight, const core::GuestView& view, HostId home,
                                HostId wanted, bool one_of_several) {
  const auto& member = sight.loop.member();
  if (wanted == kNoHost) wanted = core::disk_host(view.entry);
  if (const auto no = core::disks_elsewhere(view.entry, wanted); !no.empty())
    return failure(view.entry.name + " is not started: " + Names(sight.config, member).in_text(no));
  if (wanted != kNoHost && core::lacks_current_copy(view.entry, wanted))
    return failure(old_copy_refusal(Names(sight.config, member), view.entry, wanted));
  const auto in_maintenance = [&](HostId host) {
    const auto& maintenance = member.maintenance(host);
    return maintenance && maintenance->on;
  };
  const auto now = sight.loop.now().at;
  const bool runs = view.entry.wanted == Wanted::running;
  const bool may_stay =
      home != kNoHost && (wanted == kNoHost || wanted == home) &&
      (runs || (!in_maintenance(home) && !core::lacks_current_copy(view.entry, home)));
  const auto evacuates_home = [&](const core::HealthView& host) {
    return host.host == home && host.in_force && host.state == core::HealthState::evacuating;
  };
  // Another guest may have taken its device since it was stopped.
  const auto keeps_devices = [&] {
    return !need::takes_devices(view.entry.needs) ||
           member.place_for(view.entry, home, now).target == home;
  };
  const bool suits =
      may_stay &&
      (runs || wanted == home ||
       (std::ranges::none_of(member.health(now).hosts, evacuates_home) && keeps_devices()));
  if (suits &&
      (runs || wanted == home || !one_of_several || !groups_rule_out(member, view.entry, home)))
    return home;
  const auto place = member.place_for(view.entry, wanted, now);
  if (suits && groups_rule_out(member, view.entry, place.target)) return home;
  if (place.target != kNoHost) return place.target;
  if (may_stay) return home;
  const auto why = Names(sight.config, member).in_text(place.why);
  // A host with a current copy is up: its own obstacle comes first.
  const bool may_be_lost = std::ranges::none_of(place.rejected, [&](const core::Rejection& no) {
    return !core::lacks_current_copy(view.entry, no.host);
  });
  for (const auto& no : place.rejected)
    if (wanted == kNoHost && may_be_lost && no.obstacle == core::Obstacle::replica &&
        std::ranges::contains(core::replica_hosts(view.entry), no.host))
      return failure(old_copy_refusal(Names(sight.config, member), view.entry, no.host));
  if (wanted == kNoHost) return failure("no host can take " + view.entry.name + ": " + why);
  return failure(name_of_host(sight, wanted) + " cannot take " + view.entry.name + ": " +
                 (in_maintenance(wanted)   ? "it is in maintenance"
                  : place.rejected.empty() ? "it is not fit for guests; see `wardomctl status`"
                                           : why));
}

// The hosts that answer, and have the guest's current data on DRBD.
std::vector<HostId> reachable_current_hosts(const Sight& sight, const Relay& relay,
                                            const GuestEntry& guest) {
  auto hosts = core::hosts_with_data(guest);
  std::erase_if(hosts, [&](HostId host) {
    // The ring may notice a death later.
    return !relay.why_unreachable(host).empty() ||
           sight.loop.member().host_state(host, sight.loop.now().at) == core::HostState::dead;
  });
  return hosts;
}

// For `guest start --accept-old-copy`.
Result<HostId> host_with_old_copy(const Sight& sight, const Relay& relay,
                                  const core::GuestView& view, HostId wanted) {
  const auto& entry = view.entry;
  if (!std::ranges::contains(core::replica_hosts(entry), wanted))
    return failure(
        "--accept-old-copy is for a guest on DRBD, and needs --on with one of its hosts");
  if (view.owner != kNoHost && entry.wanted == Wanted::running)
    return failure(entry.name + " is on " + name_of_host(sight, view.owner) +
                   " now; stop it first");
  for (const HostId host : reachable_current_hosts(sight, relay, entry)) {
    const auto is_lost = [&](const std::string& resource) {
      return sight.loop.member().lacks(host, need::make(need::kDrbdData, resource));
    };
    if (host != wanted && std::ranges::none_of(core::resources_of(entry), is_lost))
      return failure(name_of_host(sight, host) + " is up and has a current copy of " + entry.name +
                     "; start it there without --accept-old-copy, once `wardomctl status` names " +
                     "no problem of its DRBD");
  }
  return wanted;
}

// For a guest that is off and has no host: its definition belongs with its disks.
HostId host_to_adopt(const Sight& sight, const Relay& relay, const GuestEntry& guest) {
  if (const auto current = reachable_current_hosts(sight, relay, guest); !current.empty())
    return current.front();
  const HostId host = core::disk_host(guest);
  return host != kNoHost && relay.why_unreachable(host).empty() ? host : sight.self.id;
}

// The record of which copy counts is enforced only while the guest is protected. After that the
// hook knows the stale copies, but no incomplete one.
control::Answer with_disk_warning(const Sight& sight, const GuestEntry& guest,
                                  const control::Answer& answer) {
  const HostId host = core::disk_host(guest);
  if (host == kNoHost) return answer;
  std::vector<std::string> stale;
  stale.reserve(guest.local_disks.stale.size());
  for (const auto& copy : guest.local_disks.stale) stale.push_back(name_of_host(sight, copy.host));
  return with_notes(
      answer, {.warning = "its current disks are on " + name_of_host(sight, host) + "; a copy on " +
                          (stale.empty() ? "" : joined(stale) + " or ") +
                          "any other host is stale or incomplete, so start it nowhere else"});
}

// A start or a stop does no harm if it is repeated, and a silent host may just have died.
control::Answer again_after_silence(control::Answer answer) {
  return [answer = std::move(answer)](json::value reply) {
    auto failed = api::error_in(reply);
    if (!failed.silent) return answer(std::move(reply));
    failed.exit = kNotYet;
    answer(with_error(reply, failed));
  };
}

auto runs_on(HostId host) {
  return [host](const std::optional<core::GuestView>& view) {
    return view && view->owner == host && view->entry.phase == GuestPhase::holding &&
           view->entry.wanted == Wanted::running;
  };
}

json::value no_target_called(const Config& config, const std::string& name) {
  if (config.domains.size() <= 1) return no_host(name);
  const bool is_domain = std::ranges::contains(config.domains, name, &DomainConfig::name);
  const auto what = is_domain ? name + " is a domain; name one of its hosts"
                              : "no host of the cluster is called \"" + name + "\"";
  return api::error_reply(
      kUsage, Error{what + "; `wardomctl status --all` lists them", ErrorId::no_such_host});
}

}  // namespace

// ---- guests that need not be protected ----------------------------------------------------------

void GuestRouter::search(const std::string& guest, std::function<void(const Search&)> then) {
  relay_.ask_all(api::request_of<api::FindGuests>({guest}), kSearchTimeout,
                 [this, then = std::move(then)](Relay::Replies replies) {
                   Search search;
                   for (const auto& [host, reply] : replies.by_host) {
                     if (const auto found = read_found(host, reply))
                       search.found.insert(search.found.end(), found.value().begin(),
                                           found.value().end());
                     else
                       replies.silent[host] = found.error().message;
                   }
                   for (const auto& [host, why] : replies.silent) {
                     search.unasked.push_back(name_of_host(sight_(), host) + " (" + why + ")");
                     search.unasked_ids.push_back(host);
                   }
                   then(search);
                 });
}

void GuestRouter::list_unprotected(const json::object& /*request*/, const control::Answer& answer) {
  if (!has_read_all(sight_().loop.member())) return answer(not_yet());
  search("", [this, answer](const Search& search) {
    const Names names(sight_());
    api::UnprotectedGuests listed{.silent_hosts = names.host_names(search.unasked_ids),
                                  .silent = search.unasked};
    std::map<GuestId, std::string> distinct;
    for (const auto& one : search.found) {
      if (one.runs) listed.running.push_back({one.name, names.host_text(one.host)});
      distinct.emplace(one.guest, one.name);
    }
    for (const auto& [guest, name] : distinct) listed.guests.push_back({guest, name});
    answer(reply_with(mapping::write(listed)));
  });
}

void GuestRouter::check(const json::object& request, const control::Answer& answer) {
  to_definition(request, false, answer);
}

void GuestRouter::protect(const json::object& request, const control::Answer& answer) {
  to_definition(request, true, answer);
}

void GuestRouter::to_definition(const json::object& request, bool protects,
                                const control::Answer& answer) {
  const auto asked = read_or_refuse<api::GuestCheckRequest>(request, answer);
  if (!asked) return;
  const auto& guest = asked->guest;
  if (guest.empty()) return answer(reply_error(kUsage, "no guest is named"));
  if (const auto& on = asked->on; !on.empty()) {
    const auto* host = member_called(sight_(), on);
    if (host == nullptr) return answer(no_host(on));
    if (!protects) return relay_.ask(host->id, request, kPassTimeout, answer);
    return search(guest, [this, request, answer, chosen = host->id](const Search& search) {
      if (const auto why = runs_elsewhere(sight_(), search.found, chosen); !why.empty())
        return answer(reply_error(kRefused, why));
      relay_.ask(chosen, request, kPassTimeout, answer);
    });
  }
  search(guest, [this, asked, request, protects, answer](const Search& search) {
    to_found(search, *asked, request, protects, answer);
  });
}

void GuestRouter::to_found(const Search& search, const api::GuestCheckRequest& asked,
                           json::object request, bool protects, const control::Answer& answer) {
  const auto sight = sight_();
  const auto& name = asked.guest;
  auto all = recorded_as(sight, name);
  all.insert(all.end(), search.found.begin(), search.found.end());
  if (const auto more = ambiguity(sight, name, all); !more.empty())
    return answer(reply_error(kUsage, more));
  // libvirt may not have told of a new guest yet, so it is asked.
  if (all.empty()) {
    const auto elsewhere =
        search.unasked.empty()
            ? "; no other host of the domain has it either"
            : "; if it is on one of these, run the command there: " + joined(search.unasked);
    return relay_.ask(sight.self.id, request, kPassTimeout, [answer, elsewhere](json::value reply) {
      if (!mapping::read<api::LookupFailure>(reply)) return answer(std::move(reply));
      auto failed = api::error_in(reply);
      failed.error += elsewhere;
      answer(with_error(reply, failed));
    });
  }
  const GuestId guest = all.front().guest;
  const auto view = sight.loop.member().guest_called(to_uuid(guest));
  // Any host can check a protected guest by its record.
  HostId host = sight.self.id;
  const auto found =
      view ? current_copies(search.found, view->last_held_on, sight.self.id) : search.found;
  if (view && view->owner != kNoHost) {
    const bool reachable = relay_.why_unreachable(view->owner).empty();
    if (protects && !reachable && waits_for_owner(*view, answer)) return;
    if (protects || reachable) host = view->owner;
  } else if (!found.empty()) {
    // Who names a guest here means this host's definition; `--all` says nothing of the kind.
    const bool named = view || !asked.one_of_all;
    const auto chosen = host_of_definition(sight, found, named ? sight.self.id : kNoHost);
    if (!chosen) return answer(reply_error(kUsage, chosen.error().message));
    host = chosen.value();
    if (protects && !view && !search.unasked.empty() &&
        (host != sight.self.id || a_running_host_is_silent(sight, search.unasked_ids)) &&
        std::ranges::none_of(found, &FoundGuest::runs))
      return answer(reply_error(kRefused, name + " is off on " + name_of_host(sight, host) +
                                              ", but may run on " + joined(search.unasked) +
                                              "; if it does not, add --on " +
                                              name_of_host(sight, host)));
  } else if (protects) {
    return answer(reply_error(kFailed, name + " is protected already, and no host has it now; " +
                                           "use `wardomctl guest set` or `guest start`"));
  }
  if (!protects) return pass(host, guest, std::move(request), answer);
  auto shown =
      once_shown(guest, [host](const Record& now) { return now && now->owner == host; }, answer);
  if (!view && found.size() > 1 && std::ranges::none_of(found, &FoundGuest::runs))
    shown =
        with_notes(shown, {.warning = "other hosts define it too, and the definition of " +
                                      name_of_host(sight, host) +
                                      " was taken; check its disks with `wardomctl guest show`"});
  pass(host, guest, std::move(request), shown);
}

// ---- protected guests ---------------------------------------------------------------------------

// nullopt: the request is answered.
GuestRouter::Record GuestRouter::resolve(const json::object& request,
                                         const control::Answer& answer) const {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto asked = read_or_refuse<api::GuestRequest>(request, answer);
  if (!asked) return std::nullopt;
  const auto& guest = asked->guest;
  if (const auto more = namesakes_here(sight, guest); !more.empty()) {
    answer(reply_error(kUsage, more));
    return std::nullopt;
  }
  auto view = member.guest_called(guest);
  if (!view) {
    auto unknown = no_guest(guest);
    if (sight.config.domains.size() > 1)
      unknown.message += " shows this domain's, and `wardomctl why " + guest + "` asks the others";
    answer(has_read_all(member) ? api::error_reply(kFailed, unknown) : not_yet());
  } else if (const auto* domain = other_domain_of(sight, *view)) {
    answer(reply_error(kFailed, view->entry.name + " is in domain " + domain->name +
                                    " now; run the command on a host there, such as " +
                                    name_of_host(sight, view->owner)));
    return std::nullopt;
  }
  return view;
}

// Its owner is gone, and not proved to be yet. true: the request is answered.
bool GuestRouter::waits_for_owner(const core::GuestView& view,
                                  const control::Answer& answer) const {
  if (view.owner == kNoHost) return false;
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto now = sight.loop.now().at;
  const auto owner = name_of_host(sight, view.owner);
  if (holder_has_rebooted(sight, view)) {
    answer(reply_error(kNotYet, view.entry.name + " was on " + owner + " before its reboot, and " +
                                    "that boot is not proved to be over yet"));
    return true;
  }
  // NOLINTBEGIN(performance-inefficient-string-concatenation): at most once
  for (const auto& host : member.hosts(now)) {
    if (host.host != view.owner || host.host == sight.self.id) continue;
    const auto state = host.judged.state;
    // It may be on its way down, or up.
    if (state == core::HostState::daemon_down || state == core::HostState::left) {
      answer(reply_error(kNotYet, view.entry.name + " belongs to " + owner +
                                      ", whose wardomd does not run and which is not proved dead" +
                                      "; start wardomd, and run the command on " + owner +
                                      ", or, if you have seen it off, run `wardomctl host " +
                                      "confirm-dead " + owner + "`"));
      return true;
    }
    if (!silent(state)) continue;
    answer(reply_error(
        kNotYet,
        view.entry.name + " belongs to " + owner + ", which is silent and not proved " +
            "dead yet (" + Names(sight.config, member).in_text(proof_text(sight, host, now)) +
            "); if you have seen it off, run `wardomctl host confirm-dead " + owner + "`"));
    return true;
  }
  // NOLINTEND(performance-inefficient-string-concatenation)
  return false;
}

void GuestRouter::unprotect(const json::object& request, const control::Answer& answer) {
  const auto view = resolve(request, answer);
  if (!view) return;
  const auto& entry = view->entry;
  const auto done = once_shown(
      entry.guest, [](const Record& now) { return !now; },
      with_disk_warning(sight_(), entry, answer));
  // A host can end the protection by its own record, even of an earlier boot.
  const bool by_record = (core::is_active(entry.phase) || entry.manager == Manager::pacemaker) &&
                         relay_.why_unreachable(view->recorded_on).empty();
  if (!by_record && waits_for_owner(*view, answer)) return;
  if (view->owner != kNoHost || by_record)
    return pass(view->recorded_on, entry.guest, request, done);
  const HostId host = host_to_adopt(sight_(), relay_, entry);
  pass_after(api::AdoptGuest::kName, host, host, entry.guest,
             mapping::overlaid(request, api::GuestRequest{.guest = to_uuid(entry.guest),
                                                          .patience_ms = kPassTimeout}),
             done);
}

void GuestRouter::migrate(const json::object& request, const control::Answer& answer) {
  const auto sight = sight_();
  const auto asked = read_or_refuse<api::MigrateRequest>(request, answer);
  if (!asked) return;
  // Pacemaker asks the source itself, and relies on a failure anywhere else.
  if (asked->to_node) return relay_.ask(sight.self.id, request, {}, answer);
  const auto view = resolve(request, answer);
  if (!view) return;
  const auto& entry = view->entry;
  const auto to = asked->to.value_or("");
  const auto* target = member_called(sight, to);
  if (!to.empty() && sight.config.find_host(to) == nullptr)
    return answer(no_target_called(sight.config, to));
  const auto host_word = to.empty() ? "HOST" : to;
  if (view->owner == kNoHost && (asked->home || (!to.empty() && target == nullptr)))
    return answer(reply_error(kFailed, entry.name + " runs on no host; run `wardomctl guest " +
                                           "start " + entry.name + "`, and then migrate it"));
  if (view->owner == kNoHost)
    return answer(reply_error(kFailed, entry.name + " runs on no host; `wardomctl guest start " +
                                           entry.name + " --on " + host_word +
                                           "` starts it there"));
  if (target != nullptr && view->owner == target->id && entry.phase == GuestPhase::holding &&
      (target->id != sight.self.id || asked->one_of_several))
    return answer(already_on(to));
  // A retry may have taken it elsewhere, and a dry run or a detached migration nowhere yet.
  control::Answer done = [this, guest = entry.guest, answer](json::value reply) {
    const auto result = mapping::if_read(api::reply_of_line<api::MigrateGuest>(reply));
    const auto* outcome = result ? std::get_if<api::MigrationOutcome>(&*result) : nullptr;
    const auto* host =
        outcome != nullptr && outcome->migration.record.state == history::MigrationState::done
            ? member_called(sight_(), outcome->migration.record.to)
            : nullptr;
    (host == nullptr ? answer : once_shown(guest, runs_on(host->id), answer))(std::move(reply));
  };
  if (entry.manager == Manager::pacemaker)
    done = with_notes(done, {.warning = "Pacemaker manages it, and takes this for a failure; use "
                                        "`pcs resource move RESOURCE " +
                                        host_word + "`"});
  pass(view->owner, entry.guest, with_patience(request), done);
}

void GuestRouter::start(const json::object& request, const control::Answer& answer) {
  const auto view = resolve(request, answer);
  if (!view) return;
  if (view->entry.manager == Manager::pacemaker)
    return answer(reply_error(kRefused, use_pcs(view->entry.name, core::GuestVerb::start)));
  bring_up(*view, request, answer);
}

void GuestRouter::retry(const json::object& request, const control::Answer& answer) {
  const auto view = resolve(request, answer);
  if (!view) return;
  const auto& entry = view->entry;
  if (entry.manager == Manager::pacemaker)
    return answer(reply_error(kRefused, use_pcs(entry.name, core::GuestVerb::retry)));
  if (entry.wanted == Wanted::stopped && entry.phase != GuestPhase::refused)
    return answer(reply_with(mapping::write(api::GuestStarted{
        {.how = "it is off on purpose; `wardomctl guest start " + entry.name + "` starts it"}})));
  bring_up(*view, request, answer);
}

void GuestRouter::bring_up(const core::GuestView& view, const json::object& request,
                           const control::Answer& answer) {
  const auto sight = sight_();
  const auto asked = read_or_refuse<api::GuestPowerRequest>(request, answer);
  if (!asked) return;
  const auto& on = asked->on;
  const auto* wanted = on.empty() ? nullptr : member_called(sight, on);
  if (!on.empty() && wanted == nullptr) return answer(no_host(on));
  if (waits_for_owner(view, answer)) return;
  // Its last host takes back a guest that is off, with what libvirt has of it there.
  const bool returns = view.owner == kNoHost && view.entry.wanted == Wanted::stopped &&
                       relay_.why_unreachable(view.last_held_on).empty();
  const HostId home = returns ? view.last_held_on : view.owner;
  const HostId asked_for = wanted == nullptr ? kNoHost : wanted->id;
  const auto chosen = asked->accept_old_copy
                          ? host_with_old_copy(sight, relay_, view, asked_for)
                          : host_to_start_on(sight, view, home, asked_for, asked->one_of_several);
  if (!chosen) return answer(reply_error(kFailed, chosen.error().message));
  const HostId host = chosen.value();
  const GuestId guest = view.entry.guest;
  const auto name = name_of_host(sight, host);
  auto admitted = answer;
  if (view.entry.wanted == Wanted::stopped &&
      !admit_guest(sight, view.entry, kNoHost, host, admitted))
    return;
  api::GuestStarted started{{}, name};
  if (asked->accept_old_copy) started.how = "it has lost " + missed_writes_text(view.entry);
  const auto done = with_keys(once_shown(guest, runs_on(host), again_after_silence(admitted)),
                              mapping::write_object(started));
  // A guest is not given up for a host that cannot be asked.
  if (home == kNoHost || home == host || !relay_.why_unreachable(host).empty())
    return pass(host, guest, with_patience(request), done);
  pass_after(api::ReleaseGuest::kName, home, host, guest, with_patience(request), done);
}

void GuestRouter::stop(const json::object& request, const control::Answer& answer) {
  const auto view = resolve(request, answer);
  if (!view) return;
  const auto& entry = view->entry;
  if (entry.manager == Manager::pacemaker)
    return answer(reply_error(kRefused, use_pcs(entry.name, core::GuestVerb::stop)));
  if (waits_for_owner(*view, answer)) return;
  const auto off = [](const Record& now) {
    return now && now->entry.wanted == Wanted::stopped && !now->entry.parting;
  };
  pass(view->owner == kNoHost ? host_to_adopt(sight_(), relay_, entry) : view->owner, entry.guest,
       with_patience(request), once_shown(entry.guest, off, again_after_silence(answer)));
}

// ---- passing on ---------------------------------------------------------------------------------

void GuestRouter::to_host(const json::object& request, const control::Answer& answer) {
  const auto asked = read_or_refuse<api::AboutHost>(request, answer);
  if (!asked) return;
  const auto* host = member_called(sight_(), asked->host);
  if (host == nullptr) return answer(no_host(asked->host));
  relay_.ask_urgently(host->id, request, kSearchTimeout, answer);
}

// Over the ring the core carries it there, which older releases understand too.
void GuestRouter::to_decider(const json::object& request, const control::Answer& answer) {
  const auto sight = sight_();
  const HostId decider = sight.loop.member().lock(sight.loop.now().at).decider;
  const bool by_core = decider == kNoHost || relay_.why_unreachable(decider).empty();
  relay_.ask_urgently(by_core ? sight.self.id : decider, request, kSearchTimeout, answer);
}

// By its UUID: that host may know other guests by its name.
void GuestRouter::pass(HostId host, GuestId guest, json::object request,
                       const control::Answer& answer) {
  const auto asked = read_or_refuse<api::GuestRequest>(request, answer);
  if (!asked) return;
  const Duration timeout = asked->patience_ms.value_or(api::Milliseconds{0}) + kPassMargin;
  relay_.ask(host, mapping::overlaid(std::move(request), api::GuestRequest{to_uuid(guest)}),
             std::max<Duration>(kPassTimeout, timeout), answer);
}

// The same, once the command `first` has succeeded on `first_host`.
void GuestRouter::pass_after(std::string_view first, HostId first_host, HostId host, GuestId guest,
                             const json::object& request, const control::Answer& answer) {
  pass(first_host, guest, api::with_envelope(request, {.do_ = std::string(first)}),
       [this, host, guest, request, answer](json::value reply) {
         if (!api::succeeded(reply)) return answer(std::move(reply));
         pass(host, guest, request, answer);
       });
}

control::Answer GuestRouter::once_shown(GuestId guest, Shows shows, const control::Answer& answer) {
  return [this, guest, shows = std::move(shows), answer](json::value reply) {
    if (!api::succeeded(reply)) return answer(std::move(reply));
    settling_.push_back({guest, shows, sight_().loop.now().at + kSettleTimeout,
                         [answer, reply] { answer(reply); }});
  };
}

void GuestRouter::tick() {
  if (settling_.empty()) return;
  const auto sight = sight_();
  for (auto& one : std::exchange(settling_, {})) {
    if (sight.loop.now().at >= one.until ||
        one.shows(sight.loop.member().guest_called(to_uuid(one.guest))))
      one.answer();
    else
      settling_.push_back(std::move(one));
  }
}

}  // namespace wardom::daemon
