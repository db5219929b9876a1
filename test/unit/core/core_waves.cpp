// Which guests start now, and which wait.
#include <catch2/catch.hpp>

#include "libha/core/placement/waves.hpp"
#include "test/unit/core/core_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using sample::at;

namespace {

GuestEntry needing(std::uint8_t number, std::vector<std::string> needs = {}) {
  GuestEntry entry;
  entry.guest.bytes[0] = number;
  entry.name = "g" + std::to_string(number);
  entry.needs = std::move(needs);
  return entry;
}

Waves two_of_a_store() {
  WaveSettings settings;
  settings.stores = {"/srv", "/srv/nfs"};
  settings.store_starts = 2;
  return Waves(settings);
}

}  // namespace

TEST_CASE("waves_let_a_guest_wait_for_another_and_no_longer_than_its_patience") {
  Waves waves({});
  const auto web = needing(1), db = needing(2);
  const auto wait = waves.wait(web, &db, at(0));
  REQUIRE(wait.has_value());
  CHECK(wait->why == "waits for g2 to be up, for 5m at most");
  CHECK(wait->fresh);
  CHECK_FALSE(waves.wait(web, &db, at(1000))->fresh);
  CHECK(waves.next_deadline() == at(300'000));
  CHECK_FALSE(waves.due(at(299'999)));
  CHECK(waves.due(at(300'000)));
  CHECK_FALSE(waves.due(at(300'000)));
  CHECK_FALSE(waves.wait(web, &db, at(300'000)).has_value());
}

TEST_CASE("waves_leave_a_guest_without_a_place_to_its_next_try") {
  Waves waves({});
  const auto before = needing(1), after = needing(2);
  REQUIRE(waves.wait(after, &before, at(0)));
  CHECK(waves.waits(after.guest));
  waves.waits_no_more(after.guest);
  CHECK_FALSE(waves.waits(after.guest));
  CHECK(waves.wait(after, &before, at(1000)));  // and there it waits on
}

TEST_CASE("waves_let_no_more_start_from_a_store_than_it_bears") {
  auto waves = two_of_a_store();
  const auto a = needing(1, {"disk:/srv/nfs/a.qcow2"}), b = needing(2, {"disk:/srv/nfs/b.qcow2"});
  const auto c = needing(3, {"machine:q35", "disk:/srv/nfs/more/c.qcow2"});
  const auto other = needing(4, {"disk:/srv/nfs2/d.qcow2", "pool:fast"});
  for (const auto& one : {a, b}) {
    CHECK_FALSE(waves.wait(one, nullptr, at(0)).has_value());
    waves.begins(one, at(0));
  }
  const auto wait = waves.wait(c, nullptr, at(10));
  REQUIRE(wait.has_value());
  CHECK(wait->why == "waits for its turn: 2 guests are starting from /srv/nfs");
  CHECK_FALSE(waves.wait(other, nullptr, at(10)).has_value());
  waves.settled(a.guest);
  CHECK_FALSE(waves.wait(c, nullptr, at(20)).has_value());
}

TEST_CASE("waves_count_only_guests_with_a_sign_of_being_up_by_default") {
  Waves waves({});
  const auto last = needing(99, {"pool:fast"});
  for (const auto sign : {UpSign::started, UpSign::agent}) {
    for (std::uint8_t number = 1; number <= kDefaultStoreStarts; ++number) {
      auto one = needing(number, {"pool:fast"});
      one.up_when.sign = sign;
      waves.begins(one, at(0));
    }
    CHECK(waves.wait(last, nullptr, at(10)).has_value() == (sign == UpSign::agent));
  }
}

TEST_CASE("waves_forget_a_start_that_is_never_up") {
  auto waves = two_of_a_store();
  const auto a = needing(1, {"pool:fast"}), b = needing(2, {"pool:fast"}),
             c = needing(3, {"pool:fast"});
  waves.begins(a, at(0));
  waves.begins(b, at(500));
  CHECK(waves.wait(c, nullptr, at(1000)).has_value());
  CHECK(waves.next_deadline() == at(60'000));
  CHECK(waves.due(at(60'000)));
  CHECK_FALSE(waves.wait(c, nullptr, at(60'000)).has_value());
}

TEST_CASE("waves_let_a_guest_wait_for_another_once_until_a_host_has_it") {
  Waves waves({});
  const auto web = needing(1), db = needing(2);
  CHECK(waves.wait(web, &db, at(0)).has_value());
  CHECK(waves.waits(web.guest));
  CHECK_FALSE(waves.wait(web, &db, at(300'000)).has_value());
  waves.begins(web, at(300'000));
  CHECK_FALSE(waves.waits(web.guest));
  waves.settled(web.guest);  // its target has refused it
  CHECK_FALSE(waves.wait(web, &db, at(301'000)).has_value());
  waves.forget(web.guest);
  CHECK(waves.wait(web, &db, at(302'000)).has_value());
}
