#include "libha/core/detect/write_delay.hpp"
#include "libha/features/status/views.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cinttypes>
#include <cstdio>
#include <map>
#include <set>
#include <tuple>

#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/guest_rules.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/migration/migration_settings.hpp"
#include "libha/features/status/host_problems.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/status/problems.hpp"
#include "libha/features/migration/tls_views.hpp"
#include "libha/features/status/catalogue/wording.hpp"
#include "libha/core/base/host_names.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

double seconds(std::uint32_t ms) { return ms / 1000.0; }

// Of the problems, or of the notes; of all, or of those about one host or guest.
json::array problem_list(const std::vector<wire::ShownProblem>& all, bool notes,
                         const std::string& about = {}) {
  json::array list;
  for (const auto& one : all)
    if (one.is_note() == notes && (about.empty() || std::ranges::count(one.hosts, about) > 0 ||
                                   std::ranges::count(one.guests, about) > 0))
      list.push_back(json::object{{"id", one.id},
                                  {"check", one.check},
                                  {"what", one.what},
                                  {"where", one.where},
                                  {"do", one.remedy},
                                  {"hosts", json::value_from(one.hosts)},
                                  {"guests", json::value_from(one.guests)}});
  return list;
}

Duration delay_after_lease(const Sight& sight, HostId host) {
  const auto& evidence = sight.loop.member().evidence();
  return core::write_delay(evidence, host, evidence.of(host).incarnation(), Proof::lease_expired,
                           std::chrono::milliseconds{sight.geometry.l_late_ms});
}

// All null until the state volume has told them.
json::object profile_object(const Sight& sight) {
  const auto& geometry = sight.geometry;
  const auto after_lease = whole_ms(delay_after_lease(sight, sight.self.id));
  const auto d = lease_silence(std::chrono::milliseconds{geometry.t_f_ms},
                               std::chrono::milliseconds{geometry.w_ms});
  json::object profile{{"t_f_s", seconds(geometry.t_f_ms)},
                       {"w_s", seconds(geometry.w_ms)},
                       {"d_s", static_cast<double>(whole_ms(d)) / 1000.0},
                       {"l_late_s", seconds(geometry.l_late_ms)},
                       {"after_lease_s", static_cast<double>(after_lease) / 1000.0}};
  if (geometry.t_f_ms == 0)
    for (auto& time : profile) time.value() = nullptr;
  return profile;
}

// No guest is known, and there may be some.
bool guests_unknown(const core::Member& member) {
  return !member.ready() && member.protected_guests().empty();
}
constexpr const char* kGuestsUnknown =
    "the state volume cannot be read here, so the protected guests are not known; `wardomctl "
    "status` says why";

const char* word_of(core::Running running) {
  switch (running) {
    case core::Running::yes: return "running";
    case core::Running::no: return "stopped";
    case core::Running::paused: return "paused";
    case core::Running::io_error: return "paused-ioerror";
    case core::Running::crashed: return "crashed";
    case core::Running::unknown: break;
  }
  return "unknown";
}

json::object guest_object(const Sight& sight, const Names& names, const core::GuestView& view) {
  const auto& entry = view.entry;
  const auto response = entry.isolation.value_or(sight.config.isolation.response);
  json::object object = {{"name", entry.name},
                         {"uuid", to_uuid(entry.guest)},
                         {"owner", names.host(view.owner)},
                         {"state", guest_state(sight, view)},
                         {"generation", entry.generation.value},
                         {"manager", entry.manager == Manager::pacemaker ? "pacemaker" : "wardom"},
                         {"priority", entry.priority},
                         {"wanted", entry.wanted == Wanted::running ? "running" : "stopped"},
                         {"isolation", core::to_text(response)},
                         {"isolation_from", entry.isolation ? "guest" : "wardom.toml"},
                         {"failures", entry.failures}};
  for (auto failure : core::kFailureKinds)
    object[core::key_of(failure)] =
        core::to_text(core::response_to(failure, entry, sight.config.guests.failures));
  return object;
}

json::value alert_object(const Alert* alert) {
  if (alert == nullptr) return nullptr;
  return json::object{{"at_ms", alert->at.ms}, {"what", alert->text}};
}

json::value ms_or_null(const std::optional<Duration>& time) {
  return time ? json::value(whole_ms(*time)) : json::value(nullptr);
}

json::object host_object(const Sight& sight, const Names& names, const core::HostView& view) {
  const auto now = sight.loop.now().at;
  const auto grew = sight.loop.member().evidence().of(view.host).disk.timer_zero;
  const auto gap = [&](Link link) {
    return ms_or_null(sight.loop.pace().longest_gap(view.host, link, now));
  };
  json::value incarnation = nullptr;
  if (!view.incarnation.is_none()) incarnation = to_text(view.incarnation);
  json::value speaks = nullptr;
  if (view.speaks) speaks = view.speaks->newest.value;
  const auto guard = sight.pacemaker == nullptr ? std::nullopt
                                                : sight.pacemaker->guard(view.host);
  return {{"name", names.host(view.host)},
          {"id", view.host.value},
          {"state", core::to_text(view.judged.state)},
          {"because", names.in_text(view.judged.because())},
          {"incarnation", incarnation},
          {"links", json::object{{"mgmt", view.mgmt ? "up" : "down"},
                                 {"storage", view.storage ? "up" : "down"}}},
          {"disk", view.disk ? "ok" : "silent"},
          {"can_fence_storage", view.fenceable},
          {"storage_fence", view.fence ? json::value(to_text(*view.fence)) : nullptr},
          {"power", power_word(power_of(sight, view))},
          {"newest_level", speaks},
          {"guard", guard ? json::value(guard->runs ? "started" : "stopped") : nullptr},
          {"last_seen_ms", ms_or_null(view.since_life)},
          {"slot_age_ms", ms_or_null(grew ? std::optional{now - *grew} : std::nullopt)},
          {"longest_gap_ms", json::object{{"mgmt", gap(Link::mgmt)},
                                          {"storage", gap(Link::storage)}}}};
}

json::array hosts_of(const Sight& sight, const Names& names, Instant now) {
  json::array hosts;
  for (const auto& view : sight.loop.member().hosts(now))
    hosts.push_back(host_object(sight, names, view));
  add_health(sight, {hosts.data(), hosts.size()});
  return hosts;
}

// null: corosync.conf does not make Wardom its quorum device, or corosync cannot be reached.
json::value quorum_object(const Names& names, const core::Member& member) {
  const auto view = member.quorum_vote();
  if (!view.set_up) return nullptr;
  return json::object{{"casts", view.casts},
                      {"lock_version", view.casts ? view.version.value : 0},
                      {"ring", std::to_string(view.ring.node) + "." +
                                   std::to_string(view.ring.sequence)},
                      {"why", names.in_text(view.why)}};
}

json::object refusals_of(const runtime::Refusals& refusals) {
  json::object beats;
  for (std::size_t i = 0; i < refusals.beats.size(); ++i)
    beats[wire::to_text(static_cast<wire::BeatError>(i))] = refusals.beats[i];
  return {{"beats", beats},
          {"ring_messages", refusals.ring_messages},
          {"cells", refusals.cells}};
}

json::value key_text(wire::KeyId key) {
  if (key == wire::kNoKey) return nullptr;
  char text[17];
  std::snprintf(text, sizeof text, "%016" PRIx64, key.value);
  return text;
}

const char* stage_word(runtime::KeyChange::Stage stage) {
  switch (stage) {
    case runtime::KeyChange::Stage::none: return "none";
    case runtime::KeyChange::Stage::held: return "held";
    case runtime::KeyChange::Stage::waiting: return "waiting";
    case runtime::KeyChange::Stage::sending: return "sending";
  }
  return "unknown";
}

// Guests that would find no place if their host died now.
json::array unprotected(const StatusContext& sight) {
  std::set<std::string> names;
  for (const auto& [host, guests] : sight.unplaced) names.insert(guests.begin(), guests.end());
  json::array list;
  for (const auto& name : names) list.emplace_back(name);
  return list;
}

const char* lease_word(LeaseState lease) {
  switch (lease) {
    case LeaseState::none: return "none";
    case LeaseState::held: return "held";
    case LeaseState::ending: return "ending";
    case LeaseState::ended: return "ended";
    case LeaseState::released: return "released";
  }
  return "unknown";
}

// How long an outage that began now could last without a loss of guests. null: not known yet, or
// this host holds no lease, or its lease has ended.
json::value volume_outage(const core::Member& member, Instant now) {
  const auto limit = member.outage_limit(now);
  if (!limit || member.lease() != LeaseState::held) return nullptr;
  const auto& longest = limit->longest;
  return json::object{{"limit_ms", longest ? json::value(whole_ms(*longest)) : json::value()}};
}

// For how long this host has lived through an outage of the volume; null: it does not.
json::value on_grants_ms(const core::Member& member, Instant now) {
  const auto since = member.on_grants_since();
  return since ? json::value(whole_ms(now - *since)) : json::value(nullptr);
}

}  // namespace

json::value power_word(core::Power power) {
  if (power == core::Power::unknown) return nullptr;
  return power == core::Power::on ? "on" : "off";
}

// In the order of their names: ids mean nothing to people.
std::vector<core::GuestView> guests_by_name(const Sight& sight) {
  auto views = sight.loop.member().guests();
  std::sort(views.begin(), views.end(), [](const auto& a, const auto& b) {
    return std::tie(a.entry.name, a.entry.guest) < std::tie(b.entry.name, b.entry.guest);
  });
  return views;
}

// Host names, the deciding group first; none: the domain is whole.
json::array split_groups(const Names& names, const core::Member& member) {
  json::array groups;
  for (const auto& group : member.split_groups()) {
    json::array hosts;
    for (HostId host : group) hosts.push_back(names.host(host));
    groups.push_back(std::move(hosts));
  }
  return groups;
}

// null: armed. What is left is as the decider last recorded it, at most a minute ago.
json::value disarmed_object(const core::Member& member) {
  const auto off = member.disarmed();
  if (!off) return nullptr;
  json::value left = nullptr;
  if (off->left != off->left.zero()) left = off->left.count();
  return json::object{{"by", off->by}, {"since_ms", off->since.ms}, {"left_ms", left},
                      {"shutdown", off->is_shutdown()}};
}

std::string guest_state(const Sight& sight, const core::GuestView& view) {
  const auto& entry = view.entry;
  const bool held = entry.phase == GuestPhase::holding && !entry.parting &&
                    view.owner != kNoHost && !holder_has_rebooted(sight, view);
  auto word = state_known_here(sight, view);
  if (held && sight.overview != nullptr)
    if (const auto state = sight.overview->run_state(sight, view))
      word = *state == wire::RunState::hung ? "hung" : word_of(running_of(*state));
  // After post-copy's switch only the source's half is paused.
  const bool post_copy = entry.hand_over && entry.hand_over->post_copy != PostCopy::no;
  return post_copy && word == "paused" ? "migrating" : word;
}

std::string state_known_here(const Sight& sight, const core::GuestView& view) {
  const auto& entry = view.entry;
  const bool own = view.owner == sight.self.id;
  if (entry.phase == GuestPhase::refused) return "refused";
  if (entry.phase == GuestPhase::yielded)
    return entry.wanted == Wanted::stopped ? "stopped" : "yielded";
  if (view.owner == kNoHost || holder_has_rebooted(sight, view)) return "lost";
  if (entry.phase != GuestPhase::holding) return core::to_text(entry.phase);
  if (entry.parting) return "yielding";
  if (own) return word_of(view.running);
  return entry.wanted == Wanted::running ? "running" : "stopped";
}

std::string proof_text(const Sight& sight, const core::HostView& view, Instant now) {
  const auto& member = sight.loop.member();
  const auto proof = member.proof(view.host, now);
  if (proof.stands()) return std::string(core::to_text(proof.proof)) + ": " + proof.detail;
  std::string text = view.fence == FenceStage::fenced
                         ? "storage-fenced: it cannot write to Ceph. That it is dead lacks " +
                               proof.missing()
                         : proof.missing();
  if (const auto late = delay_after_lease(sight, view.host);
      proof.lease_expires && late > Duration::zero())
    text += ", then its guests start after L_late " + wardom::to_text(late);
  return text;
}

bool silent(core::HostState state) {
  switch (state) {
    case core::HostState::unknown:
    case core::HostState::suspect: return true;
    case core::HostState::alive:
    case core::HostState::daemon_down:
    case core::HostState::mgmt_lost:
    case core::HostState::storage_lost:
    case core::HostState::isolated:
    case core::HostState::split:
    case core::HostState::storage_cut:
    case core::HostState::dead:
    case core::HostState::maintenance:
    case core::HostState::left: break;
  }
  return false;
}

json::value Names::host(HostId id) const {
  if (id == kNoHost) return nullptr;
  return json::value(host_text(id));
}

std::string Names::host_text(HostId id) const {
  if (id == kNoHost) return "-";
  const auto* host = config_.find_host(id);
  // One that wardom.toml names no more.
  return host == nullptr ? "host " + std::to_string(id.value) : host->name;
}

std::string Names::guest(const GuestId& id) const {
  const auto view = member_.guest_called(to_uuid(id));
  return view && view->entry.guest == id ? view->entry.name : to_uuid(id);
}

Names::Names(const Sight& sight)
    : config_(sight.config), member_(sight.loop.member()), self_(sight.self.id),
      words_(sight.words) {}

catalogue::Speaker Names::speaker() const {
  const auto like_hosts = [this]() -> const std::vector<std::string>& {
    if (!names_like_hosts_) names_like_hosts_ = member_.names_like_hosts();
    return *names_like_hosts_;
  };
  return {config_, self_, like_hosts, words_};
}

std::string Names::in_text(const std::string& text) const { return speaker().in_text(text); }

json::value status(const StatusContext& sight) {
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  const auto lock = member.lock(now.at);
  json::array guests;
  auto found = domain_problems(sight);
  LostGuests lost;
  for (const auto& view : guests_by_name(sight)) {
    guests.push_back(guest_object(sight, names, view));
    lost.note(view, guests.back().at("state").as_string().c_str());
  }
  lost.add_problems(sight, found);
  json::object reports_waiting;
  for (const auto& [sink, number] : sight.reports_waiting) reports_waiting[sink] = number;
  const auto* domain = sight.config.find_domain(sight.self.domain);
  json::array unreported;
  if (sight.overview != nullptr)
    for (const HostId host : sight.overview->unreported(member, now.at))
      unreported.push_back(names.host(host));
  return json::object{
      {"domain", domain->name},
      {"self", sight.self.name},
      {"now_ms", now.wall.ms},
      {"decider", names.host(lock.decider)},
      {"lock_version", member.version().value},
      {"level", member.level().value},
      {"oldest_level", member.oldest_level().value},
      {"split_groups", split_groups(names, member)},
      {"quorum_device", quorum_object(names, member)},
      {"armed", !member.disarmed().has_value()},
      {"disarmed", disarmed_object(member)},
      {"on_grants_ms", on_grants_ms(member, now.at)},
      {"volume_outage", volume_outage(member, now.at)},
      {"profile", profile_object(sight)},
      {"volume_read", member.ready()},
      {"hosts", hosts_of(sight, names, now.at)},
      {"guests", guests},
      {"unprotected", unprotected(sight)},
      {"tolerate", sight.config.placement.policy.tolerate},
      {"tolerated", sight.tolerated ? json::value(*sight.tolerated) : json::value(nullptr)},
      {"problems", problem_list(found, false)},
      {"notes", problem_list(found, true)},
      {"unreported", unreported},
      {"migration_tls", tls_status(sight)},
      {"volume_write_ms", ms_or_null(sight.loop.pace().volume_write())},
      {"reports_waiting", reports_waiting},
      {"refused", refusals_of(sight.loop.refusals())}};
}

json::value key_status(const Sight& sight) {
  const auto& keys = sight.loop.keys();
  const Names names(sight.config, sight.loop.member());
  json::array hosts;
  for (const auto& view : keys.hosts())
    hosts.push_back(json::object{{"name", names.host(view.host)},
                                 {"in_ring", view.in_ring},
                                 {"holds_next", view.holds_next},
                                 {"sends_next", view.sends_next}});
  json::array waits;
  for (const HostId host : keys.waits_for()) waits.push_back(names.host(host));
  return json::object{
      {"present", key_text(keys.present().id())},
      {"next", key_text(keys.wished())},
      {"stage", stage_word(keys.stage())},
      {"waits_for", waits},
      {"hosts", hosts},
      {"trouble", keys.trouble().empty() ? json::value(nullptr)
                                         : json::value(names.in_text(keys.trouble()))}};
}

json::value device_round(const Sight& sight, const runtime::DeviceRounds::Ended& ended) {
  const Names names(sight.config, sight.loop.member());
  const auto number = [](std::uint64_t value) {
    return value == 0 ? json::value(nullptr) : json::value(value);
  };
  json::array hosts;
  for (const auto& row : ended.rows) {
    json::object one{{"name", names.host(row.host)},
                     {"heard", row.answer ? "answer" : row.in_ring ? "silence" : "away"}};
    if (row.answer) {
      const auto& said = *row.answer;
      json::value device = nullptr;
      if (!said.model.empty())
        device = json::object{{"model", said.model},
                              {"timeout_ms", number(said.timeout_ms)},
                              {"sync_timeout_ms", number(said.sync_timeout_ms)}};
      one["ok"] = said.ok;
      one["device"] = std::move(device);
      one["changes"] = said.changes;
      one["in_force"] = said.in_force;
      one["digest"] = said.digest == 0 ? json::value(nullptr)
                                       : json::value(std::to_string(said.digest));
      one["pass"] = said.pass == 0 ? json::value(nullptr)
                                   : json::value(std::to_string(said.pass));
      one["text"] = names.in_text(said.text);
    }
    hosts.push_back(std::move(one));
  }
  return json::object{{"hosts", std::move(hosts)}};
}

json::value host_list(const Sight& sight) {
  const Names names(sight.config, sight.loop.member());
  return hosts_of(sight, names, sight.loop.now().at);
}

namespace {

// null: it is in none. `leaving`: guests that are on it, on their way to it, or have left it and do
// not run yet; and why they stay.
json::value maintenance_object(const Sight& sight, HostId host) {
  const auto& member = sight.loop.member();
  const auto word = member.maintenance(host);
  if (!word) return nullptr;
  const Names names(sight.config, member);
  json::array leaving;
  for (const auto& guest : guests_by_name(sight)) {
    const auto& entry = guest.entry;
    const bool here = guest.owner == host;
    const bool on_its_way = guest.last_held_on == host && entry.phase != GuestPhase::holding &&
                            entry.home == Home{host, word->since};
    if (!word->on || entry.wanted != Wanted::running ||
        !(here || on_its_way || guest.arrives_on == host))
      continue;
    const auto stays = here                    ? entry.reason
                       : guest.refusal.empty() ? ""
                                               : "it is down, and refused by " + guest.refusal;
    leaving.push_back(
        json::object{{"name", entry.name},
                     {"manager", entry.manager == Manager::pacemaker ? "pacemaker" : "wardom"},
                     {"stays", names.in_text(stays)}});
  }
  return json::object{{"on", word->on},
                      {"restart", word->restart},
                      {"since_ms", word->since.ms},
                      {"by", word->by},
                      {"deferred", member.maintenance_is_deferred(host)},
                      {"leaving", std::move(leaving)}};
}

}  // namespace

Result<json::value> host_show(const StatusContext& sight, const std::string& host) {
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  for (const auto& view : member.hosts(now.at)) {
    if (names.host_text(view.host) != host) continue;
    auto shown = host_object(sight, names, view);
    json::array boots;
    for (const auto& boot : member.boots(view.host)) boots.emplace_back(to_text(boot));
    shown["boots"] = boots;
    shown["proof"] = silent(view.judged.state)
                           ? json::value(names.in_text(proof_text(sight, view, now.at)))
                           : json::value(nullptr);
    json::array guests;
    for (const auto& guest : guests_by_name(sight))
      if (guest.owner == view.host) guests.emplace_back(guest.entry.name);
    shown["guests"] = guests;
    shown["problems"] = problem_list(domain_problems(sight), false, host);
    shown["maintenance"] = maintenance_object(sight, view.host);
    // Evidence with its source named; no proof rests on it.
    shown["fenced_says_pacemaker"] = alert_object(
        sight.pacemaker == nullptr ? nullptr : sight.pacemaker->last_fencing(view.host));
    json::value with_health(std::move(shown));
    add_health(sight, {&with_health, 1});
    return with_health;
  }
  return failure("no host of this domain is called \"" + host + "\"; `wardomctl host list`");
}

Result<json::value> guest_list(const Sight& sight) {
  if (guests_unknown(sight.loop.member())) return failure(kGuestsUnknown);
  const Names names(sight.config, sight.loop.member());
  json::array guests;
  for (const auto& view : guests_by_name(sight)) {
    auto guest = guest_object(sight, names, view);
    guest["memory_mib"] = view.entry.memory_kib / 1024;
    guest["vcpus"] = view.entry.vcpus;
    guest["reason"] = names.in_text(view.entry.reason);
    guests.push_back(std::move(guest));
  }
  return json::value(std::move(guests));
}

std::string no_guest(const std::string& name) {
  return "no protected guest is called \"" + name + "\"; `wardomctl guest list`";
}

Result<json::value> guest_show(const StatusContext& sight, const std::string& guest) {
  const Names names(sight.config, sight.loop.member());
  if (const auto view = sight.loop.member().guest_called(guest)) {
    const auto& entry = view->entry;
    auto shown = guest_object(sight, names, *view);
    shown["phase"] = core::to_text(entry.phase);
    shown["holder"] = to_text(entry.holder);
    shown["since_ms"] = entry.since.ms;
    shown["memory_mib"] = entry.memory_kib / 1024;
    shown["vcpus"] = entry.vcpus;
    shown["reason"] = names.in_text(entry.reason);
    json::array waived;
    for (const auto& thing : entry.waived) waived.emplace_back(thing);
    shown["waived"] = waived;
    for (auto& [key, value] : rules_object(names, entry.rules)) shown[key] = std::move(value);
    json::array after;
    for (const auto& before : entry.after) after.emplace_back(names.guest(before));
    shown["after"] = after;
    shown["up_when"] = to_text(entry.up_when);
    shown["up"] = entry.up;
    shown["alive_when"] = alive_when_text(entry.hang);
    shown["on_hang"] = core::to_text(entry.hang.response);
    show_migration(entry.migration, shown);
    shown["pinned"] = entry.pinned;
    shown["storage_fence"] = entry.storage_fence;
    shown["disks_on"] = names.host(core::disk_host(entry));
    shown["home"] = names.host(entry.home.host);
    shown["needs"] = json::value_from(entry.needs);
    shown["problems"] = problem_list(domain_problems(sight), false, entry.name);
    shown["xml"] = entry.xml;
    return json::value(shown);
  }
  return failure(guests_unknown(sight.loop.member()) ? kGuestsUnknown : no_guest(guest));
}

// What ocf:wardom:Guest asks every few seconds: from what is known, without a word to libvirt.
json::value guest_here(const Sight& sight, const std::string& guest) {
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  // recorded: what the volume says of it is known here.
  json::object shown{{"host", sight.self.name}, {"here", "unknown"}, {"owner", nullptr},
                     {"state", nullptr}, {"recorded", member.ready()}, {"to_adopt", false}};
  if (const auto here = member.guest_here(guest)) {
    shown["uuid"] = to_uuid(here->guest);
    shown["name"] = here->name;
    shown["here"] = word_of(here->running);
    if (here->process.pid > 0)
      shown["process"] = json::object{{"pid", here->process.pid},
                                      {"start_time", here->process.start_time}};
  } else if (member.hypervisor_answers()) {
    shown["here"] = word_of(core::Running::no);
  }
  if (const auto view = member.guest_called(guest)) {
    const auto& entry = view->entry;
    shown["uuid"] = to_uuid(entry.guest);
    shown["name"] = entry.name;
    shown["owner"] = names.host(view->owner);
    shown["state"] = state_known_here(sight, *view);
    shown["reason"] = names.in_text(entry.reason);
    shown["to_adopt"] = view->owner == sight.self.id && entry.manager == Manager::wardom &&
                        entry.phase == GuestPhase::holding && !entry.parting;
  }
  return shown;
}

// What ocf:wardom:HostGuard asks every few seconds: what is known of this host. Nothing is asked of
// anybody for it.
namespace {

// This host's, and those of the next host that is heard and has any: `doctor` tries them.
json::array nfs_clients(const Sight& sight) {
  const auto& member = sight.loop.member();
  const auto& evidence = member.evidence();
  const auto& hosts = evidence.members();
  json::array list;
  for (std::size_t step = 0; step < hosts.size(); ++step) {
    const HostId host = hosts[(evidence.index_of(sight.self.id) + step) % hosts.size()];
    const auto& clients = member.nfs_clients(host);
    if (step > 0 && (clients.empty() ||
                     !evidence.of(host).heard(sight.loop.now().at, evidence.timing())))
      continue;
    for (const auto& client : clients)
      list.push_back(json::object{{"host", Names(sight).host(host)},
                                  {"server", client.server},
                                  {"port", client.port},
                                  {"minor_version", client.minor_version},
                                  {"owner", client.owner}});
    if (step > 0) break;
  }
  return list;
}

}  // namespace

json::value host_here(const Sight& sight) {
  constexpr std::size_t kMostProblems = 8;
  constexpr std::size_t kMostBytes = 300;
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const Names names(sight);
  json::array problems;
  const auto add = [&](const std::string& what) {
    if (problems.size() < kMostProblems) problems.emplace_back(what.substr(0, kMostBytes));
  };
  for (const auto& problem : member.problems(now.at))
    if (problem.about == core::about(sight.self.id))
      if (const auto shown = names.show(problem); !shown.is_note()) add(shown.what);
  json::array troubles;
  for (const auto& trouble : sight.loop.keeper_troubles())
    if (!trouble.remedy.empty() && troubles.size() < kMostProblems)
      troubles.emplace_back(trouble.what.substr(0, kMostBytes));
  const auto guard = sight.pacemaker == nullptr ? std::nullopt
                                                : sight.pacemaker->guard(sight.self.id);
  json::value state = nullptr;
  for (const auto& view : member.hosts(now.at))
    if (view.host == sight.self.id) state = core::to_text(view.judged.state);
  return json::object{{"self", sight.self.name},
                      {"state", state},
                      {"keeper", member.uses_volume()},
                      {"reads_volume", member.reads_volume(now.at)},
                      {"lease", lease_word(member.lease())},
                      {"on_grants_ms", on_grants_ms(member, now.at)},
                      {"t_f_ms", sight.geometry.t_f_ms},
                      {"libvirt", member.hypervisor_answers()},
                      {"ring", member.evidence().ring_up()},
                      {"decider", names.host(member.lock(now.at).decider)},
                      {"wants_lease", sight.config.watchdog.device.has_value()},
                      {"guard", guard && guard->runs},
                      {"health", health_here(sight)},
                      {"nfs_clients", nfs_clients(sight)},
                      {"troubles", troubles},
                      {"problems", problems}};
}

}  // namespace wardom::daemon
