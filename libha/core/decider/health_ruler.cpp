#include "libha/core/decider/health_ruler.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "libha/core/base/second_level.hpp"
#include "libha/core/health/health_brakes.hpp"
#include "libha/core/health/health_view.hpp"

namespace wardom::core {
namespace {

// Verdicts and assignments wait while the decision is being written. So while one may be due, a
// new ruling waits for a write that is needed anyway, but no longer than this.
constexpr Duration kRulingDeferredAtMost = std::chrono::seconds{30};

}  // namespace

void HealthRuler::on_takeover() {
  correlator_.forget();
  deferred_since_.reset();
  room_checked_.reset();
}

void HealthRuler::tick(bool written_anyway, bool inquires, Turn& turn) {
  const auto now = turn.now.at;
  const auto& before = cell_.wanted().health;
  const bool concerned =
      policy_.mode == HealthMode::act || before != HealthRuling{} ||
      std::ranges::any_of(board_.members(), [&](HostId host) {
        const auto& record = board_.table(host).record.health;
        return record && (!record->causes.empty() || record->probation.left.count() > 0);
      });
  if (!concerned || cell_.wanted().level < kSecondLevel) return;
  const bool recovering = cell_.wanted().looks_back || scheduler_.recovering();
  auto ruling = policy_.mode == HealthMode::off ? HealthRuling{} : rule(recovering, now);
  if (ruling == before) return deferred_since_.reset();
  deferred_since_ = deferred_since_.value_or(now);
  const bool defers = (recovering || inquires) && now - *deferred_since_ < kRulingDeferredAtMost;
  if (defers && !written_anyway) return;
  deferred_since_.reset();
  tell(ruling, turn);
  cell_.change().health = std::move(ruling);
}

bool HealthRuler::lives(HostId host, Instant now) const {
  const auto state = liveness_.judgement(host, now).state;
  return state != HostState::dead && state != HostState::left && state != HostState::unknown &&
         board_.table(host).known();
}

HealthRuling HealthRuler::rule(bool recovering, Instant now) {
  const auto& decision = cell_.wanted();
  const bool acts = policy_.mode == HealthMode::act;
  HealthRuling ruling;
  std::vector<HostRecord> living;
  std::vector<HostRuling> absent;  // keep their rulings, and count for nothing
  for (const HostId host : board_.members()) {
    if (!lives(host, now)) {
      if (const auto* last = decision.health.find(host)) absent.push_back(*last);
      continue;
    }
    const auto& record = board_.table(host).record.health;
    if (record) living.push_back({host, &*record});
    if (acts && ruling.cautious == kNoHost && (!record || record->mode != HealthMode::act))
      ruling.cautious = host;
  }
  ruling.in_force = acts && ruling.cautious == kNoHost && !decision.disarmed;
  ruling.hosts = correlator_.weigh(living, decision.health, now);
  if (ruling.in_force || !ruling.hosts.empty()) {
    if (recovering) ruling.pause = HealthPause::recovery;
    if (!decision.groups.empty()) ruling.pause = HealthPause::split;
  }
  apply_brakes(ruling, decision.health, board_.members().size(),
               [&](const std::vector<HostId>& emptied) { return has_spare_room(emptied, now); });
  ruling.hosts.insert(ruling.hosts.end(), absent.begin(), absent.end());
  std::ranges::sort(ruling.hosts, {}, &HostRuling::host);
  return ruling;
}

// The trial placements are costly, so a lack of room is looked at again only once in an interval.
bool HealthRuler::has_spare_room(const std::vector<HostId>& emptied, Instant now) {
  if (room_checked_ && now != *room_checked_ && now - *room_checked_ < policy_.interval)
    return false;
  const bool room = capacity_.has_spare_room(emptied, now);
  if (!room) room_checked_ = now;
  return room;
}

void HealthRuler::tell(const HealthRuling& ruling, Turn& turn) const {
  for (const HostId host : board_.members()) {
    const auto record = board_.table(host).record.health.value_or(HealthRecord{});
    auto news = ruling_news(host, record, cell_.wanted().health, ruling);
    if (news.empty() || !lives(host, turn.now.at)) continue;
    const auto* ruled = ruling.find(host);
    const bool ill = ruled != nullptr && ruled->called >= HealthState::quarantined;
    // That a host has failed and is back has been reported already.
    const bool routine = !ruling.in_force && ruled != nullptr && ruled->probation && !ill;
    turn.note({ill ? Severity::warning : Severity::notice, "health", host, GuestId{}, RecoveryId{},
               Step::none, std::move(news), WallTime{},
               routine ? Event::none : Event::health_action});
  }
}

}  // namespace wardom::core
