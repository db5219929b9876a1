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
      if (finding.kind == GuestFinding::Kind::ran_twice)
        list.push_back({"guest-ran-twice"_problem,
                        about_guest(finding.name),
                        {{"first", host}, {"second", finding.other}}});
      else
        list.push_back({"guest-record-outdated/recovered"_problem,
                        about_guest(finding.name),
                        {{"new_host", host}, {"last_host", finding.other}}});
    }
}

}  // namespace wardom::core
