#include "libha/admin/push/examination.hpp"

#include <netdb.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include "libha/admin/doctor/named_files.hpp"
#include "libha/admin/doctor/probes.hpp"
#include "libha/admin/push/bmc_check.hpp"
#include "libha/admin/push/changes.hpp"
#include "libha/admin/push/domain_state.hpp"
#include "libha/admin/push/local_host.hpp"
#include "libha/admin/push/volume_check.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/descriptor.hpp"
#include "libha/config/changed_tables.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/wire/key.hpp"

namespace wardom::push {
namespace {

constexpr std::size_t kMaxDifferenceBytes = 32 * 1024;
constexpr std::chrono::seconds kDiffTimeout{20};

bool path_exists(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

bool is_newer(const std::string& path, const std::string& than) {
  std::error_code ignored;
  return std::filesystem::last_write_time(path, ignored) >
         std::filesystem::last_write_time(than, ignored);
}

bool is_own_address(const std::string& address) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.c_str(), nullptr, &hints, &found) != 0) return false;
  const proc::Descriptor probe(::socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const bool own = ::bind(probe.get(), found->ai_addr, found->ai_addrlen) == 0;
  ::freeaddrinfo(found);
  return own;
}

std::string difference_of(const std::string& before, const std::string& after) {
  if (before == after) return {};
  const auto old = input::toml_source(before).text;
  const proc::Descriptor file(::memfd_create("before", 0));  // diff inherits it
  if (::write(file.get(), old.data(), old.size()) != static_cast<ssize_t>(old.size()))
    return "(not compared)\n";
  const auto ran = proc::run_child(
      {"diff", "-a", "-u", "/proc/self/fd/" + std::to_string(file.get()), "-"}, kDiffTimeout, after,
      {.max_output = 2 * kMaxDifferenceBytes, .separate_errors = true});
  if (ran.code == 0) return "(only the encoding or the line ends differ)\n";
  const auto first = ran.said.find("\n@@");
  if (first == std::string::npos) return "(not compared: diff has failed)\n";
  const auto hunks = std::string_view(ran.said).substr(first + 1);
  return std::string(first_bytes(hunks, kMaxDifferenceBytes)) +
         (hunks.size() > kMaxDifferenceBytes ? "\n(and more)\n" : "");
}

std::optional<Config> parsed(const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  auto config = parse_config(*text, "");
  if (!config) return std::nullopt;
  return std::move(config).value();
}

// As load_key() reads a file with that content.
Result<ClusterKey> key_in(const std::string& content) {
  const proc::Descriptor file(::memfd_create("key", MFD_CLOEXEC));
  if (::fchmod(file.get(), 0600) != 0 || ::write(file.get(), content.data(), content.size()) <= 0)
    return failure("no file can be made in memory");
  return load_key("/proc/self/fd/" + std::to_string(file.get()));
}

std::uint64_t key_id(const Result<ClusterKey>& key) {
  return key ? wire::Key(key.value()).id().value : 0;
}

class Examination {
 public:
  Examination(const Request& request, const Config& config, const HostConfig& self)
      : request_(request), config_(config), self_(self) {}

  HostPlan run() && {
    look_at_files();
    const auto units = active_units();
    plan_.running = daemon_listens();
    const auto on_disk = content_of(kDefaultConfigFile);
    if (on_disk != text()) {
      plan_.writes.emplace_back(kDefaultConfigFile);
      if (input::toml_source(on_disk.value_or("")).text != text()) look_at_age();
    }
    if (!units) {
      plan_.refusals.push_back(units.error().message);
      return std::move(plan_);
    }
    const auto& active = units.value();
    const auto keepers =
        active.contains(kKeeperUnit) ? content_of(running_copy(kKeeperUnit)) : std::nullopt;
    const auto daemons = plan_.running ? content_of(running_copy(kDaemonUnit)) : std::nullopt;
    // A wardomd that has left no copy was most likely started with its keeper.
    const auto before = daemons ? daemons : plan_.running && keepers ? keepers : on_disk;
    plan_.difference = difference_of(before.value_or(""), text());
    if (active.contains(kKeeperUnit)) look_at_keeper(parsed(keepers));
    look_at_health(active.contains(kHealthUnit), before.value_or(""));
    if (!plan_.running) {
      look_at_stopped_host(keepers_config_ ? keepers_config_ : parsed(on_disk));
      look_at_bmcs(parsed(before));
      return std::move(plan_);
    }
    if (daemons != text() || !changed_files(kDaemonUnit).empty() || !plan_.restarts.empty())
      plan_.restarts.emplace_back(kDaemonUnit);
    if (!active.contains(kDaemonUnit))
      plan_.refusals.emplace_back(
          "wardomd runs, but its unit is not active; wait for it, or start it with systemctl");
    look_at_daemon(parsed(before));
    look_at_bmcs(parsed(before));
    return std::move(plan_);
  }

 private:
  const std::string& text() const { return request_.payload.text; }

  void look_at_files() {
    for (const auto& file : request_.payload.files) {
      const bool is_key = file.path == config_.cluster.key_file;
      const bool differs = content_of(file.path) != file.content;
      if (!path_exists(file.path) || (differs && !is_key && request_.payload.replace_files))
        plan_.writes.push_back(file.path);
      else if (differs && !is_key && kept_files_.insert(file.path).second)
        plan_.notes.push_back(
            file.path + " differs from the pushing host's, and stays; --replace-files replaces it");
    }
    // What is brought along was checked where it comes from.
    const std::set<std::string> brought(plan_.writes.begin(), plan_.writes.end());
    for (const auto& problem :
         config_problems(doctor::look_at_named_files(config_, brought).errors))
      plan_.faults.push_back(to_text(problem, "wardom.toml"));
    for (const auto& address : {self_.mgmt, self_.storage})
      if (!is_own_address(address))
        plan_.faults.push_back("no interface has the address " + address +
                               "; add it first, or correct the host's entry");
  }

  // The named files that are to be written, or were edited since that unit has read them.
  std::set<std::string> changed_files(const char* unit) const {
    const auto copy = running_copy(unit);
    std::set<std::string> changed;
    for (const auto& file : request_.payload.files)
      if (std::ranges::contains(plan_.writes, file.path) ||
          (file.path != config_.cluster.key_file && path_exists(copy) && is_newer(file.path, copy)))
        changed.insert(file.path);
    return changed;
  }

  void look_at_keeper(const std::optional<Config>& before) {
    if (!before || keeper_is_affected(*before, config_, self_))
      plan_.restarts.emplace_back(kKeeperUnit);
    if (!before) return;
    const auto& device = before->watchdog.device;
    judge_keeper_change(*before, config_, device && path_exists(*device), plan_);
    keepers_config_ = before;
  }

  // One that has left no copy was most likely started with wardomd.
  void look_at_health(bool active, const std::string& daemons) {
    const auto own = content_of(running_copy(kHealthUnit));
    const auto before = own.value_or(daemons);
    if (active && (!changed_files(own ? kHealthUnit : kDaemonUnit).empty() ||
                   health_is_affected(changed_tables(before, text(), self_.id.value))))
      plan_.restarts.emplace_back(kHealthUnit);
    if (!active && config_.health.given && config_.health.mode != core::HealthMode::off)
      plan_.notes.emplace_back(
          "wardom-health does not run; start it with `systemctl enable --now wardom-health`");
  }

  void look_at_stopped_host(const std::optional<Config>& before) {
    if (std::ranges::contains(plan_.restarts, kKeeperUnit))
      plan_.refusals.emplace_back(
          "wardom-keeper would have to restart, and without wardomd nothing tells whether that is "
          "safe; start wardomd first");
    plan_.notes.emplace_back("wardomd does not run, and the push does not start it");
    look_at_stopped_hosts_key();
    judge_by_volume(before ? *before : config_, config_, self_, plan_);
  }

  void look_at_daemon(const std::optional<Config>& before) {
    const auto status = ask_daemon<api::GetStatus>();
    if (!status) return plan_.refusals.push_back(status.error().message);
    plan_.decider = decider_id(status.value());
    for (auto& refusal :
         membership_refusals(status.value(), config_, request_.exceptions, corosync_node_ids()))
      plan_.refusals.push_back(std::move(refusal));
    if (before) judge_member_change(*before, config_, self_, down_hosts(status.value()), plan_);
    look_at_key();
    if (plan_.restarts.empty()) return;
    look_at_quorum(status.value());
    if (!keepers_config_) return;
    if (const auto fit = check_volume_in_use(*keepers_config_, config_); !fit)
      plan_.refusals.push_back(fit.error().message);
  }

  // A daemon that restarts with another key is isolated, and the pushing host's is copied.
  void look_at_key() {
    const auto status = ask_daemon<api::GetKeyStatus>();
    if (!status) return plan_.refusals.push_back(status.error().message);
    const auto stage = status.value().stage;
    if (stage != api::KeyStage::none && stage != api::KeyStage::held) {
      plan_.refusals.emplace_back(
          "the cluster key is being changed; wait for that, see `wardomctl key status`");
      return;
    }
    const auto& path = config_.cluster.key_file;
    const auto present = status.value().present.value_or("");
    plan_.keys = {.path = path,
                  .brought = key_id(brought_key()),
                  .in_use = std::strtoull(present.c_str(), nullptr, 16)};
    const auto key = path_exists(path) ? key_id(load_key(path)) : plan_.keys.brought;
    if (key != 0 && key != plan_.keys.in_use)
      plan_.refusals.push_back(config_.cluster.key_file.string() +
                               " is not the key that wardomd uses; restore that key, and change it "
                               "with `wardomctl key rotate`");
  }

  Result<ClusterKey> brought_key() const {
    for (const auto& file : request_.payload.files)
      if (file.path == config_.cluster.key_file) return key_in(file.content);
    return failure("the push has no key");
  }

  // judge_keys() holds it against the other hosts'.
  void look_at_stopped_hosts_key() {
    const auto& path = config_.cluster.key_file;
    std::error_code ignored;
    const auto next = std::filesystem::weakly_canonical(path, ignored).string() + ".next";
    plan_.keys = {.path = path,
                  .brought = key_id(brought_key()),
                  .own = key_id(load_key(path)),
                  .next = key_id(load_key(next))};
  }

  void look_at_quorum(const api::Status& status) {
    const auto missing = host_missing_for_quorum(status, corosync_ring());
    if (missing.empty()) return;
    const auto [what, remedy] =
        quorum_risk(missing, vote_timeout(), doctor::is_running("pacemakerd"));
    if (request_.payload.risk_quorum) return plan_.notes.push_back(what);
    plan_.refusals.push_back(what + "; " + remedy);
  }

  // A host that was skipped or down must not bring its old file to all others unasked.
  void look_at_age() {
    const auto own = facts_of(kDefaultConfigFile);
    const auto pushed_ns = request_.payload.written_ns;
    if (pushed_ns != 0 && own && own->written_ns > pushed_ns)
      plan_.refusals.push_back(
          std::string("wardom.toml is newer than the pushing host's; push from a host that has "
                      "the newer one, or name the file to replace it: `wardomctl config push ") +
          kDefaultConfigFile + "`");
  }

  // Once, before any host changes, and not for a file that is refused anyway.
  void look_at_bmcs(const std::optional<Config>& before) {
    if (request_.apply || !request_.payload.check_bmcs || !plan_.faults.empty() ||
        !plan_.refusals.empty())
      return;
    // A password that stays beside another one on the pushing host may be out of date.
    auto in_doubt = changed_files(kDaemonUnit);
    in_doubt.insert(kept_files_.begin(), kept_files_.end());
    const auto* old = before ? &*before : nullptr;
    const auto hosts = bmcs_to_read(old, config_, self_, request_.exceptions, in_doubt);
    try_bmcs(request_, old, config_, hosts, plan_);
  }

  const Request& request_;
  const Config& config_;
  const HostConfig& self_;
  HostPlan plan_;
  std::optional<Config> keepers_config_;
  std::set<std::string> kept_files_;  // that differ from the pushing host's
};

}  // namespace

HostPlan examine(const Request& request, const Config& config) {
  const auto* self = own_host(config, own_name());
  if (self != nullptr && self->name == request.host)
    return Examination(request, config, *self).run();
  return {.faults = {"ssh has reached the machine \"" + own_name() +
                     "\", which has neither the name nor both addresses of this entry; correct the "
                     "entry, or where ssh takes the name to"}};
}

}  // namespace wardom::push
