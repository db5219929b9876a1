// The order of a push over a large site.
#include <algorithm>
#include <catch2/catch.hpp>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "libha/admin/push/report.hpp"
#include "libha/admin/push/rollout.hpp"
#include "libha/admin/remote/transport.hpp"
#include "push_samples.hpp"

using namespace wardom;
using namespace wardom::push;

namespace {

constexpr unsigned kPerDomain = 8;

// Hosts that all need a restart. The first of each domain decides.
struct PushedSite {
  explicit PushedSite(unsigned hosts) : config(samples::site("", hosts, kPerDomain)) {}

  Result<Reply> step(const HostConfig& host, const Request& request) {
    Reply reply{{.restarts = {"wardomd"},
                 .running = true,
                 .decider = (host.domain.value - 1U) * kPerDomain + 1}};
    if (!request.apply) return reply;
    {
      const std::lock_guard lock(mutex);
      order.push_back(host.id.value);
      most_in_a_domain = std::max(most_in_a_domain, ++busy[host.domain]);
      second_began_early |= order.size() > 1 && !first_ended;
    }
    std::this_thread::yield();
    const std::lock_guard lock(mutex);
    --busy[host.domain];
    first_ended = true;
    reply.outcome = outcome_of(host.id.value);
    reply.why = "of a reason";
    return reply;
  }

  bool push(Duration wait = {}) {
    std::vector<PushedHost> all;
    all.reserve(config.hosts.size());
    for (const auto& host : config.hosts) all.push_back({&host});
    const remote::Transport threads({});
    Rollout rollout(
        {}, all,
        {[this](const HostConfig& host, const Request& request) { return step(host, request); },
         [&](std::size_t count, const auto& work) { threads.for_each(count, work); },
         [this](const std::string& line) { progress.push_back(line); }, [] { return false; }});
    rollout.examine();
    const bool complete = rollout.carry_out(wait);
    states = states_text(rollout.hosts());
    return complete;
  }

  Config config;
  std::function<Outcome(unsigned)> outcome_of = [](unsigned) { return Outcome::done; };
  std::mutex mutex;
  std::vector<unsigned> order;
  std::map<DomainId, int> busy;
  int most_in_a_domain{0};
  bool first_ended{false};
  bool second_began_early{false};
  std::vector<std::string> progress;
  std::string states;
};

}  // namespace

TEST_CASE("two_thousand_hosts_restart_one_per_domain_and_deciders_last") {
  PushedSite site(2000);
  REQUIRE(site.push());
  CHECK(site.order.size() == 2000);
  CHECK(site.most_in_a_domain == 1);
  CHECK_FALSE(site.second_began_early);
  std::map<unsigned, unsigned> last_of_domain;
  for (const auto id : site.order) last_of_domain[(id - 1) / kPerDomain] = id;
  CHECK(std::ranges::all_of(last_of_domain,
                            [](const auto& last) { return last.second % kPerDomain == 1; }));
  CHECK(site.progress.size() == 2020);
  CHECK(site.states == "done: n1, n2, n3, n4, n5, n6, n7, n8 and 1992 more\n");
}

TEST_CASE("a_file_that_fails_on_the_first_host_reaches_no_other") {
  PushedSite site(64);
  site.outcome_of = [](unsigned) { return Outcome::rolled_back; };
  CHECK_FALSE(site.push());
  CHECK(site.order == std::vector<unsigned>{2});
}

TEST_CASE("a_later_failure_leaves_the_rest_of_its_domain_alone") {
  PushedSite site(8);
  site.outcome_of = [](unsigned id) { return id == 4 ? Outcome::rolled_back : Outcome::done; };
  CHECK_FALSE(site.push());
  CHECK(site.states == "left to do: n1, n5, n6, n7, n8\ndone: n2, n3\nback on the old file: n4\n");
}

TEST_CASE("a_host_is_asked_again_while_it_waits_and_not_beyond_the_limit") {
  PushedSite site(2);
  site.outcome_of = [asked = 0](unsigned) mutable {
    return ++asked <= 2 ? Outcome::waiting : Outcome::done;
  };
  SECTION("within the limit") {
    CHECK(site.push(std::chrono::hours{1}));
    CHECK(site.order == std::vector<unsigned>{2, 2, 2, 1});
    CHECK(std::ranges::count(site.progress, "n2: waits, because of a reason") == 1);
  }
  SECTION("beyond it") {
    CHECK_FALSE(site.push());
    CHECK(site.states == "left to do: n1, n2\n");
  }
}

TEST_CASE("of_two_pushes_that_see_each_other_only_one_waits") {
  const auto config = samples::site("", 3, kPerDomain);
  std::vector<PushedHost> hosts;
  hosts.reserve(config.hosts.size());
  for (const auto& host : config.hosts) hosts.push_back({&host});
  CHECK_FALSE(may_outlast_other_pushes(hosts, HostId{1}));
  hosts[1].plan = {.refusals = {"another push"}, .has_other_push = true};
  CHECK(may_outlast_other_pushes(hosts, HostId{1}));
  CHECK_FALSE(may_outlast_other_pushes(hosts, HostId{3}));
  // A BMC that refuses a password must not be tried again and again.
  hosts[2].plan.refusals = {"a BMC cannot be read"};
  CHECK_FALSE(may_outlast_other_pushes(hosts, HostId{1}));
}
