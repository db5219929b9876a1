// What the judge must know after a restart: its findings, the last `host clear` and which supplies
// and fans have worked, which are kept in a file of their own since history may be lost, and its
// drives' earlier readings.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "agents/health/change_log.hpp"
#include "agents/health/options.hpp"
#include "agents/health/worker.hpp"
#include "libha/core/health/host_judge.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::collector {

struct Recalled {
  core::HostJudge judge;  // it knows the drives' past
  core::HostHealth earlier{};
  std::string lost{};  // why `earlier` is empty although there is a file
};

class JudgeMemory {
 public:
  // Begins to read. `take` is called in the main thread, once, and never if the disk hangs.
  JudgeMemory(const Options& options, std::shared_ptr<Mailbox> main,
              std::function<void(Recalled)> take);

  // Writes the file if this differs from what is in it.
  void keep(const core::HostHealth& health, const std::set<std::string>& worked);
  [[nodiscard]] bool busy() const { return worker_.busy(); }
  [[nodiscard]] std::optional<health::Trouble> trouble(Clock::time_point now) const;

 private:
  void write_newest();

  std::filesystem::path file_;
  core::HostHealth newest_;
  core::HostHealth written_;
  std::set<std::string> worked_;
  std::set<std::string> worked_written_;
  std::string write_error_;
  Worker worker_;
};

}  // namespace wardom::collector
