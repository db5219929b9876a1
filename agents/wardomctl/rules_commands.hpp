// `wardomctl guest export` and `guest apply`.
#pragma once

#include <CLI/CLI.hpp>
#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "libha/admin/rules/apply.hpp"

namespace wardom::ctl {

void add_rules_commands(CLI::App& guest, const std::string& socket, int& exit_code);

struct ChangedRules {
  std::string guest{};
  bool protects{false};
  boost::json::object before{};  // only those that change
  boost::json::object after{};
};
BOOST_DESCRIBE_STRUCT(ChangedRules, (), (guest, protects, before, after))

struct AppliedRules {
  std::vector<std::string> changed{};  // guests
  std::vector<ChangedRules> changes{};
  bool dry_run{false};
};
BOOST_DESCRIBE_STRUCT(AppliedRules, (), (changed, changes, dry_run))

// For `config restore` too.
std::string changes_text(const std::vector<rules::GuestChange>& changes);
AppliedRules changes_json(const std::vector<rules::GuestChange>& changes, bool dry_run);
rules::Progress progress_on_stderr();
// Prints its errors, and returns its code.
int print_errors(const rules::Outcome& outcome);

}  // namespace wardom::ctl
