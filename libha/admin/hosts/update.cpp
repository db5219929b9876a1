#include "libha/admin/hosts/update.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <map>
#include <utility>

#include "libha/admin/doctor/report.hpp"
#include "libha/admin/hosts/leave_checks.hpp"
#include "libha/admin/push/local_host.hpp"
#include "libha/admin/remote/failure.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/base/input/text.hpp"
#include "libha/core/base/ocf_boolean.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::host_admin {
namespace {

constexpr Duration kCalmWithin = std::chrono::minutes{10};
constexpr Duration kHealthyWithin = std::chrono::minutes{5};
// A person's command holds it on its host, and may outlive the update that has started it.
constexpr const char* kCommandLock = "/run/wardom-update.lock";

// Notices what happens to the other hosts while one is updated.
class Bystanders {
 public:
  // Takes the hosts as they are now for the usual state.
  Outcome<void> note() {
    BOOST_OUTCOME_TRY(status_, LocalDomain::status());
    return success();
  }

  [[nodiscard]] std::vector<unsigned> down_ids() const {
    std::vector<unsigned> ids;
    for (const HostId host : push::down_hosts(status_)) ids.push_back(host.value);
    return ids;
  }

  // Error: a host other than `updated` has died, booted or entered maintenance since.
  [[nodiscard]] Outcome<void> check(const std::string& updated) const {
    BOOST_OUTCOME_TRY(const auto now, LocalDomain::status());
    using enum api::HostState;
    for (const auto& before : status_.hosts) {
      const auto& name = before.name;
      const auto state = now.state_of(name);
      // A wardomd that has just started has heard of nobody.
      if (name == updated || api::is_down(before.state) || state == unknown) continue;
      if (state == dead || state == left || (state == maintenance && before.state != state))
        return changed(name, "is " + api::word_of(state) + " now");
      if (now.find_host(name)->incarnation != before.incarnation)
        return changed(name, "has restarted");
    }
    return success();
  }

 private:
  static Outcome<void> changed(const std::string& name, const std::string& how) {
    return stop(kFailed, "host " + name + " " + how + "; see `wardomctl why " + name + "`");
  }

  api::Status status_;
};

class Update {
 public:
  Update(LocalDomain& domain, const UpdateOptions& options, UpdateRecord& record)
      : domain_(domain), options_(options), record_(record) {}

  Outcome<void> plan() {
    BOOST_OUTCOME_TRY(auto hosts, chosen_hosts());
    take_up_record(hosts);
    std::erase_if(hosts, [&](const HostConfig* host) {
      return std::ranges::find(record_.hosts, host->name, &HostUpdate::name)->stage !=
             UpdateStage::waiting;
    });
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    for (const auto* host : hosts)
      if (const auto state = status.state_of(host->name); !api::is_alive_or_in_maintenance(state))
        return stop(kRefused, "host " + host->name + " is " + api::word_of(state) +
                                  "; repair it first, or name only the other hosts");
    BOOST_OUTCOME_TRY(domain_.connect(hosts));
    // While one host is half done, the others lack the room that it will give back.
    const bool one_is_under_way = std::ranges::any_of(record_.hosts, [](const auto& one) {
      return one.stage != UpdateStage::waiting && one.stage != UpdateStage::done;
    });
    for (const auto* host : one_is_under_way ? decltype(hosts){} : hosts) {
      BOOST_OUTCOME_TRY(check_can_leave(*host));
    }
    return success();
  }

  Outcome<void> run() {
    record_.error.clear();
    BOOST_OUTCOME_TRY(bystanders_.note());
    for (auto& host : record_.hosts) {
      if (host.stage == UpdateStage::done) {
        tell_of(host, "was done before");
        continue;
      }
      auto updated = update(host);
      if (!updated) {
        record_.error = "host " + host.name + ": " + updated.error().message;
        static_cast<void>(store_update(record_));
        return stop(kFailed, record_.error + "\n" + what_is_left(host));
      }
      if (host.stage != UpdateStage::done) break;  // this host reboots
    }
    return success();
  }

 private:
  [[nodiscard]] Duration timeout() const { return std::chrono::seconds{record_.timeout_s}; }

  // This host last.
  [[nodiscard]] Outcome<std::vector<const HostConfig*>> chosen_hosts() const {
    auto hosts = options_.hosts.empty() ? domain_.members() : std::vector<const HostConfig*>{};
    for (const auto& name : options_.hosts) {
      BOOST_OUTCOME_TRY(const auto* host, domain_.member(name));
      if (std::ranges::count(hosts, host) == 0) hosts.push_back(host);
    }
    std::ranges::stable_partition(hosts, [&](const auto* one) { return one != &domain_.self(); });
    return hosts;
  }

  // The same command soon after goes on where it has stopped. Otherwise a host that is half done is
  // begun again, and still ends as it was before the first.
  void take_up_record(const std::vector<const HostConfig*>& hosts) {
    auto earlier = load_update().value_or(UpdateRecord{});
    if (earlier.is_complete()) earlier = {};
    record_ = {options_.command, options_.reboot,
               std::chrono::ceil<std::chrono::seconds>(options_.timeout).count()};
    const bool same = is_update_recent() && earlier.command == record_.command &&
                      earlier.reboot == record_.reboot;
    for (const auto* host : hosts) {
      const auto found = std::ranges::find(earlier.hosts, host->name, &HostUpdate::name);
      auto& one = record_.hosts.emplace_back(found == earlier.hosts.end() ? HostUpdate{host->name}
                                                                          : *found);
      if (one.stage == UpdateStage::done && !same) one = {host->name};
      // It may have got guests since.
      if (one.stage != UpdateStage::waiting && (!same || one.stage == UpdateStage::running))
        one.stage = UpdateStage::emptying;
    }
    std::ranges::stable_partition(
        record_.hosts, [](const HostUpdate& one) { return one.stage != UpdateStage::waiting; });
  }

  Outcome<void> check_can_leave(const HostConfig& host) {
    BOOST_OUTCOME_TRY(LocalDomain::check_room(host));
    if (!options_.restart) {
      BOOST_OUTCOME_TRY(check_guests_migrate(domain_, host));
    }
    if (record_.reboot) {  // only whether Ceph answers: its recovery is awaited before the reboot
      BOOST_OUTCOME_TRY(why_ceph_needs(domain_, host));
    }
    return check_no_unprotected_guest(host);
  }

  [[nodiscard]] Outcome<void> check_no_unprotected_guest(const HostConfig& host) const {
    if (!record_.reboot || options_.stop_unprotected) return success();
    const auto running = unprotected_guests(host);
    if (!running)
      return stop(running.error().code, running.error().message + ", or add --stop-unprotected");
    if (running.value().empty()) return success();
    return stop(kRefused, "the reboot of " + host.name + " would end " +
                              some_names(running.value()) +
                              ", which Wardom does not protect; protect them, or add " +
                              "--stop-unprotected");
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
      BOOST_OUTCOME_TRY(prepare(*host, progress));
      BOOST_OUTCOME_TRY(reach(UpdateStage::emptying));
    }
    if (progress.stage == UpdateStage::emptying) {
      const bool is_untouched = progress.boot_id.empty();  // by an earlier run
      if (auto emptied = empty(*host, progress); !emptied) {
        // The domain may need its room.
        if (is_untouched && put_into_service(*host, progress)) progress = {progress.name};
        return emptied;
      }
      BOOST_OUTCOME_TRY(reach(UpdateStage::running));
    }
    if (progress.stage == UpdateStage::running) {
      BOOST_OUTCOME_TRY(run_command(*host, progress));
      BOOST_OUTCOME_TRY(progress.boot_id, boot_id_of(*host));
      BOOST_OUTCOME_TRY(reach(record_.reboot ? UpdateStage::rebooting : UpdateStage::checking));
    }
    if (progress.stage == UpdateStage::rebooting) {
      BOOST_OUTCOME_TRY(const bool rebooted, reboot(*host, progress));
      if (!rebooted) return success();
      BOOST_OUTCOME_TRY(reach(UpdateStage::checking));
    }
    if (progress.stage == UpdateStage::checking) {
      BOOST_OUTCOME_TRY(await_health(*host, progress));
      BOOST_OUTCOME_TRY(reach(UpdateStage::returning));
    }
    BOOST_OUTCOME_TRY(put_into_service(*host, progress));
    BOOST_OUTCOME_TRY(await_guests(*host, progress));
    BOOST_OUTCOME_TRY(reach(UpdateStage::done));
    tell_of(progress, progress.was_in_maintenance
                          ? "done; it was in maintenance before, and stays so until `wardomctl "
                            "host maintenance off --return " +
                                host->name + "`"
                          : "done");
    BOOST_OUTCOME_TRY(bystanders_.check(host->name));
    return bystanders_.note();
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
    return await(reboots ? timeout() : kCalmWithin, [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(bystanders_.check(reboots ? host.name : ""));
      const auto state = push::read_domain_state(true);
      auto why = state ? push::why_wait(state.value(), domain_.config(), exceptions)
                       : state.error().message;
      if (why.empty() && reboots) {
        BOOST_OUTCOME_TRY(why, why_ceph_needs(domain_, host));
      }
      if (!why.empty() && std::exchange(told, why) != why) tell_of(progress, "waits: " + why);
      return why;
    });
  }

  Outcome<void> prepare(const HostConfig& host, HostUpdate& progress) {
    BOOST_OUTCOME_TRY(await_calm(host, progress));
    BOOST_OUTCOME_TRY(check_can_leave(host));
    BOOST_OUTCOME_TRY(const bool pacemaker, domain_.runs_pacemaker(host));
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    progress.was_in_maintenance = status.state_of(host.name) == api::HostState::maintenance;
    if (!pacemaker) return success();
    BOOST_OUTCOME_TRY(const auto standby, domain_.run(host, {"crm_standby", "--query", "--quiet"}));
    progress.ends_standby = !ocf_boolean(input::trim(standby)).value_or(false);
    return success();
  }

  Outcome<void> empty(const HostConfig& host, HostUpdate& progress) {
    tell_of(progress, "migrating its guests away");
    BOOST_OUTCOME_TRY(domain_.empty(host, options_.restart, timeout()));
    BOOST_OUTCOME_TRY(const bool pacemaker, domain_.runs_pacemaker(host));
    if (pacemaker) {
      BOOST_OUTCOME_TRY(domain_.stand_by(host, timeout()));
    }
    if (progress.boot_id.empty()) {  // else an earlier command has run there, and caused them
      BOOST_OUTCOME_TRY(const auto faults, faults_of(host));
      progress.known_faults.clear();
      for (const auto& [key, text] : faults) progress.known_faults.push_back(key);
    }
    BOOST_OUTCOME_TRY(progress.boot_id, boot_id_of(host));
    return bystanders_.check(host.name);
  }

  Outcome<void> run_command(const HostConfig& host, const HostUpdate& progress) {
    if (record_.command.empty()) return success();
    tell_of(progress, "running the command");
    BOOST_OUTCOME_TRY(const auto ran, domain_.attempt(host,
                                                      {"flock", "--close", kCommandLock, "sh", "-c",
                                                       "exec 2>&1\n" + record_.command},
                                                      std::chrono::seconds{record_.timeout_s}));
    if (ran.code == 0) return success();
    return stop(kFailed, "the command has failed with exit code " + std::to_string(ran.code) +
                             ": " + remote::last_words(ran.out + ran.err));
  }

  Outcome<std::string> boot_id_of(const HostConfig& host) {
    return domain_.run(host, {"cat", "/proc/sys/kernel/random/boot_id"}, std::chrono::seconds{20});
  }

  // A person may have ended the maintenance, or started a guest there, while the command ran.
  [[nodiscard]] Outcome<void> check_is_empty(const HostConfig& host) const {
    BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host.name}));
    if (shown.maintenance && shown.maintenance->on && shown.maintenance->leaving.empty())
      return check_no_unprotected_guest(host);
    return stop(kFailed,
                "it is not rebooted, since it has guests again or is not in maintenance; "
                "run `wardomctl host maintenance on " +
                    host.name + "`");
  }

  // false: this host is going down, and wardom-update.service does the rest.
  Outcome<bool> reboot(const HostConfig& host, const HostUpdate& progress) {
    const bool own = &host == &domain_.self();
    if (const auto boot = boot_id_of(host); boot && boot.value() == progress.boot_id) {
      BOOST_OUTCOME_TRY(domain_.run(host, {"flock", kCommandLock, "true"},
                                    std::chrono::seconds{record_.timeout_s}));
      BOOST_OUTCOME_TRY(await_calm(host, progress));
      BOOST_OUTCOME_TRY(check_is_empty(host));
      tell_of(progress, own ? "rebooting; the update goes on after the boot, and `wardomctl host "
                              "update --status` then shows it"
                            : "rebooting");
      if (own) {
        BOOST_OUTCOME_TRY(or_failure(resume_update_at_boot(true)));
      }
      // The connection may end before the command does.
      const auto ran = domain_.ssh().run(domain_.remote(host), {{"systemctl", "reboot"}});
      if (ran && ran.value().code != 0 && !ran.value().err.empty()) {
        static_cast<void>(resume_update_at_boot(false));
        return stop(kFailed, "`systemctl reboot` fails: " + remote::last_words(ran.value().err));
      }
      if (own) return false;
    }
    BOOST_OUTCOME_TRY(await(timeout(), [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      if (const auto state = status.state_of(host.name); !api::is_alive_or_in_maintenance(state))
        return "it is still " + api::word_of(state) + "; look at its console";
      const auto boot = boot_id_of(host);
      if (!boot) return boot.error().message;
      return std::string(boot.value() == progress.boot_id ? "it has not rebooted" : "");
    }));
    return true;
  }

  // The failed findings of its doctor: their words, by what tells them apart.
  Outcome<std::map<std::string, std::string>> faults_of(const HostConfig& host) {
    BOOST_OUTCOME_TRY(const auto ran,
                      domain_.attempt(host, {"wardomctl", "doctor", "--json", "--timeout", "45"},
                                      std::chrono::minutes{10}));
    const auto said = remote::parse_message(ran.out);
    if (!said.is_object())
      return stop(kFailed, "`wardomctl doctor` gives no report: " + remote::last_words(ran.err));
    BOOST_OUTCOME_TRY(const auto report, or_failure(doctor::read_report(said)));
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    std::map<std::string, std::string> faults;
    for (const auto& check : report.checks)
      for (const auto& finding : check.findings) {
        const auto& where = finding.where;
        const auto* about = domain_.config().find_host(where);
        // What happens to another host is for Bystanders.
        if (finding.severity != doctor::Outcome::failed ||
            (about != nullptr && about != &host &&
             (!finding.id.empty() || api::is_down(status.state_of(where)))))
          continue;
        faults[check.check + " " + finding.id + " " + where] =
            (where.empty() ? "" : where + ": ") + finding.what + "; " + finding.remedy;
      }
    return faults;
  }

  Outcome<void> await_health(const HostConfig& host, const HostUpdate& progress) {
    tell_of(progress, "waiting for `wardomctl doctor`");
    return await(std::min(kHealthyWithin, timeout()), [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      if (const auto state = status.state_of(host.name); !api::is_alive_or_in_maintenance(state))
        return "it is " + api::word_of(state);
      const auto faults = faults_of(host);
      if (!faults) return faults.error().message;
      for (const auto& [key, text] : faults.value())
        if (std::ranges::count(progress.known_faults, key) == 0) return "its doctor finds: " + text;
      if (!progress.ends_standby) return std::string();
      const auto node = domain_.run(host, {"crm_standby", "--query", "--quiet"});
      return node ? "" : "Pacemaker does not answer there; run `systemctl start pacemaker`";
    });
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

  // A guest that does not come back runs all the same, so that is no failure.
  Outcome<void> await_guests(const HostConfig& host, const HostUpdate& progress) {
    if (progress.was_in_maintenance) return success();
    tell_of(progress, "migrating its guests back");
    const auto back = await(std::min(kCalmWithin, timeout()), [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(bystanders_.check(host.name));
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      for (const auto& problem : status.problems)
        if (problem.id == ("guest-cannot-return"_problem).name)
          return stop(kFailed, problem.where + " " + problem.what);
      BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host.name}));
      return std::string(shown.maintenance ? "some are still away" : "");
    });
    if (!back) tell_of(progress, "not all its guests are back: " + back.error().message);
    if (progress.ends_standby) {
      BOOST_OUTCOME_TRY(
          domain_.run(host, {"crm_resource", "--wait"}, std::chrono::seconds{record_.timeout_s}));
    }
    return success();
  }

  static std::string what_is_left(const HostUpdate& host) {
    const bool is_held = host.stage != UpdateStage::waiting && host.stage != UpdateStage::done;
    return "The update has stopped" +
           (is_held ? ", and " + host.name + " stays in maintenance" : "") +
           ". Run the command again to go on.";
  }

  LocalDomain& domain_;
  const UpdateOptions& options_;
  UpdateRecord& record_;
  Bystanders bystanders_;
};

}  // namespace

Outcome<void> update_hosts(const UpdateOptions& options, UpdateRecord& record) {
  BOOST_OUTCOME_TRY(const auto domain, LocalDomain::open("host update", options));
  Update update(*domain, options, record);
  if (options.dry_run) return update.plan();
  auto locked = domain->lock();
  if (options.resume) static_cast<void>(resume_update_at_boot(false));
  if (!locked) return locked;
  if (options.resume) {
    record = load_update().value_or(UpdateRecord{});
    return update.run();
  }
  BOOST_OUTCOME_TRY(update.plan());
  std::vector<std::string> left;
  for (const auto& host : record.hosts)
    if (host.stage != UpdateStage::done) left.push_back(host.name);
  if (remote::at_terminal()) {
    BOOST_OUTCOME_TRY(domain->confirm(joined(left) + ": each is emptied, " +
                                      (options.reboot ? "updated and rebooted" : "and updated") +
                                      " in turn. " + what_guests_notice(options.restart)));
  }
  return update.run();
}

}  // namespace wardom::host_admin
