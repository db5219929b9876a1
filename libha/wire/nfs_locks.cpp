#include "libha/wire/nfs_locks.hpp"

#include <algorithm>

namespace wardom::wire {

bool nfs_locks_fit(const HostTable& table) {
  const auto fits = [](const NfsClient& client) {
    return client.server.size() <= kMaxAddressBytes && client.owner.size() <= kMaxNfsOwnerBytes &&
           client.address.size() <= kMaxAddressBytes;
  };
  return table.nfs_clients.size() <= kMaxNfsClients &&
         std::ranges::all_of(table.nfs_clients, fits) &&
         table.lock_releases.size() <= kMaxLockReleases;
}

void write_nfs_locks(Writer& out, const HostTable& table) {
  out.u16(static_cast<std::uint16_t>(table.nfs_clients.size()));
  for (const auto& client : table.nfs_clients) {
    out.text8(client.server);
    out.u16(client.port);
    out.u8(client.minor_version);
    out.text8(client.owner);
    out.text8(client.address);
  }
  out.u16(static_cast<std::uint16_t>(table.lock_releases.size()));
  for (const auto& release : table.lock_releases) {
    out.u16(release.host.value);
    out.incarnation(release.by);
    out.u32(release.epoch.value);
  }
}

void read_nfs_locks(Reader& in, HostTable& table) {
  table.nfs_clients.resize(in.count16(kMaxNfsClients, 1 + 2 + 1 + 1 + 1));
  for (auto& client : table.nfs_clients) {
    client.server = in.text8(kMaxAddressBytes);
    client.port = in.u16();
    client.minor_version = in.u8();
    client.owner = in.text8(kMaxNfsOwnerBytes);
    client.address = in.text8(kMaxAddressBytes);
  }
  table.lock_releases.resize(in.count16(kMaxLockReleases, 2 + 24 + 4));
  for (auto& release : table.lock_releases) {
    release.host = HostId{in.u16()};
    release.by = in.incarnation();
    release.epoch = DaemonEpoch{in.u32()};
  }
}

}  // namespace wardom::wire
