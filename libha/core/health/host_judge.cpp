#include "libha/core/health/host_judge.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <string_view>
#include <utility>

#include "libha/core/health/event_rules.hpp"
#include "libha/core/health/guest_rules.hpp"
#include "libha/core/health/metric.hpp"
#include "libha/core/health/source_parts.hpp"
#include "libha/core/health/source_pulse.hpp"

namespace wardom::core {
namespace judging {
namespace {

constexpr int kGapsToForgetGuests = 5;
constexpr int kGapsToBeUnknown = 10;
// No source has this name.
constexpr std::string_view kJudgeItself = "\n";

}  // namespace

struct Source {
  std::string name;
  SourcePulse pulse{};
  SourceParts parts{};
  GuestRules guest_rules{};
  std::vector<GuestLoad> guests{};
  std::uint32_t memory_pressure{0};
  bool readable{false};
};

namespace {

// In permille; 0 where the sample has none.
std::uint32_t memory_pressure_in(const Sample& sample) {
  for (const Part& part : sample.parts)
    for (const Measure& measure : part.measures)
      if (part.component == Component::load && part.name == "memory" &&
          measure.metric.name == metric::kPressure.name && measure.value > 0)
        return static_cast<std::uint32_t>(10 * std::min(measure.value, 100.0));
  return 0;
}

}  // namespace

}  // namespace judging

struct HostJudge::State {
  HealthPolicy policy;
  judging::HostWide host;
  judging::EventRules events{};
  std::vector<judging::Source> sources{};
  WallTime cleared{};
  bool knows_clears{false};  // clear() was called before
  bool only_look{false};
};

HostJudge::HostJudge(const HealthPolicy& settings, std::vector<std::string> ignored)
    : state_(std::make_unique<State>(
          State{settings, {std::move(ignored), judging::Cooling{settings}}})) {}
HostJudge::HostJudge(HostJudge&&) noexcept = default;
HostJudge& HostJudge::operator=(HostJudge&&) noexcept = default;
HostJudge::~HostJudge() = default;

void HostJudge::set_disk_model(std::shared_ptr<const DiskModel> model) {
  state_->host.drives.set_model(std::move(model));
}

// A drive's past runs by its own power-on hours.
void HostJudge::recall(const Part& drive, WallTime /*read_at*/) {
  state_->host.drives.recall(drive);
}

void HostJudge::restore(const HostHealth& earlier) {
  judging::HostWide& host = state_->host;
  state_->cleared = earlier.cleared;
  for (const Finding& finding : earlier.findings)
    if (!std::ranges::contains(host.ignored, finding.part)) host.book.restore(finding);
}

const std::set<std::string>& HostJudge::worked() const { return state_->host.worked; }

void HostJudge::restore_worked(std::set<std::string> earlier) {
  state_->host.worked = std::move(earlier);
}

void HostJudge::add(const Sample& sample, Now now) {
  State& s = *state_;
  auto source = std::ranges::find(s.sources, sample.source, &judging::Source::name);
  if (sample.absent && source == s.sources.end()) return;
  if (source == s.sources.end()) {
    if (s.sources.size() >= kMaxJudgedSources) return;
    source = s.sources.insert(source, judging::Source{sample.source});
  }
  judging::Round round{s.policy, now, s.only_look};
  const auto drive_need = [&s](std::string_view name) {
    Need need = Need::unknown;
    for (const judging::Source& each : s.sources)
      need = std::max(need, each.parts.drive_need(name));
    return need;
  };
  s.events.judge(sample, s.host.ignored, drive_need, round);
  if (sample.absent || !source->pulse.add(sample, round)) {
    s.host.book.interrupt(sample.source, round);
    return;
  }
  round.from_bmc = source->pulse.is_bmc();
  round.from_drives = sample.source == "smartctl";
  std::size_t room = kMaxJudgedParts + source->parts.size();
  for (const judging::Source& each : s.sources) room -= each.parts.size();
  source->readable = source->parts.judge(sample, room, s.host, round);
  source->guest_rules.judge(sample.guests, round);
  source->guests = sample.guests;
  source->memory_pressure = judging::memory_pressure_in(sample);
  s.host.book.enter(sample.source, round);
}

HostHealth HostJudge::judge(Now now) {
  State& s = *state_;
  HostHealth health;
  health.cleared = s.cleared;
  judging::Round round{s.policy, now};
  for (const judging::Source& source : s.sources) {
    if (!source.pulse.silent_for(judging::kGapsToForgetGuests, now.at)) {
      health.guests.insert(health.guests.end(), source.guests.begin(), source.guests.end());
      health.memory_pressure = std::max(health.memory_pressure, source.memory_pressure);
    }
    if (!source.pulse.silent_for(judging::kGapsToBeUnknown, now.at)) {
      if (source.readable) health.state = HealthState::healthy;
      continue;
    }
    s.host.book.interrupt(source.name, {s.policy, now});
    if (!std::ranges::contains(s.host.ignored, source.name)) source.pulse.judge(source.name, round);
  }
  s.host.book.enter(judging::kJudgeItself, round);
  health.findings = s.host.book.findings(s.policy, now.at);
  if (!health.findings.empty()) health.state = health.findings.front().calls_for;
  return health;
}

void HostJudge::clear(WallTime when) {
  State& s = *state_;
  // The first that is heard of may be months old. A later one is new, whatever the clock of the
  // host on which it was given says.
  const bool surely_new = std::exchange(s.knows_clears, true);
  if (when <= s.cleared) return;
  s.cleared = when;
  s.host.book.clear(surely_new ? WallTime{std::numeric_limits<std::int64_t>::max()} : when);
  s.events.clear();
  for (judging::Source& source : s.sources) source.parts.clear();
}

HostHealth judge_once(std::span<const Sample> samples,
                      const std::shared_ptr<const DiskModel>& model) {
  // Samples may share a source's name, and are no series for that: each gets a judge of its own.
  HostHealth all;
  const Now now{};
  for (const Sample& sample : samples) {
    HostJudge judge{HealthPolicy{}};
    judge.state_->only_look = true;
    judge.set_disk_model(model);
    judge.add(sample, now);
    const HostHealth one = judge.judge(now);
    all.state = std::max(all.state, one.state);
    all.findings.insert(all.findings.end(), one.findings.begin(), one.findings.end());
    all.guests.insert(all.guests.end(), one.guests.begin(), one.guests.end());
  }
  std::ranges::stable_sort(all.findings, std::greater{}, &Finding::calls_for);
  if (all.findings.size() > kMaxFindings) all.findings.resize(kMaxFindings);
  return all;
}

}  // namespace wardom::core
