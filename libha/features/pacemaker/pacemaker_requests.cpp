#include "libha/features/pacemaker/pacemaker_requests.hpp"

#include <boost/json.hpp>
#include <utility>

#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/adapters/libvirt/running_disks.hpp"
#include "libha/adapters/libvirt/states.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/named_disk.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;

}  // namespace

void PacemakerRequests::start(const Call<api::StartResource>& call) {
  core::StartGuest start;
  auto& entry = start.entry;
  start.patience = call.request.patience_ms;
  if (const auto& word = call.request.isolation; !word.empty()) {
    entry.isolation = core::isolation_response(word);
    if (!entry.isolation)
      return call.fail(kUsage, "guest start: isolation is leave, shutdown or kill");
  }
  const auto& guest = call.request.guest;
  if (const auto& xml = call.request.xml; !xml.empty()) {
    const auto summary = guestxml::summarize(xml);
    if (!summary) return call.fail(kUsage, "guest XML: " + summary.error().message);
    if (summary.value().uuid.is_zero())
      return call.fail(kUsage, summary.value().name +
                                   ": its XML has no <uuid>; "
                                   "`virsh dumpxml --inactive` writes one");
    if (!guest.empty() && guest != summary.value().name && guest != to_uuid(summary.value().uuid))
      return call.fail(kUsage, "guest start: the XML is of " + summary.value().name + ", and " +
                                   guest + " is asked for");
    entry.guest = summary.value().uuid;
    entry.name = summary.value().name;
    entry.memory_kib = summary.value().memory_kib;
    entry.vcpus = summary.value().vcpus;
    entry.xml = to_record_ ? to_record_(xml) : xml;
    if (starts_.size() >= kMaxPending) return call.answer(too_many());
    return check(add(std::move(start), call));
  }
  const auto found = known_guest(guest);
  // What libvirt has of it here may be an old definition.
  if ((!found || !found->recorded) && !has_read_all(core_.sight().loop.member()))
    return call.answer(not_yet());
  if (!found)
    return call.fail(kUsage, "no guest called \"" + guest +
                                 "\" is on record; name its "
                                 "XML");
  entry.guest = found->guest;
  entry.name = found->name;
  if (found->recorded)
    return core_.submit(std::move(start),
                        failed_starts_.on_start(found->guest, found->name, call.answer));
  // By the definition that libvirt has of it on this host.
  if (starts_.size() >= kMaxPending) return call.answer(too_many());
  hypervisor_.describe(add(std::move(start), call), to_uuid(found->guest));
}

Ticket PacemakerRequests::add(core::StartGuest start, const Call<api::StartResource>& call) {
  const auto ticket = core_.ticket();
  auto waive = call.request.waive;
  if (waive.size() > kMaxWaives) waive.resize(kMaxWaives);
  auto answer = failed_starts_.on_start(start.entry.guest, start.entry.name, call.answer);
  starts_.emplace(ticket, Start{std::move(start), std::move(waive), std::move(answer)});
  return ticket;
}

// Unless a stop has answered it.
void PacemakerRequests::fail(Ticket ticket, json::value error) {
  if (const auto ended = starts_.extract(ticket)) ended.mapped().answer(std::move(error));
}

void PacemakerRequests::on_described(const port::ActDone& done) {
  const auto found = starts_.find(done.ticket);
  if (found == starts_.end()) return;
  if (!done.ok)
    return fail(done.ticket, reply_error(kFailed, "libvirt on this host: " + done.error));
  auto& entry = found->second.input.entry;
  entry.name = done.name;
  entry.memory_kib = done.memory_kib;
  entry.vcpus = done.vcpus;
  entry.xml = done.xml;
  if (libvirt::is_off(done.state)) found->second.source = Newcomer::Source::chosen;
  check(done.ticket);
}

// Pacemaker names the definition with each start; what it started before there were such checks,
// it still may.
void PacemakerRequests::check(Ticket ticket) {
  auto& start = starts_.at(ticket).input;
  needs::Subject subject{start.entry.xml, starts_.at(ticket).waive};
  if (const auto view = core_.sight().loop.member().guest_called(to_uuid(start.entry.guest))) {
    if (const auto why = libvirt::why_undecided(view->newest_xml()))
      return fail(ticket, reply_error(kRefused, view->entry.name + ": " + *why));
    subject.recorded = view->entry.needs;
    if (!need::has_kind(subject.recorded, need::kChecked))
      subject.tolerance = needs::Tolerance::beyond_xml;
    // The file knows nothing of snapshots and block jobs since the last start.
    subject.xml = libvirt::follow_record(start.entry.xml, view->newest_xml(),
                                         need::names(subject.recorded, need::kNamedDisk));
    if (!view->unrecorded_xml.empty() || view->recorded_on == view->last_held_on)
      start.followed_xml = view->newest_xml();
  }
  std::erase_if(subject.recorded,
                [](const auto& one) { return one.starts_with(need::kNamedDisk); });
  for (const auto& digest : libvirt::disk_digests(start.entry.xml))
    subject.recorded.push_back(need::make(need::kNamedDisk, digest));
  start.entry.xml = subject.xml;
  const auto failed = [this, ticket](json::value error) { fail(ticket, std::move(error)); };
  inspect(inspections_, std::move(subject), failed, [this, ticket, failed](needs::Report report) {
    if (!report.refusals.empty()) return fail(ticket, refusal_of(report));
    const auto checked = starts_.find(ticket);
    if (checked == starts_.end()) return;
    auto& entry = checked->second.input.entry;
    entry.needs = std::move(report.needs);
    entry.waived = std::move(report.waived);
    const auto submit = [this, ticket] {
      if (const auto open = starts_.extract(ticket))
        core_.submit(std::move(open.mapped().input), open.mapped().answer);
    };
    const Newcomer guest{entry.guest, entry.xml, checked->second.source};
    core_.unless_owned_elsewhere(entry, failed, [this, guest, failed, submit] {
      core_.unless_a_copy_is_lost(guest, failed, submit);
    });
  });
}

void PacemakerRequests::stop(const Call<api::StopResource>& call) {
  core::StopGuest stop;
  const auto found = known_guest(call.request.guest);
  if (!found && !has_read_all(core_.sight().loop.member())) return call.answer(not_yet());
  if (!found)
    return call.fail(kUsage,
                     "no guest called \"" + call.request.guest + "\" is known here; give its UUID");
  failed_starts_.on_stop(found->guest);
  std::erase_if(starts_, [&](const auto& one) {
    const bool same = one.second.input.entry.guest == found->guest;
    if (same)
      one.second.answer(
          reply_error(kFailed, found->name + " was stopped while it was being checked"));
    return same;
  });
  stop.guest = found->guest;
  stop.name = found->name;
  stop.patience = call.request.patience_ms;
  stop.shutdown = call.request.shutdown_ms;
  core_.submit(std::move(stop), call.answer);
}

// By name, as it is recorded or as libvirt has it here; a UUID always names one.
std::optional<PacemakerRequests::Known> PacemakerRequests::known_guest(
    const std::string& guest) const {
  const auto sight = core_.sight();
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

}  // namespace wardom::daemon
