#include "libha/adapters/libvirt/guest_calls.hpp"

#include <algorithm>
#include <array>

#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/guest_log.hpp"
#include "libha/adapters/libvirt/guest_state_files.hpp"
#include "libha/adapters/libvirt/storage_pools.hpp"
#include "libha/adapters/libvirt/xml_facts.hpp"

namespace wardom::libvirt {

using port::ActDone;
using port::RunState;

namespace {

// The XML must be about this guest: libvirt goes by the XML alone, and would define another.
std::optional<std::string> wrong_xml(const GuestId& guest, const std::string& xml) {
  const auto summary = guestxml::summarize(xml);
  if (summary.has_error()) return summary.error().message;
  if (summary.value().uuid == guest) return why_undecided(xml);
  return "the XML names guest " + to_uuid(summary.value().uuid) + ", not " + to_uuid(guest);
}

std::optional<std::string> managed_save(virDomainPtr guest) {
  const int has = virDomainHasManagedSaveImage(guest, 0);
  if (has == 0) return std::nullopt;
  if (has > 0)
    return "a managed save image of this guest exists here, and to resume it could ruin its disks; "
           "remove it with 'virsh managedsave-remove'";
  const Fault fault = last_fault();
  if (fault.code == VIR_ERR_NO_SUPPORT) return std::nullopt;
  return "cannot tell whether a managed save image exists: " + fault.text;
}

// Defined and without autostart, or the reason why not. Not validated by libvirt's schema, which
// refuses things that its drivers take, and that it has written into the XML itself.
std::optional<std::string> define_quietly(virConnectPtr conn, const std::string& xml,
                                          const Found& before, Domain& out) {
  out.reset(virDomainDefineXMLFlags(conn, with_persistent_tpm(xml).c_str(), 0));
  if (!out) return "define: " + last_fault().text;
  // libvirt's autostart on a host that returns is a way to run a guest twice. A new one has none.
  const bool is_new = before.answered && !before.guest;
  if (!is_new && virDomainSetAutostart(out.get(), 0) != 0)
    return "autostart off: " + last_fault().text;
  refresh_pools(conn, xml);
  return std::nullopt;
}

}  // namespace

// libvirt passes the messages of QEMU, swtpm, virtlockd and sanlock on as text.
bool tells_of_lock(const std::string& error) {
  constexpr std::array kPhrases{"Is another process using the image", "Failed to lock byte",
                                "Failed to get \"", "Failed to get shared \"",
                                "Could not lock access to lockfile", "Lockspace resource",
                                "Failed to acquire lock"};
  // This host cannot lock at all (no rpc.statd, a lockspace that it has not joined): another may.
  constexpr std::array kOwnFaults{"No locks available", "Operation not supported",
                                  "Function not implemented", "No space left on device"};
  const auto says = [&](const char* phrase) { return error.find(phrase) != std::string::npos; };
  return std::ranges::any_of(kPhrases, says) && std::ranges::none_of(kOwnFaults, says);
}

ActDone define_guest(virConnectPtr conn, GuestId guest, const std::string& xml,
                     const Archive& archive) {
  if (auto wrong = wrong_xml(guest, xml)) return failed(conn, guest, *wrong);
  const Found before = find(conn, guest);
  if (before.guest)
    archive_definition(before.guest.get(), archive.definitions, xml);  // as in start_guest
  Domain defined;
  if (auto error = define_quietly(conn, xml, before, defined)) return failed(conn, guest, *error);
  return done(conn, guest);
}

ActDone start_guest(virConnectPtr conn, GuestId guest, const std::string& xml,
                    const Archive& archive,
                    const std::function<std::optional<std::string>()>& refusal) {
  if (auto wrong = wrong_xml(guest, xml)) return failed(conn, guest, *wrong);
  const Found before = find(conn, guest);
  if (!before.answered) return failed(conn, guest, "look-up: " + before.fault.text);
  if (before.guest) {
    const RunState state = condition_of(before.guest.get()).now.state;
    if (is_active(state)) return failed(conn, guest, "the guest is active here already");
    if (state == RunState::unknown) return failed(conn, guest, "the guest's state is unknown");
    if (auto saved = managed_save(before.guest.get())) return failed(conn, guest, *saved);
    // If that fails the start goes on: a full disk must not keep a guest down.
    archive_definition(before.guest.get(), archive.definitions, xml);
    // The guest was renamed on another host; libvirt refuses a known UUID under a new name.
    if (guestxml::summarize(xml).value().name != virDomainGetName(before.guest.get()))
      if (auto removed = undefine_guest(conn, guest, archive); !removed.ok) return removed;
  }
  Domain defined;
  if (auto error = define_quietly(conn, xml, before, defined)) return failed(conn, guest, *error);
  // Asked again: an image can outlast the definition that it belonged to.
  if (auto saved = managed_save(defined.get())) return failed(conn, guest, *saved);
  if (auto no = refusal()) return failed(conn, guest, *no);
  if (virDomainCreateWithFlags(defined.get(), 0) == 0)
    return done(guest, condition_of(defined.get()));
  const auto error = "start: " + last_fault().text;
  return tells_of_lock(error) ? failed_on_lock(conn, guest, error) : failed(conn, guest, error);
}

ActDone start_with_devices(virConnectPtr conn, GuestId guest, const std::string& record,
                           const Archive& archive,
                           const std::function<std::optional<std::string>()>& refusal,
                           guestxml::DevicePools* pools) {
  if (pools == nullptr) return start_guest(conn, guest, record, archive, refusal);
  const auto xml = pools->begin_start(guest, record);
  if (!xml) return failed(conn, guest, xml.error().message);
  auto answer = start_guest(conn, guest, xml.value(), archive, refusal);
  pools->end_start(guest, answer.ok);
  return answer;
}

ActDone failed_on_lock(virConnectPtr conn, GuestId guest, const std::string& error) {
  ActDone answer = failed(conn, guest, error);
  answer.image_locked = is_off(answer.state);
  return answer;
}

ActDone shut_down_guest(virConnectPtr conn, GuestId guest) {
  const Found found = find(conn, guest);
  if (!found.answered) return failed(conn, guest, "look-up: " + found.fault.text);
  if (!found.guest) return done(conn, guest);
  // Not by the guest's agent: libvirt waits up to a minute for its answer, and with it a kill.
  if (virDomainShutdownFlags(found.guest.get(), VIR_DOMAIN_SHUTDOWN_ACPI_POWER_BTN) == 0)
    return done(conn, guest);
  Fault fault = last_fault();
  // A driver without power buttons knows its own way.
  if (fault.code == VIR_ERR_INVALID_ARG || fault.code == VIR_ERR_NO_SUPPORT) {
    if (virDomainShutdown(found.guest.get()) == 0) return done(conn, guest);
    fault = last_fault();
  }
  return off_or_failed(conn, guest, "shutdown: " + fault.text);
}

ActDone kill_guest(virConnectPtr conn, GuestId guest) {
  const Found found = find(conn, guest);
  if (!found.answered) return failed(conn, guest, "look-up: " + found.fault.text);
  if (!found.guest) return done(conn, guest);
  // If that fails the kill goes on: a second writer is worse than a lost TPM.
  keep_tpm_state(found.guest.get());
  if (virDomainDestroyFlags(found.guest.get(), 0) == 0) return done(conn, guest);
  return off_or_failed(conn, guest, "destroy: " + last_fault().text);
}

ActDone undefine_guest(virConnectPtr conn, GuestId guest, const Archive& archive) {
  const Found found = find(conn, guest);
  if (!found.answered) return failed(conn, guest, "look-up: " + found.fault.text);
  if (!found.guest) return done(conn, guest);
  const CText xml(virDomainGetXMLDesc(found.guest.get(), kDefinedXml));
  if (!xml && last_fault().code == VIR_ERR_NO_DOMAIN) return done(conn, guest);
  if (!xml) return failed(conn, guest, "undefine: " + last_fault().text);
  const bool tpm = has_emulated_tpm(xml.get());
  if (tpm && virDomainIsActive(found.guest.get()) != 0)
    return failed(conn, guest, "undefine: it runs here, and its TPM state would end with it");
  if (auto error = archive_definition(found.guest.get(), archive.definitions))
    return failed(conn, guest, "keep a copy of its definition: " + *error);
  if (auto error = archive_snapshots(found.guest.get(), archive.snapshots))
    return failed(conn, guest, "keep a copy of its snapshots' metadata: " + *error);
  // Its disks have gone on elsewhere: to resume what was saved here would ruin them.
  const int saved = virDomainHasManagedSaveImage(found.guest.get(), 0);
  if (saved > 0 && virDomainManagedSaveRemove(found.guest.get(), 0) != 0)
    return failed(conn, guest, "remove its managed save: " + last_fault().text);
  // Only the metadata of snapshots and checkpoints goes: no image is touched.
  constexpr unsigned kMetadata =
      VIR_DOMAIN_UNDEFINE_SNAPSHOTS_METADATA | VIR_DOMAIN_UNDEFINE_CHECKPOINTS_METADATA;
  constexpr unsigned kKeepNvram = kMetadata | VIR_DOMAIN_UNDEFINE_KEEP_NVRAM;
  if (virDomainUndefineFlags(found.guest.get(), kKeepNvram | VIR_DOMAIN_UNDEFINE_KEEP_TPM) == 0)
    return done(conn, guest);
  const Fault fault = last_fault();
  // libvirt before 8.9 knows no KEEP_TPM, and its test driver no KEEP_NVRAM. Without the latter
  // libvirt refuses to undefine a guest that has NVRAM.
  const bool unsupported = fault.code == VIR_ERR_INVALID_ARG || fault.code == VIR_ERR_NO_SUPPORT;
  if (unsupported && (!tpm || with_persistent_tpm(xml.get()) == xml.get()))
    for (const unsigned flags : {kKeepNvram, 0U})
      if (virDomainUndefineFlags(found.guest.get(), flags) == 0) return done(conn, guest);
  return failed(conn, guest, "undefine: " + fault.text);
}

ActDone describe_guest(virConnectPtr conn, const std::string& name_or_uuid,
                       DefinitionReader& reader) {
  Domain found;
  if (const auto bits = parse_bits(name_or_uuid))
    found.reset(virDomainLookupByUUID(conn, bits->bytes.data()));
  if (!found) found.reset(virDomainLookupByName(conn, name_or_uuid.c_str()));
  if (!found) {
    const Fault fault = last_fault();
    ActDone answer;
    answer.guest = GuestId{parse_bits(name_or_uuid).value_or(Bits128{})};
    answer.error = "describe: " + fault.text;
    answer.state = fault.code == VIR_ERR_NO_DOMAIN ? RunState::absent : RunState::unknown;
    return answer;
  }
  const GuestId guest = id_of(found.get());
  const auto xml = reader.recorded_xml(found.get());
  if (!xml) return failed(conn, guest, "describe: " + last_fault().text);
  const auto summary = guestxml::summarize(*xml);
  if (summary.has_error()) return failed(conn, guest, summary.error().message);
  ActDone answer = done(conn, guest);
  answer.xml = *xml;
  answer.name = summary.value().name;
  answer.memory_kib = summary.value().memory_kib;
  answer.vcpus = summary.value().vcpus;
  answer.needs = summary.value().needs;
  return answer;
}

namespace {

// Where metadata has to be written: in the definition, and in the running guest, if there are such.
unsigned metadata_flags(virDomainPtr guest) {
  unsigned flags = 0;
  if (virDomainIsPersistent(guest) == 1) flags |= VIR_DOMAIN_AFFECT_CONFIG;
  if (virDomainIsActive(guest) == 1) flags |= VIR_DOMAIN_AFFECT_LIVE;
  return flags;
}

int set_mark(virDomainPtr guest, const char* element) {
  return virDomainSetMetadata(guest, VIR_DOMAIN_METADATA_ELEMENT, element,
                              guestxml::kMarkPrefix.data(), guestxml::kMarkUri.data(),
                              metadata_flags(guest));
}

// In the running guest and in its definition, as after a start from its record.
bool has_own_mark(virDomainPtr guest, GuestId id) {
  return std::ranges::all_of(
      std::array{VIR_DOMAIN_AFFECT_CURRENT, VIR_DOMAIN_AFFECT_CONFIG}, [&](unsigned where) {
        const CText mark(virDomainGetMetadata(guest, VIR_DOMAIN_METADATA_ELEMENT,
                                              guestxml::kMarkUri.data(), where));
        return mark && mark_of_element(mark.get(), id) == Mark::own;
      });
}

// Of its definition, or of the running guest if that has none. Empty: it has no mark of its own.
std::string own_mark(virDomainPtr guest, GuestId id) {
  const CText mark(virDomainGetMetadata(
      guest, VIR_DOMAIN_METADATA_ELEMENT, guestxml::kMarkUri.data(),
      virDomainIsPersistent(guest) == 1 ? VIR_DOMAIN_AFFECT_CONFIG : VIR_DOMAIN_AFFECT_CURRENT));
  return mark && mark_of_element(mark.get(), id) == Mark::own ? mark.get() : "";
}

}  // namespace

void mark_revision(virConnectPtr conn, GuestId guest, const std::string& revision) {
  const Found found = find(conn, guest);
  const auto mark = found.guest ? own_mark(found.guest.get(), guest) : "";
  if (!mark.empty()) set_mark(found.guest.get(), with_revision(mark, revision).c_str());
}

ActDone mark_guest(virConnectPtr conn, GuestId guest, Generation generation) {
  const Found found = find(conn, guest);
  if (!found.guest) return failed(conn, guest, "look-up: " + found.fault.text);
  // A clone copies the mark; the UUID in it tells the hook that it is not the clone's.
  std::string element = guestxml::mark_element(generation);
  element.insert(element.rfind("/>"), " uuid='" + to_uuid(guest) + "'");
  // A write costs libvirt two synced files, and has the definition read again. A guest that has
  // booted from its record needs neither; one that has arrived may have been edited meanwhile.
  const Condition condition = condition_of(found.guest.get());
  const bool booted =
      condition.now.state == RunState::running && condition.reason == VIR_DOMAIN_RUNNING_BOOTED;
  if (!(booted && has_own_mark(found.guest.get(), guest))) {
    element = with_revision(element, revision_in(own_mark(found.guest.get(), guest)));
    if (set_mark(found.guest.get(), element.c_str()) != 0)
      return failed(conn, guest, "mark: " + last_fault().text);
  }
  virDomainSetAutostart(found.guest.get(), 0);  // as in define_quietly; a transient guest has none
  return done(guest, condition);
}

ActDone unmark_guest(virConnectPtr conn, GuestId guest) {
  const Found found = find(conn, guest);
  if (!found.answered) return failed(conn, guest, "look-up: " + found.fault.text);
  if (!found.guest) return done(conn, guest);
  if (set_mark(found.guest.get(), nullptr) != 0) {
    const Fault fault = last_fault();
    if (fault.code != VIR_ERR_NO_DOMAIN_METADATA)
      return failed(conn, guest, "unmark: " + fault.text);
  }
  return done(conn, guest);
}

// libvirt has no question that asks the agent for less than the time, and leaves no mark on the
// guest as a command of one's own would.
bool agent_answers(virConnectPtr conn, GuestId guest) {
  const Found found = find(conn, guest);
  long long seconds = 0;
  unsigned nanoseconds = 0;
  return found.guest && virDomainGetTime(found.guest.get(), &seconds, &nanoseconds, 0) == 0;
}

// virDomainBlockStats(3): an empty name gives the sums over all disks.
std::optional<std::uint64_t> disk_requests(virConnectPtr conn, GuestId guest) {
  const Found found = find(conn, guest);
  virDomainBlockStatsStruct stats{};
  if (!found.guest || virDomainBlockStats(found.guest.get(), "", &stats, sizeof stats) != 0 ||
      stats.rd_req < 0 || stats.wr_req < 0)
    return std::nullopt;
  return static_cast<std::uint64_t>(stats.rd_req) + static_cast<std::uint64_t>(stats.wr_req);
}

std::optional<port::GuestState> read_guest(virDomainPtr guest) {
  int state = 0;
  int reason = 0;
  if (virDomainGetState(guest, &state, &reason, 0) != 0) return std::nullopt;
  auto meaning = from_state(state, reason);
  // Only its event tells a signal from the guest's own shutdown, and nobody may have heard that.
  if (meaning.cause == port::StopCause::unknown &&
      was_ended_by_foreign_signal(virDomainGetName(guest), reason == VIR_DOMAIN_SHUTOFF_SHUTDOWN))
    meaning.cause = port::StopCause::host_signal;
  int autostart = 0;
  virDomainGetAutostart(guest, &autostart);  // a transient guest has none
  return port::GuestState{id_of(guest),  virDomainGetName(guest),
                          meaning.state, meaning.cause,
                          virDomainIsPersistent(guest) == 1, autostart != 0, {},
                          meaning.in_post_copy, meaning.paused_by_libvirt, meaning.asleep,
                          meaning.paused_by_user};
}

}  // namespace wardom::libvirt
