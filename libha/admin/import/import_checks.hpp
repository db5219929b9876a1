// What `import-virtualdomain` checks of a resource besides its parameters: the guest's XML file and
// the operations' timeouts.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "libha/api/status.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::ctl {

struct GuestFile {
  std::string fault;      // not empty: Guest could not start it
  std::string unchecked;  // not empty: this host has no such file
  std::string name;       // of the guest, if the file is good
  std::string uuid;
};
// Reads the file as ocf:wardom:Guest would.
GuestFile inspect_guest_file(const std::string& path);

// D + L_late: a start may wait that long for the proof that the previous host is dead.
struct SlowestProof {
  std::chrono::seconds time{0};
  bool assumed{false};  // wardomd did not tell it
};
SlowestProof slowest_proof(const std::string& socket);
SlowestProof slowest_proof_in(const api::Profile& profile);

// Each returns a warning, or nothing. `timeout`: as the CIB spells it; nullopt: it sets none.
std::optional<Error> check_start_timeout(const std::optional<std::string>& timeout,
                                         const SlowestProof& proof);
std::optional<Error> check_stop_timeout(const std::optional<std::string>& timeout);

}  // namespace wardom::ctl
