// The questions about BMCs. Answers count once each BMC has been read, and is its host's own.
#pragma once

#include <map>
#include <string>

#include "agents/wardomctl/setup/config_text.hpp"
#include "agents/wardomctl/setup/dialogue.hpp"
#include "agents/wardomctl/setup/hosts.hpp"

namespace wardom::setup {

// What --bmc says, by host.
Outcome<std::map<std::string, std::string>> given_bmcs(const Options& options,
                                                       const Cluster& cluster);
// The text of a file of PEM certificates.
Result<std::string> read_ca_file(const std::string& path);

// Fills in what `choices` has about BMCs.
Outcome<void> ask_for_bmcs(const Options& options, const Cluster& cluster, Hosts& hosts,
                           const Dialogue& dialogue, Choices& choices);

}  // namespace wardom::setup
