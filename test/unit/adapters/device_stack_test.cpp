#include "libha/adapters/volume/disk/device_stack.hpp"

#include <sys/sysmacros.h>

#include <catch2/catch.hpp>

#include "test/contract/net_sandbox.hpp"

namespace wardom::disk {

TEST_CASE("a_volume_on_copies_that_this_host_keeps_may_split") {
  const sandbox::Folder root;
  const auto volume = root.write("volume", "");
  struct stat file{};
  REQUIRE(::stat(volume.c_str(), &file) == 0);
  const auto link = [&](const std::string& from, const std::string& device) {
    root.write("devices/" + device + "/size", "1");
    std::filesystem::create_directories(std::filesystem::path(root / from).parent_path());
    std::filesystem::create_directory_symlink(root / ("devices/" + device), root / from);
  };
  const auto why = [&] { return why_may_split(volume, root / ""); };
  link("dev/block/" + std::to_string(major(file.st_dev)) + ":" + std::to_string(minor(file.st_dev)),
       "dm-1");
  link("devices/dm-1/slaves/sda", "sda");
  link("devices/dm-1/slaves/md0p1", "md0/md0p1");
  root.write("devices/md0/md0p1/partition", "1\n");
  root.write("devices/md0/md/level", "raid0\n");
  CHECK(why().empty());
  SECTION("multipath is no copy") {
    link("devices/dm-1/slaves/dm-0", "dm-0");
    root.write("devices/dm-0/dm/name", "guests\n");
    root.write("devices/dm-0/dm/uuid", "mpath-3600\n");
    CHECK(why().empty());
    CHECK(multipath_maps_under(volume, root / "") == std::vector<std::string>{"guests"});
  }
  SECTION("md") {
    root.write("devices/md0/md/level", "raid1\n");
    CHECK_THAT(why(), Catch::Contains("software RAID (md0, raid1)"));
  }
  SECTION("DRBD") {
    link("devices/dm-1/slaves/drbd7", "drbd7");
    CHECK_THAT(why(), Catch::Contains("DRBD (drbd7)"));
    CHECK(why_may_split(root / "not-yet", root / "") == why());
  }
  SECTION("LVM") {
    link("devices/dm-1/slaves/dm-0", "dm-0");
    root.write("devices/dm-0/dm/name", "san-state_rimage_0\n");
    CHECK_THAT(why(), Catch::Contains("mirrored logical volume"));
  }
}

}  // namespace wardom::disk
