// The options that `guest protect` and `guest set` share: what becomes of a guest that fails,
// where it goes, when it starts, and how it migrates.
#pragma once

#include <CLI/CLI.hpp>
#include <array>
#include <boost/json/object.hpp>
#include <map>
#include <string>
#include <vector>

#include "libha/core/model/records.hpp"

namespace wardom::ctl {

struct WishOptions {
  int priority{0};
  std::string isolation;                                  // empty: not given
  std::array<std::string, kFailures> on_failure;          // by Failure; empty: not given
  std::map<std::string, std::vector<std::string>> rules;  // by their key in the request
  std::string up_when;                                    // empty: not given
  std::map<std::string, std::string> words;               // likewise by key; empty: not given
  bool soft{false};
  std::string max_pause;      // empty: not given
  std::string post_copy;      // empty: not given
  std::string pinned;         // empty: not given
  std::string storage_fence;  // empty: not given
};

// All but --isolation, whose words differ.
void add_wish_options(CLI::App& command, WishOptions& options);
// Only what was given: a guest keeps the rest.
void put_wishes(const CLI::App& command, const WishOptions& options, boost::json::object& request);

}  // namespace wardom::ctl
