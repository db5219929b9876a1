// This machine may have no device mapper, so a script stands for LVM. test/hosts runs the real one.
#include "libha/base/proc/logical_volumes.hpp"

#include <catch2/catch.hpp>

#include "libha/base/proc/process.hpp"
#include "test/contract/net_sandbox.hpp"
#include "volume_activation.hpp"

namespace wardom::proc {

TEST_CASE("a_path_names_a_logical_volume_if_this_host_has_its_group") {
  const sandbox::Folder root;
  const auto at = [&](const std::string& path) { return logical_volume_at(path, root / ""); };
  CHECK_FALSE(at("/dev/my-san/g-1"));
  SECTION("it is online") { root.write("run/lvm/vgs_online/my-san", ""); }
  SECTION("another volume is active") {
    std::filesystem::create_directories(root / "dev/my-san");
    std::filesystem::create_symlink("../dm-3", root / "dev/my-san/other");
  }
  for (const char* path : {"/dev/my-san/g-1", "/dev//my-san/./g-1", "/dev/mapper/my--san-g--1"})
    CHECK(at(path) == LogicalVolume{"my-san", "g-1"});
  for (const char* path : {"/dev/my-san", "/dev/my-san/-a", "/dev/my-san/a/b", "/srv/my-san/a",
                           "/dev/mapper/my--san", "/dev/mapper/my--san-a-real", "/dev/other/a"})
    CHECK_FALSE(at(path));
}

TEST_CASE("the_hook_activates_or_refreshes_shared_volumes_that_two_hosts_may_have") {
  const sandbox::Folder root;
  root.write("run/lvm/vgs_online/san", "");
  root.write("run/lvm/vgs_online/local", "");
  const hook::Lvm lvm{root.write("lvm",
                                 "#!/bin/sh\ncd \"${0%/*}\"\n"
                                 "[ $1 = lvs ] && exec cat listed\n"
                                 "echo \"$*\" | sed 's/ --config[^ ]*//' >>changes\n"
                                 "[ ! -e broken ] || { echo 'device is busy' >&2; exit 5; }\n",
                                 0700),
                      root / ""};
  std::string xml = "<domain><name>g</name><devices>";
  for (const std::string path : {"/dev/san/a", "/dev/san/b", "/dev/local/c"})
    xml += "<disk type='block'><source dev='" + path + "'/></disk>";
  xml += "</devices></domain>";
  const auto refusal = [&](const std::string& attributes) {
    root.write("listed", "  san/a -wi-a-----\n  san/b " + attributes + "\n");
    return hook::activate_volumes(xml, {"/dev/san"}, lvm).value_or("");
  };
  const auto changes = [&] { return read_file(root / "changes").value_or(""); };
  SECTION("linear") {
    CHECK(refusal("-wi-------").empty());
    CHECK(changes() == "lvchange --refresh san/a\nlvchange --activate sy san/a san/b\n");
  }
  SECTION("grown elsewhere") {
    CHECK(refusal("-wi-XX--X-").empty());
    CHECK_THAT(changes(), Catch::StartsWith("lvchange --refresh san/a san/b\n"));
  }
  SECTION("another kind") {
    CHECK_THAT(refusal(GENERATE("Vwi---tz--", "Vwi-a-tz--", "owi---s---", "rwi---r---",
                                "Cwi---C---", "owi-a-s---")),
               Catch::Contains("san/b is thin"));
    CHECK(changes().empty());
  }
  SECTION("pvmove") {
    CHECK_THAT(refusal(GENERATE("-wI-------", "-wI-a-----")), Catch::Contains("being moved"));
    CHECK(changes().empty());
  }
  SECTION("a backing volume that only an image's header names") {
    const std::string header("QFI\xfb\0\0\0\3\0\0\0\0\0\0\0\x14\0\0\0\x0a", 20);
    xml = "<domain><name>g</name><devices><disk type='file'><driver type='qcow2'/><source file='" +
          root.write("image", header + "/dev/san/b") + "'/></disk></devices></domain>";
    CHECK(refusal("-wi-------").empty());
    CHECK_THAT(changes(), Catch::EndsWith("san/b\n"));
  }
  SECTION("LVM fails") {
    root.write("broken", "");
    CHECK_THAT(refusal("-wi-------"), Catch::Contains("`lvchange` fails: device is busy"));
  }
}

}  // namespace wardom::proc
