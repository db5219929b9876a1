// What this host knows of guests that are to leave it. Changes nothing. It blocks for a few
// Site::timeout at most, so it is not for the daemon's loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/migration/estimate.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/needs/site.hpp"
#include "libha/features/migration/preflight/findings.hpp"
#include "libha/features/migration/preflight/hindrances.hpp"

namespace wardom::preflight {

struct GuestQuestion {
  GuestId guest;
  std::string name{};
  need::Needs needs{};  // as recorded
  std::int32_t pid{0};  // of its QEMU; 0: unknown
  bool copy_storage{false};
  bool lasting_only{false};  // leave out what passes by itself, such as a block job
};

struct GuestFacts {
  GuestId guest;
  std::string name{};
  Findings findings{};
  std::string xml{};  // of the running guest; empty: it could not be read
  Platform platform{};
  std::string host_cpu{};  // where the guest sees it: this host's CPU, as a <cpu>
  core::MigrationSize size{};
  std::vector<std::string> copy_disks{};  // their targets, such as "vdb"
  need::Needs copied_needs{};             // that the copy meets at the target
};

// One for each question, all by one connection.
std::vector<GuestFacts> look_at_guests(const needs::Site& site,
                                       const std::vector<GuestQuestion>& questions);

// Bytes a second, by QEMU's sampling of pages for one second. nullopt: the guest has a job, such as
// a migration, or is too small to be sampled.
std::optional<std::uint64_t> measure_dirty_rate(const needs::Site& site, const GuestFacts& guest);

// The guest's memory that its QEMU has touched, by the text of /proc/PID/status.
std::uint64_t used_memory(const std::string& status, std::uint64_t memory_bytes);

}  // namespace wardom::preflight
