// Whether a dead host's NFS locks would be released at once.
#include <algorithm>

#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {
namespace {

constexpr const char* kWaitsForLease =
    "; guests with files there restart only when the server's lease ends, usually after 90 s";
constexpr const char* kShortenLease =
    "correct that, or shorten the server's lease; see nfs.md in the manual";

std::string nfs_server_text(const NfsClient& client) { return "NFS server " + client.server; }

void judge_nfs_server(const NfsFacts::Server& server, CheckResult& result) {
  const auto where = nfs_server_text(server.own);
  if (!server.error.empty())
    result.warn(where, "will not release a dead host's locks: " + server.error + kWaitsForLease,
                kShortenLease);
  else if (!server.knows_own)
    result.warn(where,
                "does not know this host as \"" + server.own.owner +
                    "\", so its locks cannot be released" + kWaitsForLease,
                "if this host's name or nfs4_unique_id has changed since it mounted, reboot it");
}

void judge_nfs_peer(const NfsFacts::Peer& peer, CheckResult& result) {
  const auto why = peer.error.empty() ? "it does not show this host that client" : peer.error;
  if (!peer.known)
    result.warn(
        nfs_server_text(peer.client),
        "will not let this host release the locks of " + peer.host + ": " + why + kWaitsForLease,
        "run `wardomctl doctor` on " + peer.host + "; if that finds nothing, " + kShortenLease);
}

}  // namespace

CheckResult judge_nfs(const NfsFacts& facts) {
  if (facts.servers.empty() && facts.peers.empty() && facts.mounts_of_4_0.empty())
    return skipped("nothing is mounted by NFSv4");
  CheckResult result{"tried the release of a dead host's locks with " +
                     counted(facts.servers.size(), "NFS server")};
  for (const auto& server : facts.servers) judge_nfs_server(server, result);
  for (const auto& peer : facts.peers) {
    const auto refuses = [&](const NfsFacts::Server& one) {
      return one.own.server == peer.client.server && !one.error.empty();
    };
    if (std::ranges::none_of(facts.servers, refuses)) judge_nfs_peer(peer, result);
  }
  if (!facts.mounts_of_4_0.empty())
    result.warn(listed(facts.mounts_of_4_0),
                std::string("is on NFSv4.0, whose locks Wardom cannot release") + kWaitsForLease,
                "mount it with `vers=4.2` or `vers=4.1`");
  if (!facts.kerberos_mounts.empty())
    result.warn(listed(facts.kerberos_mounts),
                std::string("uses Kerberos, so Wardom cannot release its locks") + kWaitsForLease,
                "shorten the server's lease; see nfs.md in the manual");
  return result;
}

}  // namespace wardom::doctor
