// The XML file of a Pacemaker resource does not bring back an image that the guest has left.
#include "libha/libvirt/running_disks.hpp"
#include "test/unit/needs_fixture.hpp"

using namespace needs_test;
using Catch::Contains;
using samples::guest;
using wardom::libvirt::disk_digests;
using wardom::libvirt::follow_record;

TEST_CASE("a_named_file_follows_snapshots_and_pivots_until_its_disk_is_edited") {
  const auto file = guest(disk("/nfs/base"));
  const auto overlay =
      guest(disk("/snaps/top", "<backingStore><source file='/nfs/base'/></backingStore>"));
  const auto copy = guest(disk("/new/copy"));
  const auto last = disk_digests(file);
  CHECK(follow_record(file, file, last) == file);
  CHECK(follow_record(file, "", {}) == file);
  CHECK_THAT(follow_record(file, overlay, last), Contains("/snaps/top"));
  CHECK_THAT(follow_record(file, overlay, {}), Contains("/snaps/top"));
  CHECK_THAT(follow_record(file, copy, last), Contains("/new/copy") && !Contains("/nfs/base"));
  const auto edited = guest(disk("/nfs/restored"));
  CHECK(follow_record(edited, overlay, last) == edited);
  CHECK(follow_record(edited, overlay, {}) == edited);
}

TEST_CASE_METHOD(Storage, "a_check_keeps_what_pacemaker_named") {
  const auto report = inspect({guest(disk(nfs + "/a")), {}, {"named-disk:1"}});
  CHECK(has(report.needs, "named-disk:1"));
}
