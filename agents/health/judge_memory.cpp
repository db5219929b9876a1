#include "agents/health/judge_memory.hpp"

#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <chrono>
#include <system_error>
#include <utility>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/features/health/store/drives.hpp"

namespace wardom::collector {
namespace {

constexpr Duration kDiskHungAfter = std::chrono::seconds{30};

// A report, in the form in which wardomd gets it, and the parts that have worked.
struct FindingsFile {
  health::Report report;
  std::vector<std::string> worked;
};
BOOST_DESCRIBE_STRUCT(FindingsFile, (), (report, worked))
void json_keys(mapping::Keys<FindingsFile>& keys) {
  const auto command = [](const FindingsFile&) { return std::string(api::ReportHealth::kName); };
  keys.may_lack()
      .tolerate_wrong_values()
      .derive_before(&FindingsFile::report, "do", command)
      .flatten(&FindingsFile::report);
}

Result<core::HostHealth> read_findings(const std::filesystem::path& file, core::HostJudge& judge) {
  if (::access(file.c_str(), F_OK) != 0) return core::HostHealth{};
  if (const auto kept = mapping::parse<FindingsFile>(proc::read_file(file.string()).value_or(""))) {
    const auto& [report, worked] = kept.value();
    judge.restore_worked({worked.begin(), worked.end()});
    return health::bounded(report).health;
  }
  return failure(file.string() + " is damaged: findings from before this start are lost");
}

Result<void> write_findings(const std::filesystem::path& file, const core::HostHealth& health,
                            const std::set<std::string>& worked) {
  std::error_code told_by_the_write;
  std::filesystem::create_directories(file.parent_path(), told_by_the_write);
  const auto kept = mapping::write(
      FindingsFile{health::bounded(health::Report{health}), {worked.begin(), worked.end()}});
  return proc::replace_file(file.string(), boost::json::serialize(kept) + "\n", proc::Flush::all);
}

// A history that cannot be read is the recorder's to report.
void recall_drives(const std::filesystem::path& history, core::HostJudge& judge) {
  auto drives = health_store::read_drives(history);
  if (!drives) return;
  for (auto& drive : drives.value())
    for (auto& reading : drive.readings)
      judge.recall({.component = core::Component::disk,
                    .name = drive.name,
                    .serial = drive.serial,
                    .model = drive.model,
                    .condition = reading.condition,
                    .measures = std::move(reading.measures)},
                   reading.at);
}

}  // namespace

JudgeMemory::JudgeMemory(const Options& options, std::shared_ptr<Mailbox> main,
                         std::function<void(Recalled)> take)
    : file_(options.state_dir / "findings.json"), worker_("findings", std::move(main)) {
  worker_.run(
      [file = file_, history = options.history_file(), policy = options.config.health] {
        Recalled recalled{core::HostJudge(policy, policy.ignore)};
        if (auto earlier = read_findings(file, recalled.judge))
          recalled.earlier = std::move(earlier).value();
        else
          recalled.lost = earlier.error().message;
        recall_drives(history, recalled.judge);
        return recalled;
      },
      [this, take = std::move(take)](Recalled recalled) {
        written_ = recalled.earlier;
        worked_written_ = recalled.judge.worked();
        take(std::move(recalled));
      });
}

void JudgeMemory::keep(const core::HostHealth& health, const std::set<std::string>& worked) {
  worked_ = worked;
  newest_ = {.state = health.state, .findings = health.findings, .cleared = health.cleared};
  write_newest();
}

// After an error the next keep() tries again.
void JudgeMemory::write_newest() {
  const bool is_written =
      write_error_.empty() && same_verdict(newest_, written_) && worked_ == worked_written_;
  if (worker_.busy() || is_written) return;
  worker_.run([file = file_, health = newest_,
               worked = worked_] { return write_findings(file, health, worked); },
              [this, health = newest_, worked = worked_](const Result<void>& result) {
                write_error_ = result ? "" : result.error().message;
                if (!result) return;
                written_ = health;
                worked_written_ = worked;
                write_newest();
              });
}

std::optional<health::Trouble> JudgeMemory::trouble(Clock::time_point now) const {
  const bool hangs = worker_.busy() && now - worker_.began() > kDiskHungAfter;
  if (!hangs && write_error_.empty()) return std::nullopt;
  return health::Trouble{"findings would not survive a restart of wardom-health: " +
                             (hangs ? file_.string() + " does not answer" : write_error_),
                         "mend that file system, or make room in it"};
}

}  // namespace wardom::collector
