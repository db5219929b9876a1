#include "libha/core/guests/health_response.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <string>
#include <utility>

#include "libha/core/guests/evacuation_rules.hpp"
#include "libha/core/health/health_summary.hpp"
#include "libha/core/health/health_view.hpp"

namespace wardom::core {
namespace {

// Between two guests that are shed, the host has time to cool.
constexpr int kSettlingsBetweenSheds = 3;
// A guest that keeps fewer processors busy is not worth a migration.
constexpr double kLeastShedCpus = 0.05;
constexpr Duration kRelapseWithin = std::chrono::hours{24};
constexpr unsigned kMaxCountedRelapses = 16;

}  // namespace

void HealthResponse::tick(Turn& turn) {
  const auto& record = health_.record();
  if (!record) return;
  if (std::exchange(cleared_, record->cleared) != record->cleared) {  // an operator vouches for it
    relapses_ = 0;
    called_home_.reset();
  }
  const auto& board = table_.board();
  const auto& ruling = standing_ruling(board);
  const bool acts = ruling.in_force && health_.policy().mode == HealthMode::act;
  const auto* ruled = acts ? ruling.find(table_.self()) : nullptr;
  // Unless it is latched, a cause moves guests only while this daemon hears wardom-health.
  const bool heard = health_.report().state != HealthState::unknown;
  const auto calls_for = [&](HealthState state) {
    return std::ranges::any_of(record->causes, [&](const HealthCause& cause) {
      return cause.calls_for >= state && (heard || cause.latched);
    });
  };
  const auto& maintenance = table_.content().maintenance;
  const bool well = heard && record->reporting && record->causes.empty() &&
                    record->probation.left.count() == 0 && acts && ruled == nullptr &&
                    !(maintenance && maintenance->on);
  well_since_ = well ? well_since_.value_or(turn.now.at) : std::optional<Instant>{};

  auto evacuation = record->evacuation;
  const bool sheds = ruled != nullptr && ruled->sheds && calls_for(HealthState::quarantined);
  if (!sheds) evacuation.shedding = {};
  if (ruled != nullptr && ruled->state == HealthState::evacuating &&
      calls_for(HealthState::evacuating))
    send_away(evacuation, EvacuationPhase::leaving, turn.now);
  else if (well && evacuation.phase != EvacuationPhase::leaving)
    call_home(evacuation, turn);
  else if (evacuation.phase != EvacuationPhase::none)
    evacuation.phase = EvacuationPhase::away;
  if (sheds) shed(evacuation, turn);
  health_.set_evacuation(evacuation);
}

// `since` is kept, so that guests which are not home yet belong to this evacuation too.
void HealthResponse::send_away(HealthEvacuation& evacuation, EvacuationPhase phase, Now now) {
  if (evacuation.phase == EvacuationPhase::none) evacuation.since = now.wall;
  evacuation.phase = phase;
  if (!called_home_) return;
  relapses_ =
      now.at - *called_home_ < kRelapseWithin ? std::min(relapses_ + 1, kMaxCountedRelapses) : 0;
  called_home_.reset();
}

void HealthResponse::shed(HealthEvacuation& evacuation, Turn& turn) {
  const auto now = turn.now.at;
  // The rest begins when the last one has left, or with this daemon.
  const bool has_left =
      !evacuation.shedding.is_zero() && table_.find_held(evacuation.shedding) == nullptr;
  if (has_left) evacuation.shedding = {};
  if (has_left || (!shed_at_ && evacuation.shed > 0)) shed_at_ = now;
  const auto rest = kSettlingsBetweenSheds * settling_time(health_.policy());
  if (queue_.contains(evacuation.shedding) || (shed_at_ && now - *shed_at_ < rest)) return;
  const auto* busiest = evacuation.shed < kMaxShedGuests ? busiest_guest() : nullptr;
  if (busiest == nullptr) return;
  send_away(evacuation, EvacuationPhase::away, turn.now);
  evacuation.shedding = busiest->guest;
  ++evacuation.shed;
  shed_at_ = now;
  shed_guests_.insert(busiest->guest);
  turn.note({Severity::notice, "health", table_.self(), busiest->guest, RecoveryId{}, Step::none,
             table_.find(busiest->guest)->name + " is to leave live, to lower this host's load: " +
                 "it is the busiest guest, with " +
                 std::to_string(std::lround(100 * busiest->cpus.value_or(0))) + " % of a processor",
             WallTime{}, Event::health_action});
}

// Never one that has come here from another ill host: it would take its heat from host to host.
const GuestLoad* HealthResponse::busiest_guest() const {
  const GuestLoad* busiest = nullptr;
  for (const auto& load : health_.report().guests) {
    if (!(load.cpus >= kLeastShedCpus) || (busiest != nullptr && load.cpus <= busiest->cpus))
      continue;
    const auto* own = table_.find(load.guest);
    if (own != nullptr && idle_.is_supervised(*own) && !shed_guests_.contains(load.guest) &&
        (own->home.host == table_.self() || !stays_away(table_.board(), table_, own->home)))
      busiest = &load;
  }
  return busiest;
}

void HealthResponse::call_home(HealthEvacuation& evacuation, Turn& turn) {
  if (evacuation.phase == EvacuationPhase::none) return;
  const auto& board = table_.board();
  const bool away =
      !board.unknown_cell().empty() || any_guest_away(table_, {table_.self(), evacuation.since});
  if (evacuation.phase == EvacuationPhase::returning) {
    if (!away) evacuation = {};
    return;
  }
  if (turn.now.at - well_since_.value_or(turn.now.at) < rest_before_return()) return;
  evacuation.phase = EvacuationPhase::returning;
  evacuation.shed = 0;
  shed_guests_.clear();
  called_home_ = turn.now.at;
  if (away)
    turn.note({Severity::notice, "health", table_.self(), GuestId{}, RecoveryId{}, Step::none,
               "has stayed healthy, and the guests that left it come home", WallTime{},
               Event::health_action});
}

// A collector that has just started needs its second readings. A host that fell ill again after its
// guests were called home has to stay healthy for twice as long each time.
Duration HealthResponse::rest_before_return() const {
  const auto& policy = health_.policy();
  Duration backoff = relapses_ == 0 ? Duration::zero() : policy.recover_after;
  for (unsigned i = 0; i < relapses_; ++i) backoff = std::min(2 * backoff, kRelapseWithin);
  return settling_time(policy) + backoff;
}

}  // namespace wardom::core
