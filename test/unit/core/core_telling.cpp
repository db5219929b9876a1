#include <algorithm>
#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "libha/core/member/telling.hpp"

using namespace wardom::core;

namespace {

struct Seen {
  Seen(HostState as, bool for_long = true) : state(as), lasts(for_long) {}
  HostState state;
  bool lasts;
};

// What is told while a host goes through these states.
std::vector<Event> told(std::initializer_list<Seen> all) {
  Presence presence{Presence::unknown};
  std::vector<Event> events;
  for (const auto& seen : all)
    if (const auto event = tell(presence, seen.state, seen.lasts); event != Event::none)
      events.push_back(event);
  return events;
}

using enum HostState;
using Events = std::vector<Event>;

}  // namespace

TEST_CASE("tell_nothing_of_what_was_so_when_this_daemon_started") {
  CHECK(told({unknown, alive}).empty());
  CHECK(told({unknown, suspect}).empty());
  CHECK(told({unknown, dead, unknown}).empty());
  CHECK(told({daemon_down}).empty());
}

TEST_CASE("tell_a_death_as_one_suspicion") {
  CHECK(told({alive, isolated, suspect, dead}) == Events{Event::host_suspected});
  CHECK(told({alive, daemon_down, suspect, dead}) ==
        Events{Event::daemon_lost, Event::host_suspected});
  CHECK(told({alive, {suspect, false}, isolated, suspect}) == Events{Event::host_suspected});
  CHECK(told({alive, {suspect, false}, dead}).empty());  // told with the verdict
  CHECK(told({alive, unknown, suspect}) == Events{Event::host_suspected});
}

TEST_CASE("tell_a_return_once_though_the_keeper_is_there_before_the_daemon") {
  CHECK(told({alive, suspect, dead, unknown, daemon_down, alive, mgmt_lost, alive}) ==
        Events{Event::host_suspected, Event::host_recovered});
  CHECK(told({alive, {suspect, false}, {split, false}, daemon_down, alive}) ==
        Events{Event::daemon_lost, Event::daemon_back});
}

TEST_CASE("tell_nothing_of_a_host_that_leaves_in_order") {
  CHECK(told({alive, left, alive}).empty());
}

TEST_CASE("events_have_names_of_their_own") {
  std::vector<std::string> names;
  for (int i = 0; i <= static_cast<int>(Event::test); ++i) {
    const std::string name = to_text(static_cast<Event>(i));
    CHECK(name != "?");
    CHECK(std::find(names.begin(), names.end(), name) == names.end());
    names.push_back(name);
  }
}

TEST_CASE("a_host_that_boots_without_its_daemon_is_told_once_that_lasts") {
  auto presence = Presence::left;
  CHECK(tell(presence, HostState::daemon_down, false) == Event::none);
  CHECK(tell(presence, HostState::daemon_down, true) == Event::daemon_lost);
  CHECK(tell(presence, HostState::alive, false) == Event::daemon_back);
}
