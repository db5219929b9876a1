#include <catch2/catch.hpp>

#include "libha/adapters/nfs/own_clients.hpp"
#include "test/contract/net_sandbox.hpp"

namespace wardom::nfs {

TEST_CASE("each_server_and_minor_version_from_1_on_is_one_client") {
  const proc::Mounts mounts(
      "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n"
      "2 1 0:5 / /a rw - nfs4 s:/a rw,vers=4.2,proto=tcp,clientaddr=192.0.2.1,addr=192.0.2.9\n"
      "3 1 0:5 / /b rw - nfs4 s:/b rw,vers=4.2,port=0,clientaddr=192.0.2.1,addr=192.0.2.9\n"
      "4 1 0:6 / /c rw - nfs4 t:/ rw,vers=4.1,port=12049,clientaddr=2001:db8::1,addr=2001:db8::9\n"
      "5 1 0:7 / /d rw - nfs4 u:/ "
      "rw,vers=4.2,proto=rdma,port=20049,clientaddr=0.0.0.0,addr=192.0.2.8\n"
      "6 1 0:8 / /e rw - nfs4 v:/ rw,vers=4.0,clientaddr=192.0.2.1,addr=192.0.2.7\n"
      "7 1 0:9 / /f rw - nfs w:/ rw,vers=3,mountaddr=192.0.2.6,addr=192.0.2.6\n");
  CHECK(clients_of(mounts, "n1", "192.0.2.3") ==
        std::vector<NfsClient>{{"192.0.2.9", 2049, 2, "Linux NFSv4.2 n1", "192.0.2.1"},
                               {"2001:db8::9", 12049, 1, "Linux NFSv4.1 n1", "2001:db8::1"},
                               {"192.0.2.8", 2049, 2, "Linux NFSv4.2 n1", "192.0.2.3"}});
  CHECK(clients_of(mounts, std::string(250, 'n')).empty());
}

TEST_CASE("a_unique_id_stands_before_the_host_name") {
  const sandbox::Folder sysfs;
  const auto plain = own_client_name(sysfs / "");
  sysfs.write("fs/nfs/net/nfs_client/identifier", "(null)\n");
  sysfs.write("module/nfs/parameters/nfs4_unique_id", "\n");
  CHECK(own_client_name(sysfs / "") == plain);
  sysfs.write("module/nfs/parameters/nfs4_unique_id", "module\n");
  CHECK(own_client_name(sysfs / "") == "module/" + plain);
  sysfs.write("fs/nfs/net/nfs_client/identifier", "udev\n");
  CHECK(own_client_name(sysfs / "") == "udev/" + plain);
}

}  // namespace wardom::nfs
