// Checks in the background whether this host's running guests could leave it, so that `status`
// names those that could not before anybody needs them to. On the loop's thread.
//
// A guest is checked some seconds after it or the state of a host has changed, and every few
// minutes. One batch is under way at a time; it opens one connection to this host's libvirtd, and
// one to each host that it has to ask, which is one as a rule.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "libha/features/guests/needs/site.hpp"
#include "libha/features/migration/preflight/findings.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class MigrationAudit {
 public:
  MigrationAudit(boost::asio::io_context& io, SightSource sight, needs::Site site);

  void every_second(const core::Member& member, Instant now);
  // Notes, not problems: a guest that cannot migrate is still protected, and may be meant to stay.
  const std::vector<core::Problem>& notes() const { return notes_; }

 private:
  struct Audited {
    std::size_t digest{0};  // of what the outcome depends on
    Instant due;
    std::optional<preflight::Finding> obstacle{};
  };
  struct Batch;

  void begin(const Sight& sight, const std::vector<GuestId>& guests);
  void rank(const std::shared_ptr<Batch>& batch);
  void conclude(const Batch& batch);
  void write_notes(const core::Member& member);

  boost::asio::io_context& io_;
  SightSource sight_;
  const needs::Site site_;
  std::map<GuestId, Audited> guests_;
  std::vector<core::Problem> notes_;
  bool busy_{false};
  boost::asio::thread_pool pool_{1};  // the last: its work uses what is above
};

}  // namespace wardom::daemon
