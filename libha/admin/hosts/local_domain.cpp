#include "libha/admin/hosts/local_domain.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <iostream>
#include <thread>

#include "libha/admin/setup/host/services.hpp"
#include "libha/admin/setup/ssh_hosts.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/base/text/table.hpp"
#include "libha/config/rollout_lock.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::host_admin {
namespace {

constexpr std::chrono::milliseconds kPollPause{500};
constexpr std::chrono::hours kPushTimeout{12};

}  // namespace

void tell(const std::string& line) {
  std::cerr << printable(line) << "\n";
  ctl::report_step(line);
}

Outcome<void> await(Duration timeout, const std::function<Outcome<std::string>()>& obstacle) {
  for (const auto until = std::chrono::steady_clock::now() + timeout;;
       std::this_thread::sleep_for(kPollPause)) {
    BOOST_OUTCOME_TRY(const auto why, obstacle());
    if (why.empty()) return success();
    if (std::chrono::steady_clock::now() >= until)
      return stop(kFailed, "after " + to_text(timeout) + ", " + why);
  }
}

Outcome<std::vector<api::LeavingGuest>> await_guests_leaving(const std::string& host,
                                                             Duration timeout) {
  // An obstacle can pass by itself, and the guest is tried again after 30 s.
  constexpr Duration kObstacleLasts = std::chrono::seconds{35};
  std::vector<api::LeavingGuest> guests;
  auto moved_at = std::chrono::steady_clock::now();
  BOOST_OUTCOME_TRY(await(timeout, [&]() -> Outcome<std::string> {
    BOOST_OUTCOME_TRY(const auto shown, LocalDomain::call<api::ShowHost>({host}));
    BOOST_OUTCOME_TRY(const auto all, LocalDomain::call<api::ListGuests>({}));
    if (!shown.maintenance || !shown.maintenance->on) return host + " is not in maintenance";
    guests = shown.maintenance->leaving;
    std::erase_if(guests, [](const auto& one) { return one.manager != Manager::wardom; });
    // During a second try, a guest still shows the obstacle of the first.
    const auto migrates = [&](const api::ListedGuest& one) {
      return one.owner == host && one.state == api::GuestState::migrating;
    };
    const auto now = std::chrono::steady_clock::now();
    if (std::ranges::contains(guests, "", &api::LeavingGuest::stays) ||
        std::ranges::any_of(all, migrates))
      moved_at = now;
    if (guests.empty() || now - moved_at >= kObstacleLasts) return std::string();
    return guests.front().name + " has not left " + host;
  }));
  return guests;
}

Outcome<std::unique_ptr<LocalDomain>> LocalDomain::open(const std::string& command,
                                                        const CommonOptions& options) {
  if (::geteuid() != 0) return stop(kRefused, command + " needs root; run it with sudo");
  BOOST_OUTCOME_TRY(auto text, or_failure(read_config_file(kDefaultConfigFile)));
  BOOST_OUTCOME_TRY(auto config, or_failure(parse_config(text, kDefaultConfigFile)));
  const auto* self = own_host(config, own_name());
  if (self == nullptr)
    return stop(kUsage, std::string(kDefaultConfigFile) + " has no [[host]] for this machine, " +
                            own_name() + "; run the command on one of its hosts");
  for (const auto& name : options.skip)
    if (const auto* host = config.find_host(name); host == nullptr || host->domain == self->domain)
      return stop(kUsage, "--skip " + printable(name) + ": name a host of another domain");
  return std::make_unique<LocalDomain>(command, std::move(text), std::move(config), options);
}

LocalDomain::LocalDomain(std::string command, std::string text, Config config,
                         const CommonOptions& options)
    : command_(std::move(command)),
      text_(std::move(text)),
      config_(std::move(config)),
      self_(own_host(config_, own_name())),
      options_(options),
      program_(setup::own_program()),
      transport_(options.ssh) {}

Outcome<const HostConfig*> LocalDomain::member(const std::string& name) const {
  const auto* host = config_.find_host(name);
  if (host != nullptr && host->domain == self_->domain) return host;
  return stop(kUsage, "no host of this domain is called \"" + printable(name) +
                          "\"; see `wardomctl host list`");
}

Outcome<Json> LocalDomain::ask(boost::json::object request, Duration within) {
  request = api::with_envelope(std::move(request), {.by = ctl::who()});
  for (const auto until = std::chrono::steady_clock::now() + within;;
       std::this_thread::sleep_for(kPollPause)) {
    auto answer = control::ask(control::kDefaultSocket, request, ctl::kProtectPatience);
    if (answer.exit_code == kDone) return boost::outcome_v2::success(std::move(answer.result));
    const bool passes = answer.not_yet || answer.heard != control::Heard::answer;
    if (!passes || std::chrono::steady_clock::now() >= until)
      return stop(passes ? kFailed : answer.exit_code, answer.error);
  }
}

Outcome<void> LocalDomain::wardomctl(std::vector<std::string> words, Duration timeout) const {
  const auto command = "`wardomctl " + words[0] + " " + words[1] + "`";
  words.insert(words.begin(), program_);
  const auto ran = proc::run_child(words, std::chrono::ceil<std::chrono::milliseconds>(timeout), {},
                                   {.inherit = true});
  if (ran.code == kDone) return success();
  if (ran.timed_out) return stop(kFailed, command + " has not ended within " + to_text(timeout));
  return stop(ran.code.value_or(kFailed), command + " has failed, as it says above");
}

Outcome<void> LocalDomain::wardomctl_with_ssh(std::vector<std::string> words) const {
  const auto& ssh = options_.ssh;
  words.insert(words.end(), {"--ssh-user=" + ssh.user, "--parallel=" + std::to_string(ssh.parallel),
                             "--ssh-timeout=" + std::to_string(ssh.connect_timeout_s)});
  if (!ssh.config_file.empty()) words.push_back("--ssh-config=" + ssh.config_file);
  return wardomctl(std::move(words), kPushTimeout);
}

// A host that cannot say, as one of another release, holds nothing up.
Outcome<void> LocalDomain::lock() {
  auto taken = take_rollout_lock(RolloutLock::run, command_, ctl::who() + " on " + self_->name);
  if (!taken) return stop(kRefused, taken.error().message);
  lock_ = std::move(taken).value();
  BOOST_OUTCOME_TRY(const auto now, status());
  for (const auto* host : members()) {
    if (host == self_ || api::is_down(now.state_of(host->name))) continue;
    const auto other = setup::call_host(transport_, remote(*host), {0, "other-run"});
    const auto* said = other ? other.value().if_string() : nullptr;
    if (said != nullptr && !said->empty()) return stop(kRefused, std::string(*said));
  }
  return success();
}

Outcome<void> LocalDomain::push(const std::string& text, bool dry_run) {
  const auto draft = "/run/wardom/wardom.toml." + std::to_string(::getpid());
  BOOST_OUTCOME_TRY(or_failure(proc::replace_file(draft, text)));
  const bool was_locked = std::exchange(lock_, {}).get() >= 0;
  std::vector<std::string> words{"config", "push", draft, dry_run ? "--dry-run" : "--yes"};
  for (const auto& name : options_.skip) words.push_back("--skip=" + name);
  auto pushed = wardomctl_with_ssh(std::move(words));
  ::unlink(draft.c_str());
  return pushed && was_locked ? lock() : pushed;
}

Outcome<void> LocalDomain::confirm(const std::string& what) const {
  if (options_.yes) return success();
  if (!remote::at_terminal())
    return stop(kUsage, "there is no terminal to ask at; add --yes, or --dry-run");
  if (remote::person_agrees(what)) return success();
  return stop(kRefused, "not confirmed; nothing was changed");
}

bool alone_lacks_volume(const api::Status& status, const std::string& host) {
  const auto* seen = status.find_host(host);
  return seen != nullptr && host != status.self && seen->disk == api::DiskState::silent &&
         seen->slot_age_ms > kLongestStall.count() &&
         std::ranges::any_of(status.problems, [&](const api::Problem& problem) {
           return problem.id == ("host-lacks-volume"_problem).name &&
                  problem.hosts == std::vector{host};
         });
}

Outcome<void> LocalDomain::connect(const std::vector<const HostConfig*>& hosts) {
  std::vector<remote::Host> remotes;
  remotes.reserve(hosts.size());
  for (const auto* host : hosts) remotes.push_back(remote(*host));
  std::vector<std::string> errors;
  for (const auto& connected : transport_.connect(remotes))
    if (!connected) errors.push_back(connected.error().message);
  if (errors.empty()) return success();
  return stop(kRefused, joined(errors, "\n  "));
}

Outcome<std::string> LocalDomain::run(const HostConfig& host, std::vector<std::string> words,
                                      std::chrono::seconds timeout) {
  return or_failure(transport_.output_of(remote(host), {std::move(words), {}, timeout}));
}

Outcome<remote::Output> LocalDomain::attempt(const HostConfig& host, std::vector<std::string> words,
                                             std::chrono::seconds timeout) {
  return or_failure(transport_.run(remote(host), {std::move(words), {}, timeout}));
}

Outcome<bool> LocalDomain::runs_pacemaker(const HostConfig& host) {
  BOOST_OUTCOME_TRY(const auto ran, attempt(host, {"systemctl", "is-active", "pacemaker"}));
  return ran.code == 0;
}

Outcome<void> LocalDomain::empty(const HostConfig& host, bool restart, Duration timeout) const {
  std::vector<std::string> words{"host", "maintenance", "on", host.name};
  if (restart) words.emplace_back("--restart");
  return wardomctl(std::move(words), timeout);
}

Outcome<void> LocalDomain::stand_by(const HostConfig& host, Duration timeout) {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout);
  BOOST_OUTCOME_TRY(run(host, {"crm_standby", "--update", "on"}));
  BOOST_OUTCOME_TRY(run(host, {"crm_resource", "--wait"}, seconds));
  BOOST_OUTCOME_TRY(const auto shown, call<api::ShowHost>({host.name}));
  std::vector<std::string> left;
  if (shown.maintenance)
    for (const auto& guest : shown.maintenance->leaving)
      if (guest.manager != Manager::wardom) left.push_back(guest.name);
  if (left.empty()) return success();
  return stop(kFailed, "Pacemaker has left " + some_names(left) + " on " + host.name +
                           " in spite of its standby; see `pcs status`");
}

Outcome<void> LocalDomain::check_room(const HostConfig& host, const std::string& other_remedy,
                                      const std::vector<std::string>& exempt) {
  BOOST_OUTCOME_TRY(const auto foreseen, call<api::AskWhatIf>({{host.name}}));
  for (const auto& guest : foreseen.guests)
    if (!guest.to && !std::ranges::contains(exempt, guest.name))
      return stop(kRefused, "guest " + guest.name + " of " + host.name +
                                " would find no other host: " + guest.why + "; " +
                                (guest.do_.empty() ? "make room" : guest.do_) + "; or " +
                                other_remedy);
  return success();
}

}  // namespace wardom::host_admin
