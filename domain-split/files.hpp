// The files of a divided cluster: one wardom.toml for all hosts, and each domain's corosync.conf.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "domain-split/split.hpp"
#include "libha/config/config.hpp"

namespace wardom::split {

struct File {
  std::string name;  // "wardom.toml", "d1/corosync.conf"
  std::string text;
};
using Files = std::vector<File>;  // wardom.toml first
std::string ring_file(const std::string& domain);  // the name of its corosync.conf
// What that says. Error: it is not among the files.
Result<std::string> ring_in(const Files& files, const std::string& domain);

// The files of a cluster that there is, and what its wardom.toml says.
struct Present {
  Files files;
  Config config;
};

// Of a new cluster. `base`: the text of a wardom.toml without [[domain]] and [[host]], which are
// written after it; `base_name` is what it is called. Error: what is missing or wrong, by host, or
// with its place in the file.
Result<Files> new_files(const Site& site, const std::vector<Domain>& domains,
                        const std::string& base, const std::string& base_name);

// Of a cluster that has `before`: with those hosts and domains more that stand in none of its
// files, under ids above all others. All else stays as it is. `before_name`: of its wardom.toml.
// Error: the same, or a domain without its corosync.conf.
Result<Files> grown_files(const Site& site, const std::vector<Domain>& domains,
                          const Present& before, const std::string& before_name);

}  // namespace wardom::split
