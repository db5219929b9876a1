// What Wardom reads about Ceph without asking it: definitions, sysfs, keyrings and [ceph].
#include <catch2/catch.hpp>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

#include "libha/adapters/ceph/mapped_image.hpp"
#include "libha/adapters/libvirt/guestxml/rbd_disks.hpp"
#include "libha/admin/setup/ceph_interview.hpp"
#include "libha/features/guests/disks/disk_list.hpp"
#include "test/unit/adapters/guestxml_samples.hpp"
#include "test/unit/config/config_tables.hpp"

namespace wardom {
namespace {

using Catch::Contains;

std::string rbd_disk(const std::string& monitor = "a", const std::string& more = "") {
  return "<disk type='network' device='disk'><source protocol='rbd' name='rbd/g1'><host name='" +
         monitor + "'/></source><target dev='vda'/>" + more + "</disk>";
}

std::string writes_elsewhere(const std::string& xml) {
  return guestxml::rbd_disks(xml).value().writes_elsewhere;
}

}  // namespace

TEST_CASE("a_guest_is_on_ceph_only_if_all_that_it_writes_is_a_raw_image") {
  const std::string file = "<disk type='file'><source file='/a'/><target dev='vdb'/>";
  CHECK(writes_elsewhere(samples::guest(rbd_disk() + file + "<readonly/></disk>")).empty());
  const auto [devices, why] = GENERATE_COPY(table<std::string, std::string>({
      {rbd_disk() + file + "</disk>", "vdb is not on Ceph"},
      {rbd_disk("a", "<driver type='qcow2'/>"), "vda is not raw"},
      {rbd_disk() + "<tpm/>", "TPM"},
      {rbd_disk() + "<filesystem/>", "<filesystem>"},
      {rbd_disk() + "<hostdev/>", "<hostdev>"},
  }));
  CHECK_THAT(writes_elsewhere(samples::guest(devices)), Contains(why));
  CHECK_THAT(writes_elsewhere(samples::guest(rbd_disk(), "", "<nvram>/v</nvram>")),
             Contains("UEFI"));
}

TEST_CASE("images_of_one_name_differ_only_in_clusters_that_are_known_to") {
  const std::vector owners{guestdisks::disks_of(samples::guest(rbd_disk("a"))).value()};
  auto writer = guestdisks::disks_of(samples::guest(rbd_disk("b"))).value();
  writer.guest = GuestId{};
  const std::string one = "00000000-0000-0000-0000-000000000001";
  const std::string two = "00000000-0000-0000-0000-000000000002";
  const auto conflicts = [&](const guestdisks::Clusters& clusters) {
    const auto stored = guestdisks::decode_clusters(guestdisks::encode_clusters(clusters));
    return guestdisks::conflict(writer, owners, stored).has_value();
  };
  CHECK(conflicts({}));
  CHECK(conflicts({{",a", one}}));
  CHECK(conflicts({{",a", one}, {",b", one}}));
  CHECK_FALSE(conflicts({{",a", one}, {",b", two}}));
}

TEST_CASE("a_mapped_image_is_read_from_sysfs_and_judged") {
  namespace fs = std::filesystem;
  std::string root = fs::temp_directory_path() / "wardom-rbd-XXXXXX";
  REQUIRE(::mkdtemp(root.data()) != nullptr);
  const auto device = root + "/bus/rbd/devices/3/";
  fs::create_directories(device);
  std::ofstream(root + "/rbd3").put('\0');
  std::ofstream(device + "pool") << "rbd\n";
  std::ofstream(device + "name") << "wardom\n";
  std::ofstream(device + "client_addr") << "[2001:db8::7]:0/123\n";
  std::ofstream(device + "features") << "0x000000000000003d\n";
  auto image = ceph::mapped_image(root + "/rbd3", root).value();
  CHECK_FALSE(ceph::mapped_image(device + "pool", root));
  fs::remove_all(root);
  CHECK(image.address == "2001:db8::7");
  CHECK_THAT(ceph::why_unsafe(image).message, Contains("rbd/wardom has exclusive-lock"));
  image.features = 1;
  CHECK(ceph::why_unsafe(image).message.empty());
  image.reads_replicas = true;
  CHECK_THAT(ceph::why_unsafe(image).message, Contains("read_from_replica"));
}

TEST_CASE("setup_takes_a_keyring_of_one_user_or_a_key_alone") {
  const std::string key = std::string(38, 'A') + "==";
  const std::string keyring = "[client.ha]\n\tkey = " + key + "\n\tcaps mon = \"profile rbd\"\n";
  CHECK(setup::ceph_user_in(keyring).value().name == "ha");
  CHECK(setup::ceph_user_in(keyring).value().key == key);
  CHECK(setup::ceph_user_in(key).value().name == "wardom");
  CHECK_THAT(setup::ceph_user_in(keyring + keyring).error().message,
             Contains("2 keys") && !Contains(key));
}

TEST_CASE("the_ceph_table_fences_only_if_told_to_and_names_what_is_wrong") {
  const std::string start = "[ceph]\nkey_file = '/k'\n";
  const auto ceph = with_table(start + "volume = 'p/n/i'\nuser = 'client.ha'").value().ceph.value();
  CHECK(ceph.user == "ha");
  CHECK_FALSE(ceph.fence);
  const auto [lines, advice] = GENERATE(table<std::string, std::string>({
      {"", "ceph.volume"},
      {"volume = '/dev/rbd0'", "POOL/IMAGE"},
      {"volume = 'p/i@snapshot'", "POOL/IMAGE"},
      {"volume = 'p/i'\nuser = '--id'", "a Ceph user"},
      {"volume = 'p/i'\nmonitors = ['a,b']", "HOST:PORT"},
  }));
  CHECK_THAT(with_table(start + lines).error().message, Contains(advice));
}

}  // namespace wardom
