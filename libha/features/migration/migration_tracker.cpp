#include "libha/features/migration/migration_tracker.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <random>
#include <set>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/migration_id.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using history::MigrationState;
using history::recorded_text;

constexpr Duration kRecordCopyTimeout = std::chrono::seconds{5};
// The hand-over does not wait for libvirt's last reading, but the record's figures need it.
constexpr Duration kLastReadingTimeout = std::chrono::seconds{5};

api::MigrationProgress shown_progress(const core::MigrationProgress& progress) {
  return {
      .elapsed_ms = whole_ms(progress.elapsed),
      .total_bytes = progress.total_bytes,
      .sent_bytes = progress.sent_bytes,
      .remaining_bytes = progress.remaining_bytes,
      .bytes_per_second = progress.bytes_per_second,
      .dirty_bytes_per_second = progress.dirty_bytes_per_second,
      .pass = progress.passes,
      .throttle_percent = progress.throttle_percent,
      .left_ms = progress.time_left ? std::optional(whole_ms(*progress.time_left)) : std::nullopt,
      .stalled = progress.stalled,
      .action = progress.action};
}

std::string route_text(const history::MigrationRecord& record) {
  return record.name + " from " + record.from + (record.to.empty() ? "" : " to " + record.to);
}

// Wardom has chosen it by itself.
bool nobody_asked(const history::MigrationRecord& record) {
  return core::is_evacuation(record.cause) ||
         (record.cause == core::MigrationCause::balance && record.by.empty());
}

std::string asker_text(const history::MigrationRecord& record) {
  if (record.cause == core::MigrationCause::pacemaker) return "for Pacemaker";
  if (record.cause == core::MigrationCause::maintenance) return "for maintenance";
  if (record.cause == core::MigrationCause::health) return "for a host's health";
  if (record.cause == core::MigrationCause::network) return "since its network is down there";
  if (record.cause == core::MigrationCause::balance)
    return "for balance" + (record.by.empty() ? "" : ", asked by " + record.by) + ": " +
           record.reason;
  return "asked by " + record.by;
}

std::string figures_text(const history::MigrationFigures& figures) {
  std::string text = std::to_string(figures.total_ms.value_or(0)) + " ms in all";
  if (figures.pause_ms) text += ", paused for " + std::to_string(*figures.pause_ms) + " ms";
  if (figures.bytes) text += ", " + std::to_string(*figures.bytes >> 20) + " MiB sent";
  return text;
}

// An evacuation tries a guest again and again. Its first failure is reported, and then its success.
bool repeats_a_failure(const history::MigrationLog& log, const history::MigrationRecord& record) {
  constexpr std::int64_t kRepeatWithinMs = whole_ms(std::chrono::minutes{10});
  if (!core::is_evacuation(record.cause) || record.state == MigrationState::done ||
      record.state == MigrationState::unverified)
    return false;
  return std::ranges::any_of(log.records(), [&](const history::MigrationRecord& earlier) {
    return earlier.id != record.id && earlier.guest == record.guest &&
           earlier.cause == record.cause && earlier.state == MigrationState::failed &&
           !earlier.attempts.empty() && earlier.ended_at &&
           record.asked_at.ms - earlier.ended_at->ms < kRepeatWithinMs;
  });
}

}  // namespace

MigrationTracker::MigrationTracker(SightSource sight, Relay& relay, MigrationVerifier& verifier,
                                   Tell tell, const std::filesystem::path& file)
    : sight_(std::move(sight)),
      relay_(relay),
      verifier_(verifier),
      tell_(std::move(tell)),
      log_(file) {
  const auto self = sight_().self.name;
  std::vector<Record> open;
  for (const auto& record : log_.records())
    if (record.from == self && !has_ended(record.state)) open.push_back(record);
  for (auto& record : open) {
    record.why = "wardomd of " + self + " stopped while it was " + to_text(record.state);
    record.state = MigrationState::interrupted;
    conclude(record);
  }
}

// ---- the course of one --------------------------------------------------------------------------

MigrationTracker::Live& MigrationTracker::add(const std::string& id, GuestId guest,
                                              const std::string& name, core::MigrationCause cause,
                                              const std::string& by) {
  const auto sight = sight_();
  const auto now = sight.loop.now();
  return live_[id] = {{.id = id,
                       .guest = guest,
                       .name = recorded_text(name),
                       .by = recorded_text(by),
                       .cause = cause,
                       .from = sight.self.name,
                       .asked_at = now.wall},
                      now.at};
}

void MigrationTracker::open(const std::string& id, const GuestEntry& guest,
                            core::MigrationCause cause, const std::string& by,
                            const std::string& to) {
  add(id, guest.guest, guest.name, cause, by).record.to = to;
}

// A request may be checked while an evacuation has the same guest in the queue.
MigrationTracker::Live* MigrationTracker::live_for(const core::MigrationEvent& event) {
  for (auto& [id, live] : live_)
    if (live.record.guest == event.guest && live.record.cause == event.spec.cause &&
        live.record.state != MigrationState::verifying)
      return &live;
  if (event.kind == core::MigrationEvent::Kind::failed) return nullptr;  // ended by its reply
  return &add(draw_migration_id(std::random_device{}), event.guest, event.name, event.spec.cause,
              event.spec.by);
}

void MigrationTracker::on_event(const core::MigrationEvent& event) {
  using Kind = core::MigrationEvent::Kind;
  const auto sight = sight_();
  const Names names(sight.config, sight.loop.member());
  const auto why = recorded_text(names.in_text(event.why));
  if (event.kind == Kind::lost) return record_loss(event.guest, why);
  auto* live = live_for(event);
  if (live == nullptr) return;
  auto& record = live->record;
  if (!event.spec.why.empty()) record.reason = recorded_text(names.in_text(event.spec.why));
  if (event.to != kNoHost) {
    live->to = event.to;
    record.to = names.host_text(event.to);
  }
  switch (event.kind) {
    case Kind::began:
      return begin_attempt(*live, event.spec.method);
    case Kind::done:
      return verify(*live);
    case Kind::failed:
    case Kind::lost:
      return fail(*live, why, event.withdrawn);
    case Kind::queued:
    case Kind::retrying:
      if (record.state == MigrationState::running) {
        record.attempts.back().why = why;
        if (event.kind == Kind::queued) record.attempts.pop_back();
      }
      record.why = event.kind == Kind::queued ? "waits for " + why : why;
      live->progress.reset();
      record.state = MigrationState::queued;
      save(record);
  }
}

// Whatever else the record would say, or says already: that it was cancelled, or interrupted.
void MigrationTracker::record_loss(GuestId guest, const std::string& why) {
  for (auto& [id, live] : live_) {
    if (live.record.guest != guest || live.record.state != MigrationState::running) continue;
    live.cancelled_by.clear();
    return fail(live, why);
  }
  const auto& records = log_.records();
  const auto last = std::find_if(records.rbegin(), records.rend(), [&](const Record& one) {
    return one.guest == guest && one.from == sight_().self.name && !one.attempts.empty();
  });
  if (last == records.rend() || !has_ended(last->state) || last->state == MigrationState::done)
    return;
  Record record = *last;
  record.state = MigrationState::failed;
  record.why = record.attempts.back().why = why;
  save(record);
  report(record, core::Event::migration_failed, core::Severity::warning, "has failed: " + why);
}

// That changes often, and is not worth a write.
void MigrationTracker::look_at_queue() {
  if (live_.empty()) return;
  const auto sight = sight_();
  const Names names(sight.config, sight.loop.member());
  const auto queue = sight.loop.member().migration_queue(sight.loop.now().at);
  for (auto& [id, live] : live_) {
    auto& record = live.record;
    const auto queued = std::ranges::find(queue, record.guest, &core::QueuedMigration::guest);
    if (record.state != MigrationState::queued || queued == queue.end()) continue;
    record.why = "waits for " + names.in_text(queued->waits_for) +
                 (queued->place > 1 ? ", at place " + std::to_string(queued->place) : "");
    if (queued->to != kNoHost) record.to = names.host_text(queued->to);
  }
}

void MigrationTracker::begin_attempt(Live& live, core::MigrationMethod method) {
  const auto now = sight_().loop.now();
  auto& record = live.record;
  const bool first = record.attempts.empty();
  if (first) record.figures.waited_ms = whole_ms(now.at - live.asked);
  if (record.attempts.size() == history::kMaxRecordedAttempts)
    record.attempts.erase(record.attempts.begin());
  record.attempts.push_back({record.to, method, now.wall});
  record.state = MigrationState::running;
  record.why.clear();
  live.progress.reset();
  save(record);
  if (first)
    report(record, core::Event::migration_began, core::Severity::notice,
           "has begun, by " + std::string(history::to_text(method)) + ", " + asker_text(record));
}

void MigrationTracker::on_progress(const core::MigrationProgress& progress) {
  const auto found = std::ranges::find_if(live_, [&](const auto& one) {
    const Live& live = one.second;
    const bool complete = live.progress && live.progress->completed;
    return live.record.guest == progress.guest &&
           (live.record.state == MigrationState::running ||
            (live.record.state == MigrationState::verifying && !complete));
  });
  if (found == live_.end()) return;
  auto& live = found->second;
  auto& figures = live.record.figures;
  // Within one attempt the counts only grow.
  const auto before = live.progress.value_or(core::MigrationProgress{});
  auto& now = live.progress.emplace(progress);
  now.sent_bytes = std::max(now.sent_bytes, before.sent_bytes);
  now.passes = std::max(now.passes, before.passes);
  metrics_.on_sent(now.sent_bytes - before.sent_bytes);
  figures.bytes =
      figures.bytes.value_or(0) + static_cast<std::int64_t>(now.sent_bytes - before.sent_bytes);
  figures.passes = figures.passes.value_or(0) + (now.passes - before.passes);
  figures.encrypted = figures.encrypted.value_or(true) && now.encrypted;
  if (now.completed && now.downtime) figures.downtime_ms = whole_ms(*now.downtime);
  if (now.stalled && !std::exchange(live.told_stall, true))
    report(live.record, core::Event::migration_stalled, core::Severity::warning,
           "has stalled with " + std::to_string(now.remaining_bytes >> 20) + " MiB left" +
               (now.action.empty() ? "" : " (" + now.action + ")") +
               (now.method == core::MigrationMethod::post_copy
                    ? "; check the migration link, or the guest loses its memory"
                    : "; `wardomctl migration cancel " + live.record.id + "` ends it"));
}

void MigrationTracker::on_reply(const std::string& id, bool ok, const std::string& why) {
  const auto found = live_.find(id);
  if (found == live_.end() || found->second.record.state == MigrationState::verifying) return;
  if (found->second.record.state == MigrationState::checking && found->second.cancelled_by.empty())
    live_.erase(found);
  else if (!ok)
    fail(found->second, why);
}

void MigrationTracker::cancelled_by(const std::string& id, const std::string& by) {
  const auto found = live_.find(id);
  if (found != live_.end()) found->second.cancelled_by = by;
}

void MigrationTracker::verify(Live& live) {
  live.record.state = MigrationState::verifying;
  live.record.why.clear();
  live.switched = sight_().loop.now().at;
  save(live.record);
  verifier_.verify(
      live.record.guest, live.to, live.progress ? live.progress->paused_at : std::nullopt,
      [this, id = live.record.id](const auto& outcome) { live_.at(id).verification = outcome; });
}

void MigrationTracker::tick() {
  for (auto at = live_.begin(); at != live_.end();) {
    auto& live = (at++)->second;
    if (live.verification && ((live.progress && live.progress->completed) ||
                              sight_().loop.now().at >= live.switched + kLastReadingTimeout))
      end_verified(live);
  }
}

void MigrationTracker::end_verified(Live& live) {
  const auto outcome = *live.verification;
  auto& figures = live.record.figures;
  figures.verified = outcome.answered;
  if (outcome.pause) {
    using std::chrono::milliseconds;
    figures.pause_ms = std::chrono::round<milliseconds>(outcome.pause->length).count();
    figures.pause_error_ms = std::chrono::ceil<milliseconds>(outcome.pause->error).count();
  }
  if (!live.progress || !live.progress->completed) {  // these would be too low
    figures.bytes.reset();
    figures.passes.reset();
  }
  if (!outcome.failed) return end(live, MigrationState::done, outcome.why);
  end(live, MigrationState::unverified,
      live.record.name + " " + outcome.why + "; it is not resumed on " + live.record.from);
}

void MigrationTracker::fail(Live& live, const std::string& why, const std::string& withdrawn) {
  if (live.record.state == MigrationState::running)
    live.record.attempts.back().why = recorded_text(why);
  if (!live.cancelled_by.empty())
    return end(live, MigrationState::cancelled, "cancelled by " + live.cancelled_by);
  if (!withdrawn.empty()) return end(live, MigrationState::cancelled, "cancelled: " + withdrawn);
  end(live, MigrationState::failed, why);
}

void MigrationTracker::end(Live& live, MigrationState state, const std::string& why) {
  const auto now = sight_().loop.now();
  auto record = std::move(live.record);
  record.state = state;
  record.why = recorded_text(why);
  record.ended_at = now.wall;
  record.figures.total_ms = whole_ms(now.at - live.asked);
  live_.erase(record.id);
  conclude(record);
}

// A restart, or the end of an evacuation, may end a hundred that have never begun. Of those only
// the log tells.
void MigrationTracker::conclude(Record& record) {
  save(record);
  metrics_.on_ended(record);
  if (record.state == MigrationState::done)
    return report(record, core::Event::migration_done, core::Severity::notice,
                  "is done: " + figures_text(record.figures) + "; " + asker_text(record) +
                      (record.why.empty() ? "" : "; " + record.why));
  const bool told =
      !record.attempts.empty() || (record.state == MigrationState::failed && !nobody_asked(record));
  const auto severity = record.state == MigrationState::cancelled    ? core::Severity::notice
                        : record.state == MigrationState::unverified ? core::Severity::error
                                                                     : core::Severity::warning;
  report(record, told ? core::Event::migration_failed : core::Event::none, severity,
         record.state == MigrationState::cancelled ? "was " + record.why
                                                   : "has failed: " + record.why);
}

void MigrationTracker::save(Record& record) {
  ++record.revision;
  log_.put(record);
  std::set<std::string> targets;
  for (const auto& attempt : record.attempts) targets.insert(attempt.to);
  for (const auto& name : targets)
    if (const auto* target = member_called(sight_(), name))
      relay_.ask(target->id, api::request_of<api::CopyMigrationRecord>({mapping::write(record)}),
                 kRecordCopyTimeout, [](const json::value& /*reply*/) {});
}

void MigrationTracker::report(const Record& record, core::Event event, core::Severity severity,
                              const std::string& text) {
  if (repeats_a_failure(log_, record)) event = core::Event::none;
  tell_({severity, "target", sight_().self.id, record.guest, RecoveryId{}, core::Step::none,
         "migration " + record.id + " of " + route_text(record) + " " + text, WallTime{}, event});
}

// ---- records ------------------------------------------------------------------------------------

void MigrationTracker::take_copy(const Call<api::CopyMigrationRecord>& call) {
  const auto record = history::read_migration_record(call.request.record);
  const auto* known = record ? find(record->id) : nullptr;
  if (!record || record->from != api::envelope_of(call.line).from_host ||
      record->from == sight_().self.name || (known != nullptr && known->from != record->from))
    return call.fail(kUsage, "only its source sends a migration's record");
  log_.put(*record);
  call.reply({});
}

const MigrationTracker::Record* MigrationTracker::find(const std::string& id) const {
  const auto found = live_.find(id);
  return found == live_.end() ? log_.find(id) : &found->second.record;
}

const MigrationTracker::Record* MigrationTracker::requested_for(GuestId guest) const {
  for (const auto& [id, live] : live_)
    if (live.record.guest == guest && !nobody_asked(live.record) &&
        live.record.state != MigrationState::verifying)
      return &live.record;
  return nullptr;
}

std::vector<const MigrationTracker::Record*> MigrationTracker::all() const {
  std::vector<const Record*> all;
  for (const auto& record : log_.records())
    if (!live_.contains(record.id)) all.push_back(&record);
  for (const auto& [id, live] : live_) all.push_back(&live.record);
  std::ranges::reverse(all);
  std::ranges::stable_sort(all, std::greater{}, &Record::asked_at);
  return all;
}

api::Migration MigrationTracker::shown(const Record& record) const {
  if (const auto live = live_.find(record.id);
      live != live_.end() && live->second.progress && record.state == MigrationState::running)
    return {record, shown_progress(*live->second.progress)};
  return {record};
}

std::string MigrationTracker::metrics() const {
  const auto count = [this](MigrationState state) {
    return static_cast<std::size_t>(std::ranges::count_if(
        live_, [&](const auto& one) { return one.second.record.state == state; }));
  };
  return metrics_.text(count(MigrationState::running) + count(MigrationState::verifying),
                       count(MigrationState::queued));
}

}  // namespace wardom::daemon
