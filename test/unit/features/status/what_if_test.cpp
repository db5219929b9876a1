// What `whatif` costs, and whom.
#include "libha/features/status/what_if.hpp"

#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <string>

#include "libha/control/serialized_reply.hpp"
#include "test/bench/ghost_site.hpp"
#include "test/unit/features/api_fixture.hpp"

namespace wardom::daemon {
namespace {

// The guests of 64 of 128 hosts, and 64 hosts that are full.
WhatIfScene half_of_a_full_domain(unsigned guests) {
  WhatIfScene scene;
  for (std::uint16_t host = 65; host <= 128; ++host)
    scene.recovery.hosts.push_back({.host = HostId{host}, .load = {100, 64, 262'144, 100}});
  for (unsigned i = 0; i < guests; ++i) {
    GuestId guest{};
    guest.bytes[0] = static_cast<std::uint8_t>(i);
    guest.bytes[1] = static_cast<std::uint8_t>(i / 256);
    scene.recovery.guests.push_back({guest, "g" + std::to_string(i), 0, 4U << 20U, 2});
    scene.recovery.from[guest] = HostId{static_cast<std::uint16_t>(1 + i % 64)};
  }
  return scene;
}

}  // namespace

TEST_CASE_METHOD(ApiFixture, "what_if_is_worked_out_off_the_loop") {
  hosts.emplace(3);
  hosts->power_on();
  hosts->run(sim::ms(5000));
  hosts->protect_all_on(*hosts->domain.hosts[0]);
  WhatIfDesk what_ifs(io, [this] { return sight(); });
  std::string line;
  what_ifs.ask(
      {{.fail = {"n1"}}, {}, [&](const auto& reply) { line = control::reply_line(reply); }});
  CHECK(line.empty());
  run_until([&] { return !line.empty(); });
  const auto guests = boost::json::parse(line).at("result").at("guests").as_array();
  const auto& loop = sight().loop;
  const auto foreseen = loop.member().foresee({HostId{1}}, loop.now().at);
  REQUIRE(guests.size() == 3);
  for (std::size_t i = 0; i < guests.size(); ++i) {
    CHECK(guests[i].at("name").as_string() == foreseen.at(i).seeker.name);
    CHECK(guests[i].at("to") ==
          mapping::write(Names(config, loop.member()).host_name(foreseen.at(i).place.target)));
  }
}

TEST_CASE_METHOD(ApiFixture, "only_root_gets_every_rejected_host_of_a_large_what_if") {
  const auto large = ghosts::numbered_hosts(1, 128);
  const Names names(large, sight().loop.member());
  const auto first_guest = [&](unsigned guests, bool in_full) {
    return mapping::write_object(
        what_if(half_of_a_full_domain(guests), names, in_full).guests.at(0));
  };
  const auto in_full = first_guest(200, true);
  CHECK(in_full.at("rejected").as_array().size() == 64);
  CHECK_FALSE(in_full.contains("more_rejected"));
  const auto cut = first_guest(200, false);
  CHECK(cut.at("rejected").as_array().size() == 50);
  CHECK(cut.at("more_rejected") == 14);
  CHECK(first_guest(40, false) == first_guest(40, true));
}

// Only when it is named.
TEST_CASE_METHOD(ApiFixture, "what_if_at_128_hosts_is_measured", "[.]") {
  const auto large = ghosts::numbered_hosts(1, 128);
  const Names names(large, sight().loop.member());
  const auto scene = half_of_a_full_domain(2560);
  for (const bool in_full : {true, false}) {
    const auto began = std::clock();
    const auto bytes = serialize(mapping::write(what_if(scene, names, in_full))).size();
    WARN(bytes << " bytes, " << (std::clock() - began) * 1000 / CLOCKS_PER_SEC << " ms");
    CHECK(bytes < (in_full ? 10'000'000 : 2'000'000));
  }
}

}  // namespace wardom::daemon
