#include "libha/admin/hosts/power_down_orders.hpp"

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <iterator>
#include <thread>
#include <tuple>

#include "libha/admin/remote/failure.hpp"
#include "libha/api/power_off_scripts.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::host_admin {
namespace {

// Of an order that gets no answer: a datagram may be lost, and the ring may be about to change.
constexpr int kOrderTries = 4;
constexpr std::chrono::seconds kOrderPause{1};
constexpr Duration kHostsGoWithin = std::chrono::seconds{45};
// In an outage this host is reset soon after the others' grants have ended.
constexpr Duration kHostsGoInOutageWithin = std::chrono::seconds{5};

control::Called<api::PowerDownProgress> send_order(const HostConfig& host, api::PowerDownStep step,
                                                   Duration shutdown = {}) {
  return control::call<api::PowerDownHost>(
      control::kDefaultSocket,
      {host.name, step, api::Milliseconds{whole_ms(std::max(shutdown, Duration::zero()))}},
      ctl::kAskPatience, ctl::who());
}

bool is_heard(const std::optional<api::Status>& status, const HostConfig& host) {
  const auto* seen = status ? status->find_host(host.name) : nullptr;
  return seen != nullptr && seen->state != api::HostState::left &&
         (seen->links.mgmt != api::LinkState::down || seen->links.storage != api::LinkState::down);
}

// Without Pacemaker there is nothing to do, and no failure may hold the power-off up.
void release_pacemaker(remote::Transport& ssh, const remote::Host& host) {
  constexpr std::chrono::seconds kReleasedWithin{15};
  std::ignore = ssh.run(
      host,
      {{"sh", "-c", api::kReleasePacemakerScript, api::kPacemakerPauseMark}, {}, kReleasedWithin});
}

// The connection to a host that obeys may end before the command does. Empty: it powers off.
std::string power_off_by_shell(LocalDomain& domain, const HostConfig& host) {
  auto& ssh = domain.ssh();
  auto target = domain.remote(host);
  if (const auto reached = ssh.run(target, {{"true"}}); !reached) {
    target = {host.storage, ""};
    if (!ssh.run(target, {{"true"}})) return reached.error().message;
  }
  release_pacemaker(ssh, target);
  const auto ran = ssh.run(target, {{"sh", "-c", api::kPowerOffScript}});
  constexpr int kFirstSignalCode = 128;
  if (ran && (ran.value().code == 0 || ran.value().code > kFirstSignalCode)) return {};
  if (!ran) {
    const auto state = ssh.run(target, {{"systemctl", "is-system-running"}});
    if (state ? state.value().out.starts_with("stopping") : !ssh.run(target, {{"true"}})) return {};
  }
  return "`systemctl poweroff` failed (" +
         (ran ? remote::last_words(ran.value().err) : ran.error().message) + ")";
}

bool has_left(const std::optional<api::Status>& status, const HostConfig& host) {
  return status && status->state_of(host.name) == api::HostState::left;
}

struct PowerOffAttempt {
  std::string error;  // empty: it powers off
  // Its wardomd may take longer for Pacemaker and systemd than the orders wait.
  bool unanswered{false};

  [[nodiscard]] bool order_taken() const { return error.empty(); }
  [[nodiscard]] bool may_power_off() const { return order_taken() || unanswered; }
};

PowerOffAttempt power_off_other(LocalDomain& domain, const HostConfig& host) {
  bool unanswered = false;
  for (int tries = 0; tries < kOrderTries; ++tries) {
    const auto answer = send_order(host, api::PowerDownStep::host);
    if (answer.reply) return {};
    std::this_thread::sleep_for(kOrderPause);
    // Its wardomd may have been stopped before it could answer.
    if (has_left(view_once<api::GetStatus>(), host)) return {};
    unanswered = answer.host_silent;
    if (!unanswered && tries > 0) break;
  }
  return {power_off_by_shell(domain, host), unanswered};
}

}  // namespace

api::PowerDownProgress stop_guests_on_hosts(const LocalDomain& domain, api::PowerDownStep step,
                                            std::chrono::steady_clock::time_point kill_at,
                                            std::chrono::steady_clock::time_point deadline,
                                            const std::stop_token& cancel) {
  using Clock = std::chrono::steady_clock;
  const auto hosts = domain.members();
  std::vector<api::PowerDownProgress> last(hosts.size());
  // Such a host can record no stop, so it has to stop Wardom's guests as it does the others.
  const auto step_for = [step](const HostConfig& host) {
    const auto status =
        step == api::PowerDownStep::all ? std::nullopt : view_once<api::GetStatus>();
    return status && alone_lacks_volume(*status, host.name) ? api::PowerDownStep::all : step;
  };
  const auto drive = [&](std::size_t at) {
    for (int misses = 0; !cancel.stop_requested(); std::this_thread::sleep_for(kOrderPause)) {
      const auto reply = send_order(*hosts[at], step_for(*hosts[at]), kill_at - Clock::now()).reply;
      misses = reply ? 0 : misses + 1;
      if (reply) last[at] = *reply;
      if ((reply && reply->running.empty()) || Clock::now() >= deadline) return;
      if (!reply && !is_heard(view_once<api::GetStatus>(), *hosts[at])) return;
      if (misses == kOrderTries)
        return tell("warning: wardomd of " + hosts[at]->name +
                    " takes no order, so guests that it "
                    "has not stopped end with their host");
    }
  };
  {
    std::vector<std::jthread> drivers;
    drivers.reserve(hosts.size());
    for (std::size_t at = 0; at < hosts.size(); ++at) drivers.emplace_back(drive, at);
  }
  api::PowerDownProgress all;
  for (const auto& one : last) {
    std::ranges::copy(one.running, std::back_inserter(all.running));
    std::ranges::copy(one.killed, std::back_inserter(all.killed));
  }
  return all;
}

std::vector<HostLeftOn> power_off(LocalDomain& domain,
                                  const std::vector<const HostConfig*>& hosts) {
  // So that the result is still printed, also if another host's shutdown powers this one off.
  for (const int signal : {SIGTERM, SIGHUP}) std::ignore = std::signal(signal, SIG_IGN);
  // This host's Pacemaker has to go with the others', while it still has their quorum.
  const auto self = domain.remote(domain.self());
  release_pacemaker(domain.ssh(), self);
  std::ignore = domain.ssh().run(self, {{"systemctl", "stop", "--no-block", "pacemaker"}});
  const auto others = hosts.size() - 1;
  auto status = view_once<api::GetStatus>();
  std::vector<PowerOffAttempt> attempts(hosts.size());
  // ssh may take long, and this host has little time once the others take their grants and Ceph
  // away.
  domain.ssh().for_each(others, [&](std::size_t at) {
    if (!is_heard(status, *hosts[at])) attempts[at].error = power_off_by_shell(domain, *hosts[at]);
  });
  domain.ssh().for_each(others, [&](std::size_t at) {
    if (is_heard(status, *hosts[at])) attempts[at] = power_off_other(domain, *hosts[at]);
  });
  const bool hurries = status && (!status->volume_read || status->on_grants_ms);
  const auto timeout = hurries ? kHostsGoInOutageWithin : kHostsGoWithin;
  static_cast<void>(await(timeout, [&]() -> Outcome<std::string> {
    status = view_once<api::GetStatus>();
    for (std::size_t at = 0; at < others; ++at)
      if (attempts[at].unanswered && has_left(status, *hosts[at])) attempts[at] = {};
    for (std::size_t at = 0; at < others; ++at)
      if (attempts[at].may_power_off() && is_heard(status, *hosts[at])) return hosts[at]->name;
    return std::string();
  }));
  for (std::size_t at = 0; at < others; ++at) {
    if (!attempts[at].order_taken() || !is_heard(status, *hosts[at])) continue;
    if (hurries)
      tell(hosts[at]->name +
           " has taken the order; in an outage this host cannot wait to see it go");
    else
      attempts[at].error = "it has taken the order, and still runs " + to_text(timeout) + " later";
  }
  attempts.back().error = power_off_by_shell(domain, *hosts.back());
  std::vector<HostLeftOn> left;
  for (std::size_t at = 0; at < hosts.size(); ++at)
    if (!attempts[at].order_taken()) left.push_back({hosts[at]->name, attempts[at].error});
  return left;
}

}  // namespace wardom::host_admin
