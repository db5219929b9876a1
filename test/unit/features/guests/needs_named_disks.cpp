// The XML file of a Pacemaker resource does not bring back an image that the guest has left.
#include "libha/adapters/libvirt/running_disks.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"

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

TEST_CASE("a_migration_keeps_temporary_disks_temporary_and_abandoned_images_away") {
  using wardom::libvirt::definition_for_target;
  const auto at = [](std::string xml, const std::string& target) {
    xml.insert(xml.find(" type="), " device='disk'");
    return xml.replace(xml.find("vda"), 3, target);
  };
  const auto base = at(disk("/nfs/base"), "vda");
  const auto top =
      at(disk("/snaps/top", "<backingStore><source file='/nfs/base'/></backingStore>"), "vda");
  const auto other = at(disk("/nfs/other"), "vdb");
  CHECK(definition_for_target({guest(base), guest(base + other), {}}) == guest(base));
  CHECK(definition_for_target({guest(base + other), guest(base), {}}) == guest(base + other));
  CHECK_THAT(definition_for_target({guest(base + other), guest(base), {"vdb"}}),
             !Contains("/nfs/other"));
  CHECK_THAT(definition_for_target({guest(base), guest(top + other), {}}),
             Contains("/snaps/top") && !Contains("/nfs/other"));
  CHECK_THAT(definition_for_target({guest(at(disk("/nfs/base"), "vdc")), guest(top), {}}),
             Contains("/snaps/top") && !Contains("vdc"));
}
