#include "libha/libvirt/guest_state_files.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include "libha/libvirt/guest_answers.hpp"
#include "libha/libvirt/xml_facts.hpp"
#include "libha/proc/replace_file.hpp"

namespace wardom::libvirt {
namespace {

using Documents = std::map<std::string, std::string>;  // by file name

// Snapshots and checkpoints have the same calls under different names.
template <class Moment>
bool collect(virDomainPtr guest, const std::string& kind,
             int (*list)(virDomainPtr, Moment**, unsigned), const char* (*name_of)(Moment),
             char* (*xml_of)(Moment, unsigned), int (*release)(Moment), unsigned secure,
             Documents& into) {
  Moment* all = nullptr;
  const int count = list(guest, &all, 0);
  if (count < 0) return last_fault().code == VIR_ERR_NO_SUPPORT;
  bool complete = true;
  for (int i = 0; i < count; ++i) {
    std::string name = kind + "-" + name_of(all[i]) + ".xml";
    std::replace(name.begin(), name.end(), '/', '_');
    if (const CText xml(xml_of(all[i], secure)); xml)
      into[name] = xml.get();
    else
      complete = false;
    release(all[i]);
  }
  free(static_cast<void*>(all));
  return complete;
}

}  // namespace

std::optional<std::string> keep_tpm_state(virDomainPtr guest) {
  if (virDomainIsPersistent(guest) != 0) return std::nullopt;
  const CText xml(virDomainGetXMLDesc(guest, kDefinedXml));
  if (!xml) return last_fault().text;
  if (!has_emulated_tpm(xml.get())) return std::nullopt;
  const Domain defined(virDomainDefineXMLFlags(virDomainGetConnect(guest),
                                               with_persistent_tpm(xml.get()).c_str(), 0));
  if (!defined) return last_fault().text;
  return std::nullopt;
}

void keep_tpm_state_at(const std::string& uri, virDomainPtr guest) {
  const CText xml(virDomainGetXMLDesc(guest, kDefinedXml));
  if (!xml || !has_emulated_tpm(xml.get())) return;
  const Connect there(virConnectOpen(uri.c_str()));
  if (!there || !set_keep_alive(there.get(), kKeepAliveInterval)) return;
  if (const Found found = find(there.get(), id_of(guest)); found.guest || !found.answered) return;
  const Domain defined(
      virDomainDefineXMLFlags(there.get(), with_persistent_tpm(xml.get()).c_str(), 0));
}

std::optional<std::string> archive_snapshots(virDomainPtr guest, const std::string& folder) {
  if (folder.empty()) return std::nullopt;
  Documents documents;
  if (!collect(guest, "snapshot", virDomainListAllSnapshots, virDomainSnapshotGetName,
               virDomainSnapshotGetXMLDesc, virDomainSnapshotFree, VIR_DOMAIN_SNAPSHOT_XML_SECURE,
               documents) ||
      !collect(guest, "checkpoint", virDomainListAllCheckpoints, virDomainCheckpointGetName,
               virDomainCheckpointGetXMLDesc, virDomainCheckpointFree,
               VIR_DOMAIN_CHECKPOINT_XML_SECURE, documents))
    return "libvirt does not describe all of them";
  const auto own = std::filesystem::path(folder) / to_uuid(id_of(guest));
  for (const auto& [name, xml] : documents) {
    std::error_code ignored;  // the write says it
    std::filesystem::create_directories(own, ignored);
    if (const auto written = proc::replace_file(own / name, xml, proc::Flush::all); !written)
      return written.error().message;
  }
  return std::nullopt;
}

}  // namespace wardom::libvirt
