#include "libha/admin/hosts/update.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <map>
#include <utility>

#include "libha/admin/hosts/bystanders.hpp"
#include "libha/admin/hosts/ceph_node.hpp"
#include "libha/admin/hosts/guests_in_place.hpp"
#include "libha/admin/hosts/leave_checks.hpp"
#include "libha/admin/hosts/update_news.hpp"
#include "libha/admin/hosts/update_plan.hpp"
#include "libha/admin/hosts/update_probes.hpp"
#include "libha/admin/push/local_host.hpp"
#include "libha/admin/remote/failure.hpp"
#include "libha/base/input/text.hpp"
#include "libha/core/base/ocf_boolean.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::host_admin {
namespace {

constexpr Duration kCalmWithin = std::chrono::minutes{10};
constexpr Duration kOrderReadWithin = std::chrono::seconds{20};
constexpr Duration kResyncBeginsWithin = std::chrono::minutes{2};
constexpr Duration kHealthyWithin = std::chrono::minutes{5};
// A guest that cannot return is tried again every 30 s, and a host that has just booted may lack
// something for a moment.
constexpr Duration kReturnFailsFor = std::chrono::seconds{70};
// The most that `guest stop` takes. A guest may install updates of its own as it shuts down.
constexpr std::chrono::minutes kLongestGuestStop{50};
// A person's command holds it on its host, and may outlive the update that has started it.
constexpr const char* kCommandLock = "/run/wardom-update.lock";

class Update {
 public:
  Update(LocalDomain& domain, UpdateRecord& record) : domain_(domain), record_(record) {}

  Outcome<void> run() {
    record_.error.clear();
    if (!record_.by.empty()) ctl::report_asker(record_.by);
    BOOST_OUTCOME_TRY(bystanders_.note());
    for (auto& host : record_.hosts) {
      if (host.stage == UpdateStage::done) {
        tell_of(host, "was done before");
        continue;
      }
      news_.tell_turn(host);
      ctl::report_host(host.name);
      auto updated = update(host);
      if (!updated) {
        record_.error = "host " + host.name + ": " + updated.error().message;
        static_cast<void>(store_update(record_));
        news_.tell_error(updated.error().message);
        return stop(kFailed, record_.error + guests_left_off(host) + "\n" + what_is_left(host));
      }
      if (host.stage != UpdateStage::done) return success();  // this host reboots
    }
    news_.tell_completion();
    return success();
  }

 private:
  [[nodiscard]] std::chrono::seconds timeout() const {
    return std::chrono::seconds{record_.timeout_s};
  }

  [[nodiscard]] api::MaintenanceChange maintenance_order() const {
    return record_.restart ? api::MaintenanceChange::restart : api::MaintenanceChange::on;
  }

  void tell_of(const HostUpdate& host, const std::string& what) const {
    tell("[" + std::to_string(&host - record_.hosts.data() + 1) + "/" +
         std::to_string(record_.hosts.size()) + "] " + host.name + ": " + what);
  }

  Outcome<void> update(HostUpdate& progress) {
    BOOST_OUTCOME_TRY(const auto* host, domain_.member(progress.name));
    const auto reach = [&](UpdateStage stage) {
      progress.stage = stage;
      return or_failure(store_update(record_));
    };
    if (progress.stage == UpdateStage::waiting) {
      BOOST_OUTCOME_TRY(const bool is_due, needs_turn(*host));
      if (progress.skipped = !is_due; progress.skipped) {
        tell_of(progress, "needs nothing");
        end_noout(*host, progress);
        return reach(UpdateStage::done);
      }
      BOOST_OUTCOME_TRY(prepare(*host, progress));
      BOOST_OUTCOME_TRY(run_script(*host, progress, "--before", record_.before));
      BOOST_OUTCOME_TRY(reach(UpdateStage::emptying));
    }
    if (progress.stage == UpdateStage::emptying) {
      const bool is_untouched = progress.boot_id.empty();  // by an earlier run
      if (auto emptied = empty(*host, progress); !emptied) {
        // The domain may need its room.
        if (is_untouched && put_into_service(*host, progress)) {
          static_cast<void>(run_script(*host, progress, "--after", record_.after));
          progress = {progress.name};
        }
        return emptied;
      }
      BOOST_OUTCOME_TRY(reach(UpdateStage::running));
    }
    if (progress.stage == UpdateStage::running) {
      BOOST_OUTCOME_TRY(run_script(*host, progress, "the command", record_.command));
      BOOST_OUTCOME_TRY(progress.boot_id, boot_id_of(domain_, *host));
      BOOST_OUTCOME_TRY(const bool reboots, is_reboot_due(*host));
      BOOST_OUTCOME_TRY(reach(reboots ? UpdateStage::rebooting : UpdateStage::checking));
    }
    if (progress.stage == UpdateStage::rebooting) {
      BOOST_OUTCOME_TRY(const bool rebooted, reboot(*host, progress));
      if (!rebooted) return success();
      BOOST_OUTCOME_TRY(reach(UpdateStage::checking));
    }
    if (progress.stage == UpdateStage::checking) {
      // A resync is a fault to doctor, and may take longer than that is given.
      BOOST_OUTCOME_TRY(await_own_copies(*host, progress));
      BOOST_OUTCOME_TRY(await_health(*host, progress));
      BOOST_OUTCOME_TRY(try_guest(*host, progress));
      BOOST_OUTCOME_TRY(tell_kernels(*host, progress));
      end_noout(*host, progress);
      BOOST_OUTCOME_TRY(reach(UpdateStage::returning));
    }
    BOOST_OUTCOME_TRY(put_into_service(*host, progress));
    BOOST_OUTCOME_TRY(start_stopped_guests(progress));
    if (auto back = await_guests(*host, progress); !back) {
      // No recovery may count on it.
      progress.maintenance_by.clear();
      if (LocalDomain::call<api::ChangeMaintenance>({host->name, api::MaintenanceChange::on}))
        progress.stage = UpdateStage::checking;
      return back;
    }
    if (progress.ends_standby) {
      BOOST_OUTCOME_TRY(domain_.run(*host, {"crm_resource", "--wait"}, timeout()));
    }
    BOOST_OUTCOME_TRY(run_script(*host, progress, "--after", record_.after));
    BOOST_OUTCOME_TRY(reach(UpdateStage::done));
    tell_of(progress, progress.was_in_maintenance
                          ? "done; it was in maintenance before, and stays so until `wardomctl "
                            "host maintenance off --return " +
                                host->name + "`"
                          : "done");
    BOOST_OUTCOME_TRY(bystanders_.check(host->name));
    return bystanders_.note();
  }

  Outcome<bool> is_reboot_due(const HostConfig& host) {
    if (record_.reboot || !record_.reboot_if_needed) return record_.reboot;
    return needs_reboot(domain_, host);
  }

  Outcome<bool> needs_turn(const HostConfig& host) {
    bool needed = !record_.command.empty() || record_.reboot;
    if (!record_.condition.empty()) {
      BOOST_OUTCOME_TRY(const auto ran, attempt_script(host, record_.condition));
      if (ran.code > 1) return script_failure("--if", ran);
      needed = needed && ran.code == 0;
    }
    if (needed || !record_.reboot_if_needed) return needed;
    return needs_reboot(domain_, host);
  }

  // Until the domain can do without the host: before it is emptied, and again before its reboot.
  Outcome<void> await_calm(const HostConfig& host, const HostUpdate& progress) {
    const bool reboots = progress.stage == UpdateStage::rebooting;
    push::Exceptions exceptions{.skipped = bystanders_.down_ids()};
    std::erase(exceptions.skipped, host.id.value);
    BOOST_OUTCOME_TRY(const bool pacemaker, domain_.runs_pacemaker(host));
    if ((pacemaker || progress.ends_standby) && !exceptions.skipped.empty())
      return stop(kRefused,
                  "another host is down, so Pacemaker could lose its quorum and stop "
                  "all guests; start that host first");
    if (reboots) exceptions.stopped = {host.id.value};  // the command may have ended its services
    std::string told;
    return await(reboots ? Duration{timeout()} : kCalmWithin, [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(bystanders_.check(reboots ? host.name : ""));
      const auto state = push::read_domain_state(true);
      auto why = state ? push::why_wait(state.value(), domain_.config(), exceptions)
                       : state.error().message;
      if (why.empty() && reboots && !record_.stop_in_place)
        for (const auto& guest : guests_with_only_copy(state.value().status, host.name))
          why = "it has the only current copy of the disks of " + guest.name;
      if (why.empty() && record_.may_reboot()) {
        BOOST_OUTCOME_TRY(why, why_ceph_needs(domain_, host));
      }
      if (!why.empty() && std::exchange(told, why) != why) tell_of(progress, "waits: " + why);
      return why;
    });
  }

  // However long that takes: it depends on the size of the disks.
  Outcome<void> await_resyncs(const HostConfig& host, const HostUpdate& progress,
                              bool only_to_it = false) {
    std::string told;
    return await(std::chrono::days{7}, [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      auto why = why_resync_runs(status, host.name, only_to_it);
      if (!why.empty() && std::exchange(told, why) != why) tell_of(progress, "waits: " + why);
      return why;
    });
  }

  // Its guests can return only to current copies. One that does not begin to catch up stops the
  // update at the turn of its other host.
  Outcome<void> await_own_copies(const HostConfig& host, const HostUpdate& progress) {
    const auto begun = await(kResyncBeginsWithin, [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      if (!status.volume_read) return "this host has not read the state volume";
      for (const auto& guest : status.guests)
        if (const auto& copies = guest.replication;
            copies && copies->state == api::ReplicationState::only_copy &&
            copies->current_on != std::vector{host.name} &&
            std::ranges::contains(copies->hosts, host.name))
          return "its copy of the disks of " + guest.name + " does not catch up";
      return std::string();
    });
    if (!begun) tell_of(progress, "warning: " + begun.error().message);
    return await_resyncs(host, progress, true);
  }

  Outcome<void> prepare(const HostConfig& host, HostUpdate& progress) {
    BOOST_OUTCOME_TRY(await_resyncs(host, progress));
    BOOST_OUTCOME_TRY(await_calm(host, progress));
    BOOST_OUTCOME_TRY(check_can_leave(domain_, record_, host));
    BOOST_OUTCOME_TRY(const bool pacemaker, domain_.runs_pacemaker(host));
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    progress.was_in_maintenance = status.state_of(host.name) == api::HostState::maintenance;
    if (progress.was_in_maintenance && record_.may_reboot() && record_.stop_in_place) {
      BOOST_OUTCOME_TRY(LocalDomain::check_room(
          host, "end the host's maintenance, in which it could not start there again"));
    }
    if (const auto waiting = waiting_guests(record_, status, host.name);
        progress.was_in_maintenance && record_.may_reboot() && !waiting.empty())
      return stop(kRefused, some_names(waiting) + " could not start on " + host.name +
                                " again while that is in maintenance; end the maintenance, or " +
                                "stop the guest");
    if (!pacemaker) return success();
    BOOST_OUTCOME_TRY(const auto standby, domain_.run(host, {"crm_standby", "--query", "--quiet"}));
    progress.ends_standby =
        progress.ends_standby || !ocf_boolean(input::trim(standby)).value_or(false);
    return success();
  }

  // Repeats the order in the update's own name, so that a person's later order differs from it.
  // Returns who has ordered the maintenance; empty: not known.
  [[nodiscard]] Outcome<std::string> mark_maintenance(const HostConfig& host,
                                                      const HostUpdate& progress) const {
    const auto asker = ctl::who() + "'s host update";
    if (progress.was_in_maintenance ||
        !control::call<api::ChangeMaintenance>(control::kDefaultSocket,
                                               {host.name, maintenance_order()},
                                               ctl::kProtectPatience, asker)
             .reply)
      return std::string();
    std::string by;
    static_cast<void>(await(kOrderReadWithin, [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host.name}));
      if (shown.maintenance && shown.maintenance->by.starts_with(asker)) by = shown.maintenance->by;
      return std::string(by.empty() ? "this host has not read it yet" : "");
    }));
    return by;
  }

  Outcome<void> empty(const HostConfig& host, HostUpdate& progress) {
    tell_of(progress, "migrating its guests away");
    progress.maintenance_by.clear();
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    BOOST_OUTCOME_TRY(
        record_.stop_in_place || !waiting_guests(record_, status, host.name).empty()
            ? empty_but_for_guests_in_place(record_, progress, maintenance_order(), timeout())
            : domain_.empty(host, record_.restart, timeout()));
    BOOST_OUTCOME_TRY(progress.maintenance_by, mark_maintenance(host, progress));
    BOOST_OUTCOME_TRY(const bool pacemaker, domain_.runs_pacemaker(host));
    if (pacemaker) {
      BOOST_OUTCOME_TRY(domain_.stand_by(host, timeout()));
    }
    if (progress.boot_id.empty()) {  // else an earlier command has run there, and caused them
      BOOST_OUTCOME_TRY(const auto faults, faults_of(domain_, host));
      progress.known_faults.clear();
      for (const auto& [key, text] : faults) progress.known_faults.push_back(key);
      BOOST_OUTCOME_TRY(progress.trial_type, working_trial_type(domain_, host));
      BOOST_OUTCOME_TRY(progress.kernel_before, kernel_of(domain_, host));
      BOOST_OUTCOME_TRY(progress.ceph_daemons, ceph_daemon_names(domain_, host));
    }
    BOOST_OUTCOME_TRY(progress.boot_id, boot_id_of(domain_, host));
    return bystanders_.check(host.name);
  }

  Outcome<remote::Output> attempt_script(const HostConfig& host, const std::string& script) {
    return or_failure(domain_.ssh().run(
        domain_.remote(host),
        {.words = {"flock", "--close", kCommandLock, "env", "WARDOM_HOST=" + host.name, "sh", "-c",
                   "exec 2>&1\n" + script},
         .timeout = timeout(),
         .returns_any_code = true}));
  }

  [[nodiscard]] setup::Stop script_failure(const std::string& what,
                                           const remote::Output& ran) const {
    return {kFailed,
            what +
                (ran.code == remote::kTimedOut
                     ? " has not ended within " + to_text(Duration{timeout()}) + " (--timeout)"
                     : " has failed with exit code " + std::to_string(ran.code)) +
                ": " + remote::last_words(ran.out + ran.err)};
  }

  Outcome<void> run_script(const HostConfig& host, const HostUpdate& progress,
                           const std::string& what, const std::string& script) {
    if (script.empty()) return success();
    tell_of(progress, "running " + what);
    BOOST_OUTCOME_TRY(const auto ran, attempt_script(host, script));
    if (ran.code == 0) return success();
    return script_failure(what, ran);
  }

  // They are on record first, so that a run after an interruption starts them.
  Outcome<void> stop_guests_in_place(HostUpdate& progress) {
    BOOST_OUTCOME_TRY(auto words, choose_guests_to_stop(progress));
    if (progress.stopped.empty()) return success();
    BOOST_OUTCOME_TRY(or_failure(store_update(record_)));
    news_.tell_turn(progress);
    tell_of(progress, "stopping " + some_names(progress.stopped));
    const auto time = std::min<std::chrono::seconds>(timeout(), kLongestGuestStop);
    words.insert(words.begin(),
                 {"guest", "stop", "--timeout", std::to_string(time.count()) + "s", "--"});
    // Each guest may wait for those that start after it.
    return domain_.wardomctl(std::move(words),
                             (time + kHealthyWithin) * std::ssize(progress.stopped));
  }

  Outcome<void> start_stopped_guests(HostUpdate& progress) {
    if (progress.stopped.empty()) return success();
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    forget_rescued_guests(status, progress);
    if (progress.stopped.empty()) return success();
    tell_of(progress, "starting " + some_names(progress.stopped));
    BOOST_OUTCOME_TRY(start_guests_in_place(domain_, progress, timeout()));
    progress.stopped.clear();
    news_.tell_turn(progress);
    return or_failure(store_update(record_));
  }

  // Without the flag Ceph only copies data in vain, so a failure stops nothing.
  Outcome<void> begin_noout(const HostConfig& host, HostUpdate& progress) {
    BOOST_OUTCOME_TRY(const auto osds, osds_without_noout(domain_, host));
    if (osds.empty()) return success();
    if (progress.noout.empty()) progress.noout = osds;
    BOOST_OUTCOME_TRY(or_failure(store_update(record_)));
    if (const auto set = set_noout(domain_, host, osds, true); !set) {
      tell_of(progress, "warning: " + set.error().message);
      progress.noout.clear();
    }
    return success();
  }

  void end_noout(const HostConfig& host, HostUpdate& progress) {
    if (const auto unset = set_noout(domain_, host, progress.noout, false); !unset)
      tell_of(progress, "warning: " + unset.error().message + "; run it yourself");
    progress.noout.clear();
  }

  // A person may have ended the maintenance, or started a guest there, while the command ran.
  [[nodiscard]] Outcome<void> check_is_empty(const HostConfig& host,
                                             const HostUpdate& progress) const {
    BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host.name}));
    const auto is_in_place = [&](const api::LeavingGuest& guest) {
      return std::ranges::contains(progress.in_place, guest.name);
    };
    if (shown.maintenance && shown.maintenance->on &&
        std::ranges::all_of(shown.maintenance->leaving, is_in_place))
      return check_no_unprotected_guest(record_, host);
    return stop(kFailed,
                "it is not rebooted, since it has guests again or is not in maintenance; "
                "run `wardomctl host maintenance on " +
                    host.name + "`");
  }

  Outcome<void> order_reboot(const HostConfig& host, HostUpdate& progress) {
    const bool own = &host == &domain_.self();
    BOOST_OUTCOME_TRY(domain_.run(host, {"flock", kCommandLock, "true"}, timeout()));
    // A guest's shutdown may take so long that all must be checked again.
    for (int round = progress.in_place.empty() ? 1 : 2; round > 0; --round) {
      BOOST_OUTCOME_TRY(await_calm(host, progress));
      BOOST_OUTCOME_TRY(check_is_empty(host, progress));
      BOOST_OUTCOME_TRY(stop_guests_in_place(progress));
    }
    BOOST_OUTCOME_TRY(begin_noout(host, progress));
    tell_of(progress, own ? "rebooting; the update goes on after the boot, and `wardomctl host "
                            "update --status` then shows it"
                          : "rebooting");
    if (own) {
      BOOST_OUTCOME_TRY(or_failure(resume_update_at_boot(true)));
      news_.tell_own_reboot(timeout());
      ctl::report_own_reboot(timeout());
    }
    // The connection may end before the command does.
    const auto ran = domain_.ssh().run(domain_.remote(host), {{"systemctl", "reboot"}});
    if (ran && ran.value().code != 0 && !ran.value().err.empty()) {
      static_cast<void>(resume_update_at_boot(false));
      if (own) ctl::report_own_reboot({});
      return stop(kFailed, "`systemctl reboot` fails: " + remote::last_words(ran.value().err));
    }
    return success();
  }

  // It has not rebooted, nor begun to.
  bool is_still_up(const HostConfig& host, const HostUpdate& progress) {
    const auto state =
        domain_.attempt(host, {"systemctl", "is-system-running"}, std::chrono::seconds{20});
    if (!state || state.value().out.starts_with("stopping")) return false;
    const auto boot = boot_id_of(domain_, host);
    return boot && boot.value() == progress.boot_id;
  }

  // false: this host is going down, and wardom-update.service does the rest.
  Outcome<bool> reboot(const HostConfig& host, HostUpdate& progress) {
    if (is_still_up(host, progress)) {
      // The order of an interrupted run may take effect meanwhile.
      const auto ordered = order_reboot(host, progress);
      const bool own = &host == &domain_.self();
      if (!ordered && (own || is_still_up(host, progress))) return ordered.error();
      if (own) return false;
    }
    BOOST_OUTCOME_TRY(await(timeout(), [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      if (const auto state = status.state_of(host.name); !api::is_alive_or_in_maintenance(state))
        return "it is still " + api::word_of(state) + "; look at its console";
      const auto boot = boot_id_of(domain_, host);
      if (!boot) return boot.error().message;
      return std::string(boot.value() == progress.boot_id ? "it has not rebooted" : "");
    }));
    return true;
  }

  Outcome<void> await_health(const HostConfig& host, const HostUpdate& progress) {
    tell_of(progress, "waiting for `wardomctl doctor`");
    return await(std::min<Duration>(kHealthyWithin, timeout()), [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      if (const auto state = status.state_of(host.name); !api::is_alive_or_in_maintenance(state))
        return "it is " + api::word_of(state);
      const auto faults = faults_of(domain_, host);
      if (!faults) return faults.error().message;
      for (const auto& [key, text] : faults.value())
        if (!std::ranges::contains(progress.known_faults, key)) return "its doctor finds: " + text;
      if (!progress.ceph_daemons.empty()) {
        const auto daemons = ceph_daemon_names(domain_, host);
        for (const auto& name : progress.ceph_daemons)
          if (!daemons || !std::ranges::contains(daemons.value(), name))
            return "Ceph's " + name + " does not run there any more";
      }
      if (!progress.ends_standby) return std::string();
      const auto node = domain_.run(host, {"crm_standby", "--query", "--quiet"});
      return node ? "" : "Pacemaker does not answer there; run `systemctl start pacemaker`";
    });
  }

  // A host that could not run one before is judged by the return of its guests alone.
  Outcome<void> try_guest(const HostConfig& host, const HostUpdate& progress) {
    if (progress.trial_type.empty()) return success();
    tell_of(progress, "starting a trial guest");
    constexpr Duration kTrialWithin = std::chrono::seconds{20};
    return await(kTrialWithin, [&] { return why_trial_fails(domain_, host, progress.trial_type); });
  }

  Outcome<void> tell_kernels(const HostConfig& host, HostUpdate& progress) {
    BOOST_OUTCOME_TRY(progress.kernel_after, kernel_of(domain_, host));
    const auto& before = progress.kernel_before;
    tell_of(progress, "kernel " + progress.kernel_after +
                          (before == progress.kernel_after ? ", as before"
                           : before.empty()                ? ""
                                                           : ", and was " + before));
    return success();
  }

  Outcome<void> put_into_service(const HostConfig& host, const HostUpdate& progress) {
    if (!progress.was_in_maintenance) {
      BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host.name}));
      // A host that is away can only have its maintenance taken back.
      const auto change =
          api::is_down(shown.state) ? api::MaintenanceChange::off : api::MaintenanceChange::return_;
      if (shown.maintenance && shown.maintenance->on) {
        BOOST_OUTCOME_TRY(LocalDomain::call<api::ChangeMaintenance>({host.name, change}));
      }
    }
    if (progress.ends_standby) {
      BOOST_OUTCOME_TRY(domain_.run(host, {"crm_standby", "--delete"}));
    }
    return success();
  }

  // Error: it does not take a guest back that has left it live. With --restart, a guest may be one
  // that can never migrate. One that is paused or waits for a migration window is no failure
  // either.
  Outcome<void> await_guests(const HostConfig& host, const HostUpdate& progress) {
    if (progress.was_in_maintenance) return success();
    tell_of(progress, "migrating its guests back");
    const auto limit = std::min<Duration>(kCalmWithin, timeout());
    std::map<std::string, std::chrono::steady_clock::time_point> fails_since;
    bool is_refused = false;
    auto back = await(limit, [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(bystanders_.check(host.name));
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      const auto now = std::chrono::steady_clock::now();
      for (const auto& problem : status.problems) {
        if (problem.id != ("guest-cannot-return"_problem).name) continue;
        const auto guest = view_once<api::ShowGuest>({problem.where});
        if (!guest || guest->home != host.name || guest->state == api::GuestState::paused) continue;
        const auto since = fails_since.try_emplace(problem.where, now).first->second;
        is_refused = !record_.restart && now - since >= std::min(kReturnFailsFor, limit / 2);
        if (is_refused || record_.restart) return stop(kFailed, problem.where + " " + problem.what);
      }
      BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host.name}));
      return std::string(shown.maintenance ? "some are still away" : "");
    });
    if (is_refused) return back;
    if (!back) tell_of(progress, "not all its guests are back: " + back.error().message);
    return success();
  }

  static std::string guests_left_off(const HostUpdate& host) {
    if (host.stopped.empty()) return {};
    return "; stopped for its reboot, and still off: " + some_names(host.stopped);
  }

  static std::string what_is_left(const HostUpdate& host) {
    const bool is_held = host.stage != UpdateStage::waiting && host.stage != UpdateStage::done;
    return "The update has stopped" +
           (is_held ? ", and " + host.name + " stays in maintenance" : "") +
           ". Run the command again to go on.";
  }

  LocalDomain& domain_;
  UpdateRecord& record_;
  Bystanders bystanders_;
  UpdateNewsSender news_;
};

}  // namespace

Outcome<void> update_hosts(const UpdateOptions& options, UpdateRecord& record) {
  BOOST_OUTCOME_TRY(const auto domain, LocalDomain::open("host update", options));
  Update update(*domain, record);
  if (options.dry_run) {
    BOOST_OUTCOME_TRY(plan_update(*domain, options, record));
    BOOST_OUTCOME_TRY(const auto risk, risk_of_reboots(options));
    if (!risk.empty()) tell("warning: " + risk);
    return success();
  }
  auto locked = domain->lock();
  if (options.resume) static_cast<void>(resume_update_at_boot(false));
  if (!locked) return locked;
  if (options.resume) {
    record = load_update().value_or(UpdateRecord{});
    return update.run();
  }
  BOOST_OUTCOME_TRY(plan_update(*domain, options, record));
  std::vector<std::string> left;
  for (const auto& host : record.hosts)
    if (host.stage != UpdateStage::done) left.push_back(host.name);
  BOOST_OUTCOME_TRY(const auto risk, risk_of_reboots(options));
  if (!risk.empty()) tell("warning: " + risk);
  if (remote::at_terminal() || !risk.empty()) {
    BOOST_OUTCOME_TRY(domain->confirm(
        joined(left) + ": each is emptied, " +
        (options.may_reboot() ? "updated and rebooted" : "and updated") + " in turn. " +
        (options.stop_in_place ? "A guest that can run nowhere else is stopped for the reboot."
                               : what_guests_notice(options.restart))));
  }
  return update.run();
}

}  // namespace wardom::host_admin
