// What one check of `wardomctl doctor` comes to.
#pragma once

#include <boost/describe/enum.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::doctor {

// From the best to the worst.
enum class Outcome : std::uint8_t { ok, skipped, warning, failed };
BOOST_DESCRIBE_ENUM(Outcome, ok, skipped, warning, failed)
const char* to_text(Outcome outcome);

struct Finding {
  Outcome severity{Outcome::failed};  // or warning
  std::string where;                  // a host, a file or a resource; empty: this host
  std::string what;
  std::string remedy;
  std::string id{};  // of the problem of `status` that it is, if any
};

struct CheckResult {
  std::string summary{};  // what was seen, or why the check was skipped
  bool skipped{false};
  std::vector<Finding> findings{};

  void fail(std::string where, std::string what, std::string remedy, core::ProblemId id = {});
  void warn(std::string where, std::string what, std::string remedy);
  [[nodiscard]] Outcome outcome() const;
};

CheckResult skipped(std::string why);
// Skipped: the user lacks the rights to look.
CheckResult needs_root();
CheckResult failed(std::string where, std::string what, std::string remedy,
                   core::ProblemId id = {});
// `default_remedy`: for an error that has none of its own.
Finding failure_from(const Error& error, const std::string& default_remedy);

// "1 host", "2 hosts".
std::string counted(std::size_t number, const std::string& noun);
// "a, b, c, d, e and 7 more".
std::string listed(const std::vector<std::string>& names);

}  // namespace wardom::doctor
