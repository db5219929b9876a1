// How a job's memory crosses the link: in how many streams, and compressed by what.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/migration/versions.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

struct Transport {
  unsigned streams{1};
  MigrationCompression compression{MigrationCompression::none};  // never `automatic`
  // What wardom.toml asks for and the job goes without, each with the reason and the remedy.
  std::vector<Error> unmet{};

  bool plain() const { return streams == 1 && compression == MigrationCompression::none; }
};

struct TransportFacts {
  bool encrypted{false};
  unsigned idle_cores{0};  // of the source
  std::uint64_t memory_bytes{0};

  std::uint64_t encrypted_bytes() const { return encrypted ? memory_bytes : 0; }
};

// What the policy asks for, or what "auto" chooses for this job, whatever the versions.
Transport wanted_transport(const MigrationSpec& spec, const MigrationPolicy& policy,
                           const TransportFacts& facts);
// As much of that as these versions offer.
Transport choose_transport(const MigrationSpec& spec, const MigrationPolicy& policy,
                           const TransportFacts& facts, const HypervisorVersions& versions);
// Whether a pre-copy job may send kTlsRekeyBytes in one stream, which these versions cannot bear.
bool risks_tls_rekey(const MigrationSpec& spec, const MigrationPolicy& policy,
                     const TransportFacts& facts, const HypervisorVersions& versions);
// What `streams` and `compression` ask for and these versions cannot do in a pre-copy job.
std::vector<Error> unmet_transport(const MigrationPolicy& policy,
                                   const HypervisorVersions& versions);

}  // namespace wardom::core
