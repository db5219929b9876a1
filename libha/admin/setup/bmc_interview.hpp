// The questions about BMCs. Answers count once each BMC has been read, and is its host's own.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libha/admin/setup/config_text.hpp"
#include "libha/admin/setup/dialogue.hpp"
#include "libha/admin/setup/hosts.hpp"

namespace wardom::setup {

// What --bmc says, by host.
Outcome<std::map<std::string, std::string>> given_bmcs(const Options& options,
                                                       const Cluster& cluster);
// The text of a file of PEM certificates.
Result<std::string> read_ca_file(const std::string& path);

// Fills in what `choices` has about BMCs. Returns a note on each that cannot be verified.
Outcome<std::vector<std::string>> ask_for_bmcs(const Options& options, const Cluster& cluster,
                                               Hosts& hosts, const Dialogue& dialogue,
                                               Choices& choices);
// Reads the BMCs of an existing wardom.toml with a given password or CA that no host has yet.
Outcome<void> try_given_files(const Cluster& cluster, Hosts& hosts, const std::string& config_text,
                              const FileContents& given);

}  // namespace wardom::setup
