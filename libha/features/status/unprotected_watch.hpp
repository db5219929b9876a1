// Remembers the unprotected guests that each host reports, and names those that go down with their
// host. They enter the recovery's timeline, which every host keeps. On the loop's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/context.hpp"

namespace wardom::daemon {

class UnprotectedWatch {
 public:
  void on_step(const wire::StepMessage& step);
  // `own`: the unprotected guests that run on this host.
  void every_second(const Sight& sight, const std::vector<std::string>& own, runtime::Loop& loop);
  void add_problems(const Sight& sight, std::vector<core::Problem>& problems) const;

 private:
  struct Remembered {
    Incarnation boot;
    std::vector<std::string> names;
    std::optional<Instant> proved_at{};  // when this host first saw the proof of that boot's end
  };
  struct Loss {
    HostId host;
    WallTime at;
    std::vector<std::string> names;  // of those that have not run since
  };

  void remember(const Sight& sight);
  bool record_loss(const Sight& sight, HostId host, Remembered& guests, runtime::Loop& loop) const;
  void read_losses(const Sight& sight);
  [[nodiscard]] std::set<std::string> running_names(const Sight& sight) const;

  std::vector<std::string> own_;
  std::map<std::pair<HostId, std::uint64_t>, Remembered> remembered_;  // by host and boot
  std::map<RecoveryId, Loss> losses_;
  std::map<RecoveryId, std::vector<std::string>> names_read_;
  bool has_news_{false};
  std::size_t recoveries_read_{0};
};

}  // namespace wardom::daemon
