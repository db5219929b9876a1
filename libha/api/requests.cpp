#include "libha/api/requests.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdlib>
#include <random>

#include "libha/api/guest_rules.hpp"
#include "libha/api/request_fields.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/base/named_disk.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/corosync_conf/device_section.hpp"
#include "libha/guestxml/guest_xml.hpp"
#include "libha/host_files/key_files.hpp"
#include "libha/libvirt/running_disks.hpp"
#include "libha/libvirt/states.hpp"
#include "libha/needs/report_json.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;
using control::reply_with;

constexpr std::size_t kMaxPending = 256;
constexpr std::size_t kMaxWaives = 64;
// Before the control socket gives the request up, with time left for the answer.
constexpr std::int64_t kMaxFencingMs = 1000 * (control::kRequestPatienceSeconds - 5);
// The agent asks again where its own deadline is later.
constexpr Duration kMostPatience = std::chrono::seconds{50};
// Nobody can ask again for a migration that is under way.
constexpr Duration kMostMigration = std::chrono::hours{1};
constexpr Duration kUsualMigration = std::chrono::minutes{5};

bool has_read_all(const core::Member& member) { return member.ready() && member.reads_all(); }

// Adds to a success what its asker may not expect.
control::Answer with_warning(control::Answer answer, const char* warning) {
  return [answer = std::move(answer), warning](json::value reply) {
    if (auto* result = reply.as_object().if_contains("result"))
      result->as_object()["warning"] = warning;
    answer(std::move(reply));
  };
}

json::value not_yet() {
  return reply_error(kNotYet, "wardomd has not read the state volume yet; see `wardomctl status`");
}

// A guest that was off when the host that has it died or was rebooted: nobody recovers what is not
// wanted running, and who protects it anew goes on with what was recorded.
std::optional<core::GuestView> off_with_its_host(const core::Member& member,
                                                 const std::string& guest) {
  auto view = member.guest_called(guest);
  const bool off = view && view->owner == kNoHost && view->entry.phase == GuestPhase::holding &&
                   view->entry.wanted == Wanted::stopped &&
                   view->entry.manager == Manager::wardom && !view->entry.xml.empty();
  return off ? std::move(view) : std::nullopt;
}

std::vector<std::string> waives_of(const json::object& request) {
  std::vector<std::string> names;
  if (const auto* waive = request.if_contains("waive"); waive != nullptr && waive->is_array())
    for (const auto& thing : waive->get_array())
      if (thing.is_string() && names.size() < kMaxWaives) names.emplace_back(thing.get_string());
  return names;
}

// nullopt: not a number of milliseconds up to `most`; `otherwise` where there is none.
std::optional<Duration> time_of(const json::object& request, const char* key, Duration most,
                                Duration otherwise) {
  const auto* value = request.if_contains(key);
  if (value == nullptr || value->is_null()) return otherwise;
  const auto* ms = value->if_int64();
  if (ms == nullptr || *ms < 0 || *ms > whole_ms(most)) return std::nullopt;
  return std::chrono::milliseconds{*ms};
}

control::Answer with_remarks(control::Answer answer, const needs::Report& report) {
  if (report.remarks.empty()) return answer;
  return [answer = std::move(answer),
          remarks = needs::findings_json(report.remarks)](json::value reply) {
    if (auto* result = reply.as_object().if_contains("result"))
      result->as_object()["remarks"] = remarks;
    answer(std::move(reply));
  };
}

// Storage or libvirt may answer the next time.
json::value refusal_of(const needs::Report& report) {
  return reply_error(report.incomplete ? kFailed : kRefused, needs::refusal_text(report));
}

std::optional<core::HookOp> hook_op(const std::string& word) {
  using core::HookOp;
  if (word == "migrate") return HookOp::migrate;
  if (word == "restore") return HookOp::restore;
  if (word == "prepare") return HookOp::prepare;
  if (word == "start") return HookOp::start;
  return std::nullopt;
}

// nullptr: there is none in this domain.
const HostConfig* member_called(const Sight& sight, const std::string& name) {
  const auto members = sight.config.members(sight.self.domain);
  const auto found = std::find_if(members.begin(), members.end(),
                                  [&](const HostConfig* host) { return host->name == name; });
  return found == members.end() ? nullptr : *found;
}

json::value too_many() {
  return reply_error(kFailed, "too many requests are waiting; try again");
}

json::value no_host(const std::string& name) {
  return reply_error(kUsage, "no host of this domain is called \"" + name +
                                 "\"; `wardomctl host list`");
}

}  // namespace

// Tickets of operators' requests never meet those of the core, which count from 1.
std::uint64_t Requests::first_ticket() {
  std::random_device random;
  return (std::uint64_t{random()} << 24) + (random() & 0xffffff);
}

Ticket Requests::ticket() { return Ticket{(std::uint64_t{1} << 63) | ++last_}; }

void Requests::may_start(const json::object& request, const control::Answer& answer) {
  hook_has_asked_ = true;
  const auto bits = parse_bits(text_of(request, "guest"));
  if (!bits)
    return answer(json::object{{"ok", false}, {"error", "may-start: `guest` is not a UUID"}});
  const auto sight = sight_();
  const auto name = text_of(request, "name");
  const auto& member = sight.loop.member();
  const auto op = hook_op(text_of(request, "op"));
  if (!op) return answer(json::object{{"ok", false}, {"error", "may-start: `op` is not known"}});
  const GuestId guest{*bits};
  const auto allowed = member.may_start(guest, name, *op, sight.loop.now().at);
  if (!allowed.allowed) {
    const Names names(sight.config, member);
    auto error = "wardom: " + names.in_text(allowed.reason);
    if (off_with_its_host(member, to_uuid(guest)))
      error += "; it was off when that host went down, so nobody has it now: `wardomctl guest "
               "protect " + name + "` here gives it to this host, then it can be started";
    return answer(json::object{{"ok", false}, {"unread", allowed.unread}, {"error", error}});
  }
  // Before libvirt can hear the answer and ask for more.
  if (allowed.known) submit_(core::HookAllowed{guest, *op});
  answer(json::object{{"ok", true}, {"known", allowed.known}});
}

void Requests::protect(const json::object& request, control::Answer answer) {
  Protecting protecting{answer, waives_of(request), {}};
  const auto guest = text_of(request, "guest");
  if (guest.empty()) return answer(reply_error(kUsage, "guest protect: no guest is named"));
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto here = member.guest_here(guest);
  // By its UUID: another guest may have its name by now.
  const auto before = here ? off_with_its_host(member, to_uuid(here->guest)) : std::nullopt;
  auto wishes =
      changed_wishes(sight, guest, before ? GuestWishes{before->entry} : GuestWishes{}, request);
  if (!wishes) return answer(reply_error(kUsage, "guest protect: " + wishes.error().message));
  protecting.wishes = std::move(wishes).value();
  if (const auto view = sight_().loop.member().guest_called(guest);
      view && view->entry.manager == Manager::pacemaker)
    protecting.answer = with_warning(
        answer, "it was Pacemaker's, and is so again with the next monitor unless its resource is "
                "gone; `wardomctl guest set` changes its rules without that");
  if (describing_.size() + submitted_.size() >= kMaxPending)
    return answer(too_many());
  const auto asked = ticket();
  describing_.emplace(asked, std::move(protecting));
  hypervisor_.describe(asked, guest);
}

void Requests::on_described(const port::ActDone& done) {
  if (const auto starting = starting_.find(done.ticket); starting != starting_.end()) {
    auto [start, waive, answer] = std::move(starting->second);
    starting_.erase(starting);
    if (!done.ok) return answer(reply_error(kFailed, "libvirt on this host: " + done.error));
    start.entry.name = done.name;
    start.entry.memory_kib = done.memory_kib;
    start.entry.vcpus = done.vcpus;
    start.entry.xml = done.xml;
    return check_start(std::move(start), std::move(waive), answer);
  }
  const auto found = describing_.find(done.ticket);
  if (found == describing_.end()) return;
  auto protecting = std::move(found->second);
  describing_.erase(found);
  if (!protecting.checks.empty()) return answer_check(done, protecting);
  if (!done.ok) {
    protecting.answer(reply_error(kFailed, "libvirt on this host: " + done.error));
    return;
  }
  check_protection(done, std::move(protecting));
}

void Requests::inspect(needs::Subject subject, const control::Answer& answer,
                       std::function<void(needs::Report)> then) {
  if (inspections_.waiting() >= kMaxPending) return answer(too_many());
  inspections_.run(std::move(subject), [answer, then = std::move(then)](auto report) {
    if (!report) return answer(reply_error(kFailed, report.error().message));
    then(std::move(report).value());
  });
}

void Requests::check_guest(const json::object& request, control::Answer answer) {
  const auto guest = text_of(request, "guest");
  if (guest.empty()) return answer(reply_error(kUsage, "guest check: no guest is named"));
  if (describing_.size() >= kMaxPending) return answer(too_many());
  const auto asked = ticket();
  describing_.emplace(asked, Protecting{std::move(answer), waives_of(request), {}, guest});
  hypervisor_.describe(asked, guest);
}

// A protected guest that libvirt does not have on this host is checked as it is recorded.
void Requests::answer_check(const port::ActDone& done, const Protecting& checking) {
  const auto& answer = checking.answer;
  const auto view = sight_().loop.member().guest_called(checking.checks);
  if (!done.ok && !view) return answer(reply_error(kFailed, "libvirt on this host: " + done.error));
  const auto xml = done.ok ? done.xml : view->entry.xml;
  inspect({xml, checking.waive}, answer, [this, xml, answer](needs::Report report) {
    conflict_(xml, [answer, report = std::move(report)](std::optional<std::string> why) mutable {
      if (why)
        report.refusals.push_back(
            {"disk-conflict", std::move(*why), "give it disks of its own; there is no waiver"});
      answer(reply_with(needs::report_json(report)));
    });
  });
}

// Pacemaker names the definition with each start; what it started before there were such checks,
// it still may.
void Requests::check_start(core::StartGuest start, std::vector<std::string> waive,
                           const control::Answer& answer) {
  needs::Subject subject{start.entry.xml, std::move(waive)};
  if (const auto view = sight_().loop.member().guest_called(to_uuid(start.entry.guest))) {
    if (const auto why = libvirt::why_undecided(view->entry.xml))
      return answer(reply_error(kRefused, view->entry.name + ": " + *why));
    subject.recorded = view->entry.needs;
    if (!need::has_kind(subject.recorded, need::kChecked))
      subject.tolerance = needs::Tolerance::beyond_xml;
    // The file knows nothing of snapshots and block jobs since the last start.
    subject.xml = libvirt::follow_record(start.entry.xml, view->entry.xml,
                                         need::names(subject.recorded, need::kNamedDisk));
  }
  std::erase_if(subject.recorded,
                [](const auto& one) { return one.starts_with(need::kNamedDisk); });
  for (const auto& digest : libvirt::disk_digests(start.entry.xml))
    subject.recorded.push_back(need::make(need::kNamedDisk, digest));
  start.entry.xml = subject.xml;
  const Ticket own = ticket();
  checked_starts_.emplace(own, start.entry.guest);
  inspect(std::move(subject), answer, [this, own, start, answer](needs::Report report) mutable {
    if (checked_starts_.erase(own) == 0)
      return answer(reply_error(kFailed, report.name + " was stopped while it was being checked"));
    if (!report.refusals.empty()) return answer(refusal_of(report));
    start.entry.needs = std::move(report.needs);
    start.entry.waived = std::move(report.waived);
    submit_start(std::move(start), answer);
  });
}

void Requests::check_protection(const port::ActDone& done, Protecting protecting) {
  inspect({done.xml, protecting.waive}, protecting.answer,
          [this, done, protecting](const needs::Report& report) {
            if (!report.refusals.empty()) return protecting.answer(refusal_of(report));
            submit_protection(done, protecting, report);
          });
}

// A guest is protected only if no protected guest shares a disk with it.
void Requests::submit_protection(const port::ActDone& done, Protecting protecting,
                                 const needs::Report& report) {
  core::Protect protect;
  protect.request = ticket();
  auto& entry = protect.entry;
  static_cast<GuestWishes&>(entry) = std::move(protecting.wishes);
  entry.guest = done.guest;
  entry.name = done.name;
  entry.needs = report.needs;
  entry.memory_kib = done.memory_kib;
  entry.vcpus = done.vcpus;
  entry.waived = report.waived;
  entry.xml = done.xml;
  entry.wanted = libvirt::is_off(done.state) ? Wanted::stopped : Wanted::running;
  submitted_.emplace(protect.request, with_remarks(std::move(protecting.answer), report));
  conflict_(done.xml, [this, protect](std::optional<std::string> why) {
    if (why) return on_reply({protect.request, false, kRefused, std::move(*why)});
    submit_(protect);
  });
}

// What the request does not name stays as it is recorded.
void Requests::set_guest(const json::object& request, control::Answer answer) {
  const auto guest = text_of(request, "guest");
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto view = member.guest_called(guest);
  if (!view) return answer(reply_error(kFailed, no_guest(guest)));
  if (auto more = namesakes(member, guest); !more.empty())
    return answer(reply_error(kUsage, "guest set: " + more));
  auto wishes = changed_wishes(sight, guest, view->entry, request);
  if (!wishes) return answer(reply_error(kUsage, "guest set: " + wishes.error().message));
  core::OperatorAsk ask;
  ask.wish = core::Wish::set_guest;
  ask.host = view->owner;  // it takes the change over, or, where there is none, who decides
  ask.guest = view->entry.guest;
  ask.change = {std::move(wishes).value(), named_parts(request)};
  submit(std::move(ask), request, std::move(answer));
}

void Requests::unprotect(const json::object& request, control::Answer answer) {
  const auto guest = text_of(request, "guest");
  const auto sight = sight_();
  const auto view = sight.loop.member().guest_called(guest);
  if (!view) return answer(reply_error(kFailed, no_guest(guest)));
  if (submitted_.size() >= kMaxPending) return answer(too_many());
  core::Unprotect unprotect{ticket(), view->entry.guest};
  submitted_.emplace(unprotect.request, std::move(answer));
  submit_(unprotect);
}

// For ocf:wardom:Guest: with the XML that the guest is to have from now on, or, without one, as it
// is recorded.
void Requests::start_guest(const json::object& request, control::Answer answer) {
  core::StartGuest start;
  auto& entry = start.entry;
  const auto patience = time_of(request, "patience_ms", kMostPatience, kMostPatience);
  if (!patience)
    return answer(reply_error(kUsage, "guest start: patience_ms is a number from 0 to 50000"));
  start.patience = *patience;
  if (const auto word = text_of(request, "isolation"); !word.empty()) {
    entry.isolation = core::isolation_response(word);
    if (!entry.isolation)
      return answer(reply_error(kUsage, "guest start: isolation is leave, shutdown or kill"));
  }
  const auto guest = text_of(request, "guest");
  if (const auto xml = text_of(request, "xml"); !xml.empty()) {
    const auto summary = guestxml::summarize(xml);
    if (!summary) return answer(reply_error(kUsage, "guest XML: " + summary.error().message));
    if (summary.value().uuid.is_zero())
      return answer(reply_error(kUsage, summary.value().name + ": its XML has no <uuid>; "
                                            "`virsh dumpxml --inactive` writes one"));
    if (!guest.empty() && guest != summary.value().name && guest != to_uuid(summary.value().uuid))
      return answer(reply_error(kUsage, "guest start: the XML is of " + summary.value().name +
                                            ", and " + guest + " is asked for"));
    entry.guest = summary.value().uuid;
    entry.name = summary.value().name;
    entry.memory_kib = summary.value().memory_kib;
    entry.vcpus = summary.value().vcpus;
    entry.xml = xml;
    return check_start(std::move(start), waives_of(request), answer);
  } else {
    const auto found = known_guest(guest);
    // What libvirt has of it here may be an old definition.
    if ((!found || !found->recorded) && !has_read_all(sight_().loop.member()))
      return answer(not_yet());
    if (!found)
      return answer(reply_error(kUsage, "no guest called \"" + guest + "\" is on record; name its "
                                            "XML"));
    entry.guest = found->guest;
    entry.name = found->name;
    if (!found->recorded) return start_as_defined(std::move(start), request, answer);
  }
  submit_start(std::move(start), std::move(answer));
}

// By the definition that libvirt has of it on this host.
void Requests::start_as_defined(core::StartGuest start, const json::object& request,
                                const control::Answer& answer) {
  if (describing_.size() + starting_.size() + submitted_.size() >= kMaxPending)
    return answer(too_many());
  const auto asked = ticket();
  const auto guest = to_uuid(start.entry.guest);
  starting_.emplace(asked, Starting{std::move(start), waives_of(request), answer});
  hypervisor_.describe(asked, guest);
}

void Requests::submit_start(core::StartGuest start, control::Answer answer) {
  if (submitted_.size() >= kMaxPending)
    return answer(too_many());
  start.request = ticket();
  submitted_.emplace(start.request, std::move(answer));
  submit_(start);
}

void Requests::stop_guest(const json::object& request, control::Answer answer) {
  core::StopGuest stop;
  const auto patience = time_of(request, "patience_ms", kMostPatience, kMostPatience);
  const auto shutdown = time_of(request, "shutdown_ms", std::chrono::hours{1}, Duration::zero());
  if (!patience || !shutdown)
    return answer(reply_error(kUsage, "guest stop: patience_ms is a number from 0 to 50000, "
                                      "shutdown_ms one from 0 to 3600000"));
  const auto found = known_guest(text_of(request, "guest"));
  if (!found && !has_read_all(sight_().loop.member())) return answer(not_yet());
  if (!found)
    return answer(reply_error(kUsage, "no guest called \"" + text_of(request, "guest") +
                                          "\" is known here; give its UUID"));
  if (submitted_.size() >= kMaxPending)
    return answer(too_many());
  std::erase_if(checked_starts_, [&](const auto& one) { return one.second == found->guest; });
  std::erase_if(starting_, [&](const auto& one) {
    const bool same = one.second.start.entry.guest == found->guest;
    if (same)
      one.second.answer(
          reply_error(kFailed, found->name + " was stopped while it was being checked"));
    return same;
  });
  stop.request = ticket();
  stop.guest = found->guest;
  stop.name = found->name;
  stop.patience = *patience;
  stop.shutdown = *shutdown;
  submitted_.emplace(stop.request, std::move(answer));
  submit_(stop);
}

// What cannot succeed is refused before anything is done to the guest.
void Requests::migrate_guest(const json::object& request, control::Answer answer) {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto guest = text_of(request, "guest");
  const auto to = text_of(request, "to");
  const auto patience = time_of(request, "patience_ms", kMostMigration, kUsualMigration);
  if (!patience || *patience == Duration::zero())
    return answer(reply_error(kUsage, "guest migrate: patience_ms is a number from 1 to 3600000"));
  const auto view = member.guest_called(guest);
  if (!view && !has_read_all(member)) return answer(not_yet());
  if (!view) return answer(reply_error(kFailed, no_guest(guest)));
  const auto* target = member_called(sight, to);
  // ocf:wardom:Guest gives Pacemaker's name of the node.
  if (request.contains("to_node") && sight.nodes != nullptr) {
    const auto host = sight.nodes->host_of(to);
    if (!host) return answer(reply_error(kUsage, host.error().message));
    target = host.value();
  }
  if (target == nullptr) return answer(no_host(to));
  if (target->id == sight.self.id)
    return answer(reply_error(kUsage, "guest migrate: " + to + " is this host"));
  const auto& name = view->entry.name;
  const Names names(sight.config, member);
  if (view->owner == target->id && view->entry.phase == GuestPhase::holding)
    return answer(reply_with(json::object{{"done", true}, {"how", "it is there already"}}));
  if (view->owner != sight.self.id)
    return answer(reply_error(kFailed, name + " is not on this host" +
                                           (view->owner == kNoHost
                                                ? std::string()
                                                : ", but on " + names.host_text(view->owner)) +
                                           "; it is sent from where it runs"));
  if (!sight.config.migration)
    return answer(reply_error(kUsage, "wardom.toml has no [migration], which says how hosts reach "
                                      "each other's libvirt; see wardom.toml(5)"));
  for (const auto& host : member.hosts(sight.loop.now().at))
    if (host.host == target->id && host.judged.state != core::HostState::alive)
      return answer(reply_error(kFailed, to + " is " + core::to_text(host.judged.state) +
                                             ", so " + name + " stays here; `wardomctl why " + to +
                                             "`"));
  if (submitted_.size() >= kMaxPending) return answer(too_many());
  const core::MigrateGuest migrate{ticket(), view->entry.guest, target->id, *patience};
  submitted_.emplace(migrate.request, std::move(answer));
  submit_(migrate);
}

// By name, as it is recorded or as libvirt has it here; a UUID always names one.
std::optional<Requests::Known> Requests::known_guest(const std::string& guest) const {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  if (const auto view = member.guest_called(guest))
    return Known{view->entry.guest, view->entry.name, true};
  if (const auto here = member.guest_here(guest)) {
    const bool recorded = member.guest_called(to_uuid(here->guest)).has_value();
    return Known{here->guest, here->name, recorded};
  }
  if (const auto bits = parse_bits(guest); bits && guest.size() == 36)
    return Known{GuestId{*bits}, guest, false};
  return std::nullopt;
}

// The operator types the incarnation as `host show` prints it: a host that has booted since is
// another one.
void Requests::confirm_dead(const json::object& request, control::Answer answer) {
  const auto sight = sight_();
  const auto name = text_of(request, "host");
  const auto boot = text_of(request, "incarnation");
  const auto* found = member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  const auto boots = sight.loop.member().boots(found->id);
  const auto named = std::find_if(boots.begin(), boots.end(), [&](const Incarnation& one) {
    return to_text(one) == boot;
  });
  if (named == boots.end())
    return answer(reply_error(kRefused, name + " has no incarnation \"" + boot +
                                            "\" that could be confirmed dead; `wardomctl host "
                                            "show " + name + "` prints them"));
  core::OperatorAsk ask;
  ask.wish = core::Wish::confirm_dead;
  ask.host = found->id;
  ask.incarnation = *named;
  submit(ask, request, std::move(answer));
}

void Requests::trust_bmc(const json::object& request, control::Answer answer) {
  const auto sight = sight_();
  const auto name = text_of(request, "host");
  const auto* found = member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  core::OperatorAsk ask;
  ask.wish = core::Wish::trust_bmc;
  ask.host = found->id;
  submit(ask, request, std::move(answer));
}

// From fence_wardom. `split`: "off" or "wait"; `patience_ms`: for how long it waits for the proof.
void Requests::fence(const json::object& request, control::Answer answer) {
  const auto sight = sight_();
  const auto name = text_of(request, "host");
  const auto split = text_of(request, "split");
  const auto* found = member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  const auto* patience = request.if_contains("patience_ms");
  const auto* ms = patience == nullptr ? nullptr : patience->if_int64();
  if (ms == nullptr || *ms <= 0 || *ms > kMaxFencingMs)
    return answer(reply_error(kUsage, "host-fence: patience_ms is a number from 1 to " +
                                          std::to_string(kMaxFencingMs)));
  if (split != "off" && split != "wait")
    return answer(reply_error(kUsage, "host-fence: split is off or wait"));
  core::OperatorAsk ask;
  ask.wish = split == "off" ? core::Wish::fence : core::Wish::fence_unless_split;
  ask.host = found->id;
  ask.time = std::chrono::milliseconds{*ms};
  submit(ask, request, std::move(answer));
}

// `change`: "on", "restart" (on, and guests that cannot go live may be shut down), "off" or
// "return" (off, and its guests come home). Without a host: this one.
void Requests::maintain(const json::object& request, control::Answer answer) {
  const std::map<std::string, core::Wish> wishes{{"on", core::Wish::maintain},
                                                 {"restart", core::Wish::maintain_by_restart},
                                                 {"off", core::Wish::end_maintenance},
                                                 {"return", core::Wish::bring_home}};
  const auto sight = sight_();
  const auto name = text_of(request, "host");
  const auto* found = name.empty() ? &sight.self : member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  const auto wish = wishes.find(text_of(request, "change"));
  if (wish == wishes.end())
    return answer(reply_error(kUsage, "host-maintenance: change is on, restart, off or return"));
  core::OperatorAsk ask;
  ask.wish = wish->second;
  ask.host = found->id;
  submit(std::move(ask), request, std::move(answer));
}

void Requests::change_key(const json::object& request, const control::Answer& answer) {
  const auto* prepared = request.if_contains("prepared");
  std::optional<wire::Secret> drawn;
  if (prepared == nullptr || *prepared != true) {
    auto secret = draw_key();
    if (!secret) return answer(reply_error(kFailed, secret.error().message));
    drawn = secret.value();
  }
  const auto begun = key_.change(drawn, asker(request));
  const auto sight = sight_();
  if (!begun)
    return answer(reply_error(kFailed, Names(sight.config, sight.loop.member())
                                           .in_text(begun.error().message)));
  answer(reply_with(key_status(sight)));
}

void Requests::give_up_key(const json::object& request, const control::Answer& answer) {
  const bool too_late = sight_().loop.keys().stage() == runtime::KeyChange::Stage::sending;
  if (const auto asked = key_.give_up(asker(request)); !asked)
    return answer(reply_error(too_late ? kRefused : kFailed, asked.error().message));
  answer(reply_with(key_status(sight_())));
}

// `change`: "setup" with `timeout_ms` and `sync_timeout_ms`, or "remove"; for quorum-write also
// `passes`, by host name, as quorum-try gave them.
void Requests::ask_devices(wire::DeviceStep step, const json::object& request,
                           control::Answer answer) {
  constexpr const char* kUse = "quorum: change is setup, with timeout_ms and sync_timeout_ms, or "
                               "remove";
  wire::DeviceAsk ask;
  const auto sight = sight_();
  ask.from = sight.self.id;
  ask.request = ticket();
  ask.step = step;
  ask.by = asker(request);
  if (step != wire::DeviceStep::look) {
    const auto change = text_of(request, "change");
    ask.remove = change == "remove";
    if (!ask.remove && change != "setup") return answer(reply_error(kUsage, kUse));
    constexpr std::chrono::milliseconds kMost{corosync_conf::kSyncTimeoutMaxMs};
    const auto timeout = time_of(request, "timeout_ms", kMost, Duration::zero());
    const auto sync = time_of(request, "sync_timeout_ms", kMost, Duration::zero());
    if (!timeout || !sync) return answer(reply_error(kUsage, kUse));
    ask.timeout_ms = static_cast<std::uint32_t>(whole_ms(*timeout));
    ask.sync_timeout_ms = static_cast<std::uint32_t>(whole_ms(*sync));
  }
  if (const auto* passes = request.if_contains("passes");
      passes != nullptr && passes->is_object() && step == wire::DeviceStep::write)
    for (const auto& [name, pass] : passes->get_object()) {
      const auto* found = member_called(sight, std::string(name));
      if (found == nullptr) return answer(no_host(std::string(name)));
      if (!pass.is_string()) return answer(reply_error(kUsage, "quorum: a pass is a text"));
      ask.passes.push_back(
          {found->id, std::strtoull(std::string(pass.get_string()).c_str(), nullptr, 10)});
    }
  if (submitted_.size() >= kMaxPending) return answer(too_many());
  const auto request_id = ask.request;
  if (const auto asked = ask_devices_(std::move(ask)); !asked) {
    const Names names(sight.config, sight.loop.member());
    return answer(reply_error(step == wire::DeviceStep::write ? kRefused : kFailed,
                              names.in_text(asked.error().message)));
  }
  submitted_.emplace(request_id, std::move(answer));
}

void Requests::on_device_round(const runtime::DeviceRounds::Ended& ended) {
  const auto found = submitted_.find(ended.request);
  if (found == submitted_.end()) return;
  const auto answer = std::move(found->second);
  submitted_.erase(found);
  answer(reply_with(device_round(sight_(), ended)));
}

void Requests::arm(const json::object& request, control::Answer answer) {
  core::OperatorAsk ask;
  ask.wish = core::Wish::arm;
  submit(ask, request, std::move(answer));
}

void Requests::disarm(const json::object& request, control::Answer answer) {
  core::OperatorAsk ask;
  ask.wish = core::Wish::disarm;
  if (const auto* time = request.if_contains("for_ms"); time != nullptr && !time->is_null()) {
    const auto* ms = time->if_int64();
    if (ms == nullptr || *ms <= 0 || static_cast<std::uint64_t>(*ms) > kMaxDisarmedMs)
      return answer(reply_error(kUsage, "disarm: the time is more than 0 and at most a day"));
    ask.time = std::chrono::milliseconds{*ms};
  }
  submit(ask, request, std::move(answer));
}

std::string Requests::asker(const json::object& request) const {
  const auto by = text_of(request, "by");
  return ((by.empty() ? "somebody" : by) + " on " + sight_().self.name)
      .substr(0, kMaxOperatorBytes);
}

void Requests::submit(core::OperatorAsk ask, const json::object& request,
                      control::Answer answer) {
  if (submitted_.size() >= kMaxPending)
    return answer(too_many());
  const auto sight = sight_();
  ask.from = sight.self.id;
  ask.request = ticket();
  ask.by = asker(request);
  submitted_.emplace(ask.request, std::move(answer));
  submit_(ask);
}

void Requests::on_reply(const core::Reply& reply) {
  const auto found = submitted_.find(reply.request);
  if (found == submitted_.end()) return;
  const auto answer = std::move(found->second);
  submitted_.erase(found);
  const auto sight = sight_();
  const auto text = Names(sight.config, sight.loop.member()).in_text(reply.text);
  if (!reply.ok) return answer(reply_error(reply.exit_code, text));
  json::object done{{"done", true}};
  if (!text.empty()) done["how"] = text;
  answer(reply_with(std::move(done)));
}

}  // namespace wardom::daemon
