// The decider: while this host holds the domain lock, it investigates silent members until there is
// proof, stores the verdict, and assigns the dead host's guests until each runs again.
//
// This class takes over the lock's work, writes the decision cell and orders the tick; its parts do
// the rest. Every decision is on the volume and the remaining work follows from the board, so
// another decider, or this one after a restart, resumes a recovery at any step. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "libha/core/decider/admin_commands.hpp"
#include "libha/core/decider/assign_requests.hpp"
#include "libha/core/decider/balance_rounds.hpp"
#include "libha/core/decider/format_upgrade.hpp"
#include "libha/core/decider/health_ruler.hpp"
#include "libha/core/decider/incoming_migrations.hpp"
#include "libha/core/decider/investigator.hpp"
#include "libha/core/decider/outgoing_migrations.hpp"
#include "libha/core/decider/retirer.hpp"
#include "libha/core/decider/scheduler.hpp"
#include "libha/core/site/guard.hpp"

namespace wardom::core {

class Decider {
 public:
  // supported_levels: by this daemon. stay_up: see fencing.hpp.
  Decider(const Evidence& evidence, Board& board, Placing placing, Levels supported_levels = {},
          bool stay_up = false, GuardSettings guard = {}, const TargetSettings& guests = {});
  // The parts refer to one another.
  Decider(const Decider&) = delete;
  Decider& operator=(const Decider&) = delete;

  void on_ready(const VolumeReady& ready, DomainId domain);
  void on_written(const CellWritten& written, Turn& turn);
  void on_power(const PowerSeen& seen, Instant, Turn& turn) { investigator_.on_power(seen, turn); }
  void on_power_off(const PowerOffTaken& taken, Turn& turn) {
    investigator_.on_power_off(taken, turn);
  }
  void on_store(const StoreAnswer& answer, Turn& turn) { storage_.on_answer(answer, turn); }
  void on_please(const PleaseAssign& request, Turn& turn);
  void on_arrival_request(const ArrivalRequest& request, Instant now) {
    if (deciding()) incoming_.on_request(request, now);
  }
  void on_demand(const HostDemand& demand, Instant now) { capacity_.on_demand(demand, now); }
  // The command has been validated. Fence requests are kept even while another host decides.
  void on_operator(const OperatorAsk& command, Turn& turn);
  // Only the decider reads other domains, so it alone validates such a command.
  bool is_about_other_domain(const OperatorAsk& command) const {
    return command.wish == Wish::confirm_dead && others_.domain_of(command.host).has_value();
  }
  // A decider, on this host or another, has answered a command.
  void on_answered(const OperatorAnswer& answer) { fencing_.on_answered(answer); }
  // hypervisor_ok: libvirt answers on this host.
  void tick(const LockView& lock, bool volume_ok, bool hypervisor_ok, Turn& turn);
  Instant next_deadline() const;

  bool deciding() const { return std::holds_alternative<Deciding>(state_); }
  // This host decides under `version`, its whole decision is on the volume, and every cell has been
  // read since then and is reliable.
  bool knows_all(LockVersion version) const;
  // It has guests that no host here can take, and that another domain might.
  bool seeks() const { return deciding() && !cell_.wanted().seeks.empty(); }
  // An assignment to this host is open.
  bool awaits_claims_of(HostId host) const { return assignments_.any_to(host); }
  LockVersion version() const { return cell_.wanted().version; }
  Sequence sequence() const { return cell_.sequence(); }
  // Since when no decision has reached the volume, and when the last one failed to.
  std::optional<Instant> failing_since() const { return cell_.failing_since(); }
  std::optional<Instant> failed_at() const { return cell_.failed_at(); }
  std::vector<Problem> problems(Instant now) const;

  // See Investigator.
  bool urgent(Instant now) const { return investigator_.urgent(now); }
  const std::map<HostId, Inquiry>& inquiries() const { return investigator_.inquiries(); }
  bool fences_owner(HostId owner, HostState state) const {
    return investigator_.fences_owner(owner, state);
  }
  bool knows_lying_bmcs(HostId silent) const { return investigator_.knows_lying_bmcs(silent); }
  Investigator::Boots boots_that_hold_guests() const {
    return investigator_.boots_that_hold_guests();
  }

  const StorageFencer& storage() const { return storage_; }
  Guard& guard() { return guard_; }
  OtherDomains& others() { return others_; }
  bool armed() const;
  BalanceRounds& balance() { return balance_; }
  const Capacity& capacity() const { return capacity_; }
  std::vector<Foreseen> foresee(const std::vector<HostId>& lost, Instant now) const {
    return capacity_.foresee(lost, now);
  }

 private:
  struct Idle {};
  // Holds the lock, and reads what earlier deciders have decided.
  struct CatchingUp {
    Instant since;
    LockVersion version;
  };
  struct Deciding {
    Instant since;
  };

  bool follow_lock(const LockView& lock, Turn& turn);
  void start_deciding(LockVersion version, Turn& turn);
  Decision inherited_decision(LockVersion version, const Lead& last) const;
  void stop_deciding(Turn& turn);
  void open_recoveries(const std::vector<Investigator::Death>& deaths);
  void record_groups(const LockView& lock, Turn& turn);
  void watch_other_domains(Turn& turn);
  void reconcile(Turn& turn);

  const Evidence& evidence_;
  Board& board_;
  DomainId domain_;
  std::variant<Idle, CatchingUp, Deciding> state_;
  OwnCell<Decision> cell_;
  bool newer_decisions_{false};  // than the lock's version: the volume does not match this lock
  Instant next_source_read_{};   // of unreadable records of guests taken over from another domain

  Instant next_migration_step_{Instant::never()};  // to or from another domain
  // Each part uses only those before it.
  Liveness liveness_;
  Capacity capacity_;
  FormatUpgrade upgrade_;
  Fencing fencing_;
  StorageFencer storage_;
  Investigator investigator_;
  Assignments assignments_;
  Retirer retirer_{evidence_, board_, cell_, assignments_};
  StartDelays delays_;
  OtherDomains others_;
  AssignRequests requests_;
  Scheduler scheduler_;
  AdminCommands commands_;
  Overflow overflow_;
  Guard guard_;
  OutgoingMigrations outgoing_;
  IncomingMigrations incoming_;
  HealthRuler health_;
  BalanceRounds balance_;
};

}  // namespace wardom::core
