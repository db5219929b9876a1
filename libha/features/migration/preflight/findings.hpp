// What speaks against a migration. Values only.
#pragma once

#include <string>
#include <vector>

namespace wardom::preflight {

struct Finding {
  std::string id;  // stable
  std::string why;
  std::string fix{};
  friend bool operator==(const Finding&, const Finding&) = default;
};

struct Findings {
  std::vector<Finding> refusals;  // the migration would fail, or do harm
  std::vector<Finding> remarks;   // it might

  void add(const Findings& more) {
    refusals.insert(refusals.end(), more.refusals.begin(), more.refusals.end());
    remarks.insert(remarks.end(), more.remarks.begin(), more.remarks.end());
  }
};

}  // namespace wardom::preflight
