// The encryption of migrations, as `status` and the check before a migration see it: by this host's
// state and the others' reports. Changes nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/status.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/features/context.hpp"
#include "libha/wire/tls_report.hpp"

namespace wardom::daemon {

struct TlsState {
  wire::TlsReport own{};
  bool configured{false};  // `tls = true`
  bool known{false};       // if the domain required encryption, this host would have learned it
  std::string store_error{};

  [[nodiscard]] bool required() const { return configured || wire::requires_tls(own.epoch); }
};

// Since 1970.
std::int64_t seconds_now(const Sight& sight);

// Why no guest can be migrated from this host to `target` as encryption demands.
std::optional<wire::ShownProblem> tls_obstacle(const Sight& sight, HostId target);
void add_tls_problems(const Sight& sight, std::vector<core::Problem>& list);
// nullopt: no guest is migrated.
std::optional<api::MigrationTls> tls_status(const Sight& sight);

}  // namespace wardom::daemon
