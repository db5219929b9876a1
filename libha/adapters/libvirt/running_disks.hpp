// The XML to record of a guest: its persistent definition, with the disks that it really uses.
// Pure. The rules and their reasons: docs/internals/decisions/0034.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace wardom::libvirt {

// Something that an administrator should know about one guest.
struct Finding {
  std::string what;
  std::string remedy;
  bool note{false};          // nothing is at risk
  bool is_autostart{false};  // which has its remedy in the catalogue of problems
};

// A guest as it was last seen running.
struct LastRun {
  std::string defined;  // its persistent definition then; for a transient guest, its inactive XML
  std::string running;  // its live XML
  std::set<std::string> unplugged;  // targets of defined disks that were detached from it
  friend bool operator==(const LastRun&, const LastRun&) = default;
};

// `before`: the previous reading, or an empty one.
LastRun next_run(const LastRun& before, std::string defined, std::string running);

struct Followed {
  std::string xml;  // the very text of the definition where no disk differs
  std::vector<Finding> findings;
};
Followed follow_running(const LastRun& run);
// What a migration's target is to define: the definition without the images and disks that the
// guest has left. Disks and media that only the running guest has stay temporary.
std::string definition_for_target(const LastRun& run);
// A stop changes nothing: each disk stays as it ran until its definition is changed. A change to
// one of its own backing images may be a commit or an outdated XML; the result is then undecided.
Followed follow_stopped(const LastRun& run, const std::string& defined_now);
// Why no host may start a guest from this recorded XML; nullopt: it is not undecided.
std::optional<std::string> why_undecided(const std::string& xml);

// Of each written disk: its target, format and images. The same on every host.
std::vector<std::string> disk_digests(const std::string& xml);
// An XML file that Pacemaker names, with the recorded image for each written disk that the file
// has as it had at the last start. `last_named`: disk_digests() of then. Where there are none, only
// an image that has become a backing file is replaced.
std::string follow_record(const std::string& named, const std::string& recorded,
                          const std::vector<std::string>& last_named);

}  // namespace wardom::libvirt
