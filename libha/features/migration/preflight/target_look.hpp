// Whether another host's libvirtd would take running guests. Changes nothing. It blocks for
// `timeout` at most, so it is not for the daemon's loop.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "libha/core/migration/versions.hpp"
#include "libha/features/migration/preflight/findings.hpp"
#include "libha/features/migration/preflight/guest_look.hpp"

namespace wardom::preflight {

struct Target {
  std::string name;
  std::string uri;    // of its libvirtd
  bool named{false};  // by a person: a doubtful CPU or a slow answer is then only a remark
};

// One for each guest, all by one connection.
std::vector<Findings> look_at_target(const Target& target, const std::vector<GuestFacts>& guests,
                                     std::chrono::milliseconds timeout);

// Of that libvirtd and its QEMU; zeros if it does not answer within `timeout`.
core::HypervisorVersions ask_versions(const std::string& uri, std::chrono::milliseconds timeout);

// Whether look_at_target() finds out about that need by itself.
bool is_asked_of_target(const std::string& need);

}  // namespace wardom::preflight
