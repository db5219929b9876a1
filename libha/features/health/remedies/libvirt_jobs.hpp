// What libvirt's status files say of the running guests, without asking libvirtd.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"

namespace wardom::health {

struct GuestStatus {
  std::string name;  // printable
  int pid{0};        // of its QEMU
  // Completes its name, such as "migrates away". Empty: a restart of libvirtd breaks no job of it.
  // A start is no such job: the next libvirtd ends a QEMU that is half started.
  std::string job{};
};

// Error: `xml` is no <domstatus>.
Result<GuestStatus> guest_status_of(const std::string& xml);

// Of each NAME.xml in `folder`, by name. Error: the folder or one of them cannot be read.
Result<std::vector<GuestStatus>> read_guest_statuses(const std::filesystem::path& folder);

}  // namespace wardom::health
