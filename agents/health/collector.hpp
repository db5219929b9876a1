// The main thread of wardom-health: from the sources' samples to the judge, the history, wardomd
// and the remedies. It never waits for a device, a file or another process: workers do.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "agents/health/change_log.hpp"
#include "agents/health/daemon_link.hpp"
#include "agents/health/history.hpp"
#include "agents/health/judge_memory.hpp"
#include "agents/health/mailbox.hpp"
#include "agents/health/model_watch.hpp"
#include "agents/health/options.hpp"
#include "agents/health/source_lane.hpp"
#include "libha/core/health/host_judge.hpp"
#include "libha/features/health/remedies/remedies.hpp"

namespace wardom::collector {

class Collector {
 public:
  Collector(const Options& options, std::vector<TimedSource> sources, std::shared_ptr<Mailbox> main,
            const Log& log);

  // After each delivery of the mailbox. Returns when to call it at the latest.
  Clock::time_point tick();
  // The process should not end yet: a BMC's session is open, or findings are being written.
  [[nodiscard]] bool has_unfinished_work() const;

 private:
  struct Round {
    Clock::time_point due{};
    std::optional<Clock::time_point> began{};  // nullopt: it has been reported
    bool wants_daemons_sample{false};
  };

  void begin(Clock::time_point now);
  void take(Recalled recalled);
  void take(core::Sample sample);
  void take(health::Guidance guidance);
  void conclude(bool round_ends);
  health::Report report();

  Duration interval_;
  std::shared_ptr<Mailbox> main_;
  Log log_;
  std::vector<TimedSource> waiting_sources_;  // until begin()
  Clock::time_point begin_by_;
  std::vector<std::unique_ptr<SourceLane>> lanes_;
  Round round_;
  core::HostJudge judge_;
  bool recalled_{false};
  bool has_news_{false};  // for the judge, since it last judged
  core::HostHealth health_;
  ChangeLog changes_;
  JudgeMemory memory_;
  ModelWatch models_;
  DaemonLink daemon_;
  health::Remedies remedies_;
  History history_;
};

}  // namespace wardom::collector
