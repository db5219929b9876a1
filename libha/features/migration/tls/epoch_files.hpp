// A host's own record of whether encryption is required, in several copies. One thread at a time.
#pragma once

#include <filesystem>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/wire/tls_report.hpp"

namespace wardom::tls {

using EpochFiles = std::vector<std::filesystem::path>;

// The highest of the copies. One that is damaged counts as the first that requires encryption.
wire::TlsEpoch load_epoch(const EpochFiles& files);
// Writes the copies that say something else; none for 0. Error: no copy holds it.
Result<void> store_epoch(const EpochFiles& files, wire::TlsEpoch epoch);

}  // namespace wardom::tls
