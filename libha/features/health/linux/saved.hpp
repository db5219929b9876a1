// Reads what a person has saved of a host, through the collector's own parsers.
#pragma once

#include <string>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/linux/drive_output.hpp"

namespace wardom::health_linux {

// `path`: a file in any of the usual encodings, or "-" for standard input.
DriveOutput read_saved_smartctl(const std::string& path);
DriveOutput read_saved_nvme(const std::string& path);

// The samples of the sources that find something. `path` is a directory that holds sys/ and maybe
// proc/ and dev/kmsg, or is itself a sys/. If none does, there is one sample with a failure.
std::vector<core::Sample> read_saved_tree(const std::string& path);

}  // namespace wardom::health_linux
