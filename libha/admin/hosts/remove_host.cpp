#include <algorithm>
#include <boost/outcome/try.hpp>
#include <optional>
#include <sstream>
#include <utility>

#include "libha/admin/hosts/host_rules.hpp"
#include "libha/admin/hosts/leave_checks.hpp"
#include "libha/admin/hosts/membership.hpp"
#include "libha/admin/hosts/ring_file.hpp"
#include "libha/admin/push/domain_state.hpp"
#include "libha/config/install_file.hpp"

namespace wardom::host_admin {
namespace {

constexpr Duration kEmptiedWithin = std::chrono::hours{12};
constexpr Duration kLeftWithin = std::chrono::minutes{2};

class Removal {
 public:
  Removal(LocalDomain& domain, const HostConfig& host, bool is_replaced)
      : domain_(domain), host_(host), is_replaced_(is_replaced) {}

  // Changes nothing.
  Outcome<void> prepare(bool restart) {
    if (&host_ == &domain_.self())
      return stop(kRefused, host_.name + " is this host; run the command on one that stays");
    others_ = domain_.members();
    std::erase(others_, &host_);
    if (others_.size() < 2 && !is_replaced_)
      return stop(kRefused, "a domain needs two hosts; `wardomctl host replace " + host_.name +
                                "` puts another machine in its place");
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    runs_ = !api::is_down(status.state_of(host_.name));
    for (const auto* host : domain_.members())
      if (const auto state = status.state_of(host->name);
          !api::is_alive_or_in_maintenance(state) && (host != &host_ || runs_))
        return stop(kRefused, "host " + host->name + " is " + api::word_of(state) +
                                  "; see `wardomctl why " + host->name +
                                  "`, and repair it first. Several dead hosts are removed by hand, "
                                  "as reference/operations.md says");
    if (const auto why = push::why_ward_depends(status); runs_ && !why.empty())
      return stop(kRefused, why + "; restore its path first");
    BOOST_OUTCOME_TRY(check_guests(status));
    if (!is_replaced_) {
      BOOST_OUTCOME_TRY(text_, or_failure(without_host(domain_.config_text(), host_.name)));
      BOOST_OUTCOME_TRY(rules_, rules_without(host_.name, ""));
    }
    BOOST_OUTCOME_TRY(const auto ring, own_ring());
    BOOST_OUTCOME_TRY(ring_text_,
                      or_failure(corosync_conf::without_node(ring.text, host_.id.value)));
    for (const auto& node : ring.nodes)
      if (node.id == host_.id.value) node_name_ = node.name;
    BOOST_OUTCOME_TRY(domain_.connect(others_));
    auto reached = domain_.connect({&host_});
    if (!reached && runs_) return reached;
    is_reached_ = reached.has_value();
    if (is_reached_ && !restart) {
      BOOST_OUTCOME_TRY(check_guests_migrate(domain_, host_));
    }
    BOOST_OUTCOME_TRY(uses_pacemaker_, domain_.runs_pacemaker(domain_.self()));
    BOOST_OUTCOME_TRY(check_ring_files(domain_, others_, ring.text, ring_text_));
    if (!runs_) return success();
    if (auto running = unprotected_guests(host_)) unprotected_ = std::move(running).value();
    // The new file cannot be tried while the host runs, but this one has the same faults.
    return domain_.push(domain_.config_text(), true);
  }

  Outcome<void> run(bool restart, const std::function<Outcome<void>()>& before_ring = {}) {
    ctl::report_host(host_.name);
    tell(step(1) + "migrating the guests of " + host_.name + " away");
    if (runs_) {
      BOOST_OUTCOME_TRY(empty(restart));
    }
    tell(step(2) + "stopping its services");
    if (is_reached_) {
      BOOST_OUTCOME_TRY(stop_services());
    }
    tell(step(3) + "taking it out of Corosync's ring");
    if (before_ring) {
      BOOST_OUTCOME_TRY(before_ring());
    }
    BOOST_OUTCOME_TRY(change_ring(domain_, others_, ring_text_));
    if (uses_pacemaker_) {
      BOOST_OUTCOME_TRY(remove_pacemaker_node());
    }
    // Before the push, after which this command no longer knows the host.
    if (is_reached_) {
      BOOST_OUTCOME_TRY(clear_files());
    }
    if (is_replaced_) return success();
    tell(step(4) + "giving all hosts the new wardom.toml");
    BOOST_OUTCOME_TRY(set_rules(rules_));
    return domain_.push(text_, false);
  }

  [[nodiscard]] MembershipResult result() const {
    MembershipResult result{host_.id.value};
    if (!is_reached_)
      result.notes.emplace_back(
          "it was not reached, so it keeps its files and the cluster key; disable wardomd, "
          "wardom-keeper and corosync before it joins the network again, or run `wardomctl key "
          "rotate`");
    if (!unprotected_.empty())
      result.notes.push_back("unprotected guests stay on it: " + some_names(unprotected_) +
                             "; none that writes a shared disk starts there again until you remove "
                             "the package wardom");
    if (!rules_.empty())
      result.notes.push_back("the rules of " + names_of(rules_) +
                             " lose this host, and do not hold for a later one of its name; "
                             "`wardomctl host replace` would pass them on");
    if (!is_replaced_ && uses_pacemaker_ && others_.size() == 2 &&
        !setup::has_wardom_device(ring_text_))
      result.notes.emplace_back(
          "with two nodes Pacemaker has no quorum once one dies; run `wardomctl quorum setup`");
    return result;
  }

 private:
  [[nodiscard]] std::string step(int number) const {
    return std::to_string(number) + (is_replaced_ ? "/3 " : "/4 ");
  }

  // Up to Pacemaker 2.1.6, crm_node may disconnect before the controller has read its request. The
  // controller then creates the node again at the next change of the ring. So the removal is
  // repeated, at a low priority, which may let a busy controller run first.
  Outcome<void> remove_pacemaker_node() {
    constexpr Duration kForgottenWithin = std::chrono::minutes{1};
    // An interrupted run may have taken the node's name out of corosync.conf. The CIB may have the
    // node although the controller does not list it.
    BOOST_OUTCOME_TRY(auto listed, listed_node_name());
    return await(kForgottenWithin, [&]() -> Outcome<std::string> {
      const auto name = listed && !listed->empty() ? *listed : node_name_;
      BOOST_OUTCOME_TRY(domain_.run(domain_.self(),
                                    {"nice", "-n", "19", "crm_node", "--force", "--remove", name}));
      BOOST_OUTCOME_TRY(listed, listed_node_name());
      return listed ? "Pacemaker still has the node " + name + "; see `crm_node --list`" : "";
    });
  }

  // nullopt: Pacemaker's controller has no node with the host's id. Its lines are as "2 n2 lost".
  Outcome<std::optional<std::string>> listed_node_name() {
    BOOST_OUTCOME_TRY(const auto nodes, domain_.run(domain_.self(), {"crm_node", "--list"}));
    std::istringstream lines(nodes);
    for (std::string line; std::getline(lines, line);) {
      std::istringstream words(line);
      std::string id;
      std::string name;
      std::getline(std::getline(words, id, ' '), name, ' ');
      if (id == std::to_string(host_.id.value)) return std::optional(name);
    }
    return std::optional<std::string>();
  }

  // Only a running guest can migrate, and nobody takes over from a host that has left.
  [[nodiscard]] Outcome<void> check_guests(const api::Status& status) const {
    if (const auto bound = guests_with_only_copy(status, host_.name); !bound.empty())
      return stop(kRefused, host_.name + " has the only current copy of the disks of " +
                                bound.front().name + "; wait for the resync. If that copy is " +
                                "lost, `wardomctl guest start " + shell_word(bound.front().name) +
                                "` says how to go on with the older one");
    for (const auto& guest : status.guests) {
      const auto& name = guest.name;
      if (guest.owner != host_.name) continue;
      if (!runs_)
        return guest_stays(name,
                           "if it is off for good, run `wardomctl host "
                           "confirm-dead " +
                               host_.name + "`");
      if (guest.wanted != Wanted::running)
        return guest_stays(name, "it is off, so start it elsewhere with `wardomctl guest start " +
                                     shell_word(name) + " --on HOST`, or unprotect it");
    }
    BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host_.name}));
    if (!shown.unrecorded.empty())
      return stop(kRefused,
                  some_names(shown.unrecorded) + " changed on " + host_.name +
                      " while that could not be recorded; boot " + host_.name +
                      " and start its wardomd. If that host is lost, give the change up " +
                      "with `wardomctl guest stop " + shell_word(shown.unrecorded.front()) +
                      " --force`, and make it again");
    return runs_ ? LocalDomain::check_room(host_) : success();
  }

  [[nodiscard]] Outcome<void> guest_stays(const std::string& guest,
                                          const std::string& remedy) const {
    return stop(kRefused, "guest " + guest + " belongs to " + host_.name + "; " + remedy);
  }

  Outcome<void> empty(bool restart) {
    BOOST_OUTCOME_TRY(domain_.empty(host_, restart, kEmptiedWithin));
    BOOST_OUTCOME_TRY(const bool pacemaker, domain_.runs_pacemaker(host_));
    if (pacemaker) {
      BOOST_OUTCOME_TRY(domain_.stand_by(host_, kEmptiedWithin));
    }
    // One may have been stopped there meanwhile.
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    return check_guests(status);
  }

  // One by one, in this order. Some of them may not be installed.
  Outcome<void> stop_services() {
    constexpr const char* kScript =
        R"(for unit; do if systemctl is-active -q "$unit" || systemctl is-enabled -q "$unit"; )"
        R"(then systemctl disable --now "$unit" || exit; fi; done)";
    BOOST_OUTCOME_TRY(domain_.run(host_, {"sh", "-c", kScript, "sh", "pacemaker", "wardom-health",
                                          "wardomd", "wardom-keeper", "corosync"}));
    return await(kLeftWithin, [&]() -> Outcome<std::string> {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      const auto state = status.state_of(host_.name);
      return api::is_down(state) ? "" : host_.name + " is still " + api::word_of(state);
    });
  }

  // So that it cannot rejoin by accident.
  Outcome<void> clear_files() {
    constexpr const char* kScript = R"(rm -f -- "$1" && { [ ! -e "$2" ] || mv -- "$2" "$2.$3"; })";
    BOOST_OUTCOME_TRY(
        domain_.run(host_, {"sh", "-c", kScript, "sh", domain_.config().cluster.key_file.string(),
                            kDefaultConfigFile, copy_stamp()}));
    return success();
  }

  LocalDomain& domain_;
  const HostConfig& host_;
  const bool is_replaced_;
  std::vector<ChangedRules> rules_;
  std::vector<const HostConfig*> others_;
  std::string node_name_{host_.name};
  std::vector<std::string> unprotected_;
  bool runs_{false};
  bool is_reached_{false};
  bool uses_pacemaker_{false};
  std::string text_;       // of the new wardom.toml
  std::string ring_text_;  // and corosync.conf
};

}  // namespace

Outcome<MembershipResult> take_predecessor_out(LocalDomain& domain, const HostConfig& host,
                                               bool restart, bool dry_run,
                                               const std::function<Outcome<void>()>& before_ring) {
  Removal removal(domain, host, true);
  BOOST_OUTCOME_TRY(removal.prepare(restart));
  if (!dry_run) {
    BOOST_OUTCOME_TRY(removal.run(restart, before_ring));
  }
  return removal.result();
}

Outcome<MembershipResult> remove_host(const CommonOptions& options, const std::string& name,
                                      bool restart) {
  BOOST_OUTCOME_TRY(const auto domain, LocalDomain::open("host remove", options));
  BOOST_OUTCOME_TRY(const auto* host, domain->member(name));
  Removal removal(*domain, *host, false);
  BOOST_OUTCOME_TRY(removal.prepare(restart));
  if (options.dry_run) return removal.result();
  BOOST_OUTCOME_TRY(domain->confirm(name + " is emptied and leaves the cluster. wardomd restarts " +
                                    "on each host. " + what_guests_notice(restart)));
  BOOST_OUTCOME_TRY(domain->lock());
  if (const auto removed = removal.run(restart); !removed)
    return stop(kFailed, removed.error().message + "\nRun the command again to go on.");
  return removal.result();
}

}  // namespace wardom::host_admin
