#include "libha/core/guests/own_health.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>

#include "libha/core/base/host_text.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/health/health_summary.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// A new daemon keeps its predecessor's causes while it waits for the first report.
constexpr int kFirstReportIntervals = 3;
constexpr Duration kFirstReportSlack = std::chrono::seconds{5};
// What is left of a probation is recorded so many times, and at most once a minute.
constexpr int kProbationRecords = 24;
constexpr Duration kLeastProbationStep = std::chrono::minutes{1};
constexpr Duration kRecordDeferredAtMost = std::chrono::seconds{30};

std::string cleared_text(HostId host, const HealthRecord& record) {
  std::set<Component> latched;
  for (const auto& cause : record.causes)
    if (cause.latched) latched.insert(cause.component);
  std::string ended;
  for (const Component component : latched)
    ended += (ended.empty() ? "its latched findings (" : ", ") + std::string(to_text(component));
  if (!ended.empty()) ended += ")";
  if (record.probation.left.count() > 0)
    ended += ended.empty() ? "its probation" : " and its probation";
  return host_text(host) + (ended.empty() ? " had no latched finding and was not on probation"
                                          : " is cleared of " + ended);
}

}  // namespace

HealthRecord& OwnHealth::open_record() {
  if (record_) return *record_;
  auto& record = record_.emplace();
  record.mode = policy_.mode;
  return record;
}

void OwnHealth::on_report(const HostHealth& report, Turn& turn) {
  if (policy_.mode == HealthMode::off) return;
  report_ = report;
  heard_ = true;
  apply_report(turn);
}

void OwnHealth::apply_report(Turn& turn) {
  const bool reporting = report_.state != HealthState::unknown;
  if (!record_ && !reporting) return;
  auto& record = open_record();
  // A report from before the last `host clear` does not say that the host is well.
  record.reporting = reporting && report_.cleared >= record.cleared;
  record.causes = causes_after(record, report_);
  if (table_.loaded()) tell_state(turn);
}

// Each step up is told once, and so is the return to `healthy`.
void OwnHealth::tell_state(Turn& turn) {
  auto& record = open_record();
  const auto state = reported_state(record);
  const bool recovered = state == HealthState::healthy && record.told > HealthState::healthy;
  if (state <= record.told && !recovered) return;
  record.told = state;
  if (recovered)
    return turn.note({Severity::notice, "health", table_.self(), GuestId{}, RecoveryId{},
                      Step::none, "is healthy again", WallTime{}, Event::host_healthy});
  const char* text = state == HealthState::watch         ? "is worth a look: "
                     : state == HealthState::quarantined ? "is likely to fail: "
                                                         : "is expected to fail: ";
  turn.note({state == HealthState::watch ? Severity::notice : Severity::warning, "health",
             table_.self(), GuestId{}, RecoveryId{}, Step::none,
             text + cause_text(record.causes.front()), WallTime{}, Event::host_ill});
}

void OwnHealth::on_table_loaded(Turn& turn) {
  loaded_at_ = probation_counted_ = turn.now.at;
  if (policy_.mode == HealthMode::off) return keep_only_evacuation();
  if (table_.content().health) record_ = table_.content().health;
  if (!record_ && policy_.mode != HealthMode::act) return;
  auto& record = open_record();
  if (record.mode == HealthMode::off) record.probation.judged = table_.me().incarnation.number - 1;
  record.mode = policy_.mode;
  record.probation.left = std::min(record.probation.left,
                                   std::chrono::ceil<std::chrono::milliseconds>(policy_.probation));
  // What an earlier boot has reported is over, unless it is latched.
  if (heard_ || board_.table(table_.self()).writer != table_.me().incarnation) apply_report(turn);
}

// So that the guests that have left come home once the mode is `act` again.
void OwnHealth::keep_only_evacuation() {
  const auto& stored = table_.content().health;
  if (stored && stored->evacuation.phase != EvacuationPhase::none)
    open_record().evacuation = {EvacuationPhase::away, stored->evacuation.since};
}

void OwnHealth::on_machine_stops() {
  if (!record_ || !table_.loaded()) return;
  record_->probation.stopped = table_.me().incarnation.number;
  store_now();
}

std::optional<std::string> OwnHealth::clear(const std::string& by, Turn& turn) {
  if (policy_.mode == HealthMode::off) return std::nullopt;
  auto& record = open_record();
  auto ended = cleared_text(table_.self(), record);
  record.reporting = false;
  record.cleared = WallTime{std::max(turn.now.wall.ms, record.cleared.ms + 1)};
  record.probation.left = {};
  record.probation.judged = table_.me().incarnation.number - 1;
  std::erase_if(record.causes, [](const HealthCause& cause) { return cause.latched; });
  turn.note({Severity::notice, "operator", table_.self(), GuestId{}, RecoveryId{}, Step::none,
             "its latched findings and its probation are cleared, says " + by});
  tell_state(turn);
  store_now();
  return ended;
}

void OwnHealth::set_evacuation(const HealthEvacuation& evacuation) {
  if (record_) record_->evacuation = evacuation;
}

void OwnHealth::tick(Turn& turn) {
  const auto now = turn.now.at;
  if (!record_ || policy_.mode == HealthMode::off) return;
  if (!heard_ && now - loaded_at_ >= kFirstReportIntervals * policy_.interval + kFirstReportSlack) {
    heard_ = true;
    apply_report(turn);
  }
  count_down_probation(now);
  begin_probation(now);
}

void OwnHealth::begin_probation(Instant now) {
  auto& probation = open_record().probation;
  const auto boot = table_.me().incarnation.number;
  const auto& maintenance = table_.content().maintenance;
  // A new record answers for no earlier boot. Nor is a host blamed for one that ended in
  // maintenance, which only the host itself can have ended since.
  if (!table_.content().health || (maintenance && maintenance->on)) probation.judged = boot - 1;
  const auto* verdict = board_.verdicts().find(table_.self());
  if (verdict == nullptr) return;
  const auto dead = verdict->incarnation.number;
  if (dead <= probation.judged || dead >= boot) return;
  probation.judged = dead;
  // A reboot is proved of a host that was stopped by hand too. One that crashed has left guests.
  const bool left_guests = std::ranges::any_of(table_.entries(), [&](const GuestEntry& entry) {
    return entry.holder.number == dead && is_active(entry.phase) && entry.wanted == Wanted::running;
  });
  if (dead == probation.stopped || (verdict->proof == Proof::rebooted && !left_guests)) return;
  probation.left = std::chrono::ceil<std::chrono::milliseconds>(policy_.probation);
  probation_counted_ = now;
}

void OwnHealth::count_down_probation(Instant now) {
  auto& left = open_record().probation.left;
  const auto passed = std::chrono::floor<std::chrono::milliseconds>(now - probation_counted_);
  const auto step = std::max(policy_.probation / kProbationRecords, kLeastProbationStep);
  if (passed < std::min<Duration>(left, step)) return;
  left -= std::min(left, passed);
  probation_counted_ = probation_counted_ + passed;
}

void OwnHealth::store(Instant now) {
  if (table_.content().health == record_) return unstored_since_.reset();
  unstored_since_ = unstored_since_.value_or(now);
  const auto* leading = board_.leading_decision();
  const bool recovering =
      leading != nullptr && (leading->health.pause == HealthPause::recovery ||
                             std::ranges::any_of(leading->assignments, [](const Assignment& one) {
                               return is_recovery(one.cause);
                             }));
  if (!recovering || now - *unstored_since_ >= kRecordDeferredAtMost) store_now();
}

void OwnHealth::store_now() {
  unstored_since_.reset();
  if (board_.level() >= kSecondLevel && table_.content().health != record_)
    table_.change().health = record_;
}

}  // namespace wardom::core
