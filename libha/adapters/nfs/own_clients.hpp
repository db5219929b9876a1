// How NFS servers know this host. Nothing here waits for a server.
#pragma once

#include <string>
#include <vector>

#include "libha/base/proc/mounts.hpp"
#include "libha/core/model/nfs_locks.hpp"

namespace wardom::nfs {

// What Linux puts after "Linux NFSv4.N " in its owner string, for a mount that is made now.
std::string own_client_name(const std::string& sysfs = "/sys");

// One for each server and minor version from 1 on, within the limits of a host table.
// `own_address` stands for that of a mount which names none.
std::vector<NfsClient> clients_of(const proc::Mounts& mounts, const std::string& client_name,
                                  const std::string& own_address = {});

}  // namespace wardom::nfs
