// What `config push` prints. Hosts of which the same is to be said share a line. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/push/rollout.hpp"
#include "libha/base/json/mapping.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::push {

// Why the push cannot begin: unreachable hosts, faults and refusals. Each names its hosts.
std::vector<std::string> obstacles_of(const std::vector<PushedHost>& hosts);
std::vector<std::string> notes_of(const std::vector<PushedHost>& hosts);

std::string differences_text(const std::vector<PushedHost>& hosts, const std::string& file,
                             const Paint& paint);
std::string plan_text(const std::vector<PushedHost>& hosts, const Paint& paint);
// Which hosts are in which state.
std::string states_text(const std::vector<PushedHost>& hosts);

struct ReportedDifference {
  std::vector<std::string> hosts{};
  std::string diff{};
};
BOOST_DESCRIBE_STRUCT(ReportedDifference, (), (hosts, diff))

struct ReportedHost {
  std::string name{};
  std::string domain{};
  HostState state{};
  std::vector<std::string> writes{};
  std::vector<std::string> restarts{};
  std::string error{};
};
BOOST_DESCRIBE_STRUCT(ReportedHost, (), (name, domain, state, writes, restarts, error))
inline void json_keys(mapping::Keys<ReportedHost>& keys) {
  keys.null_if_default(&ReportedHost::error);
}

BOOST_DEFINE_ENUM_CLASS(Ending, done, unchanged, planned, invalid, refused, stopped)
// What --json prints.
struct Report {
  std::vector<ReportedDifference> differences{};
  std::vector<ReportedHost> hosts{};
  std::vector<std::string> notes{};
  std::string file{};
  Ending result{};
  std::vector<std::string> errors{};
};
BOOST_DESCRIBE_STRUCT(Report, (), (differences, hosts, notes, file, result, errors))
// Fills in up to `notes`.
Report report_of(const std::vector<PushedHost>& hosts, const Config& config);

}  // namespace wardom::push
