// Asks this host's NFS servers whether they would drop a dead host's locks.
#include <future>

#include "libha/adapters/nfs/lock_release.hpp"
#include "libha/adapters/nfs/own_clients.hpp"
#include "libha/adapters/nfs/tcp.hpp"
#include "libha/admin/doctor/probes.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::doctor {
namespace {

NfsFacts::Server try_nfs_server(const NfsClient& own, Duration deadline) {
  const auto known = nfs::server_has_client(own, deadline);
  if (!known) return {own, known.error().message};
  const auto tried = nfs::try_release(own, deadline);
  return {own, tried ? "" : tried.error().message, known.value()};
}

NfsFacts::Peer look_up_nfs_peer(const std::string& host, const NfsClient& client,
                                Duration deadline) {
  const auto known = nfs::server_has_client(client, deadline);
  return {host, client, known ? "" : known.error().message, known && known.value()};
}

}  // namespace

NfsFacts probe_nfs(const DaemonView& daemon, Timeout timeout) {
  const auto deadline = nfs::boot_time() + timeout;
  const proc::Mounts mounts(proc::read_file("/proc/self/mountinfo").value_or(""));
  std::vector<std::future<NfsFacts::Server>> servers;
  for (const auto& own : nfs::clients_of(mounts, nfs::own_client_name()))
    servers.push_back(std::async(std::launch::async, try_nfs_server, own, deadline));
  std::vector<std::future<NfsFacts::Peer>> peers;
  for (const auto& [host, clients] : daemon.nfs_clients)
    for (const auto& client : host == daemon.self ? std::vector<NfsClient>{} : clients)
      peers.push_back(std::async(std::launch::async, look_up_nfs_peer, host, client, deadline));
  NfsFacts facts;
  for (auto& server : servers) facts.servers.push_back(server.get());
  for (auto& peer : peers) facts.peers.push_back(peer.get());
  for (const auto& mount : mounts.all()) {
    if (mount.lock_keeper() != "nfs4") continue;
    if (mount.option("vers") == "4.0") facts.mounts_of_4_0.push_back(mount.point);
    if (mount.option("sec").starts_with("krb5")) facts.kerberos_mounts.push_back(mount.point);
  }
  return facts;
}

}  // namespace wardom::doctor
