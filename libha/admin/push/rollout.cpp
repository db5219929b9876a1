#include "libha/admin/push/rollout.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "libha/admin/push/key_check.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::push {
namespace {

constexpr std::size_t kHostsPerProgressLine = 100;

bool is_pending(const PushedHost& host) { return host.state == HostState::pending; }

}  // namespace

bool may_outlast_other_pushes(const std::vector<PushedHost>& hosts, HostId origin) {
  const auto gives_up = [&](const PushedHost& host) {
    return host.plan.has_other_push && host.config->id.value > origin.value;
  };
  return std::ranges::any_of(hosts, gives_up) &&
         std::ranges::all_of(hosts, [&](const PushedHost& host) {
           return gives_up(host) || (host.state != HostState::unreachable &&
                                     host.plan.faults.empty() && host.plan.refusals.empty());
         });
}

Rollout::Rollout(Payload payload, std::vector<PushedHost> hosts, Surroundings surroundings)
    : payload_(std::move(payload)),
      hosts_(std::move(hosts)),
      surroundings_(std::move(surroundings)) {
  std::map<DomainId, Domain> by_id;
  for (auto& host : hosts_) {
    auto& domain = by_id[host.config->domain];
    domain.hosts.push_back(&host);
    if (host.state == HostState::skipped)
      domain.exceptions.skipped.push_back(host.config->id.value);
  }
  for (auto& [id, domain] : by_id) domains_.push_back(std::move(domain));
}

void Rollout::tell(const std::string& line) {
  const std::lock_guard lock(progress_mutex_);
  surroundings_.progress(line);
}

void Rollout::examine() {
  std::vector<std::pair<PushedHost*, const Domain*>> asked;
  for (const auto& domain : domains_)
    for (auto* host : domain.hosts)
      if (is_pending(*host)) asked.emplace_back(host, &domain);
  std::atomic<std::size_t> examined{0};
  surroundings_.for_each(asked.size(), [&](std::size_t at) {
    auto& host = *asked[at].first;
    auto reply = surroundings_.step(
        *host.config, {.payload = payload_, .exceptions = asked[at].second->exceptions});
    if (const auto count = ++examined; count % kHostsPerProgressLine == 0)
      tell("checked " + std::to_string(count) + " of " + std::to_string(asked.size()) + " hosts");
    if (!reply) {
      host.state = HostState::unreachable;
      host.error = reply.error().message;
      return;
    }
    host.plan = std::move(reply.value().plan);
    if (reply.value().outcome == Outcome::examined && host.plan.writes.empty() &&
        host.plan.restarts.empty())
      host.state = HostState::unchanged;
  });
  for (const auto& domain : domains_) judge_keys(domain.hosts);
  for (auto& domain : domains_)
    for (const auto* host : domain.hosts) {
      const auto& plan = host->plan;
      if (!plan.running) domain.exceptions.stopped.push_back(host->config->id.value);
      if (!plan.changing_link.empty()) domain.exceptions.changing_link = plan.changing_link;
      if (plan.decider != 0) domain.decider = plan.decider;
    }
}

// A host whose address changes is first, so that it listens there before others send there.
// Stopped hosts get the file once some daemon has run with it.
PushedHost* Rollout::next_of(const Domain& domain) const {
  const bool tried = changed_ > 0;
  const auto rank = [&](const PushedHost* host) {
    return std::tuple(!is_pending(*host), !host->plan.readdressed, host->plan.running == tried,
                      host->config->id.value == domain.decider);
  };
  auto* next = *std::ranges::min_element(domain.hosts, {}, rank);
  return is_pending(*next) ? next : nullptr;
}

void Rollout::take_reply(PushedHost& host, const Reply& reply) {
  if (reply.outcome == Outcome::done) {
    host.state = HostState::done;
    host.plan.writes = reply.plan.writes;
    host.plan.restarts = reply.plan.restarts;
    const auto& units = host.plan.restarts;
    return tell("[" + std::to_string(++changed_) + "/" + std::to_string(to_change_) + "] " +
                host.config->name + ": " +
                (units.empty() ? "has the files" : "restarted " + joined(units)));
  }
  stopped_ = true;
  host.error = "host " + host.config->name + ": ";
  if (reply.outcome == Outcome::waiting)
    host.error += "not restarted, because " + reply.why + "; see `wardomctl status` there";
  else if (reply.outcome == Outcome::rolled_back)
    host.error += reply.why + "; it has its old file again. Its journal says more";
  else if (reply.outcome == Outcome::failed)
    host.error += reply.why + "; run `wardomctl doctor` there now";
  else
    host.error += reply.why;
  if (reply.outcome == Outcome::rolled_back) host.state = HostState::rolled_back;
  if (reply.outcome == Outcome::failed) host.state = HostState::failed;
}

void Rollout::update(PushedHost& host, Domain& domain, Duration wait) {
  const auto deadline = std::chrono::steady_clock::now() + wait;
  std::string told;
  // While it waits, it may become the decider.
  while (!stopped_ && next_of(domain) == &host) {
    if (surroundings_.interrupted()) {
      stopped_ = true;
      return;
    }
    const auto reply = surroundings_.step(
        *host.config, {.payload = payload_, .apply = true, .exceptions = domain.exceptions});
    if (!reply) {
      stopped_ = true;
      host.state = HostState::unknown;
      host.error = reply.error().message;
      return;
    }
    const auto& [plan, outcome, why] = reply.value();
    if (plan.decider != 0) domain.decider = plan.decider;
    if (outcome != Outcome::waiting || std::chrono::steady_clock::now() >= deadline)
      return take_reply(host, reply.value());
    if (std::exchange(told, why) != why) tell(host.config->name + ": waits, because " + why);
  }
}

bool Rollout::carry_out(Duration wait) {
  to_change_ = static_cast<std::size_t>(std::ranges::count_if(hosts_, is_pending));
  // A file with which no daemon runs must cost one host a restart, not one in every domain.
  for (auto& domain : domains_)
    while (!stopped_ && changed_ == 0) {
      auto* host = next_of(domain);
      if (host == nullptr || !host->plan.running) break;
      update(*host, domain, wait);
    }
  surroundings_.for_each(domains_.size(), [&](std::size_t at) {
    auto& domain = domains_[at];
    for (auto* host = next_of(domain); host != nullptr && !stopped_; host = next_of(domain))
      update(*host, domain, wait);
  });
  return !stopped_;
}

}  // namespace wardom::push
