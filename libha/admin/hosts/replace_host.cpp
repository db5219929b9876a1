#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <boost/outcome/try.hpp>
#include <cstdint>
#include <iterator>
#include <memory>
#include <utility>

#include "libha/adapters/cluster/pacemaker/values.hpp"
#include "libha/admin/hosts/host_rules.hpp"
#include "libha/admin/hosts/leave_checks.hpp"
#include "libha/admin/hosts/membership.hpp"
#include "libha/admin/hosts/other_domains.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/config/values.hpp"

namespace wardom::host_admin {
namespace {

constexpr const char* kReplacementFile = "/var/lib/wardom/replacement.json";
constexpr const char* kPacemakerPause = "maintenance-mode";
constexpr const char* kReplaceCommand = "host replace";

// What a second run cannot find out any more, once wardom.toml has the successor.
struct ReplacementRecord {
  std::string old_name{};
  unsigned old_id{0};
  std::string name{};
  unsigned id{0};
  std::vector<ChangedRules> rules{};  // until they are set
  bool pauses_pacemaker{false};
};
BOOST_DESCRIBE_STRUCT(ReplacementRecord, (), (old_name, old_id, name, id, rules, pauses_pacemaker))

// A new one unless that replacement is under way. A successor that has run, and is down now, is the
// next to be replaced.
Outcome<ReplacementRecord> earlier_record(const std::string& old, const std::string& name) {
  const auto text = read_config_file(kReplacementFile);
  auto record = mapping::read<ReplacementRecord>(remote::parse_message(text ? text.value() : ""));
  ReplacementRecord fresh{.old_name = old, .name = name};
  if (!record) return fresh;
  fresh.pauses_pacemaker = record.value().pauses_pacemaker;
  if (record.value().old_name != old || record.value().name != name) return fresh;
  BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
  const auto* host = status.find_host(old);
  if (host != nullptr && host->id.value == record.value().id && host->incarnation &&
      host->state == api::HostState::dead)
    return fresh;
  return std::move(record).value();
}

const HostConfig* host_with_id(const Config& config, unsigned id) {
  return config.find_host(HostId{static_cast<std::uint16_t>(id)});
}

bool differs(const std::string& given, const std::string& address) {
  return !given.empty() && canonical_address(given) != address;
}

class Replacement {
 public:
  Replacement(std::unique_ptr<LocalDomain> domain, const CommonOptions& options, bool restart)
      : before_(std::move(domain)), options_(options), restart_(restart) {}

  // Changes nothing.
  Outcome<void> prepare(const std::string& old, HostEntry entry) {
    BOOST_OUTCOME_TRY(record_, earlier_record(old, entry.name));
    auto config_text = before_->config_text();
    if (const auto* known = host_with_id(before_->config(), record_.id);
        known == nullptr || known->name != record_.name) {
      BOOST_OUTCOME_TRY(old_, before_->member(old));
      BOOST_OUTCOME_TRY(config_text, plan_successor(std::move(entry)));
    } else if (differs(entry.mgmt, known->mgmt) || differs(entry.storage, known->storage)) {
      return stop(kUsage, "the replacement of " + old + " is under way with other addresses; " +
                              "finish it without --mgmt and --storage first");
    }
    after_ = std::make_unique<LocalDomain>(kReplaceCommand, config_text,
                                           check_config(config_text).config, options_);
    std::vector<const HostConfig*> pushed_to;
    for (const auto& host : after_->config().hosts)
      if (!std::ranges::contains(options_.skip, host.name)) pushed_to.push_back(&host);
    if (const auto reached = after_->connect(pushed_to); !reached)
      return stop(reached.error().code,
                  reached.error().message +
                      (after_->members().size() == after_->config().hosts.size()
                           ? ""
                           : "\n--skip leaves out a host of another domain that is down"));
    Succession succession{record_.old_id};
    if (old_ != nullptr) {
      BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
      const bool runs = !api::is_down(status.state_of(old));
      succession.can_try_push = !runs && !status.quorum_device;
      succession.runs_as_predecessor = runs && record_.name == old;
    }
    BOOST_OUTCOME_TRY(result_, bring_successor_in(*after_, successor(), succession, true));
    return success();
  }

  Outcome<void> confirm() {
    for (const auto& note : notes_) tell("note: " + note);
    return before_->confirm(record_.old_name + " leaves the cluster, and " + record_.name +
                            " joins it as host " + std::to_string(record_.id) +
                            ". wardomd restarts on each host. " + what_guests_notice(restart_));
  }

  Outcome<void> run() {
    if (old_ != nullptr) {
      BOOST_OUTCOME_TRY(before_->lock());
      BOOST_OUTCOME_TRY(store());
      tell("taking the old " + record_.old_name + " out");
      BOOST_OUTCOME_TRY(take_predecessor_out(*before_, *old_, restart_, false,
                                             [this] { return pause_pacemaker(); }));
    }
    old_ = nullptr;
    before_.reset();  // with its lock
    BOOST_OUTCOME_TRY(after_->lock());
    tell("bringing " + record_.name + " in");
    // Before it can be given a guest that is to avoid it.
    const Succession succession{record_.old_id, false, false, [this] { return pass_rules_on(); }};
    BOOST_OUTCOME_TRY(result_, bring_successor_in(*after_, successor(), succession, false));
    if (record_.pauses_pacemaker) {
      BOOST_OUTCOME_TRY(
          after_->run(after_->self(), {"crm_attribute", "--name", kPacemakerPause, "--delete"}));
    }
    ::unlink(kReplacementFile);
    return success();
  }

  [[nodiscard]] bool pauses_pacemaker() const { return record_.pauses_pacemaker; }

  [[nodiscard]] MembershipResult result() const {
    auto result = result_;
    std::ranges::copy(notes_, std::back_inserter(result.notes));
    return result;
  }

 private:
  [[nodiscard]] const HostConfig& successor() const {
    return *after_->config().find_host(record_.name);
  }

  Outcome<void> store() {
    return or_failure(proc::replace_file(
        kReplacementFile, boost::json::serialize(mapping::write(record_)), proc::Flush::all));
  }

  Outcome<void> pass_rules_on() {
    BOOST_OUTCOME_TRY(set_rules(record_.rules));
    record_.rules.clear();
    return store();
  }

  Outcome<std::string> pacemaker_option(const char* name) {
    BOOST_OUTCOME_TRY(
        const auto ran,
        before_->attempt(before_->self(), {"crm_attribute", "--name", name, "--query", "--quiet"}));
    return std::string(ran.code == 0 ? input::trim(ran.out) : "");
  }

  // As a ring of two shrinks to one node, it may be without quorum for a moment.
  Outcome<bool> risks_quorum() {
    if (before_->members().size() > 2) return false;
    return before_->runs_pacemaker(before_->self());
  }

  Outcome<void> check_quorum_policy() {
    BOOST_OUTCOME_TRY(const bool risks, risks_quorum());
    if (!risks) return success();
    BOOST_OUTCOME_TRY(const auto policy, pacemaker_option("no-quorum-policy"));
    if (policy != "suicide" && policy != "fence") return success();
    return stop(kRefused, "with no-quorum-policy=" + policy + ", Pacemaker could reset this host " +
                              "as the ring changes; set it to stop meanwhile");
  }

  Outcome<void> pause_pacemaker() {
    BOOST_OUTCOME_TRY(const bool risks, risks_quorum());
    if (!risks) return success();
    BOOST_OUTCOME_TRY(const auto paused, pacemaker_option(kPacemakerPause));
    if (pacemaker::is_true(paused)) return success();
    tell("putting Pacemaker into maintenance mode until the end");
    record_.pauses_pacemaker = true;
    BOOST_OUTCOME_TRY(store());
    BOOST_OUTCOME_TRY(before_->run(
        before_->self(), {"crm_attribute", "--name", kPacemakerPause, "--update", "true"}));
    return success();
  }

  // Only a person knows whether they have survived.
  Outcome<void> note_local_disks() {
    BOOST_OUTCOME_TRY(const auto guests, LocalDomain::call<api::ListGuests>({}));
    for (const auto& listed : guests)
      if (const auto guest = view_once<api::ShowGuest>({to_uuid(listed.uuid)});
          guest && guest->disks_on == old_->name)
        notes_.push_back(
            guest->name + " has local disks on " + old_->name +
            ", and stays down; if the successor has them, bring it back with --disks-on " +
            record_.name +
            " as \"If the host with the current images is lost\" in migration.md says");
    return success();
  }

  // Returns the new wardom.toml.
  Outcome<std::string> plan_successor(HostEntry entry) {
    const bool is_another = entry.name != old_->name;
    if (is_another && before_->config().find_host(entry.name) != nullptr)
      return stop(kUsage, "--as: wardom.toml has a host " + entry.name + " already");
    if (entry.id == old_->id.value)
      return stop(kUsage, "--id: the old host's id is never used again; leave the option out");
    BOOST_OUTCOME_TRY(const auto leaving, take_predecessor_out(*before_, *old_, restart_, true));
    if (is_another)
      for (const auto& note : leaving.notes) notes_.push_back(old_->name + ": " + note);
    if (entry.mgmt.empty()) entry.mgmt = old_->mgmt;
    if (entry.storage.empty()) entry.storage = old_->storage;
    entry.labels = old_->labels;
    entry.domain = before_->config().find_domain(old_->domain)->name;
    if (!is_another_machine(*old_, entry)) {
      if (old_->bmc || !old_->outlets.empty())
        notes_.push_back("it keeps the BMC and outlets of the old " + old_->name +
                         "; if it is another machine, give --bmc");
    } else if (!old_->outlets.empty()) {
      notes_.emplace_back("it has no outlets yet; add them to wardom.toml, and push that");
    }
    // Some hosts may have the file of an earlier run.
    BOOST_OUTCOME_TRY(entry.id, choose_host_id(*before_, entry.id != 0 ? entry.id : record_.id));
    record_.old_id = old_->id.value;
    record_.id = entry.id;
    BOOST_OUTCOME_TRY(check_not_avoided_elsewhere(*before_, *old_, options_.skip));
    BOOST_OUTCOME_TRY(record_.rules, rules_without(old_->name, entry.name));
    if (!record_.rules.empty())
      notes_.push_back("it takes the place of " + old_->name + " in the rules of " +
                       names_of(record_.rules));
    BOOST_OUTCOME_TRY(note_local_disks());
    BOOST_OUTCOME_TRY(check_quorum_policy());
    auto text = with_successor(before_->config_text(), old_->name, entry);
    if (!text) return stop(kUsage, text.error().message);
    return std::move(text).value();
  }

  std::unique_ptr<LocalDomain> before_;
  std::unique_ptr<LocalDomain> after_;
  const CommonOptions& options_;
  const bool restart_;
  const HostConfig* old_{nullptr};  // of `before_`; nullptr: wardom.toml has the successor
  ReplacementRecord record_;
  MembershipResult result_;
  std::vector<std::string> notes_;
};

}  // namespace

Outcome<MembershipResult> replace_host(const CommonOptions& options, const std::string& old,
                                       HostEntry entry, bool restart) {
  BOOST_OUTCOME_TRY(auto domain, LocalDomain::open(kReplaceCommand, options));
  Replacement replacement(std::move(domain), options, restart);
  BOOST_OUTCOME_TRY(replacement.prepare(old, std::move(entry)));
  if (options.dry_run) return replacement.result();
  BOOST_OUTCOME_TRY(replacement.confirm());
  if (const auto replaced = replacement.run(); !replaced)
    return stop(kFailed,
                replaced.error().message + "\nRun the command again on this host to go on." +
                    (replacement.pauses_pacemaker()
                         ? " Until then Pacemaker is in maintenance mode, and recovers nothing."
                         : ""));
  return replacement.result();
}

}  // namespace wardom::host_admin
