#include "libha/admin/setup/host/joining_guests.hpp"

#include <boost/outcome/try.hpp>
#include <chrono>
#include <map>
#include <utility>

#include "libha/admin/setup/host/volume_users.hpp"
#include "libha/admin/setup/used_slots.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/features/guests/disks/guest_copy.hpp"

namespace wardom::setup {
namespace {

constexpr std::chrono::seconds kVirshTimeout{20};

Result<std::string> ask_virsh(const std::string& command) {
  auto ran = proc::run_child({"virsh", "-c", "qemu:///system", command}, kVirshTimeout, {},
                             {.max_output = kMaxGuestXmlBytes, .separate_errors = true});
  if (ran.code == 0) return std::move(ran.said);
  return failure("it has a copy of a protected guest, and `virsh " + command +
                 "` fails: " + input::printable(input::trim(ran.errors)) + "; start libvirt there");
}

// libvirt's files differ in form from what wardomd records, so libvirt is asked.
Result<guestdisks::GuestCopy> local_copy(const std::string& host, GuestId guest) {
  const auto uuid = to_uuid(guest);
  BOOST_OUTCOME_TRY(auto xml, ask_virsh("dumpxml --inactive --migratable --security-info " + uuid));
  BOOST_OUTCOME_TRY(const auto running, ask_virsh("list --uuid"));
  BOOST_OUTCOME_TRY(const auto saved, ask_virsh("list --uuid --all --with-managed-save"));
  auto copy = guestdisks::copy_of(host, std::move(xml));
  copy.runs = running.contains(uuid);
  copy.saved = saved.contains(uuid);
  return copy;
}

Result<disk::Survey> records_of_domain(const Config& config, DomainId domain) {
  const auto path = config.volume.path.string();
  BOOST_OUTCOME_TRY(auto file, disk::open_direct(path, disk::Access::read_only));
  const auto volume = disk::VolumeFile::over(std::move(file), path, {});
  if (!volume) return failure(volume.error().message);
  auto records = disk::survey(volume.value());
  std::erase_if(records.tables, [&](const auto& table) {
    const auto* host = config.find_host(HostId{static_cast<std::uint16_t>(table.view.cell.index)});
    return host == nullptr || host->domain != domain;
  });
  for (const auto& table : records.tables)
    if (!table.record)
      return failure("the table of host " + std::to_string(table.view.cell.index) +
                     " cannot be read; see `wardomctl volume check`");
  return records;
}

std::string copy_refusal(const std::string& loss, const guestdisks::GuestCopy& copy,
                         const guestdisks::GuestCopy& kept) {
  return kept.name + " is protected on " + kept.host + ", but " + loss +
         "; if that copy is not needed, run " + guestdisks::command_to_drop(copy) + " on " +
         copy.host + "; otherwise run `wardomctl guest unprotect " + shell_word(kept.name) + "`";
}

std::string namesake_refusal(const std::string& host, const std::string& name) {
  return "another guest on " + host + " has the name of protected guest " + name +
         ", which could not start there; shut that one down, and run `virsh domrename " +
         shell_word(name) + " " + shell_word(name + "-" + host) + "` on " + host;
}

}  // namespace

Result<std::vector<std::string>> guests_in_the_way(const JoinQuery& query) {
  std::vector<std::string> refusals;
  std::map<GuestId, std::string> names;
  for (const auto& guest : guests_in_libvirt()) names[guest.guest] = guest.name;
  if (names.empty()) return refusals;
  const auto config = check_config(query.config).config;
  const auto* self = config.find_host(HostId{query.id});
  if (self == nullptr) return failure("wardom.toml has no host " + std::to_string(query.id));
  BOOST_OUTCOME_TRY(const auto records, records_of_domain(config, self->domain));
  auto recorded = newest_records(records);
  std::erase_if(recorded, [](const auto& one) { return core::records_nothing(*one.second.entry); });
  for (const auto& [guest, record] : recorded) {
    const auto* owner = config.find_host(record.host);
    if (owner == nullptr || owner == self) continue;
    for (const auto& [other, name] : names)
      if (name == record.entry->name && !recorded.contains(other))
        refusals.push_back(namesake_refusal(self->name, name));
    if (!names.contains(guest)) continue;
    BOOST_OUTCOME_TRY(const auto copy, local_copy(self->name, guest));
    const auto kept = guestdisks::copy_of(owner->name, record.entry->xml);
    if (const auto loss = guestdisks::loss_of(copy, kept))
      refusals.push_back(copy_refusal(*loss, copy, kept));
  }
  return refusals;
}

}  // namespace wardom::setup
