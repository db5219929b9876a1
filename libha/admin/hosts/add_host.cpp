#include <algorithm>
#include <boost/json.hpp>
#include <boost/outcome/try.hpp>
#include <utility>

#include "libha/admin/doctor/report.hpp"
#include "libha/admin/hosts/membership.hpp"
#include "libha/admin/hosts/ring_file.hpp"
#include "libha/admin/setup/host/facts.hpp"
#include "libha/admin/setup/ssh_hosts.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/config/values.hpp"

namespace wardom::host_admin {
namespace {

using boost::json::value_from;

// Each of its addresses is more like this host's on the other network.
bool look_swapped(const HostConfig& host, const HostConfig& self) {
  const auto common = [](const std::string& one, const std::string& other) {
    return std::ranges::mismatch(one, other).in1 - one.begin();
  };
  return common(host.mgmt, self.storage) > common(host.mgmt, self.mgmt) &&
         common(host.storage, self.mgmt) > common(host.storage, self.storage);
}

class Addition {
 public:
  Addition(LocalDomain& domain, HostEntry entry, Succession succession = {})
      : domain_(domain), entry_(std::move(entry)), succession_(std::move(succession)) {}

  // Changes nothing.
  Outcome<void> prepare() {
    BOOST_OUTCOME_TRY(check_domain_is_whole());
    BOOST_OUTCOME_TRY(read_ring_and_volume());
    // Until the predecessor is out of the ring, its removal checks the hosts' files.
    const bool has_old_node =
        std::ranges::contains(ring_.nodes, succession_.old_id, &corosync_conf::RingNode::id);
    BOOST_OUTCOME_TRY(ring_.text,
                      or_failure(corosync_conf::without_node(ring_.text, succession_.old_id)));
    BOOST_OUTCOME_TRY(make_config());
    BOOST_OUTCOME_TRY(make_ring_file());
    BOOST_OUTCOME_TRY(domain_.connect(members_));
    BOOST_OUTCOME_TRY(domain_.connect({&host_}));
    if (!has_old_node) {
      BOOST_OUTCOME_TRY(check_ring_files(domain_, members_, ring_.text, ring_text_));
    }
    BOOST_OUTCOME_TRY(uses_pacemaker_, domain_.runs_pacemaker(domain_.self()));
    BOOST_OUTCOME_TRY(examine_host());
    if (!succession_.runs_as_predecessor) {
      BOOST_OUTCOME_TRY(check_guests());
    }
    return succession_.can_try_push ? domain_.push(text_, true) : success();
  }

  Outcome<unsigned> only_choose_id() {
    BOOST_OUTCOME_TRY(read_ring_and_volume());
    BOOST_OUTCOME_TRY(choose_id());
    return entry_.id;
  }

  Outcome<void> run() {
    BOOST_OUTCOME_TRY(check_guests());  // the question may have been open for long
    ctl::report_host(host_.name);
    tell("1/5 giving all hosts the new wardom.toml");
    BOOST_OUTCOME_TRY(domain_.push(text_, false));
    if (succession_.before_start) {
      BOOST_OUTCOME_TRY(succession_.before_start());
    }
    tell("2/5 adding " + host_.name + " to Corosync's ring");
    BOOST_OUTCOME_TRY(join_ring());
    tell("3/5 starting Wardom on " + host_.name);
    BOOST_OUTCOME_TRY(start_wardom());
    tell("4/5 checking the certificates for migrations");
    BOOST_OUTCOME_TRY(make_certificates());
    if (uses_pacemaker_) {
      BOOST_OUTCOME_TRY(copy_secret("/etc/pacemaker/authkey", "root:haclient", 0640));
      BOOST_OUTCOME_TRY(domain_.run(host_, {"systemctl", "enable", "--now", "pacemaker"}));
    }
    tell("5/5 running `wardomctl doctor` on " + host_.name);
    BOOST_OUTCOME_TRY(const auto said, ask<Json>(host_, "doctor", nullptr));
    BOOST_OUTCOME_TRY(const auto report, or_failure(doctor::read_report(said)));
    for (const auto& check : report.checks)
      for (const auto& finding : check.findings)
        if (finding.severity == doctor::Outcome::failed || check.check == "watchdog")
          result_.notes.push_back(
              "its doctor finds: " + (finding.where.empty() ? "" : finding.where + ": ") +
              finding.what + "; " + finding.remedy);
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    if (status.state_of(host_.name) == api::HostState::maintenance)
      result_.notes.push_back("it is still in maintenance; run `wardomctl host maintenance off " +
                              host_.name + "`");
    return success();
  }

  [[nodiscard]] const MembershipResult& result() const { return result_; }

 private:
  // One of setup's steps.
  template <class Reply>
  Outcome<Reply> ask(const HostConfig& host, const char* action, const Json& request) {
    BOOST_OUTCOME_TRY(const auto reply,
                      or_failure(setup::call_host(domain_.ssh(), domain_.remote(host),
                                                  {0, action, request, std::chrono::minutes{10}})));
    auto typed = boost::json::try_value_to<Reply>(reply);
    if (typed) return boost::outcome_v2::success(std::move(*typed));
    return stop(kFailed, "host " + host.name + " has another build; install this host's there");
  }

  Outcome<void> read_ring_and_volume() {
    BOOST_OUTCOME_TRY(ring_, own_ring());
    BOOST_OUTCOME_TRY(volume_, ask<setup::VolumeView>(domain_.self(), "volume",
                                                      domain_.config().volume.path.c_str()));
    return success();
  }

  Outcome<void> check_domain_is_whole() {
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    for (const auto* host : domain_.members()) {
      if (host->name == entry_.name) continue;
      members_.push_back(host);
      if (const auto state = status.state_of(host->name); !api::is_alive_or_in_maintenance(state))
        return stop(kRefused, "host " + host->name + " is " + api::word_of(state) +
                                  ", and would miss the change; repair or remove it first, or put "
                                  "the new host in its place with `wardomctl host replace " +
                                  host->name + " --as " + entry_.name + "` and the same options");
    }
    return success();
  }

  [[nodiscard]] bool is_free(unsigned id) const {
    return domain_.config().find_host(HostId{static_cast<std::uint16_t>(id)}) == nullptr &&
           !std::ranges::contains(ring_.nodes, id, &corosync_conf::RingNode::id);
  }

  Outcome<void> choose_id() {
    const auto limit = "the state volume has room for host ids up to " +
                       std::to_string(volume_.max_host_id) + "; see `wardomctl volume move`";
    if (entry_.id > volume_.max_host_id) return stop(kUsage, "--id: " + limit);
    for (unsigned id = 1; entry_.id == 0 && id <= volume_.max_host_id; ++id)
      if (is_free(id) && !std::ranges::contains(volume_.slots, id, &setup::UsedSlot::id))
        entry_.id = id;
    if (entry_.id != 0) return success();
    return stop(kRefused, "no id is left that was never used: " + limit +
                              ", or take a removed host's with --id");
  }

  // In an option that was given. That of the BMC may have a scheme or a port.
  [[nodiscard]] bool differs_from(const HostConfig& known) const {
    return (entry_.id != 0 && entry_.id != known.id.value) ||
           (!entry_.labels.empty() && !std::ranges::is_permutation(entry_.labels, known.labels)) ||
           (!entry_.bmc.empty() && (!known.bmc || !entry_.bmc.contains(known.bmc->address)));
  }

  Outcome<void> make_config() {
    text_ = domain_.config_text();
    if (const auto* known = domain_.config().find_host(entry_.name)) {
      if (known->mgmt != canonical_address(entry_.mgmt) || known->domain != domain_.self().domain ||
          known->storage != canonical_address(entry_.storage))
        return stop(
            kUsage,
            "wardom.toml has " + entry_.name + " already, with other addresses " +
                "or in another domain; choose another name, or use `wardomctl host replace`");
      if (differs_from(*known))
        return stop(kUsage, "wardom.toml has " + entry_.name +
                                " already, with another id, BMC or labels; leave these options "
                                "out, and change the file with `wardomctl config push`");
    } else {
      BOOST_OUTCOME_TRY(choose_id());
      entry_.domain = domain_.config().find_domain(domain_.self().domain)->name;
      auto grown = with_host(text_, entry_);
      if (!grown) return stop(kUsage, grown.error().message);
      text_ = std::move(grown).value();
    }
    host_ = *check_config(text_).config.find_host(entry_.name);
    result_.id = host_.id.value;
    if (const auto& self = domain_.self(); look_swapped(host_, self))
      tell("warning: --mgmt and --storage seem to be swapped; this host has " + self.mgmt +
           " for management and " + self.storage + " for storage");
    if (!host_.bmc && domain_.self().bmc)
      result_.notes.emplace_back("it has no BMC, so only its lease proves its death");
    return success();
  }

  // Its links are on the same networks as this host's.
  Outcome<void> make_ring_file() {
    const auto& self = domain_.self();
    const auto own = std::ranges::find(ring_.nodes, self.id.value, &corosync_conf::RingNode::id);
    if (own == ring_.nodes.end())
      return stop(kRefused,
                  "corosync.conf has no node with this host's id; see `wardomctl doctor`");
    corosync_conf::RingNode node{host_.name, host_.id.value, {}};
    for (const auto& [link, name] : own->links) {
      const auto address = setup::own_address(name, ring_.prefers_ipv4);
      if (address != self.mgmt && address != self.storage)
        return stop(kRefused,
                    "Corosync's link " + std::to_string(link) + " is on neither of " +
                        "Wardom's networks; add the host by hand, as reference/operations.md says");
      node.links[link] = address == self.mgmt ? host_.mgmt : host_.storage;
    }
    BOOST_OUTCOME_TRY(ring_text_, or_failure(corosync_conf::with_node(ring_.text, node)));
    return success();
  }

  [[nodiscard]] std::string obstacle_of(const setup::HostFacts& facts) const {
    if (facts.name != host_.name)
      return "`uname -n` says " + facts.name + " there; give that name, or rename the machine";
    if (facts.addresses.size() != 2 || facts.addresses[0].empty() || facts.addresses[1].empty())
      return "it lacks one of the addresses " + host_.mgmt + " and " + host_.storage;
    if (const auto ring = setup::ring_of(facts.corosync_conf);
        ring && ring.value().cluster != ring_.cluster)
      return "its corosync.conf is that of the cluster " + ring.value().cluster +
             "; take it out of that one first";
    const auto its_config = check_config(facts.config).config;
    if (!facts.config.empty() && its_config.cluster.name != domain_.config().cluster.name)
      return "it has another cluster's wardom.toml; take it out of that one, and remove the file";
    if (const auto* old = its_config.find_host(host_.name); old != nullptr && old->id != host_.id &&
                                                            facts.runs_wardom() &&
                                                            !succession_.runs_as_predecessor)
      return "Wardom still runs there as host " + std::to_string(old->id.value) +
             ", by an old wardom.toml; run `systemctl disable wardom-health wardomd wardom-keeper "
             "corosync` there, and reboot it";
    if (facts.has_resources && !uses_pacemaker_)
      return "its Pacemaker has resources; remove them, or purge Pacemaker there";
    return setup::is_sbd_waiting(facts) ? setup::kSbdWouldStart : "";
  }

  Outcome<void> examine_host() {
    const setup::FactsQuery query{{host_.mgmt, host_.storage}, false, domain_.self().name};
    BOOST_OUTCOME_TRY(facts_, ask<setup::HostFacts>(host_, "facts", value_from(query)));
    if (const auto why = obstacle_of(facts_); !why.empty())
      return stop(kRefused, "host " + host_.name + ": " + why);
    const auto& path = domain_.config().volume.path;
    BOOST_OUTCOME_TRY(const auto seen, ask<setup::VolumeView>(host_, "volume", path.c_str()));
    if (seen.uuid != volume_.uuid)
      return stop(kRefused, "host " + host_.name + ": " + path.string() +
                                " is not the cluster's state volume there; attach it");
    if (domain_.config().watchdog.device) {
      BOOST_OUTCOME_TRY(ask<bool>(host_, "watchdog", text_.c_str()));
    }
    return success();
  }

  Outcome<void> check_guests() {
    const setup::JoinQuery query{input::toml_source(text_).text, host_.id.value};
    BOOST_OUTCOME_TRY(const auto obstacles,
                      ask<std::vector<std::string>>(host_, "guests", value_from(query)));
    if (obstacles.empty()) return success();
    return setup::refusal(obstacles);
  }

  Outcome<void> copy_secret(const std::string& path, const std::string& owner, unsigned mode) {
    BOOST_OUTCOME_TRY(const auto content,
                      or_failure(domain_.ssh().read_file(domain_.remote(domain_.self()), path)));
    if (!content) return success();
    BOOST_OUTCOME_TRY(
        or_failure(domain_.ssh().put_file(domain_.remote(host_), path, *content, mode)));
    BOOST_OUTCOME_TRY(domain_.run(host_, {"chown", owner, path}));
    return success();
  }

  // Pacemaker must not start there before the ring is whole: it would fence the others.
  Outcome<void> join_ring() {
    if (setup::has_pacemaker(facts_) && !facts_.runs_wardom()) {
      BOOST_OUTCOME_TRY(domain_.run(host_, {"systemctl", "disable", "--now", "pacemaker"}));
    }
    std::string key = "/etc/corosync/authkey";
    BOOST_OUTCOME_TRY(const auto settings, or_failure(corosync_conf::settings(ring_text_)));
    for (const auto& [name, value] : settings)
      if (name == "totem.keyfile") key = value;
    BOOST_OUTCOME_TRY(copy_secret(key, "root:root", 0400));
    BOOST_OUTCOME_TRY(put_ring_file(domain_, host_, ring_text_));
    BOOST_OUTCOME_TRY(change_ring(domain_, members_, ring_text_));
    BOOST_OUTCOME_TRY(domain_.run(host_, {"systemctl", "enable", "corosync"}));
    BOOST_OUTCOME_TRY(
        domain_.run(host_, {"systemctl", facts_.runs_wardom() ? "start" : "restart", "corosync"}));
    return success();
  }

  Outcome<void> start_wardom() {
    const auto& config = domain_.config();
    if (config.watchdog.device && !config.watchdog.lab && facts_.may_sleep) {
      BOOST_OUTCOME_TRY(ask<bool>(host_, "sleep", nullptr));
    }
    setup::StartOrder order{input::toml_source(text_).text,
                            {setup::unit::kKeeper, setup::unit::kDaemon}};
    if (config.health.given && config.health.mode != core::HealthMode::off)
      order.units.emplace_back(setup::unit::kHealth);
    BOOST_OUTCOME_TRY(ask<bool>(host_, "start", value_from(order)));
    const setup::VolumeOrder volume{.path = config.volume.path.string(), .uuid = volume_.uuid};
    BOOST_OUTCOME_TRY(ask<bool>(host_, "wait", value_from(volume)));
    BOOST_OUTCOME_TRY(ask<bool>(domain_.self(), "wait", value_from(volume)));
    return success();
  }

  Outcome<void> make_certificates() {
    const auto& migration = domain_.config().migration;
    if (!migration) return success();
    if (migration->uri.starts_with("qemu+ssh:"))
      result_.notes.push_back("migrations use " + migration->uri + ", so root must be able to " +
                              "log in between it and all other hosts without a question");
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    if (status.migration_tls && status.migration_tls->by_setup) {
      BOOST_OUTCOME_TRY(ask<bool>(domain_.self(), "certificates", true));
    } else if (migration->tls) {
      result_.notes.emplace_back("install a certificate of your CA on it, for migrations");
    }
    return success();
  }

  LocalDomain& domain_;
  HostEntry entry_;
  Succession succession_;
  std::vector<const HostConfig*> members_;  // without the new one
  setup::Ring ring_;
  setup::VolumeView volume_;
  setup::HostFacts facts_;
  bool uses_pacemaker_{false};
  HostConfig host_;
  std::string text_;       // of the new wardom.toml
  std::string ring_text_;  // and corosync.conf
  MembershipResult result_;
};

}  // namespace

Outcome<unsigned> choose_host_id(LocalDomain& domain, unsigned wanted) {
  return Addition(domain, {.name = {}, .id = wanted}).only_choose_id();
}

Outcome<MembershipResult> bring_successor_in(LocalDomain& domain, const HostConfig& host,
                                             const Succession& succession, bool dry_run) {
  Addition addition(domain, {host.name, host.mgmt, host.storage}, succession);
  BOOST_OUTCOME_TRY(addition.prepare());
  if (!dry_run) {
    BOOST_OUTCOME_TRY(addition.run());
  }
  return addition.result();
}

Outcome<MembershipResult> add_host(const CommonOptions& options, HostEntry entry) {
  BOOST_OUTCOME_TRY(const auto domain, LocalDomain::open("host add", options));
  const auto name = entry.name;
  Addition addition(*domain, std::move(entry));
  BOOST_OUTCOME_TRY(addition.prepare());
  if (options.dry_run) return addition.result();
  BOOST_OUTCOME_TRY(domain->confirm(name + " becomes host " + std::to_string(addition.result().id) +
                                    ". wardomd restarts on each host; guests keep running."));
  BOOST_OUTCOME_TRY(domain->lock());
  if (const auto added = addition.run(); !added)
    return stop(kFailed, added.error().message + "\nRun the command again to go on.");
  return addition.result();
}

}  // namespace wardom::host_admin
