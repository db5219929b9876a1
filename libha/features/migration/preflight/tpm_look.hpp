// Whether a guest's emulated TPM keeps it from migrating. It blocks for Site::timeout at most.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libha/features/guests/needs/site.hpp"
#include "libha/features/migration/preflight/findings.hpp"
#include "libha/features/migration/preflight/guest_look.hpp"

namespace wardom::preflight {

// libvirt refuses state on a shared file system unless swtpm can hand its lock over. `capabilities`
// is what `swtpm socket --print-capabilities` prints; versions are as in hindrances.hpp.
bool refuses_shared_tpm(std::uint64_t libvirt_version, const std::string& capabilities);

// For several guests; it asks swtpm once at most.
class TpmLook {
 public:
  explicit TpmLook(const needs::Site& site) : site_(site) {}
  std::optional<Finding> refusal(const GuestFacts& guest);

 private:
  const needs::Site& site_;
  std::optional<bool> refuses_shared_;
};

}  // namespace wardom::preflight
