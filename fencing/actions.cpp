#include "fencing/actions.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstring>
#include <optional>
#include <thread>
#include <utility>

#include "fencing/bmc_check.hpp"
#include "fencing/bmcs.hpp"
#include "fencing/metadata.hpp"
#include "fencing/outlets.hpp"
#include "fencing/said.hpp"
#include "libha/control/client/call.hpp"
#include "libha/adapters/power/fence_agent/device_check.hpp"
#include "libha/adapters/cluster/pacemaker/cluster_nodes.hpp"
#include "libha/features/problems/catalogue/speaker.hpp"

namespace wardom::fencing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kDone = 0;
constexpr int kFailed = 1;
constexpr int kOff = 2;

// Left of the time when everything else has to be over.
constexpr milliseconds kLastWords{500};
// A decider answers by then, and its answer comes through (core/member/operator_desk.cpp).
constexpr seconds kAnswerSlack{3};
// One request's, at most: the control socket gives a longer one up.
constexpr seconds kPatience{50};
// No other request is worth its while in less.
constexpr seconds kPatienceMin{2};
// A wardomd that is restarted is back by then. Nobody there for so long: none runs.
constexpr seconds kNobodyFor{3};
constexpr milliseconds kTryAgain{200};
// Of a BMC that is asked by this program.
constexpr milliseconds kBetweenReadings{500};
constexpr seconds kBetweenOrders{5};
constexpr int kOrders = 5;
constexpr int kOffs = 2;
constexpr seconds kOnPatience{10};
constexpr seconds kOnTimeoutWithOutlets{120};  // a BMC boots when they come on
constexpr seconds kLastLook{2};
constexpr seconds kViewPatience{5};

class Errand {
 public:
  Errand(const Request& request, Clock::time_point began)
      : request_(request), until_(began + request.power_timeout - kLastWords) {}
  int run();

 private:
  Result<void> look_up(bool host_wanted);
  NodeMap nodes() const {
    return pacemaker::cluster_nodes(config_, *self_, request_.corosync_conf);
  }
  bool off();
  bool off_without_daemon();
  Result<void> off_by_bmc(Bmcs& bmcs, BmcCheck& check, const std::filesystem::path& witnesses,
                          bool has_outlets);
  bool on(Clock::time_point until);
  bool on_by_bmc(Clock::time_point until);
  void on_by_itself();
  int status();
  int list(bool with_status);
  int monitor();
  int validate();
  std::optional<bool> done(const control::Called<api::Done>& answer);
  bool gives_up(const std::string& why) {
    failed(request_.plug + " is not fenced: " + why);
    return false;
  }
  // One more question to a BMC ends before that.
  bool may_ask_by(Clock::time_point until) const {
    constexpr milliseconds kBeyond{300};  // of the BMC's own limit
    return Clock::now() + config_.timing.bmc_timeout + kBeyond < until;
  }
  milliseconds left() const {
    return std::chrono::floor<milliseconds>(until_ - Clock::now());
  }
  void pause(milliseconds time) const {
    std::this_thread::sleep_for(std::max(std::min(time, left()), milliseconds{0}));
  }

  const Request& request_;
  Clock::time_point until_;
  Config config_;
  const HostConfig* self_{nullptr};
  const HostConfig* host_{nullptr};  // to be fenced
};

// wardom.toml, this host in it, and the one that is meant.
Result<void> Errand::look_up(bool host_wanted) {
  auto config = load_config(request_.config);
  if (!config) return config.error();
  config_ = std::move(config).value();
  self_ = own_host(config_, own_name());
  if (self_ == nullptr)
    return failure(request_.config + " names no host \"" + own_name() + "\"");
  if (!host_wanted) return success();
  if (request_.plug.empty()) return failure("no host is named; give plug");
  // A person, or pcmk_host_map, names a host as wardom.toml does.
  host_ = request_.plug_is_node ? nullptr : config_.find_host(request_.plug);
  // A guardian's `doctor` reads the BMCs of another domain.
  const bool only_reads = request_.action == Action::status && request_.bmc_only;
  if (host_ != nullptr && (host_->domain == self_->domain || only_reads)) return success();
  const auto matched = nodes().host_of(request_.plug);
  if (!matched) return matched.error();
  host_ = matched.value();
  return success();
}

// nullopt: not yet.
std::optional<bool> Errand::done(const control::Called<api::Done>& answer) {
  constexpr int kUsage = 2;
  constexpr int kRefused = 3;
  if (answer.reply) {
    said(request_.plug + " is fenced, by " +
         answer.reply->how.value_or("what wardomd does not tell"));
    return true;
  }
  if (answer.exit_code == kRefused || answer.exit_code == kUsage)
    return gives_up("refused: " + answer.error);
  return std::nullopt;
}

// Until wardomd has a proof, refuses, or the time is over.
bool Errand::off() {
  bool nobody = false;
  Clock::time_point nobody_since;
  bool heard = false;  // a wardomd that could not prove it is not passed by when it goes
  std::string why = "no time was left to ask wardomd";
  while (left() >= (nobody ? milliseconds{0} : kAnswerSlack + kPatienceMin)) {
    const auto patience =
        std::clamp<milliseconds>(left() - kAnswerSlack, kPatienceMin / 2, kPatience);
    const auto split = request_.split == Split::off ? api::OnSplit::off : api::OnSplit::wait;
    const auto answer = control::call<api::FenceHost>(
        request_.socket, {host_->name, split, patience},
        std::min<milliseconds>(patience + kAnswerSlack, left()), "fence_wardom");
    if (answer.heard == control::Heard::answer) {
      nobody = false;
      heard = true;
      if (const auto over = done(answer)) return *over;
    } else if (answer.heard == control::Heard::nobody) {
      if (!nobody) nobody_since = Clock::now();
      nobody = true;
      if (!heard && Clock::now() - nobody_since >= kNobodyFor) return off_without_daemon();
    } else {
      nobody = false;
    }
    why = answer.error;
    pause(kTryAgain);
  }
  return gives_up(why);
}

// With the care that wardomd takes, but without what it knows.
bool Errand::off_without_daemon() {
  if (host_ == self_) return gives_up("no wardomd runs here, and a host does not fence itself");
  if (request_.split == Split::wait)
    return gives_up("no wardomd runs here, so nothing tells whether it lives in another split "
                    "group; start wardomd, or set split=off");
  const HostOutlets outlets(config_, *host_);
  for (const auto& problem : fence_agent::unconfirmed_outlets(*host_)) {
    const auto open = catalogue::Speaker{config_}.show(problem);
    warned(host_->name + ": " + open.what + "; " + open.remedy);
  }
  auto bmcs = Bmcs::create(config_.timing, {host_}, until_);
  if (!bmcs && outlets.empty())
    return gives_up("no wardomd runs here, and " + bmcs.error().message);
  warned(std::string("no wardomd runs here: asking the ") + (bmcs ? "BMC" : "outlets") + " of " +
         host_->name + " without it");
  BmcCheck check(config_, *self_, until_);
  const auto witnesses = std::filesystem::path(request_.socket)
                             .replace_filename("fence-witnesses-" + host_->name);
  const auto by_bmc = bmcs ? off_by_bmc(*bmcs.value(), check, witnesses, !outlets.empty())
                           : Result<void>(bmcs.error());
  if (by_bmc) return true;
  if (outlets.empty()) return gives_up(by_bmc.error().message);
  // Its BMC and the slots are read once more after them.
  const auto set = outlets.fence(check, witnesses, until_ - config_.timing.bmc_timeout - kLastLook);
  if (!set) return gives_up(by_bmc.error().message + "; " + set.error().message);
  said(host_->name + " is fenced: its outlets " + set.value() +
       " read on, and then off twice in a row (no wardomd runs here)");
  return true;
}

// has_outlets: a BMC that does not answer, or does not switch, soon gives way to them.
Result<void> Errand::off_by_bmc(Bmcs& bmcs, BmcCheck& check, const std::filesystem::path& witnesses,
                                bool has_outlets) {
  auto gives_way = until_;
  bool told = false;
  int offs = 0;
  int orders = 0;
  std::optional<Clock::time_point> ordered;
  std::string last = "its BMC was not asked";
  while (may_ask_by(until_) && Clock::now() < gives_way) {
    const auto reading = bmcs.read(host_->id);
    const auto identity = check.identity(host_->id, bmcs);
    if (identity.disabled() || (!identity.may_switch() && reading.state == port::PowerState::on))
      return failure(check.describe(host_->id));
    if (reading.state != port::PowerState::unknown && !std::exchange(told, true) &&
        identity.state != core::BmcIdentity::State::verified)
      warned(host_->name + ": " + check.describe(host_->id));
    switch (reading.state) {
      case port::PowerState::off:
        if (++offs < kOffs) break;
        if (const auto why = check.doubt_off(host_->id, witnesses); !why.empty())
          return failure(why);
        said(host_->name + " is fenced: its BMC reads off, " + std::to_string(offs) +
             " times in a row (no wardomd runs here)");
        return success();
      case port::PowerState::unknown:
        offs = 0;
        last = "its BMC: " + reading.error;
        if (has_outlets) return failure(last);
        break;
      case port::PowerState::on:
        offs = 0;
        last = "its BMC reads on";
        if (orders >= kOrders || (ordered && Clock::now() - *ordered < kBetweenOrders)) break;
        if (orders == 0) check.record_witnesses(host_->id, witnesses);
        if (!may_ask_by(until_ - config_.timing.bmc_timeout)) break;
        if (++orders == 1 && has_outlets) gives_way = Clock::now() + kBetweenOrders;
        ordered = Clock::now();
        if (const auto sent = bmcs.power_off(host_->id); !sent.accepted)
          last = "its BMC refused the power-off: " + sent.error;
        break;
    }
    pause(kBetweenReadings);
  }
  return failure(last);
}

// Outlets first, since they feed the BMC. One that stays silent leaves their word the last.
bool Errand::on(Clock::time_point until) {
  const HostOutlets outlets(config_, *host_);
  if (outlets.empty()) return on_by_bmc(until);
  const auto half = Clock::now() + (until - Clock::now()) / 2;
  const auto fed = outlets.switch_on(host_->bmc ? half : until);
  if (fed)
    said("the outlets of " + host_->name + " are on");
  else
    warned(host_->name + ": " + fed.error().message);
  if (!host_->bmc) return fed.has_value();
  if (on_by_bmc(until - config_.timing.bmc_timeout)) return true;
  const auto bmcs = Bmcs::create(config_.timing, {host_}, until);
  return fed && !(bmcs && bmcs.value()->read(host_->id).state == port::PowerState::off);
}

bool Errand::on_by_bmc(Clock::time_point until) {
  auto bmcs = Bmcs::create(config_.timing, {host_}, until);
  if (!bmcs) {
    warned(host_->name + " is not powered on: " + bmcs.error().message);
    return false;
  }
  std::optional<Clock::time_point> ordered;
  std::string last = "no time was left";
  BmcCheck check(config_, *self_, until);
  while (may_ask_by(until)) {
    const auto reading = bmcs.value()->read(host_->id);
    if (!check.identity(host_->id, *bmcs.value()).may_switch()) {
      last = check.describe(host_->id);
      break;
    }
    if (reading.state == port::PowerState::on) {
      said(host_->name + " is on, as its BMC reads");
      return true;
    }
    last = reading.state == port::PowerState::off ? "its BMC reads off" : reading.error;
    if (reading.state == port::PowerState::off &&
        (!ordered || Clock::now() - *ordered >= kBetweenOrders)) {
      ordered = Clock::now();
      if (const auto sent = bmcs.value()->power_on(host_->id); !sent.accepted)
        last = "its BMC refused to power it on: " + sent.error;
    }
    pause(kBetweenReadings);
  }
  warned(host_->name + " is not powered on: " + last);
  return false;
}

// By a process of its own, which nobody waits for: a BMC takes its time, and guests wait for this
// answer. What becomes of it stands in syslog.
void Errand::on_by_itself() {
  const auto timeout = HostOutlets(config_, *host_).empty() ? kOnPatience : kOnTimeoutWithOutlets;
  std::vector<std::string> words{"fence_wardom", "--action=on", "--plug=" + host_->name,
                                 "--config=" + request_.config,
                                 "--power-timeout=" + std::to_string(timeout.count())};
  std::vector<char*> argv;
  for (auto& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  posix_spawnattr_t attributes;
  posix_spawn_file_actions_t files;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::posix_spawn_file_actions_addopen(&files, fd, "/dev/null", O_RDWR, 0);
  const int error =
      ::posix_spawn(nullptr, "/proc/self/exe", &files, &attributes, argv.data(), environ);
  ::posix_spawn_file_actions_destroy(&files);
  ::posix_spawnattr_destroy(&attributes);
  if (error != 0) warned(request_.plug + " is not powered on: " + std::strerror(error));
}

// As its BMC reads; where that says nothing, as its outlets do, or as wardomd sees it live.
int Errand::status() {
  std::string why;
  const auto until = until_ - kLastWords;  // the rest is for wardomd
  if (auto bmcs = Bmcs::create(config_.timing, {host_}, until); bmcs) {
    BmcCheck check(config_, *self_, until);
    auto reading = bmcs.value()->read(host_->id);
    if (check.identity(host_->id, *bmcs.value()).disabled())
      reading = {{}, host_->id, port::PowerState::unknown, check.describe(host_->id)};
    if (reading.state == port::PowerState::on) return kDone;
    if (reading.state == port::PowerState::off) return kOff;
    why = reading.error;
  } else {
    why = bmcs.error().message;
  }
  if (request_.bmc_only) return failed(why);
  if (const HostOutlets outlets(config_, *host_); !outlets.empty()) {
    const auto reading = outlets.read(Clock::now() + left() / 2);
    const bool told = reading.state == core::OutletState::on ||
                      reading.state == core::OutletState::off;
    if (told && host_->bmc)
      warned(host_->name + " is judged by its outlets; its BMC does not tell: " + why);
    if (reading.state == core::OutletState::on) return kDone;
    if (reading.state == core::OutletState::off) return kOff;
    why += "; " + reading.error;
  }
  const auto answer = control::call<api::ShowHost>(request_.socket, {host_->name},
                                                   std::min<milliseconds>(kViewPatience, left()));
  using State = api::HostState;
  constexpr std::array kLives{State::alive,        State::maintenance, State::mgmt_lost,
                              State::storage_lost, State::isolated,    State::split,
                              State::storage_cut};
  if (answer.reply && std::ranges::count(kLives, answer.reply->state) != 0) {
    warned(host_->name + " is on, as wardomd sees it alive; its BMC does not tell: " + why);
    return kDone;
  }
  return failed("the power of " + host_->name + " is unknown: " + why);
}

int Errand::list(bool with_status) {
  const auto members = config_.members(self_->domain);
  std::map<HostId, port::PowerReading> readings;
  if (with_status) {
    std::vector<HostId> with_bmc;
    for (const auto* host : members)
      if (host->bmc) with_bmc.push_back(host->id);
    if (auto bmcs = Bmcs::create(config_.timing, members, until_); bmcs) {
      BmcCheck check(config_, *self_, until_);
      readings = bmcs.value()->read(with_bmc);
      for (const HostId host : with_bmc)
        if (check.identity(host, *bmcs.value()).disabled()) readings.erase(host);
    }
  }
  for (const auto* host : members) {
    const HostOutlets outlets(config_, *host);
    if (auto& reading = readings[host->id];
        with_status && reading.state == port::PowerState::unknown && !outlets.empty()) {
      const auto state = outlets.read(Clock::now() + left() / 2).state;
      if (state == core::OutletState::on) reading.state = port::PowerState::on;
      if (state == core::OutletState::off) reading.state = port::PowerState::off;
    }
    const auto found = readings.find(host->id);
    const char* power = found == readings.end()                            ? "unknown"
                        : found->second.state == port::PowerState::on  ? "on"
                        : found->second.state == port::PowerState::off ? "off"
                                                                        : "unknown";
    std::printf("%s,%s%s\n", host->name.c_str(), with_status ? "," : "",
                with_status ? power : "");
  }
  // The fencer uses a device only for the node names that it lists.
  if (!with_status)
    for (const auto& alias : nodes().aliases()) std::printf("%s,\n", alias.c_str());
  return kDone;
}

// It can fence: by wardomd, or, while none runs here, by itself.
int Errand::monitor() {
  const auto answer = control::ask(request_.socket, api::request_of<api::ListHosts>({}),
                                   std::min<milliseconds>(kViewPatience, left()));
  if (answer.exit_code == kDone) return kDone;
  if (answer.heard != control::Heard::nobody) return failed(answer.error);
  const auto bmcs = Bmcs::create(config_.timing, config_.members(self_->domain), until_);
  const bool has_outlets =
      std::ranges::any_of(config_.members(self_->domain),
                          [this](const auto* one) { return !HostOutlets(config_, *one).empty(); });
  if (!bmcs && !has_outlets) return failed(answer.error + "; and " + bmcs.error().message);
  warned(answer.error + "; until then BMCs are asked without it");
  return kDone;
}

// Nothing of it is about a host: the fencer validates with a made-up one.
int Errand::validate() {
  // No failure: pcmk_host_map may resolve them.
  for (const auto& doubt : nodes().contradictions()) warned(doubt);
  if (const auto faults = fence_agent::check_devices(config_, true); !faults.empty())
    return failed(to_text(faults.front(), request_.config));
  for (const auto* host : config_.members(self_->domain)) {
    if (!host->bmc) continue;
    if (const auto password = load_bmc_password(*host->bmc); !password)
      return failed("BMC of " + host->name + ": " + password.error().message);
    if (const auto usable = check_ca_file(*host->bmc); !usable)
      return failed("BMC of " + host->name + ": " + usable.error().message);
  }
  return kDone;
}

int Errand::run() {
  const auto action = request_.action;
  const bool about_host = action == Action::off || action == Action::reboot ||
                          action == Action::on || action == Action::status;
  if (const auto known = look_up(about_host); !known) return failed(known.error().message);
  switch (action) {
    case Action::off: return off() ? kDone : kFailed;
    case Action::reboot:
      if (!off()) return kFailed;
      on_by_itself();  // the fencing has succeeded; that the host comes back is a favour
      return kDone;
    case Action::on: return on(until_) ? kDone : kFailed;
    case Action::status: return status();
    case Action::list: return list(false);
    case Action::list_status: return list(true);
    case Action::monitor: return monitor();
    case Action::validate_all: return validate();
    case Action::metadata:
    case Action::manpage:
    case Action::help:
    case Action::version: break;  // run()
  }
  return kFailed;
}

}  // namespace

int run(const Request& request, Clock::time_point began) {
  switch (request.action) {
    case Action::metadata: std::fputs(metadata().c_str(), stdout); return kDone;
    case Action::manpage:
    case Action::help: std::fputs(help().c_str(), stdout); return kDone;
    case Action::version: std::puts("fence_wardom " WARDOM_VERSION); return kDone;
    case Action::off:
    case Action::reboot:
    case Action::on:
    case Action::status:
    case Action::monitor:
    case Action::list:
    case Action::list_status:
    case Action::validate_all: break;
  }
  return Errand(request, began).run();
}

}  // namespace wardom::fencing
