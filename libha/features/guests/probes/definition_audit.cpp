#include "libha/features/guests/probes/definition_audit.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "libha/core/model/local_disks.hpp"
#include "libha/features/guests/disks/shared_images.hpp"

namespace wardom::daemon {
namespace {

// For what can change without the definition: storage answers again, is mounted, or gets its state.
constexpr Duration kAuditAgain = std::chrono::seconds{10};
// An operator's request waits behind so many at most.
constexpr std::size_t kMaxWaitingAudits = 64;
// Five minutes of them.
constexpr unsigned kUnansweredAudits = 30;

// A guest that waits to start anew may be edited where it ran, until a host claims it. The cause
// of a suspension may end meanwhile, too.
bool is_due_while_yielded(const core::Member& member, const GuestEntry& entry) {
  if (entry.phase != GuestPhase::yielded || entry.anew == Anew::no) return false;
  if (needs::is_checked(entry.needs, entry.xml) && !need::has_kind(entry.needs, need::kSuspended))
    return false;
  const auto newest = member.guest_called(to_uuid(entry.guest));
  return newest && newest->entry.generation == entry.generation;
}

}  // namespace

void DefinitionAudit::look(const core::Member& member, Instant now) {
  if (!member.ready()) return;
  std::set<GuestId> held;
  for (const auto& entry : member.own_table().guests) {
    const bool holds = entry.phase == GuestPhase::holding && entry.holder == member.incarnation();
    if (entry.xml.empty() || (!holds && !is_due_while_yielded(member, entry))) continue;
    held.insert(entry.guest);
    auto& audited = audited_[entry.guest];
    const auto& last = audited.subject;
    const bool due = now >= audited.again || last.xml != entry.xml || last.waive != entry.waived ||
                     last.recorded != entry.needs || audited.wanted != entry.wanted;
    if (due && !audited.running && inspections_.waiting() < kMaxWaitingAudits)
      begin(entry, audited, now);
  }
  std::erase_if(audited_,
                [&](const auto& one) { return !one.second.running && !held.contains(one.first); });
}

// What was protected before there were checks stays so: the upgrade alone suspends nothing.
void DefinitionAudit::begin(const GuestEntry& entry, Audited& audited, Instant now) {
  const HostId bound = core::disk_host(entry);  // a guest that is off may be held anywhere
  const bool checked = need::has_kind(entry.needs, need::kChecked);
  audited = {
      {entry.xml, entry.waived, entry.needs,
       checked ? needs::Tolerance::none : needs::Tolerance::all, bound == kNoHost ? self_ : bound},
      entry.wanted,
      Instant::never(),
      true,
      audited.unanswered,
      entry.name,
      audited.conflict};
  inspections_.run(audited.subject, [this, guest = entry.guest, now](const auto& report) {
    compare_images(guest, report, now);
  });
}

// No hook sees a disk that is plugged in. A snapshot is not worth a read of all domains.
// Ids that stay out of the record are asked about at the next start.
void DefinitionAudit::compare_images(GuestId guest, const Result<needs::Report>& result,
                                     Instant began) {
  const auto before = ImageIds::of(audited_.at(guest).subject.recorded);
  const auto found = result ? ImageIds::of(result.value().needs) : before;
  if (!guestdisks::writes_another_disk(before, found)) {
    audited_.at(guest).conflict.clear();
    return finish(guest, result, began);
  }
  const auto answered = [this, guest, result, began, before](const Result<std::string>& owner) {
    auto report = result.value();
    if (owner) audited_.at(guest).conflict = owner.value();
    if (!owner || !owner.value().empty()) {
      std::erase_if(report.needs, [](const auto& one) { return one.starts_with(need::kImages); });
      std::ranges::copy(before.needs(), std::back_inserter(report.needs));
      report.needs = need::fit(report.needs, guest);
      report.again = std::chrono::minutes{1};
    }
    finish(guest, report, began);
  };
  outputs_.search_images(guest, found.without(before), answered);
}

void DefinitionAudit::finish(GuestId guest, const Result<needs::Report>& result, Instant began) {
  auto& audited = audited_.at(guest);
  audited.running = false;
  if (!result) return;
  const auto& report = result.value();
  const bool unsafe = !report.refusals.empty();
  if (report.again) audited.again = began + *report.again;
  if (unsafe || need::has_kind(report.needs, need::kNewState)) audited.again = began + kAuditAgain;
  audited.unanswered = report.incomplete ? audited.unanswered + 1 : 0;
  // Storage that hangs is when recovery is needed most; it is no fault of the definition.
  if (report.incomplete) return;
  auto& recorded = audited.subject.recorded;
  auto found = unsafe ? needs::suspend(report, self_) : report.needs;
  if (found == recorded) return;
  if (unsafe != need::has_kind(recorded, need::kSuspended))
    outputs_.tell({unsafe ? core::Severity::error : core::Severity::notice,
                   "libvirt",
                   self_,
                   guest,
                   {},
                   {},
                   unsafe ? report.name + ": recovery is suspended: " + report.refusals.front().id +
                                ": " + report.refusals.front().why
                          : report.name + ": recovery is no longer suspended"});
  if (need::has_kind(found, need::kSameDevice) && !need::has_kind(recorded, need::kSameDevice))
    outputs_.tell({core::Severity::warning, "libvirt", self_, guest, RecoveryId{}, core::Step::none,
                   report.name + " writes a waived block device, and starts on no host that has " +
                       "another one at its path; `wardomctl guest check` shows where it can run"});
  outputs_.record({.guest = guest,
                   .name = report.name,
                   .xml = audited.subject.xml,
                   .needs = found,
                   .audited_needs = std::exchange(recorded, found)});
}

void DefinitionAudit::add_problems(std::vector<core::Problem>& problems) const {
  for (const auto& [guest, audited] : audited_) {
    if (!audited.conflict.empty())
      problems.push_back({"disk-of-another-domain"_problem,
                          core::about_guest(audited.name),
                          {{"what", audited.conflict}}});
    if (audited.unanswered >= kUnansweredAudits)
      problems.push_back({"guest-check-unanswered"_problem, core::about_guest(audited.name)});
  }
}

}  // namespace wardom::daemon
