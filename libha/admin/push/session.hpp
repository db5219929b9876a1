// `wardomctl config push` on the host where it is typed: checks, asks, rolls out and reports.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/push/examination.hpp"
#include "libha/admin/remote/transport.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::push {

struct PushOptions {
  std::string file{kDefaultConfigFile};
  bool file_is_named{false};
  std::string user{};  // who pushes
  bool dry_run{false};
  bool yes{false};
  bool as_json{false};
  bool replace_files{false};
  bool no_bmc_check{false};
  bool risk_quorum{false};
  std::vector<std::string> skip{};
  Duration wait{std::chrono::minutes{10}};
  Duration timeout{std::chrono::minutes{2}};
  remote::Options ssh{};
};

// Prints an error, and returns the code.
using Fail = int (*)(int code, const std::string& message);

// Returns the exit code.
int run_push(const PushOptions& options, Fail fail);

}  // namespace wardom::push
