#include "libha/features/guests/protection_requests.hpp"

#include <boost/json.hpp>
#include <utility>

#include "libha/adapters/libvirt/running_disks.hpp"
#include "libha/adapters/libvirt/states.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/guests/disk_record.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/revision.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/guests/copy_search.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/guest_requests.hpp"
#include "libha/features/guests/guest_rules.hpp"
#include "libha/features/guests/needs/report_json.hpp"
#include "libha/features/guests/own_entry.hpp"
#include "libha/features/guests/pacemaker_settings.hpp"
#include "libha/features/guests/rule_status.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;
using control::reply_with;

json::value lookup_failure(const std::string& host, const std::string& error) {
  return mapping::overlaid(reply_error(kFailed, "libvirt on " + host + ": " + error).as_object(),
                           api::LookupFailure{});
}

std::vector<std::string> first_waives(std::vector<std::string> waive) {
  if (waive.size() > kMaxWaives) waive.resize(kMaxWaives);
  return waive;
}

// A guest that was off when the host that has it died or was rebooted: nobody recovers what is not
// wanted running, and who protects it anew goes on with what was recorded.
std::optional<core::GuestView> off_with_its_host(const core::Member& member,
                                                 const std::string& guest) {
  auto view = member.guest_called(guest);
  const bool off = view && view->owner == kNoHost && view->entry.phase != GuestPhase::refused &&
                   view->entry.wanted == Wanted::stopped &&
                   view->entry.manager == Manager::wardom && !view->entry.xml.empty();
  return off ? std::move(view) : std::nullopt;
}

// A guest is checked anew, except that its local disks stay where they are recorded to be.
needs::Subject subject_of(const Sight& sight, GuestId guest, const std::string& xml,
                          const std::vector<std::string>& waive) {
  needs::Subject subject{.xml = xml, .waive = waive, .host = sight.self.id};
  const auto view = sight.loop.member().guest_called(to_uuid(guest));
  if (!view) return subject;
  const HostId bound = core::disk_host(view->entry);
  if (bound != kNoHost) subject.host = bound;
  for (const auto& one : view->entry.needs)
    if (one.starts_with(need::kSameDevice) ||
        (bound != kNoHost && one.starts_with(need::kLocalImage)))
      subject.recorded.push_back(one);
  return subject;
}

// What the protect of a guest that is protected already does not achieve; empty if nothing.
std::string warning_of_repeated_protect(const Sight& sight, const GuestEntry& checked) {
  const auto& member = sight.loop.member();
  const auto view = member.guest_called(to_uuid(checked.guest));
  if (!view) return {};
  std::vector<std::string> warnings;
  if (view->entry.manager == Manager::pacemaker)
    warnings.emplace_back(
        "it was Pacemaker's, and is so again with the next monitor unless its resource is gone; "
        "`wardomctl guest set` changes its rules without that");
  // The core takes the needs only if the recorded definition was checked. The own table has an edit
  // before the view does.
  const auto* own = active_own_entry(member, checked.guest);
  if (view->owner == sight.self.id && own != nullptr &&
      !core::have_same_revision(own->xml, checked.xml))
    warnings.emplace_back(
        "the definition that was checked is not the recorded one, perhaps because of an edit just "
        "now, so its recorded needs stay; repeat the command to replace them");
  return joined(warnings, ". Also, ");
}

}  // namespace

void ProtectionRequests::protect(const Call<api::ProtectGuest>& call) {
  Protecting protecting{call.answer, first_waives(call.request.waive), {}};
  const auto& guest = call.request.guest;
  if (guest.empty()) return call.fail(kUsage, "guest protect: no guest is named");
  const auto sight = core_.sight();
  const auto& member = sight.loop.member();
  const auto here = member.guest_here(guest);
  // By its UUID: another guest may have its name by now.
  const auto before = here ? off_with_its_host(member, to_uuid(here->guest)) : std::nullopt;
  auto change = checked_change(
      sight, guest, before ? static_cast<const GuestWishes&>(before->entry) : GuestWishes{},
      call.line);
  if (!change) return call.fail(kUsage, "guest protect: " + change.error().message);
  protecting.wishes = std::move(change).value().to;
  protecting.host_is_chosen = !call.request.on.empty();
  const auto& disks_on = call.request.disks_on;
  protecting.declares_disks = !disks_on.empty();
  if (protecting.declares_disks && disks_on != sight.self.name)
    return call.fail(kUsage, "guest protect: it would be protected on " + sight.self.name +
                                 ", which is not the host of --disks-on; stop it, " +
                                 "unprotect it, and define it on that host");
  if (describing_.size() >= kMaxPending) return call.answer(too_many());
  const auto asked = core_.ticket();
  describing_.emplace(asked, std::move(protecting));
  hypervisor_.describe(asked, guest);
}

void ProtectionRequests::check(const Call<api::CheckGuest>& call) {
  const auto& guest = call.request.guest;
  if (guest.empty()) return call.fail(kUsage, "guest check: no guest is named");
  if (describing_.size() >= kMaxPending) return call.answer(too_many());
  const auto asked = core_.ticket();
  describing_.emplace(asked, Protecting{.answer = call.answer,
                                        .waive = first_waives(call.request.waive),
                                        .checks = guest,
                                        .host_is_chosen = !call.request.on.empty()});
  hypervisor_.describe(asked, guest);
}

void ProtectionRequests::show_copy(const Call<api::ShowCopy>& call) {
  if (showing_.size() >= kMaxPending) return call.answer(too_many());
  const auto asked = core_.ticket();
  showing_.emplace(asked, call.answer);
  hypervisor_.describe(asked, call.request.guest);
}

void ProtectionRequests::on_described(const port::ActDone& done) {
  if (const auto shown = showing_.extract(done.ticket)) return shown.mapped()(copy_reply(done));
  const auto found = describing_.find(done.ticket);
  if (found == describing_.end()) return;
  auto protecting = std::move(found->second);
  describing_.erase(found);
  if (!protecting.checks.empty()) return answer_check(done, protecting);
  if (!done.ok) {
    protecting.answer(lookup_failure(core_.sight().self.name, done.error));
    return;
  }
  check_protection(done, protecting);
}

// A protected guest that libvirt does not have on this host is checked as it is recorded.
void ProtectionRequests::answer_check(const port::ActDone& done, const Protecting& checking) {
  const auto& answer = checking.answer;
  const auto view = core_.sight().loop.member().guest_called(checking.checks);
  if (!done.ok && !view) return answer(lookup_failure(core_.sight().self.name, done.error));
  const auto xml = done.ok ? done.xml : view->entry.xml;
  const auto guest = done.ok ? done.guest : view->entry.guest;
  const auto subject = subject_of(core_.sight(), guest, xml, checking.waive);
  // With --on the question is about that one definition.
  const auto finish = [this, guest, xml, answer,
                       alone = checking.host_is_chosen](needs::Report report) {
    if (alone) return answer(reply_with(mapping::write(needs::report_json(report))));
    core_.check_copies(
        {guest, xml}, [answer, report = std::move(report)](const auto& obstacle) mutable {
          if (obstacle) report.refusals.push_back({"other-copy", obstacle->why, obstacle->remedy});
          answer(reply_with(mapping::write(needs::report_json(report))));
        });
  };
  const auto ask_other_domains = [this, guest, finish](const needs::Report& report) {
    core_.find_obstacle_elsewhere(guest, report.needs, [finish, report](const auto& owner) {
      auto checked = report;
      if (!owner)
        checked.refusals.push_back(
            {"disk-conflict",
             "another domain may protect " + report.name + ": " + owner.error().message,
             "try again when that domain can be read"});
      else if (!owner.value().empty())
        checked.refusals.push_back(
            {"disk-conflict", report.name + " " + owner.value(), "there is no waiver"});
      finish(std::move(checked));
    });
  };
  inspect(inspections_, subject, answer, [this, xml, ask_other_domains](needs::Report report) {
    conflict_(xml, [ask_other_domains,
                    report = std::move(report)](std::optional<std::string> why) mutable {
      if (why)
        report.refusals.push_back(
            {"disk-conflict", std::move(*why), "give it disks of its own; there is no waiver"});
      ask_other_domains(report);
    });
  });
}

void ProtectionRequests::check_protection(const port::ActDone& done, const Protecting& protecting) {
  // On its last host, a definition with a backing image is right after a commit.
  const auto sight = core_.sight();
  if (const auto view = sight.loop.member().guest_called(to_uuid(done.guest));
      view && view->last_held_on != sight.self.id && libvirt::is_off(done.state) &&
      libvirt::follow_record(done.xml, view->newest_xml(), {}) != done.xml)
    return protecting.answer(reply_error(
        kRefused, done.name + " is protected already, and its definition on " + sight.self.name +
                      " names a backing image of the disk that it last ran on; `wardomctl guest "
                      "start` goes by the record. After a commit, `guest unprotect` it first"));
  inspect(inspections_, subject_of(sight, done.guest, done.xml, protecting.waive),
          protecting.answer, [this, done, protecting](const needs::Report& report) {
            if (!report.refusals.empty()) return protecting.answer(refusal_of(report));
            using enum Newcomer::Source;
            core_.unless_a_copy_is_lost(
                {done.guest, done.xml, protecting.host_is_chosen ? chosen : found},
                protecting.answer,
                [this, done, protecting, report] { submit_protection(done, protecting, report); });
          });
}

// A guest is protected only if no protected guest shares a disk with it.
void ProtectionRequests::submit_protection(const port::ActDone& done, Protecting protecting,
                                           const needs::Report& report) {
  core::Protect protect;
  auto& entry = protect.entry;
  static_cast<GuestWishes&>(entry) = std::move(protecting.wishes);
  entry.guest = done.guest;
  entry.name = done.name;
  entry.needs = report.needs;
  entry.memory_kib = done.memory_kib;
  entry.vcpus = done.vcpus;
  entry.waived = report.waived;
  entry.xml = done.xml;
  if (protecting.declares_disks) entry.local_disks = core::declared_on(core_.sight().self.id);
  entry.wanted = libvirt::is_off(done.state) ? Wanted::stopped : Wanted::running;
  auto answer =
      with_notes(std::move(protecting.answer), {.remarks = needs::report_json(report).remarks});
  const auto sight = core_.sight();
  const auto view = sight.loop.member().guest_called(to_uuid(done.guest));
  const bool counted = view && view->entry.wanted == Wanted::running;
  if (entry.wanted == Wanted::running && !counted &&
      !admit_guest(sight, entry, sight.self.id, sight.self.id, answer))
    return;
  conflict_(done.xml, [this, protect, answer](std::optional<std::string> why) {
    if (why) return answer(reply_error(kRefused, std::move(*why)));
    core_.unless_owned_elsewhere(protect.entry, answer, [this, protect, answer] {
      const auto warning = warning_of_repeated_protect(core_.sight(), protect.entry);
      core_.submit(protect, with_notes(answer, {.warning = warning}));
    });
  });
}

// What the request does not name stays as it is recorded.
void ProtectionRequests::set(const Call<api::SetGuest>& call) {
  const auto& guest = call.request.guest;
  const auto sight = core_.sight();
  const auto& member = sight.loop.member();
  const auto view = member.guest_called(guest);
  if (!view) return call.answer(api::error_reply(kFailed, no_guest(guest)));
  if (auto more = namesakes_here(sight, guest); !more.empty())
    return call.fail(kUsage, "guest set: " + more);
  auto change =
      checked_change(sight, guest, static_cast<const GuestWishes&>(view->entry), call.line);
  if (!change) return call.fail(kUsage, "guest set: " + change.error().message);
  core::OperatorAsk ask;
  ask.wish = core::Wish::set_guest;
  ask.host = view->owner;  // it takes the change over, or, where there is none, who decides
  ask.guest = view->entry.guest;
  ask.change = std::move(change).value();
  const auto& named = ask.change.named;
  auto doubt = named[core::GuestChange::kApart] || named[core::GuestChange::kTogether]
                   ? doubt_about_groups(sight, view->entry.guest, ask.change.to.rules)
                   : "";
  if (view->entry.manager == Manager::pacemaker)
    if (const auto keys = ignored_by_pacemaker(sight, ask.change.to); !keys.empty())
      doubt = "Pacemaker manages it, so these settings have no effect: " + joined(keys) +
              "; use the constraints and parameters of its resource";
  core_.submit_for_domain(std::move(ask), call.line, with_notes(call.answer, {.warning = doubt}));
}

void ProtectionRequests::unprotect(const Call<api::UnprotectGuest>& call) {
  const auto& guest = call.request.guest;
  const auto sight = core_.sight();
  const auto view = sight.loop.member().guest_called(guest);
  if (!view) return call.answer(api::error_reply(kFailed, no_guest(guest)));
  core_.submit(core::Unprotect{{}, view->entry.guest}, call.answer);
}

}  // namespace wardom::daemon
