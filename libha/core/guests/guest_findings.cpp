#include "libha/core/guests/guest_findings.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {

void record_finding(OwnTable& table, GuestFinding finding) {
  auto& findings = table.change().findings;
  std::erase_if(findings, [&](const GuestFinding& one) {
    return one.guest == finding.guest && one.kind == finding.kind;
  });
  if (findings.size() >= kMaxGuestFindings) {
    const auto lesser =
        std::ranges::find(findings, GuestFinding::Kind::old_record, &GuestFinding::kind);
    if (lesser == findings.end()) return;
    findings.erase(lesser);
  }
  findings.push_back(std::move(finding));
}

void add_finding_problems(const Board& board, std::vector<Problem>& list) {
  for (const HostId host : board.members())
    for (const auto& finding : board.table(host).record.findings) {
      const auto clear = "then run `wardomctl host clear " + host_text(host) + "`";
      if (finding.kind == GuestFinding::Kind::ran_twice)
        list.push_back({"has run on " + host_text(host) + " and on " + host_text(finding.other) +
                            " at once, so its disks may be damaged",
                        finding.name, "check its file systems, or restore it; " + clear, false,
                        Scope::domain});
      else
        list.push_back({"was recovered on " + host_text(host) + " from a record that may be " +
                            "outdated: " + host_text(finding.other) + " " + kUnrecordedDeath,
                        finding.name,
                        "if it got a snapshot or another disk there, stop it and correct its "
                        "definition; " +
                            clear,
                        true, Scope::domain});
    }
}

}  // namespace wardom::core
