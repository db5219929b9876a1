#include "libha/core/decider/health_ruler.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "libha/core/base/second_level.hpp"
#include "libha/core/health/health_brakes.hpp"
#include "libha/core/health/health_view.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// Verdicts and assignments wait while the decision is being written. So while one may be due, a
// new ruling waits for a write that is needed anyway, but no longer than this.
constexpr Duration kRulingDeferredAtMost = std::chrono::seconds{30};

}  // namespace

void HealthRuler::on_takeover() {
  correlator_.forget();
  deferred_since_.reset();
  lacked_room_.clear();
}

void HealthRuler::tick(bool written_anyway, bool inquires, Turn& turn) {
  const auto now = turn.now.at;
  if (std::exchange(seen_revision_, cell_.revision()) != cell_.revision()) changed_at_ = now;
  const auto& before = cell_.wanted().health;
  const bool concerned =
      policy_.mode == HealthMode::act || before != HealthRuling{} ||
      std::ranges::any_of(board_.members(), [&](HostId host) {
        const auto& record = board_.table(host).record.health;
        return record && (!record->causes.empty() || record->probation.left.count() > 0);
      });
  if (!concerned || cell_.wanted().level < kSecondLevel) return;
  const bool recovering = cell_.wanted().looks_back || scheduler_.recovering();
  const bool overdue = deferred_since_ && now - *deferred_since_ >= kRulingDeferredAtMost;
  RoomCheck check{!inquires || overdue};
  auto ruling = policy_.mode == HealthMode::off ? HealthRuling{} : rule(recovering, check, now);
  if (ruling == before && !check.put_off) return deferred_since_.reset();
  deferred_since_ = deferred_since_.value_or(now);
  const bool defers =
      overdue ? recovering && now - changed_at_ < kRulingDeferredAtMost : recovering || inquires;
  if (ruling == before || (defers && !written_anyway)) return;
  deferred_since_.reset();
  tell(ruling, turn);
  cell_.change().health = std::move(ruling);
}

bool HealthRuler::lives(HostId host, Instant now) const {
  const auto state = liveness_.judgement(host, now).state;
  return state != HostState::dead && state != HostState::left && state != HostState::unknown &&
         board_.table(host).known();
}

// It runs no guest, and is in maintenance or has been acted upon. Hosts that fall ill together are
// held back together, empty or not.
bool HealthRuler::awaits_repair(HostId host) const {
  const auto& table = board_.table(host).record;
  const auto* was = cell_.wanted().health.find(host);
  const bool was_ill = was != nullptr && was->called >= HealthState::quarantined &&
                       was->brake != HealthBrake::too_many;
  return (was_ill || (table.maintenance && table.maintenance->on)) &&
         std::ranges::none_of(table.guests, [](const GuestEntry& entry) {
           return is_active(entry.phase) && entry.wanted == Wanted::running;
         });
}

HealthRuling HealthRuler::rule(bool recovering, RoomCheck& check, Instant now) {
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
  std::vector<HostId> awaiting_repair;
  for (const auto& host : ruling.hosts)
    if (awaits_repair(host.host)) awaiting_repair.push_back(host.host);
  apply_brakes(
      ruling, decision.health, board_.members().size(),
      [&](const std::vector<HostId>& emptied) { return has_spare_room(emptied, check, now); },
      awaiting_repair);
  ruling.hosts.insert(ruling.hosts.end(), absent.begin(), absent.end());
  std::ranges::sort(ruling.hosts, {}, &HostRuling::host);
  return ruling;
}

// The trial placements are costly: one host has them in a tick, none while the ruling is deferred,
// and a lack of room is looked at again only once in an interval.
std::optional<bool> HealthRuler::has_spare_room(const std::vector<HostId>& emptied,
                                                RoomCheck& check, Instant now) {
  const auto lacked = lacked_room_.find(emptied.back());
  if (lacked != lacked_room_.end() && now - lacked->second < policy_.interval) return false;
  if (!std::exchange(check.allowed, false)) {
    check.put_off = true;
    return std::nullopt;
  }
  const bool room = capacity_.has_spare_room(emptied, now);
  if (!room) lacked_room_[emptied.back()] = now;
  return room;
}

void HealthRuler::tell(const HealthRuling& ruling, Turn& turn) const {
  for (const HostId host : board_.members()) {
    const auto record = board_.table(host).record.health.value_or(HealthRecord{});
    auto news = ruling_news(board_, host, record, cell_.wanted().health, ruling);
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
