#include "agents/health/collector.hpp"

#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace wardom::collector {
namespace {

// For the state directory, before the first readings are judged without it.
constexpr Duration kRecallTimeout = std::chrono::seconds{5};
// For a round's readings, before it is reported without those that are late.
constexpr Duration kLongestRound = std::chrono::seconds{2};
constexpr Duration kLongestModelInterval = std::chrono::minutes{1};

core::Now read_clocks() {
  return {{Clock::now().time_since_epoch()},
          {whole_ms(std::chrono::system_clock::now().time_since_epoch())}};
}

}  // namespace

Collector::Collector(const Options& options, std::vector<TimedSource> sources,
                     std::shared_ptr<Mailbox> main, const Log& log)
    : interval_(options.config.health.interval),
      main_(std::move(main)),
      log_(log),
      waiting_sources_(std::move(sources)),
      begin_by_(Clock::now() + kRecallTimeout),
      judge_(options.config.health, options.config.health.ignore),
      changes_(log),
      memory_(options, main_, [this](Recalled recalled) { take(std::move(recalled)); }),
      models_(options.state_dir,
              std::min(options.config.health.disk_interval, kLongestModelInterval), main_,
              [this](const std::string& origin) {
                judge_.set_disk_model(models_.model());
                log_(core::Severity::info, "disk model: " + origin);
              }),
      daemon_(options.socket, main_, log,
              [this](health::Guidance guidance) { take(std::move(guidance)); }),
      remedies_(options.config, options.host, options.state_dir),
      history_(options) {}

Clock::time_point Collector::tick() {
  const auto now = Clock::now();
  models_.tick(now);
  if (lanes_.empty()) {
    if (now < begin_by_ && !(recalled_ && models_.has_read())) return begin_by_;
    begin(now);
  }
  if (now >= round_.due) {
    if (round_.began) conclude(true);
    round_.began = now;
    round_.due = next_after(round_.due, interval_, now);
    history_.listen();
  }
  auto next = round_.due;
  for (const auto& lane : lanes_) next = std::min(next, lane->tick(now));
  if (round_.began) {
    const auto ends_by = *round_.began + std::min(interval_ / 2, kLongestRound);
    const auto reads = [&](const auto& lane) { return lane->reads_since(*round_.began); };
    if (now < ends_by && std::ranges::any_of(lanes_, reads)) return std::min(next, ends_by);
    round_.began.reset();
    conclude(true);
  } else if (has_news_) {
    conclude(false);
  }
  return next;
}

bool Collector::has_unfinished_work() const {
  return memory_.busy() || std::ranges::any_of(lanes_, &SourceLane::holds_session);
}

// All intervals count from one instant, so that readings fall into the same round.
void Collector::begin(Clock::time_point now) {
  judge_.set_disk_model(models_.model());
  round_.due = now;
  for (auto& source : std::exchange(waiting_sources_, {}))
    lanes_.push_back(std::make_unique<SourceLane>(
        std::move(source), now, main_, [this](core::Sample sample) { take(std::move(sample)); }));
}

// If the disk was slow, findings have been made meanwhile: the new judge gets those too.
void Collector::take(Recalled recalled) {
  if (!recalled.lost.empty()) log_(core::Severity::warning, recalled.lost);
  auto& findings = recalled.earlier.findings;
  for (const auto& finding : health_.findings) {
    std::erase_if(findings, [&](const auto& earlier) { return same_cause(earlier, finding); });
    findings.push_back(finding);
  }
  judge_ = std::move(recalled.judge);
  judge_.restore(recalled.earlier);
  if (health_.cleared > recalled.earlier.cleared) judge_.clear(health_.cleared);
  if (!lanes_.empty() || models_.has_read()) judge_.set_disk_model(models_.model());
  recalled_ = true;
#ifdef __GLIBC__
  ::malloc_trim(0);  // years of drives' readings have been freed
#endif
}

void Collector::take(core::Sample sample) {
  judge_.add(sample, read_clocks());
  history_.recorder().record(std::move(sample));
  has_news_ = true;
}

void Collector::take(health::Guidance guidance) {
  remedies_.guide(guidance);
  history_.recorder().set_emptied(guidance.in_force &&
                                  guidance.state == core::HealthState::evacuating);
  judge_.clear(guidance.cleared);
  has_news_ = has_news_ || guidance.cleared > health_.cleared;
  // Once a round: the answer to a report in between must not pass for a second reading.
  if (std::exchange(round_.wants_daemons_sample, false)) take(std::move(guidance.sample));
}

void Collector::conclude(bool round_ends) {
  has_news_ = false;
  const auto before = std::exchange(health_, judge_.judge(read_clocks()));
  if (!round_ends && same_verdict(before, health_)) return;
  round_.wants_daemons_sample = round_.wants_daemons_sample || round_ends;
  memory_.keep(health_, judge_.worked());
  history_.recorder().set_findings(health_.findings);
  auto made = report();
  changes_.show(made);
  daemon_.send(std::move(made));
}

health::Report Collector::report() {
  health::Report report{
      .health = health_, .troubles = remedies_.troubles(), .actions = remedies_.take_actions()};
  for (const auto& lane : lanes_) report.sources.push_back(lane->state());
  history_.add_troubles(report.troubles);
  for (const auto& trouble : {memory_.trouble(Clock::now()), models_.trouble()})
    if (trouble) report.troubles.push_back(*trouble);
  for (const auto& action : report.actions) {
    log_(core::Severity::notice, action);
    history_.recorder().record_action(action);
  }
  return report;
}

}  // namespace wardom::collector
