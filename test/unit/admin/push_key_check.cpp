// Which key each host would have after a push.
#include <catch2/catch.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/admin/push/report.hpp"
#include "libha/admin/push/rollout.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/base/text/join.hpp"
#include "push_samples.hpp"

using namespace wardom;
using namespace wardom::push;
using Catch::Contains;

namespace {

constexpr std::uint64_t kKeyA = 0xa;
constexpr std::uint64_t kKeyB = 0xb;

// Three hosts make a domain. Returns all that the push says against them, and its notes.
std::string said_of_keys(std::uint64_t brought, const std::vector<KeyFacts>& keys) {
  const auto config = samples::site("", static_cast<unsigned>(keys.size()));
  std::vector<PushedHost> hosts;
  hosts.reserve(keys.size());
  for (const auto& host : config.hosts) hosts.push_back({&host});
  const auto step = [&](const HostConfig& host, const Request&) -> Result<Reply> {
    Reply reply;
    reply.plan.keys = keys[host.id.value - 1U];
    reply.plan.keys.path = "key";
    reply.plan.keys.brought = brought;
    return decode_reply(remote::parse_message(encode(reply)));
  };
  const auto in_turn = [](std::size_t count, const auto& work) {
    for (std::size_t at = 0; at < count; ++at) work(at);
  };
  Rollout rollout({}, hosts, {step, in_turn, {}, {}});
  rollout.examine();
  const auto obstacles = obstacles_of(rollout.hosts());
  return obstacles.empty() ? joined(notes_of(rollout.hosts())) : "refused " + joined(obstacles);
}

}  // namespace

TEST_CASE("a_stopped_pushing_host_needs_the_key_of_the_running_ones") {
  const KeyFacts runs{.in_use = kKeyA};
  CHECK(said_of_keys(kKeyA, {runs, {.own = kKeyA}, {}}).empty());
  CHECK_THAT(said_of_keys(kKeyB, {runs, runs, {.own = kKeyB}}),
             Contains("refused on n3: key is another key than wardomd on n1 uses"));
  const KeyFacts missed_a_rotation{.own = kKeyB, .next = kKeyA};
  CHECK_THAT(said_of_keys(kKeyB, {runs, runs, missed_a_rotation}), !Contains("refused"));
  CHECK_THAT(said_of_keys(kKeyB, {runs, {}, missed_a_rotation}),
             Contains("refused on n2: it would get") && Contains("push from n1"));
}

TEST_CASE("a_daemon_with_a_key_of_its_own_is_named") {
  CHECK_THAT(said_of_keys(kKeyB, {{.in_use = kKeyB}, {.in_use = kKeyA}, {.in_use = kKeyA}}),
             Contains("refused on n1: wardomd uses another key than on n2") && !Contains("on n3"));
}

TEST_CASE("each_domain_is_judged_by_its_own_key") {
  const KeyFacts a{.in_use = kKeyA};
  const KeyFacts b{.in_use = kKeyB};
  CHECK_THAT(said_of_keys(kKeyA, {a, a, {}, b, {.own = kKeyB}}),
             !Contains("refused") && Contains("on n4: its domain uses another key"));
  CHECK_THAT(said_of_keys(kKeyA, {a, a, a, b, {}}), Contains("refused on n5: it would get"));
  CHECK_THAT(said_of_keys(kKeyA, {a, a, a, b, {.own = kKeyA}}), Contains("refused on n5: key is"));
}

TEST_CASE("without_a_daemon_the_pushing_host_s_key_counts") {
  CHECK(said_of_keys(kKeyA, {{.own = kKeyA}, {}, {.own = kKeyB, .next = kKeyA}}).empty());
  CHECK_THAT(said_of_keys(kKeyA, {{.own = kKeyA}, {.own = kKeyB}}),
             Contains("refused on n2: key is another key than the pushing host's"));
}
