// What this host has found out about the Ceph clusters of guests, with the guests' own keys. Any
// thread; a question blocks for two Site::timeout at most, unless its answer is still fresh.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/adapters/ceph/messages.hpp"
#include "libha/adapters/libvirt/guestxml/rbd_disks.hpp"
#include "libha/features/guests/needs/site.hpp"

namespace wardom::needs {

// Error: libvirt does not give the disk's key.
Result<ceph::Login> login_of(const Site& site, const guestxml::RbdSource& source);

class CephFacts {
 public:
  enum class Question : std::uint8_t { access, rights, features };
  ceph::Reply ask(const Site& site, const guestxml::RbdSource& source, Question question);

  // Why this host cannot use that disk's pool in the cluster `fsid`; empty: it can, or that is not
  // known. No answer counts only once it lasts: a Ceph node's death stalls all for a while.
  std::string why_unusable(const Site& site, const guestxml::RbdSource& source,
                           const std::string& fsid);

  // What why_unusable() has said lately.
  [[nodiscard]] std::set<std::string> troubles() const;
  // By which clusters have seen this host.
  [[nodiscard]] std::set<std::string> addresses() const;
  // The fsid of each RbdSource::route() that has answered.
  [[nodiscard]] std::map<std::string, std::string> clusters() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Known {
    ceph::Reply reply;
    Clock::time_point fresh_until;
  };
  struct Trouble {
    std::string text;
    Clock::time_point since;
    Clock::time_point seen;
  };

  mutable std::mutex mutex_;  // guards what follows
  std::map<std::string, Known> known_;
  std::map<std::string, Trouble> troubles_;
  std::set<std::string> addresses_;
  std::map<std::string, std::string> clusters_;
};

}  // namespace wardom::needs
