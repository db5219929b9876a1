#include "libha/admin/push/session.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <csignal>
#include <iostream>
#include <memory>
#include <thread>
#include <utility>

#include "libha/admin/doctor/named_files.hpp"
#include "libha/admin/push/changes.hpp"
#include "libha/admin/push/local_host.hpp"
#include "libha/admin/push/report.hpp"
#include "libha/admin/push/rollout.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/config/install_file.hpp"
#include "libha/config/rollout_lock.hpp"
#include "libha/control/client/operation.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/migration/resource/uris.hpp"

namespace wardom::push {
namespace {

using Errors = std::vector<std::string>;

constexpr std::size_t kMaxPrintedErrors = 40;
constexpr std::size_t kMaxReplyBytes = 4 * 1024 * 1024;
constexpr std::chrono::seconds kExamineTimeout{120};
// Three restarts and two waits, and the same again for the way back.
constexpr unsigned kTimeoutsPerStep = 10;
// While another push may yet give up.
constexpr int kMaxLooks = 15;
constexpr std::chrono::seconds kPauseBetweenLooks{1};

// From here on Ctrl-C only ends the push between two hosts. ssh inherits the mask.
void defer_interrupts() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGINT);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

bool interrupt_is_pending() {
  sigset_t signals;
  return ::sigpending(&signals) == 0 && ::sigismember(&signals, SIGINT) == 1;
}

class Session {
 public:
  Session(const PushOptions& options, Fail fail)
      : options_(options), fail_(fail), transport_(options.ssh) {}

  int run() {
    if (::geteuid() != 0)
      return end(kRefused, Ending::refused, {"only root can push; run it with sudo"});
    if (const auto faults = read_input(); !faults.empty())
      return end(kUsage, Ending::invalid, faults);
    if (!options_.dry_run && !options_.yes && !remote::at_terminal())
      return end(kUsage, Ending::invalid,
                 {"there is no terminal to ask at; add --yes, or --dry-run"});
    proc::Descriptor lock;
    if (!options_.dry_run) {
      auto taken = take_rollout_lock(RolloutLock::run, "push", payload_.by);
      if (!taken) return end(kRefused, Ending::refused, {taken.error().message});
      lock = std::move(taken).value();
    }
    const auto rollout = examined(connect());
    hosts_ = rollout->hosts();
    const Paint paint(stdout_takes_colours());
    const auto obstacles = obstacles_of(hosts_);
    if (options_.dry_run) say(dry_run_answer(obstacles.empty()));
    say(differences_text(hosts_, options_.file, paint));
    if (!obstacles.empty())
      return any_host([](const PushedHost& host) { return !host.plan.faults.empty(); })
                 ? end(kUsage, Ending::invalid, obstacles)
                 : end(kRefused, Ending::refused, obstacles);
    say(plan_text(hosts_, paint));
    for (const auto& note : notes_of(hosts_)) say("note: " + note + "\n");
    if (!any_host([](const PushedHost& host) { return host.state == HostState::pending; })) {
      say(states_text(hosts_));
      return end(kDone, Ending::unchanged, {});
    }
    if (options_.dry_run) return end(kDone, Ending::planned, {});
    if (!options_.yes &&
        !remote::person_agrees(options_.risk_quorum
                                   ? "Pacemaker stops the guests of a host that loses quorum."
                                   : "Guests keep running."))
      return end(kRefused, Ending::refused, {"not confirmed"});
    return carry_out(*rollout);
  }

 private:
  std::string dry_run_answer(bool is_possible) const {
    if (!is_possible) return "the file cannot be pushed; the reasons are at the end\n";
    const auto pending = std::ranges::count(hosts_, HostState::pending, &PushedHost::state);
    return pending == 0 ? "no host would change\n"
                        : "the file can be pushed, and would change " + std::to_string(pending) +
                              " of " + std::to_string(hosts_.size()) + " hosts\n";
  }

  void say(const std::string& text) const {
    if (!options_.as_json) std::cout << text << std::flush;
  }

  bool any_host(bool (*test)(const PushedHost&)) const { return std::ranges::any_of(hosts_, test); }

  Errors read_input() {
    const auto text = read_config_file(options_.file);
    if (!text) return {text.error().message};
    auto [config, problems] = check_config(text.value());
    if (problems.empty()) problems = config_problems(doctor::look_at_named_files(config).errors);
    Errors faults;
    for (const auto& problem : problems) faults.push_back(to_text(problem, options_.file));
    if (config.migration && faults.empty())
      if (const auto fault = resource::configured_uri_fault(config.migration->uri); !fault.empty())
        faults.push_back(options_.file + ": " + fault + "; correct it");
    if (!faults.empty()) return faults;
    config_ = std::move(config);
    self_ = own_host(config_, own_name());
    if (self_ == nullptr)
      return {options_.file + ": has no [[host]] for this machine, " + own_name() +
              "; push from one of its hosts"};
    for (const auto& name : options_.skip)
      if (const auto* host = config_.find_host(name); host == nullptr || host == self_)
        faults.push_back("--skip " + printable(name) + ": name another host of " + options_.file);
    payload_ = {.text = input::toml_source(text.value()).text,
                .files = named_files(config_),
                .replace_files = options_.replace_files,
                .by = options_.user + " on " + self_->name,
                .stamp = copy_stamp(),
                .timeout_s = static_cast<unsigned>(
                    std::chrono::ceil<std::chrono::seconds>(options_.timeout).count()),
                .check_bmcs = !options_.no_bmc_check,
                .risk_quorum = options_.risk_quorum};
    if (payload_.text != text.value())
      std::cerr << "note: " << printable(options_.file)
                << " has another encoding or other line ends; the hosts get it as UTF-8 with LF\n";
    if (const auto own = facts_of(kDefaultConfigFile)) {
      payload_.mode = own->mode;
      if (!options_.file_is_named) payload_.written_ns = own->written_ns;
    }
    for (auto& file : payload_.files) {
      auto content = read_config_file(file.path);
      if (content)
        file.content = std::move(content).value();
      else
        faults.push_back(content.error().message);
    }
    return faults;
  }

  remote::Host remote_host(const HostConfig& host) const {
    return {host.name, host.mgmt, &host == self_};
  }

  std::vector<PushedHost> connect() {
    std::vector<PushedHost> hosts;
    std::vector<remote::Host> asked;
    for (const auto& host : config_.hosts) {
      const bool skipped = std::ranges::contains(options_.skip, host.name);
      hosts.push_back({&host, skipped ? HostState::skipped : HostState::pending});
      if (!skipped) asked.push_back(remote_host(host));
    }
    std::cerr << "checking the file on " << asked.size() << (asked.size() == 1 ? " host" : " hosts")
              << "\n";
    const auto results = transport_.connect(asked);
    auto result = results.begin();
    for (auto& host : hosts) {
      if (host.state == HostState::skipped) continue;
      if (const auto& connected = *result++; !connected) {
        host.state = HostState::unreachable;
        host.error = connected.error().message;
      }
    }
    return hosts;
  }

  Result<Reply> step(const HostConfig& host, Request request) {
    request.host = host.name;
    request.origin = &host == self_ && !options_.dry_run;
    const std::chrono::seconds more{request.apply ? kTimeoutsPerStep * payload_.timeout_s : 0};
    const auto answer = remote::request_step(transport_, remote_host(host),
                                             {{"wardomctl", "config", "push-step"},
                                              encode(request),
                                              kExamineTimeout + more,
                                              kMaxReplyBytes},
                                             "config push");
    if (!answer) return failure(answer.error().message);
    auto reply = decode_reply(answer.value());
    if (!reply) return failure("host " + host.name + ": " + reply.error().message);
    return reply;
  }

  Surroundings surroundings() {
    return {
        [this](const HostConfig& host, Request request) { return step(host, std::move(request)); },
        [this](std::size_t count, const auto& work) { transport_.for_each(count, work); },
        [](const std::string& line) {
          std::cerr << printable(line) << "\n";
          ctl::report_step(line);
        },
        interrupt_is_pending};
  }

  std::unique_ptr<Rollout> examined(const std::vector<PushedHost>& hosts) {
    for (int looks = 1;; ++looks) {
      auto rollout = std::make_unique<Rollout>(payload_, hosts, surroundings());
      rollout->examine();
      if (options_.dry_run || looks == kMaxLooks ||
          !may_outlast_other_pushes(rollout->hosts(), self_->id))
        return rollout;
      if (looks == 1) std::cerr << "waiting a moment for another push to give up\n";
      std::this_thread::sleep_for(kPauseBetweenLooks);
    }
  }

  int carry_out(Rollout& rollout) {
    defer_interrupts();
    const bool complete = rollout.carry_out(options_.wait);
    hosts_ = rollout.hosts();
    say(states_text(hosts_));
    if (complete) return end(kDone, Ending::done, {});
    Errors errors;
    for (const auto& host : hosts_)
      if (!host.error.empty()) errors.push_back(printable(host.error));
    if (errors.empty()) errors.emplace_back("interrupted");
    return end(kFailed, Ending::stopped, errors);
  }

  // Only a host whose wardom.toml was replaced has the copy; this one need not be among them.
  std::string way_back() const {
    for (const auto& host : hosts_)
      if (host.state == HostState::done && !host.plan.difference.empty())
        return ", or go back: on " + host.config->name + ", push " + kDefaultConfigFile + "." +
               payload_.stamp;
    return {};
  }

  int end(int code, Ending result, const Errors& errors) const {
    if (options_.as_json) {
      auto report = report_of(hosts_, config_);
      report.file = options_.file;
      report.result = result;
      report.errors = errors;
      std::cout << mapping::write(report) << "\n";
    }
    for (std::size_t at = 0; at < std::min(errors.size(), kMaxPrintedErrors); ++at)
      fail_(code, errors[at]);
    if (errors.size() > kMaxPrintedErrors)
      std::cerr << "wardomctl: --json shows " << errors.size() - kMaxPrintedErrors << " more\n";
    if (code == kFailed)
      std::cerr << "wardomctl: the push has stopped; run it again to go on" << way_back() << "\n";
    else if (code != kDone)
      std::cerr << "wardomctl: nothing was changed\n";
    return code;
  }

  const PushOptions& options_;
  Fail fail_;
  remote::Transport transport_;
  Config config_;
  const HostConfig* self_{nullptr};
  Payload payload_;
  std::vector<PushedHost> hosts_;
};

}  // namespace

int run_push(const PushOptions& options, Fail fail) { return Session(options, fail).run(); }

}  // namespace wardom::push
