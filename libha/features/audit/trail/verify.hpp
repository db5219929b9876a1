// Checks every chain in a folder: by its hashes, by its head record, and by what other hosts hold.
#pragma once

#include <string>
#include <vector>

#include "libha/features/audit/trail/folder.hpp"
#include "libha/features/audit/trail/line.hpp"

namespace wardom::audit {

// Another host's heads, taken before the files are read.
struct Witness {
  std::string host;
  std::vector<Head> heads;
};

api::AuditVerdict verify(const Folder& folder, const std::vector<Witness>& witnesses);

}  // namespace wardom::audit
