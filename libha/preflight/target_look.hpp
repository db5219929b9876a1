// Whether another host's libvirtd would take running guests. Changes nothing. It blocks for
// `timeout` at most, so it is not for the daemon's loop.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "libha/core/migration/transport.hpp"
#include "libha/preflight/findings.hpp"
#include "libha/preflight/guest_look.hpp"

namespace wardom::preflight {

struct Target {
  std::string name;
  std::string uri;    // of its libvirtd
  bool named{false};  // by a person: a doubtful CPU or a slow answer is then only a remark
};

// One for each guest, all by one connection.
std::vector<Findings> look_at_target(const Target& target, const std::vector<GuestFacts>& guests,
                                     std::chrono::milliseconds timeout);

// What both libvirtds and their QEMUs offer. It blocks for `timeout` at each.
core::HypervisorVersions common_versions(const std::string& uri, const std::string& own_uri,
                                         std::chrono::milliseconds timeout);

// Whether look_at_target() finds out about that need by itself.
bool is_asked_of_target(const std::string& need);

}  // namespace wardom::preflight
