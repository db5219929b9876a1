// What the XML of a running guest says about migrating it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/features/migration/preflight/findings.hpp"

namespace wardom::preflight {

// The devices and settings that libvirt or QEMU does not migrate. Where that depends on more than
// the XML, it is a remark. qemu: major * 1,000,000 + minor * 1,000 + release.
Findings hindrances(const std::string& xml, std::uint64_t qemu);

// What a target has to run it with.
struct Platform {
  std::string emulator;
  std::string arch;
  std::string machine;
  std::string accelerator;
  bool host_cpu{false};  // the guest sees its host's own CPU
};
Platform platform_of(const std::string& xml);

struct Disk {
  std::string target;  // such as "vdb"
  std::string file;    // its top image, if that is a file
  bool written{false};
};
// Those that have a source.
std::vector<Disk> disks_of(const std::string& xml);

// A host's own CPU as a <cpu> to compare, from its domain capabilities; empty: they do not say.
std::string host_cpu_of(const std::string& domain_capabilities);

}  // namespace wardom::preflight
