// Which other domain protects a guest.
#include <catch2/catch.hpp>

#include "libha/features/domains/site/owners.hpp"
#include "test/unit/features/status/site_fixture.hpp"

namespace wardom::site {

TEST_CASE("a_guest_is_found_in_every_domain_but_the_own") {
  GhostVolume volume(2, 16);
  Reader reader(volume.config, [] { return Instant{}; });
  REQUIRE(reader.read_records(volume));
  CHECK(volume.reads[Region::slot] == 0);
  const auto& host = reader.domains().at(0).hosts.at(0);
  const GuestId guest = host.trace.table().record.value().guests.at(0).guest;
  CHECK(foreign_owner(reader, DomainId{2}, guest).value().value().host == host.config);
  CHECK_FALSE(foreign_owner(reader, DomainId{1}, guest).value());
  CHECK_FALSE(foreign_owner(reader, DomainId{2}, GuestId{}).value());
}

TEST_CASE("a_damaged_table_leaves_the_owner_unknown") {
  GhostVolume volume(2, 16);
  volume.cells.at({Region::table, 1}).state = wire::ExtentState::damaged;
  Reader reader(volume.config, [] { return Instant{}; });
  REQUIRE(reader.read_records(volume));
  CHECK_FALSE(foreign_owner(reader, DomainId{2}, GuestId{}));
  CHECK(foreign_owner(reader, DomainId{1}, GuestId{}));
}

}  // namespace wardom::site
