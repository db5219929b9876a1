// What this host's migrations have shown of each link: the pace that the estimate goes by.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

struct LinkMemory {
  std::uint64_t bytes_per_second{0};  // 0: no migration has shown it
  std::optional<Duration> overhead{};
  friend bool operator==(const LinkMemory&, const LinkMemory&) = default;
};

class LinkHistory {
 public:
  void restore(Link link, const LinkMemory& memory) { links_[link] = memory; }
  LinkMemory of(Link link) const;

  // True: it has learned something. A job's last reading may come before or after its `done`.
  bool on_event(const MigrationEvent& event, Instant now);
  bool on_progress(const MigrationProgress& progress);

 private:
  struct Job {
    Instant began;
    Link link{Link::storage};
    std::uint64_t limit_mib{0};
    bool telling{true};  // it has the link to itself, and copies no disk
    std::optional<Instant> done{};
    // The first and the newest reading while memory flowed.
    std::optional<MigrationProgress> first{};
    std::optional<MigrationProgress> newest{};
    std::optional<MigrationProgress> last{};  // of a job that has succeeded
  };
  static std::uint64_t rate_of(const Job& job);
  bool learn_if_complete(GuestId guest);
  void learn(const Job& job);

  std::map<GuestId, Job> jobs_;
  std::map<Link, LinkMemory> links_;
};

}  // namespace wardom::core
