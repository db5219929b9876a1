// `volume show`, `check`, `hold` and `resume` for an admin, who cannot open the state volume.
// wardomd checks the role and passes the request to `wardomctl volume serve`, which systemd starts
// as root for each connection to a socket that is root's alone.
#pragma once

#include <optional>
#include <string>

#include "agents/wardomctl/volume_common.hpp"

namespace wardom::ctl {

// The exit code; nullopt: this command is to open the volume itself.
std::optional<int> volume_through_daemon(const std::string& verb, const VolumeOptions& options);

// One request on standard input, and its reply on standard output. No field names a path.
int volume_serve();

}  // namespace wardom::ctl
