#include "libha/admin/setup/plan.hpp"

#include <algorithm>
#include <boost/json/value_from.hpp>
#include <functional>
#include <set>

#include "libha/admin/setup/volume_rules.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/config/changed_tables.hpp"
#include "libha/config/named_files.hpp"
#include "libha/wire/layout.hpp"

namespace wardom::setup {
namespace {

constexpr std::chrono::minutes kChangeTimeout{10};  // with the wait for another setup's turn
constexpr std::chrono::minutes kFormatTimeout{60};
constexpr unsigned kSecretMode = 0600;
constexpr unsigned kPlainMode = 0644;

class Planner {
 public:
  Planner(const Cluster& cluster, const Goal& goal, const std::vector<FileContents>& files,
          const std::string& fresh_key)
      : cluster_(cluster),
        goal_(goal),
        files_(files),
        fresh_key_(fresh_key),
        config_(check_config(goal.config_text).config),
        changes_(cluster.members.size()) {}

  Outcome<Plan> make() {
    plan_.notes = goal_.notes;
    for (const auto& [path, kind] : named_files(config_)) plan_file(path, kind);
    plan_config();  // last: a host that has it has all the files that it names

    check_nothing_is_left_behind();
    add_format();
    const auto before_check = plan_.steps.size();
    add_pacemaker();
    add_writes();
    add_corosync();
    add_watchdog();
    add_start();
    add_restart();
    check_sbd_stays_stopped();
    if (!plan_.steps.empty()) add_volume_check(before_check);
    const auto before_wait = plan_.steps.size();
    add_quorum();
    add_certificates();
    add_wait(before_wait);
    if (!obstacles_.empty()) return refusal(obstacles_);
    return plan_;
  }

 private:
  [[nodiscard]] std::vector<Call> on_those(const auto& needs_it, const char* action,
                                           const boost::json::value& request) const {
    std::vector<Call> calls;
    for (std::size_t at = 0; at < cluster_.members.size(); ++at)
      if (needs_it(cluster_.members[at].facts))
        calls.push_back({at, action, request, kChangeTimeout});
    return calls;
  }
  [[nodiscard]] std::vector<Call> on_all(const char* action,
                                         const boost::json::value& request) const {
    return on_those([](const HostFacts&) { return true; }, action, request);
  }
  void insert(std::size_t at, Step step) {
    if (!step.calls.empty())
      plan_.steps.insert(plan_.steps.begin() + static_cast<std::ptrdiff_t>(at), std::move(step));
  }
  void add(Step step) { insert(plan_.steps.size(), std::move(step)); }

  // --- files

  // The one that all hosts get which lack it; empty: there is none.
  std::string content_for(const std::string& path, FileKind kind) {
    if (goal_.given_files.contains(path)) return goal_.given_files.at(path);
    std::set<std::string> found;
    for (const auto& of_host : files_) found.insert(of_host.at(path));
    const bool some_lack_it = found.erase("") > 0;
    if (found.size() == 1) return *found.begin();
    if (found.size() > 1) {
      if (some_lack_it || kind == FileKind::key)
        obstacles_.push_back(path + " differs between the hosts; copy the right one to all");
      return {};
    }
    // Hosts that setup does not see may have the key.
    const bool is_new = goal_.volume.used_slots == 0 && config_.hosts.size() == files_.size();
    if (kind == FileKind::key && is_new) {
      makes_key_ = true;
      return fresh_key_;
    }
    obstacles_.push_back(
        "no host has " + path + ", which wardom.toml needs; put it on one host" +
        (kind == FileKind::key ? ". This cluster has a key, so none is made" : ""));
    return {};
  }

  void plan_change(std::size_t host, FileChange change) {
    if (change.seen == change.content) return;
    const auto what = cluster_.members[host].name() + ": " + change.path + " differs";
    const bool runs = cluster_.any(std::mem_fn(&HostFacts::runs_wardom));
    if (change.path == kDefaultConfigFile &&
        has_config(cluster_.members[host].facts, change.content) && !runs)
      plan_.notes.push_back(cluster_.members[host].name() + ": " + change.path +
                            " is converted to UTF-8 with LF line ends");
    else if (!change.seen.empty() && runs)
      obstacles_.push_back(what + ", and Wardom runs; use `wardomctl config push`");
    else if (!change.seen.empty() && !goal_.overwrite)
      obstacles_.push_back(what + " from what was given; --overwrite replaces it");
    else if (!change.seen.empty())
      plan_.notes.push_back(what + "; it is replaced, and kept with the date appended to its name");
    changes_[host].push_back(std::move(change));
  }

  void plan_file(const std::string& path, FileKind kind) {
    const auto content = content_for(path, kind);
    for (std::size_t at = 0; at < files_.size() && !content.empty(); ++at)
      plan_change(at, {path, kind, kind == FileKind::plain ? kPlainMode : kSecretMode,
                       files_[at].at(path), content});
  }

  void plan_config() {
    auto mode = kPlainMode;  // unless somebody has hidden this very file
    for (const auto& member : cluster_.members)
      if (has_config(member.facts, goal_.config_text))
        mode &= member.facts.config_mode | kSecretMode;
    for (std::size_t at = 0; at < changes_.size(); ++at)
      plan_change(at, {kDefaultConfigFile, FileKind::plain, mode, cluster_.members[at].facts.config,
                       goal_.config_text});
    if (input::toml_source(goal_.config_text).text != goal_.config_text)
      plan_.notes.emplace_back(
          "wardom.toml is not UTF-8 with LF line ends; `wardomctl config push` converts it");
  }

  void add_write(const char* name, const std::string& verb, std::size_t from, std::size_t to) {
    Step step{name, "", {}};
    std::vector<std::string> paths;
    for (auto at = from; at < to; ++at) {
      if (changes_[at].empty()) continue;
      step.calls.push_back({at, "write", boost::json::value_from(changes_[at]), kChangeTimeout});
      for (const auto& change : changes_[at])
        if (!std::ranges::contains(paths, change.path)) paths.push_back(change.path);
    }
    step.what = verb + joined(paths);
    add(std::move(step));
  }

  void add_writes() {
    add_write("write", makes_key_ ? "Make the cluster's key, and write " : "Write ", 0, 1);
    add_write("copy", "Copy ", 1, changes_.size());
  }

  // --- the volume

  [[nodiscard]] boost::json::value volume_request() const {
    return boost::json::value_from(
        VolumeOrder{.path = config_.volume.path.string(), .uuid = goal_.volume_uuid});
  }

  // A volume without records is for a new cluster, not for one whose volume is out of sight.
  void check_nothing_is_left_behind() {
    const bool is_agreed =
        cluster_.any([&](const HostFacts& host) { return has_config(host, goal_.config_text); });
    if (goal_.volume.used_slots > 0 || (is_agreed && !goal_.volume.uuid.empty())) return;
    const auto owners = cluster_.names_of(std::mem_fn(&HostFacts::protects_guests));
    if (owners.empty() && config_.hosts.size() == cluster_.members.size()) return;
    obstacles_.push_back(
        config_.volume.path.string() + " has never been used, but " +
        (owners.empty() ? "wardom.toml has hosts outside this ring"
                        : "guests are protected on " + joined(owners)) +
        "; attach the cluster's volume, which `wardomctl volume move` can then move. If it has "
        "none, make one with `wardomctl volume format`, and name it in wardom.toml");
  }

  void add_format() {
    if (!goal_.volume.uuid.empty()) return;
    const auto path = config_.volume.path.string();
    const auto running = cluster_.names_of(std::mem_fn(&HostFacts::runs_wardom));
    if (!running.empty())
      obstacles_.push_back(path + " is empty, but Wardom runs on " + joined(running) +
                           "; attach its volume, or stop wardomd and wardom-keeper there");
    auto order = volume_order(config_, goal_.volume, goal_.volume_uuid, goal_.l_late_ms);
    if (!order) return obstacles_.push_back(path + ": " + order.error().message);
    order.value().config_seen = cluster_.members.front().facts.config;
    const auto size = wire::Layout(geometry_of(order.value())).size();
    add({"format",
         (goal_.volume.exists ? "Format " : "Create and format ") + path + ", over zeros only: " +
             mebibytes_text(size) + " for host ids up to " + std::to_string(order.value().hosts) +
             ", L_late " + to_text(Duration{std::chrono::milliseconds{goal_.l_late_ms}}),
         {{0, "format", boost::json::value_from(order.value()), kFormatTimeout}}});
  }

  // Only this proves that an empty volume was the same storage for all.
  void add_volume_check(std::size_t at) {
    insert(at, {"check-volume", "Check that all hosts read the state volume " + goal_.volume_uuid,
                on_all("check-volume", volume_request())});
  }

  // A hold is no obstacle to the steps before: it is how Wardom is stopped under running guests.
  void add_wait(std::size_t at) {
    if (goal_.volume.is_held)
      plan_.notes.push_back(
          kVolumeIsHeld + std::string(plan_.steps.empty()
                                          ? ""
                                          : ". Until then, setup stops at the wait for the hosts"));
    if (!plan_.steps.empty())
      insert(at, {"wait", "Wait until all hosts are alive", on_all("wait", volume_request())});
  }

  // --- services

  void add_pacemaker() {
    if (goal_.pacemaker) return;
    add({"pacemaker", "Stop and disable Pacemaker, which has no resources",
         on_those(has_pacemaker, "pacemaker", nullptr)});
  }

  void add_corosync() {
    const auto is_outdated = [](const HostFacts& host) {
      return host.corosync == CorosyncState::outdated;
    };
    const auto outdated = cluster_.names_of(is_outdated);
    for (const auto& member : cluster_.members) {
      const auto why = why_corosync_must_run(member.facts);
      if (outdated.empty() || why.empty()) continue;
      obstacles_.push_back("corosync runs with an old nodelist on " + joined(outdated) +
                           ", and setup does not restart it while " + why + " on " + member.name() +
                           "; bring the file into force yourself");
      break;
    }
    const auto needs_it = [](const HostFacts& host) {
      return host.corosync != CorosyncState::current || !host.state_of(unit::kCorosync).enabled;
    };
    add({"corosync",
         outdated.empty() ? "Enable and start corosync"
                          : "Enable corosync, and restart it where its nodelist is old",
         on_those(needs_it, "corosync", !outdated.empty())});
  }

  void check_sbd_stays_stopped() {
    const auto waiting = cluster_.names_of(is_sbd_waiting);
    const auto starts = [](const Step& step) {
      return step.name == "corosync" || step.name == "start";
    };
    if (!waiting.empty() && std::ranges::any_of(plan_.steps, starts))
      obstacles_.push_back(joined(waiting) + ": " + kSbdWouldStart);
  }

  void add_watchdog() {
    if (!config_.watchdog.device) {
      plan_.notes.emplace_back("there is no watchdog, so silence never proves a host dead");
      return;
    }
    if (config_.watchdog.lab) return;
    add({"sleep", "Mask sleep.target, since sleep stops a watchdog",
         on_those(std::mem_fn(&HostFacts::may_sleep), "sleep", nullptr)});
    plan_.unmeasured =
        cluster_.names_of([](const HostFacts& host) { return !host.watchdog_measured; });
    if (!plan_.unmeasured.empty())
      plan_.notes.push_back("the watchdog of " + joined(plan_.unmeasured) +
                            " stays unused until you measure it; no host is reset");
    const auto armed = cluster_.names_of([](const HostFacts& host) {
      return host.watchdog_measured && !host.state_of(unit::kKeeper).active;
    });
    if (!armed.empty())
      plan_.notes.push_back(
          "the watchdog of " + joined(armed) + " is measured, so wardom-keeper " +
          "arms it if the measurement still fits; from then on it resets a host " +
          "that loses the state volume");
  }

  void add_start() {
    StartOrder order{goal_.config_text, {unit::kKeeper, unit::kDaemon}};
    if (config_.health.given && config_.health.mode != core::HealthMode::off)
      order.units.emplace_back(unit::kHealth);
    const auto needs_it = [&](const HostFacts& host) {
      return std::ranges::any_of(order.units, [&](const std::string& name) {
        return !host.state_of(name).enabled || !host.state_of(name).active;
      });
    };
    add({"start", "Enable and start " + joined(order.units),
         on_those(needs_it, "start", boost::json::value_from(order))});
  }

  [[nodiscard]] bool health_is_outdated(std::size_t at) const {
    const auto& member = cluster_.members[at];
    const auto health = member.facts.state_of(unit::kHealth);
    if (!health.active) return false;
    const auto& before = health.other_config.empty() ? member.facts.config : health.other_config;
    const auto is_named_file = [](const FileChange& one) { return one.path != kDefaultConfigFile; };
    return std::ranges::any_of(changes_[at], is_named_file) ||
           health_is_affected(changed_tables(before, goal_.config_text, member.id));
  }

  // No guest depends on the collector. wardomd is left to a push, which waits for a calm domain.
  void add_restart() {
    const auto request = boost::json::value_from(StartOrder{goal_.config_text, {unit::kHealth}});
    Step step{"restart", "Restart wardom-health, which runs with older files", {}};
    for (std::size_t at = 0; at < changes_.size(); ++at)
      if (health_is_outdated(at)) step.calls.push_back({at, "restart", request, kChangeTimeout});
    add(std::move(step));
    const auto outdated = cluster_.names_of(
        [](const HostFacts& host) { return !host.state_of(unit::kDaemon).other_config.empty(); });
    if (!outdated.empty())
      plan_.notes.push_back("wardomd on " + joined(outdated) +
                            " runs with an older wardom.toml; `wardomctl config push` restarts it");
  }

  static bool relies_on_quorum(const HostFacts& host) {
    return !host.ring_user.empty() || host.state_of(unit::kSbd).enabled ||
           host.state_of(unit::kDlm).enabled;
  }

  void add_quorum_removal() {
    const auto has_device = [](const HostFacts& host) {
      return has_wardom_device(host.corosync_conf) || host.device_in_force;
    };
    if (!cluster_.any(has_device)) return;
    const auto users = cluster_.names_of(relies_on_quorum);
    if (users.empty()) {
      if (const auto running = cluster_.names_of(runs_pacemaker); !running.empty())
        obstacles_.push_back(joined(running) + ": " + kPacemakerNeedsDevice);
      add({"check-pacemaker", "Check that Pacemaker runs on no host",
           on_all("check-pacemaker", nullptr)});
      // The wait before it sees to a whole ring, which has quorum without the device.
      return add({"quorum",
                  "Remove Wardom's quorum device from every corosync.conf, and reload it",
                  {{0, "quorum", false, kChangeTimeout}}});
    }
    plan_.notes.push_back("Wardom stays corosync's quorum device: sbd or DLM on " + joined(users) +
                          " relies on the quorum; `wardomctl quorum remove` removes it");
  }

  void add_quorum() {
    const auto has_device = [](const HostFacts& host) {
      return has_wardom_device(host.corosync_conf) && host.device_in_force;
    };
    if (!goal_.pacemaker) return add_quorum_removal();
    if (cluster_.all(has_device)) return;
    if (!cluster_.any(has_pacemaker))
      plan_.notes.emplace_back(
          "Pacemaker neither runs nor is enabled on any host. Guests that Wardom protects by "
          "itself need no quorum device; for those, give --pacemaker no");
    const auto users = cluster_.names_of(relies_on_quorum);
    const auto edited =
        corosync_conf::with_device(cluster_.members.front().facts.corosync_conf, {});
    if (edited && users.empty())
      return add({"quorum",
                  "Make Wardom the quorum device in every corosync.conf, and reload it",
                  {{0, "quorum", true, kChangeTimeout}}});
    plan_.notes.push_back("Wardom does not become corosync's quorum device: " +
                          (edited ? "sbd or DLM on " + joined(users) + " relies on the quorum"
                                  : "corosync.conf: " + edited.error().message) +
                          "; `wardomctl quorum setup` does that later");
  }

  void add_certificates() {
    if (!config_.migration || config_.migration->tls) return;
    const bool renews = cluster_.any(std::mem_fn(&HostFacts::encryption_chosen));
    const auto lacks_one = [](const HostFacts& host) {
      return !host.encryption_chosen || host.certificate_fault;
    };
    // After `tls-setup --disable` a host that has missed it may still require encryption.
    const auto has_declined = [](const HostFacts& host) {
      return host.encryption_chosen && !host.encryption_required;
    };
    if (renews && (cluster_.any(has_declined) || !cluster_.any(lacks_one))) return;
    if (config_.migration->uri.starts_with("qemu+ssh:"))
      plan_.notes.emplace_back(
          "migrations use " + config_.migration->uri +
          ", so root on each host must log in to the others that way without a question");
    add({"certificates",
         "Make every host's certificate, and encrypt migrations",
         {{0, "certificates", renews, kChangeTimeout}}});
  }

  const Cluster& cluster_;
  const Goal& goal_;
  const std::vector<FileContents>& files_;
  const std::string& fresh_key_;
  const Config config_;
  std::vector<std::vector<FileChange>> changes_;  // by host
  bool makes_key_{false};
  std::vector<std::string> obstacles_;
  Plan plan_;
};

}  // namespace

FileKinds named_files(const Config& config) {
  FileKinds files;
  for (const auto& file : files_named_by(config))
    files[file.path] = file.secret ? FileKind::secret : FileKind::plain;
  files[config.cluster.key_file] = FileKind::key;
  return files;
}

Outcome<Plan> make_plan(const Cluster& cluster, const Goal& goal,
                        const std::vector<FileContents>& files, const std::string& fresh_key) {
  return Planner(cluster, goal, files, fresh_key).make();
}

}  // namespace wardom::setup
