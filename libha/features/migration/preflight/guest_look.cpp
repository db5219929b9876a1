#include "libha/features/migration/preflight/guest_look.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <thread>
#include <utility>

#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/adapters/libvirt/migration_calls.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/features/guests/needs/inspection.hpp"
#include "libha/features/guests/needs/path_probe.hpp"
#include "libha/features/migration/preflight/exchange.hpp"
#include "libha/features/migration/preflight/tpm_look.hpp"

namespace wardom::preflight {
namespace {

constexpr std::uint64_t kQemuOwnBytes = 16U << 20U;
// QEMU does not sample a smaller block of memory.
constexpr std::uint64_t kLeastSampledBytes = 128U << 20U;
constexpr std::chrono::milliseconds kSamplingPoll{50};

// False: a job has the guest, and a call that needs it would wait for that.
bool is_idle(virDomainPtr guest) {
  virDomainControlInfo info{};
  return virDomainGetControlInfo(guest, &info, 0) != 0 || info.state == VIR_DOMAIN_CONTROL_OK;
}

void look_at_state(virDomainPtr guest, GuestFacts& facts) {
  int state = VIR_DOMAIN_NOSTATE;
  if (guest != nullptr) virDomainGetState(guest, &state, nullptr, 0);
  auto& refusals = facts.findings.refusals;
  if (state == VIR_DOMAIN_PAUSED || state == VIR_DOMAIN_PMSUSPENDED) {
    if (auto why = libvirt::why_not_migrated_paused(guest); !why.empty())
      refusals.push_back({"paused", std::move(why), libvirt::kPausedRemedy});
  } else if (state != VIR_DOMAIN_RUNNING && state != VIR_DOMAIN_BLOCKED) {
    refusals.push_back({"not-running", "it does not run, so it cannot go live",
                        "`wardomctl guest start " + facts.name +
                            "` starts it; --on chooses a host of this domain"});
  }
}

void look_at_jobs(virDomainPtr guest, GuestFacts& facts) {
  if (!is_idle(guest))
    return facts.findings.remarks.push_back(
        {"busy", "libvirt is busy with it just now",
         "`virsh domjobinfo " + facts.name + "` says with what"});
  if (const auto job = libvirt::job_in_the_way(guest); !job.empty())
    return facts.findings.remarks.push_back(
        {"busy", "its migration waits for " + job,
         "`virsh domjobabort " + facts.name + "` ends that job"});
  for (const auto& disk : disks_of(facts.xml))
    if (virDomainBlockJobInfo job{};
        virDomainGetBlockJobInfo(guest, disk.target.c_str(), &job, 0) == 1)
      facts.findings.refusals.push_back({"block-job", "disk " + disk.target + " has a block job",
                                         "wait for its end, or end it: `virsh blockjob " +
                                             facts.name + " " + disk.target + " --abort`"});
}

GuestFacts ask_about(virConnectPtr conn, std::uint64_t qemu, const GuestQuestion& question) {
  GuestFacts facts{question.guest, question.name};
  const auto found = libvirt::find(conn, question.guest);
  auto* guest = found.guest.get();
  if (!question.lasting_only) look_at_state(guest, facts);
  if (guest == nullptr || !facts.findings.refusals.empty()) return facts;
  if (const libvirt::CText xml(virDomainGetXMLDesc(guest, 0)); xml) facts.xml = xml.get();
  facts.findings = hindrances(facts.xml, qemu);
  facts.platform = platform_of(facts.xml);
  if (const int snapshots = virDomainSnapshotNum(guest, 0); snapshots > 0)
    facts.findings.refusals.push_back(
        {"snapshots",
         "libvirt does not migrate a guest that has snapshots, and it has " +
             std::to_string(snapshots),
         "`virsh snapshot-delete " + facts.name + " SNAPSHOT`; with --metadata their data stays"});
  if (!question.lasting_only) look_at_jobs(guest, facts);
  if (const auto& on = facts.platform; on.host_cpu) {
    const libvirt::CText capabilities(virConnectGetDomainCapabilities(
        conn, on.emulator.c_str(), on.arch.c_str(), on.machine.c_str(), "kvm", 0));
    if (capabilities) facts.host_cpu = host_cpu_of(capabilities.get());
  }
  return facts;
}

// libvirt refuses a written file on a local file system. Of a device, nobody can tell here.
void judge_local_disk(const GuestQuestion& question, const Disk& disk, const needs::Finding& local,
                      GuestFacts& facts) {
  if (question.copy_storage) {
    facts.copy_disks.push_back(disk.target);
    const auto path = local.id.substr(local.id.find(':') + 1);
    for (const auto kind : {need::kDisk, need::kDevice, need::kVolume})
      facts.copied_needs.push_back(need::make(kind, path));
    return;
  }
  const bool certain = !disk.file.empty() && local.id.ends_with(":" + disk.file);
  (certain ? facts.findings.refusals : facts.findings.remarks)
      .push_back({"local-disk", local.why, "give --copy-storage; or " + local.fix});
}

void look_at_disks(const needs::Site& site, const GuestQuestion& question, GuestFacts& facts) {
  const auto report = needs::inspect(site, {facts.xml, {}, question.needs});
  if (!report) return;
  if (report.value().incomplete)
    return facts.findings.remarks.push_back(
        {"storage-silent", "some of its storage does not answer on its host",
         "`wardomctl guest check " + facts.name + "` says which"});
  auto local = report.value().refusals;
  for (const auto& remark : report.value().remarks)
    if (std::ranges::contains(question.needs, need::make(need::kAccepted, remark.id)))
      local.push_back(remark);
  needs::PathProbe probe(site);
  for (const auto& disk : disks_of(facts.xml)) {
    if (!disk.written) continue;
    const auto found = std::ranges::find_if(local, [&](const needs::Finding& one) {
      return one.where.contains("/disk[" + disk.target + "]") &&
             (one.kind == "file" || one.kind == "block" || one.id.starts_with(need::kVolume));
    });
    if (found != local.end())
      judge_local_disk(question, disk, *found, facts);
    else if (!disk.file.empty() && !probe.look(disk.file).mount.is_shared())
      facts.findings.remarks.push_back(
          {"unsafe-disk",
           "disk " + disk.target + " is declared shared, but libvirt may take its file system " +
               "for a local one and refuse the migration as unsafe",
           "list it under shared_filesystems in qemu.conf, where libvirt has that setting"});
  }
}

void look_at_memory(const GuestQuestion& question, GuestFacts& facts) {
  const auto summary = guestxml::summarize(facts.xml, facts.xml.size());
  auto& size = facts.size;
  size.memory_bytes = summary ? summary.value().memory_kib << 10U : 0;
  const auto status = proc::read_file("/proc/" + std::to_string(question.pid) + "/status");
  size.used_bytes = used_memory(status.value_or(""), size.memory_bytes);
}

// nullopt: it is still being measured. Negative: there is no result.
std::optional<long long> sampled_mib(virDomainPtr guest) {
  virDomainPtr list[] = {guest, nullptr};
  virDomainStatsRecordPtr* records = nullptr;
  int status = VIR_DOMAIN_DIRTYRATE_UNSTARTED;
  long long rate = -1;
  if (virDomainListGetStats(list, VIR_DOMAIN_STATS_DIRTYRATE, &records, 0) > 0) {
    const auto& record = *records[0];
    virTypedParamsGetInt(record.params, record.nparams, "dirtyrate.calc_status", &status);
    virTypedParamsGetLLong(record.params, record.nparams, "dirtyrate.megabytes_per_second", &rate);
  }
  virDomainStatsRecordListFree(records);
  return status == VIR_DOMAIN_DIRTYRATE_MEASURING ? std::nullopt : std::optional(rate);
}

}  // namespace

std::vector<GuestFacts> look_at_guests(const needs::Site& site,
                                       const std::vector<GuestQuestion>& questions) {
  std::vector<GuestFacts> all;
  const auto fault = exchange(site.libvirt_uri, site.timeout, all, [questions](virConnectPtr conn) {
    unsigned long qemu = 0;
    virConnectGetVersion(conn, &qemu);
    std::vector<GuestFacts> answers;
    answers.reserve(questions.size());
    for (const auto& question : questions) answers.push_back(ask_about(conn, qemu, question));
    return answers;
  });
  TpmLook tpm(site);
  for (std::size_t i = 0; i < questions.size(); ++i) {
    if (fault) {
      all.push_back({questions[i].guest, questions[i].name});
      all[i].findings.refusals.push_back({"source-silent",
                                          "libvirt does not answer on its host: " + fault->text,
                                          "see that libvirtd runs there"});
    } else if (!all[i].xml.empty()) {
      look_at_disks(site, questions[i], all[i]);
      look_at_memory(questions[i], all[i]);
      if (auto refusal = tpm.refusal(all[i])) all[i].findings.refusals.push_back(*refusal);
    }
  }
  return all;
}

std::optional<std::uint64_t> measure_dirty_rate(const needs::Site& site, const GuestFacts& guest) {
  std::optional<std::uint64_t> rate;
  if (guest.size.memory_bytes < kLeastSampledBytes) return rate;
  const auto until = std::chrono::steady_clock::now() + site.timeout;
  exchange(
      site.libvirt_uri, site.timeout, rate,
      [id = guest.guest, until](virConnectPtr conn) -> std::optional<std::uint64_t> {
        const auto found = libvirt::find(conn, id);
        auto* domain = found.guest.get();
        // Only page sampling: QEMU's other modes use the dirty log, and have crashed it.
        if (domain == nullptr || !is_idle(domain) ||
            virDomainStartDirtyRateCalc(domain, 1, VIR_DOMAIN_DIRTYRATE_MODE_PAGE_SAMPLING) != 0)
          return std::nullopt;
        std::this_thread::sleep_for(std::chrono::seconds{1});
        for (; std::chrono::steady_clock::now() < until; std::this_thread::sleep_for(kSamplingPoll))
          if (const auto mib = sampled_mib(domain))
            return *mib < 0 ? std::nullopt : std::optional(static_cast<std::uint64_t>(*mib) << 20U);
        return std::nullopt;
      });
  return rate;
}

std::uint64_t used_memory(const std::string& status, std::uint64_t memory_bytes) {
  std::uint64_t bytes = 0;
  for (const char* key : {"\nRssAnon:", "\nRssShmem:", "\nVmSwap:", "\nHugetlbPages:"})
    if (const auto at = status.find(key); at != std::string::npos)
      bytes += std::strtoull(status.c_str() + at + std::strlen(key), nullptr, 10) << 10U;
  return bytes == 0 ? memory_bytes : std::min(memory_bytes, bytes - std::min(bytes, kQemuOwnBytes));
}

}  // namespace wardom::preflight
