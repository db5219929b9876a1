#include "libha/features/migration/preflight/target_look.hpp"

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/guestxml/bindings.hpp"
#include "libha/adapters/libvirt/versions.hpp"
#include "libha/features/guests/needs/libvirt_facts.hpp"
#include "libha/features/migration/preflight/exchange.hpp"

namespace wardom::preflight {
namespace {

class TargetLook {
 public:
  TargetLook(virConnectPtr conn, const Target& target) : conn_(conn), target_(target) {}

  Findings judge(const GuestFacts& guest) {
    Findings findings;
    if (const auto there = libvirt::find(conn_, guest.guest);
        there.guest && virDomainIsActive(there.guest.get()) == 1)
      findings.refusals.push_back(
          {"runs-there", target_.name + " runs a guest with the same UUID",
           "if an earlier migration has just failed, wait a moment; else see `virsh list` there"});
    judge_platform(guest.platform, findings);
    if (findings.refusals.empty()) judge_needs(guest, findings);
    return findings;
  }

 private:
  void judge_platform(const Platform& on, Findings& findings) {
    const auto [known, fresh] = platforms_.try_emplace(on.emulator + " " + on.arch + " " +
                                                       on.machine + " " + on.accelerator);
    if (fresh && !libvirt::CText(virConnectGetDomainCapabilities(
                     conn_, on.emulator.c_str(), on.arch.c_str(), on.machine.c_str(),
                     on.accelerator.c_str(), 0)))
      known->second = libvirt::last_fault();
    if (!known->second) return;
    const int code = known->second->code;
    const bool certain = code == VIR_ERR_INVALID_ARG || code == VIR_ERR_SYSTEM_ERROR ||
                         code == VIR_ERR_CONFIG_UNSUPPORTED;
    (certain ? findings.refusals : findings.remarks)
        .push_back({"platform",
                    target_.name + (certain ? " cannot" : " may not") + " run its machine type " +
                        on.machine + ": " + known->second->text,
                    "install the same QEMU there, or a newer one"});
  }

  void judge_needs(const GuestFacts& guest, Findings& findings) {
    const auto read = guestxml::read_bindings(guest.xml);
    if (!read) return;
    const auto& bindings = read.value();
    std::vector<needs::Wanted> wanted;
    for (const auto* list : {&bindings.guest.needs, &bindings.needs})
      for (const auto& need : *list)
        if (is_asked_of_target(need)) wanted.push_back({need, guest.name, bindings.cpu});
    for (const auto& need : needs::ask_needs(conn_, wanted).lacking)
      findings.refusals.push_back({need.substr(0, need.find(':')),
                                   target_.name + " " + need::lack_text(need, guest.name),
                                   remedy_for(need)});
    if (guest.host_cpu.empty()) return;
    const auto& on = guest.platform;
    const needs::Wanted cpu{need::make(need::kCpu, "host"),
                            guest.name,
                            {guest.host_cpu, on.emulator, on.arch, on.machine, on.accelerator}};
    if (!needs::ask_needs(conn_, {cpu}).lacking.empty())
      (target_.named ? findings.remarks : findings.refusals)
          .push_back({"host-cpu",
                      "it sees its host's own CPU, and " + target_.name +
                          " lacks features of that: it may crash there",
                      "give it a CPU model that all hosts have, and restart it; or name the host, "
                      "to take the risk"});
  }

  static const char* remedy_for(const std::string& need) {
    if (need.starts_with(need::kName)) return "rename or undefine that guest there";
    if (need.starts_with(need::kCpu))
      return "choose another host; or give it a CPU that all hosts have (`virsh "
             "hypervisor-cpu-baseline`), and restart it";
    return need.starts_with(need::kNetwork) ? "`virsh net-define` and `virsh net-start` it there"
                                            : "`virsh nwfilter-define` it there";
  }

  virConnectPtr conn_;
  const Target& target_;
  std::map<std::string, std::optional<libvirt::Fault>> platforms_;
};

// libvirtd makes the migration's connection, and may have means that wardomd lacks: ssh, or a
// login.
Findings unreachable(const Target& target, const libvirt::Fault& fault) {
  const bool direct = target.uri.starts_with("qemu+tcp:") || target.uri.starts_with("qemu+tls:");
  const bool malformed = fault.code == VIR_ERR_INVALID_ARG;
  const bool certain =
      malformed || (direct && (fault.code != VIR_ERR_AUTH_FAILED || fault.domain == VIR_FROM_RPC));
  Findings findings;
  (certain ? findings.refusals : findings.remarks)
      .push_back(
          {"unreachable",
           "libvirt on " + target.name + " cannot be reached at " + target.uri + ": " + fault.text,
           "see that its libvirtd listens there, and that `migration.uri` is right: "
           "`virsh -c " +
               target.uri + " list` must work on the guest's host"});
  return findings;
}

// A libvirtd that has just started probes its QEMU first. The migration would wait for that, and
// Pacemaker answers a refusal by restarting the guest.
Findings too_slow(const Target& target, const libvirt::Fault& fault) {
  Findings findings;
  (target.named ? findings.remarks : findings.refusals)
      .push_back(
          {"target-slow",
           "libvirt on " + target.name + " has not said whether it can run it: " + fault.text,
           "see what keeps its libvirtd busy"});
  return findings;
}

}  // namespace

std::vector<Findings> look_at_target(const Target& target, const std::vector<GuestFacts>& guests,
                                     std::chrono::milliseconds timeout) {
  std::vector<Findings> all;
  const auto connected = std::make_shared<std::atomic<bool>>(false);
  const auto question = [target, guests, connected](virConnectPtr conn) {
    *connected = true;
    TargetLook look(conn, target);
    std::vector<Findings> answers;
    answers.reserve(guests.size());
    for (const auto& guest : guests)
      answers.push_back(guest.xml.empty() ? Findings{} : look.judge(guest));
    return answers;
  };
  const auto fault = exchange(target.uri, timeout, all, question);
  if (!fault) return all;
  const bool slow = *connected && fault->code == VIR_ERR_OPERATION_TIMEOUT;
  all.assign(guests.size(), slow ? too_slow(target, *fault) : unreachable(target, *fault));
  return all;
}

core::HypervisorVersions ask_versions(const std::string& uri, std::chrono::milliseconds timeout) {
  core::HypervisorVersions versions;
  exchange(uri, timeout, versions, &libvirt::versions_of);
  return versions;
}

// Not a secret: the question would fetch its value.
bool is_asked_of_target(const std::string& need) {
  for (const auto kind :
       {need::kName, need::kCpu, need::kNetwork, need::kFilter, need::kMachine, need::kAccelerator})
    if (need.starts_with(kind)) return need != need::kSuspendedForOld;
  return false;
}

}  // namespace wardom::preflight
