// What has to change for the hosts to reach the goal, in order. Pure.
//
// What happens once, happens on the host with the lowest id, and its files are written first. So of
// two setups at once, the one that comes second there finds a change and stops.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/setup/hosts.hpp"
#include "libha/admin/setup/interview.hpp"
#include "libha/config/config.hpp"

namespace wardom::setup {

struct Step {
  std::string name;  // for scripts
  std::string what;  // for people, without the hosts
  std::vector<Call> calls;
};

struct Plan {
  std::vector<Step> steps;              // none: the hosts are set up
  std::vector<std::string> notes;       // what the person should know before agreeing
  std::vector<std::string> unmeasured;  // hosts whose watchdog is still to be measured
};

// The key, passwords and certificates that the configuration names.
FileKinds named_files(const Config& config);

// `files`: what each host has of named_files(). `fresh_key`: is used if no host has a key.
Outcome<Plan> make_plan(const Cluster& cluster, const Goal& goal,
                        const std::vector<FileContents>& files, const std::string& fresh_key);

}  // namespace wardom::setup
