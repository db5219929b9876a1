// The files that a host needs beside wardom.toml.
#pragma once

#include <string>
#include <vector>

#include "libha/config/config.hpp"

namespace wardom {

struct ConfigFileEntry {
  std::string path;
  bool secret{true};  // the cluster key, a password or a token; otherwise a certificate
};

// Each once, ordered by path.
std::vector<ConfigFileEntry> files_named_by(const Config& config);

}  // namespace wardom
