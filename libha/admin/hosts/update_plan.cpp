#include "libha/admin/hosts/update_plan.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <utility>
#include <vector>

#include "libha/admin/hosts/ceph_node.hpp"
#include "libha/admin/hosts/guests_in_place.hpp"
#include "libha/admin/hosts/leave_checks.hpp"
#include "libha/admin/hosts/update_news.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::host_admin {
namespace {

// This host last.
Outcome<std::vector<const HostConfig*>> chosen_hosts(const LocalDomain& domain,
                                                     const UpdateOptions& options) {
  auto hosts = options.hosts.empty() ? domain.members() : std::vector<const HostConfig*>{};
  for (const auto& name : options.hosts) {
    BOOST_OUTCOME_TRY(const auto* host, domain.member(name));
    if (!std::ranges::contains(hosts, host)) hosts.push_back(host);
  }
  std::ranges::stable_partition(hosts, [&](const auto* one) { return one != &domain.self(); });
  return hosts;
}

// A new update replaces this host's record.
Outcome<void> check_no_guest_is_forgotten(const api::Status& status,
                                          const std::vector<const HostConfig*>& hosts) {
  const auto last = load_update().value_or(UpdateRecord{});
  for (const auto& earlier : last.hosts) {
    if (std::ranges::contains(hosts, earlier.name, &HostConfig::name)) continue;
    for (const auto& name : earlier.stopped)
      if (is_still_off(status, name))
        return stop(kRefused, "the last update has stopped " + name + " for the reboot of " +
                                  earlier.name + "; name that host too, or start the guest");
  }
  return success();
}

// A person has ended the update's maintenance, and may have begun another since.
bool was_given_up(const HostUpdate& host) {
  const auto shown = view_once<api::ShowHost>({host.name});
  if (!shown) return false;
  const auto& order = shown->maintenance;
  return !order || !order->on || (!host.maintenance_by.empty() && order->by != host.maintenance_by);
}

// Once the maintenance has ended, a guest that has run since is off for another reason, and after
// a day any may be.
void review_stopped_guests(const api::Status& status, HostUpdate& host) {
  std::erase_if(host.stopped, [&](const auto& guest) { return !is_still_off(status, guest); });
  const auto news = is_update_recent() ? kept_news() : api::UpdateNews{};
  std::vector<std::string> left_off;
  for (auto& guest : std::exchange(host.stopped, {})) {
    const bool is_due = news.host == host.name && std::ranges::contains(news.stopped, guest);
    (is_due ? host.stopped : left_off).push_back(std::move(guest));
  }
  if (!left_off.empty())
    tell("stopped by an earlier update, and left off; to start: `wardomctl guest start " +
         joined(left_off, " ") + "`");
}

// The same command soon after goes on where it has stopped. Otherwise a host that is half done is
// begun again, and still ends as it was before the first.
UpdateRecord take_up_record(const api::Status& status, const UpdateOptions& options,
                            const std::vector<const HostConfig*>& hosts) {
  auto earlier = load_update().value_or(UpdateRecord{});
  if (earlier.is_complete()) earlier = {};
  const UpdateJob& job = options;
  UpdateRecord record{job, std::chrono::ceil<std::chrono::seconds>(options.timeout).count()};
  record.by = ctl::who();
  const bool same = is_update_recent() && earlier.command == record.command &&
                    earlier.reboot == record.reboot && earlier.condition == record.condition &&
                    earlier.reboot_if_needed == record.reboot_if_needed;
  for (const auto* host : hosts) {
    const auto found = std::ranges::find(earlier.hosts, host->name, &HostUpdate::name);
    auto& one =
        record.hosts.emplace_back(found == earlier.hosts.end() ? HostUpdate{host->name} : *found);
    if (one.stage == UpdateStage::done && !same) one = {host->name};
    // In the other stages the host may be in service without anybody's doing, or owe a reboot.
    const bool may_be_given_up =
        !same || one.stage == UpdateStage::running || one.stage == UpdateStage::checking;
    const bool has_lost_maintenance = one.stage != UpdateStage::waiting && was_given_up(one);
    if (has_lost_maintenance) review_stopped_guests(status, one);
    if (has_lost_maintenance && may_be_given_up && one.stopped.empty()) {
      // Soon after, the host is still compared with what it could do before the first command.
      if (!is_update_recent())
        one = {.name = one.name, .ends_standby = one.ends_standby, .noout = one.noout};
      one.stage = UpdateStage::waiting;
    }
    // It may have got guests since.
    if (one.stage != UpdateStage::waiting && (!same || one.stage == UpdateStage::running))
      one.stage = UpdateStage::emptying;
  }
  std::ranges::stable_partition(
      record.hosts, [](const HostUpdate& one) { return one.stage != UpdateStage::waiting; });
  return record;
}

// Empty: it has no device of its host.
std::string device_line(const UpdateJob& job, const api::Guest& guest) {
  if (guest.device_pools.empty() && guest.other_devices.empty()) return {};
  const bool restarts = guest.in_maintenance == InMaintenance::restart ||
                        (job.restart && guest.in_maintenance == InMaintenance::as_ordered);
  const char* outcome = restarts                                        ? "it restarts elsewhere"
                        : !waits_for_its_host(guest, job.stop_in_place) ? "the update stops"
                        : job.may_reboot() ? "it stays, and is stopped for a reboot"
                                           : "it stays";
  return "    " +
         printable(guest.name + (guest.device_pools.empty()
                                     ? " has " + joined(guest.other_devices) +
                                           "; if it cannot migrate with that, "
                                     : " cannot migrate with its device of pool " +
                                           guest.device_pools.front() + ", so ")) +
         outcome + "\n";
}

}  // namespace

Outcome<void> plan_update(LocalDomain& domain, const UpdateOptions& options, UpdateRecord& record) {
  BOOST_OUTCOME_TRY(auto hosts, chosen_hosts(domain, options));
  BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
  BOOST_OUTCOME_TRY(check_no_guest_is_forgotten(status, hosts));
  record = take_up_record(status, options, hosts);
  std::erase_if(hosts, [&](const HostConfig* host) {
    return std::ranges::find(record.hosts, host->name, &HostUpdate::name)->stage !=
           UpdateStage::waiting;
  });
  for (const auto* host : hosts)
    if (const auto state = status.state_of(host->name); !api::is_alive_or_in_maintenance(state))
      return stop(kRefused, "host " + host->name + " is " + api::word_of(state) +
                                "; repair it first, or name only the other hosts");
  BOOST_OUTCOME_TRY(domain.connect(hosts));
  // While one host is half done, the others lack the room that it will give back.
  const bool one_is_under_way = std::ranges::any_of(record.hosts, [](const auto& one) {
    return one.stage != UpdateStage::waiting && one.stage != UpdateStage::done;
  });
  // With --if, a host may need nothing; each is checked at its turn in any case.
  const auto resyncs = [&](const auto* host) {
    return !why_resync_runs(status, host->name).empty();
  };
  if (std::ranges::any_of(hosts, resyncs)) return success();  // each is checked at its turn
  if (one_is_under_way || (!record.condition.empty() && !options.dry_run)) return success();
  for (const auto* host : hosts) {
    BOOST_OUTCOME_TRY(check_can_leave(domain, record, *host));
  }
  return success();
}

Outcome<void> check_can_leave(LocalDomain& domain, const UpdateJob& job, const HostConfig& host) {
  if (!job.stop_in_place) {
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    if (const auto bound = guests_with_only_copy(status, host.name); !bound.empty())
      return stop(kRefused, host.name + " has the only current copy of the disks of " +
                                bound.front().name + "; restore their replication, or add " +
                                "--stop-in-place to update it nevertheless");
    BOOST_OUTCOME_TRY(LocalDomain::check_room(
        host, "add --stop-in-place, which leaves it there and stops it for the reboot",
        waiting_guests(job, status, host.name)));
  }
  if (!job.restart) {
    BOOST_OUTCOME_TRY(check_guests_migrate(domain, host, job.stop_in_place));
  }
  if (job.may_reboot()) {  // only whether Ceph answers; the update waits for the rest
    BOOST_OUTCOME_TRY(why_ceph_needs(domain, host));
  }
  return check_no_unprotected_guest(job, host);
}

Outcome<void> check_no_unprotected_guest(const UpdateJob& job, const HostConfig& host) {
  if (!job.may_reboot()) return success();
  if (job.stop_unprotected) {
    if (const auto ended = unprotected_guests(host); ended && !ended.value().empty())
      tell("warning: the reboot of " + host.name + " ends " + some_names(ended.value()) +
           ", which Wardom does not protect and will not start again");
    return success();
  }
  // The command may just have restarted libvirt.
  constexpr Duration kAnswersWithin = std::chrono::minutes{1};
  Outcome<std::vector<std::string>> running = std::vector<std::string>{};
  bool has_told = false;
  static_cast<void>(await(kAnswersWithin, [&]() -> Outcome<std::string> {
    running = unprotected_guests(host);
    if (!running && !std::exchange(has_told, true))
      tell(host.name + ": waiting for libvirt to list its guests");
    return running ? "" : running.error().message;
  }));
  if (!running)
    return stop(running.error().code, running.error().message + ", or add --stop-unprotected");
  if (running.value().empty()) return success();
  return stop(kRefused, "the reboot of " + host.name + " would end " + some_names(running.value()) +
                            ", which Wardom does not protect; protect them, or add " +
                            "--stop-unprotected");
}

std::string plan_text(const UpdateRecord& record) {
  const auto status = LocalDomain::status();
  std::vector<std::string> names;
  std::string turns;
  for (const auto& host : record.hosts) {
    if (host.stage == UpdateStage::done) continue;
    names.push_back(host.name);
    std::vector<std::string> guests;
    std::string with_devices;
    if (status)
      for (const auto& guest : status.value().guests)
        if (guest.owner == host.name && guest.state == api::GuestState::running) {
          guests.push_back(guest.name);
          with_devices += device_line(record, guest);
        }
    turns += "  " + host.name + ": " +
             (host.stage != UpdateStage::waiting
                  ? "goes on from the last update's stage \"" + mapping::word_of(host.stage) + "\""
              : guests.empty() ? "runs no protected guest now"
                               : "runs " + printable(some_names(guests)) + " now") +
             "\n" + with_devices;
  }
  if (names.empty()) return "nothing to do: this update has been done on all these hosts\n";
  std::string steps;
  unsigned count = 0;
  const auto step = [&](bool is_taken, const std::string& text) {
    if (is_taken) steps += "  " + std::to_string(++count) + ". " + printable(text) + "\n";
  };
  step(!record.condition.empty(), "skip it if this exits with 1: " + record.condition);
  step(!record.before.empty(), "run: " + record.before);
  step(true, std::string("put it into maintenance, so that its guests leave. ") +
                 what_guests_notice(record.restart));
  step(!record.command.empty(), "run: " + record.command);
  step(record.may_reboot(), record.reboot ? "reboot it" : "reboot it, if it needs that");
  step(true, "check it, end its maintenance, and migrate its guests back");
  step(!record.after.empty(), "run: " + record.after);
  return joined(names) + " can be updated, one at a time; nothing was changed\n" + turns +
         "On each:\n" + steps;
}

Outcome<std::string> risk_of_reboots(const UpdateJob& job) {
  if (!job.may_reboot()) return std::string();
  BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
  std::vector<std::string> down;
  for (const auto& host : status.hosts)
    if (api::is_down(host.state)) down.push_back(host.name);
  if (down.empty()) return std::string();
  return "With " + joined(down) + " down, each reboot leaves " +
         std::to_string(status.hosts.size() - down.size() - 1) + " of " +
         std::to_string(status.hosts.size()) +
         " hosts running: a further failure, or an outage of the state volume, may then stop "
         "guests.";
}

}  // namespace wardom::host_admin
