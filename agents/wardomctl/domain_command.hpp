// `wardomctl domain list` and `status --all`: every domain of the cluster, by the state volume.
// Who may read the volume does so, also while wardomd is down; anybody else asks wardomd.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "libha/api/domain_views.hpp"

namespace wardom::ctl {

struct AllDomains {
  std::vector<api::ListedDomain> domains;
};
BOOST_DESCRIBE_STRUCT(AllDomains, (), (domains))

void add_domain_commands(CLI::App& app, const std::string& socket, int& exit_code);
// All domains with their hosts and guests. Returns the exit code.
int show_all_domains(const std::string& socket, bool as_json);

}  // namespace wardom::ctl
