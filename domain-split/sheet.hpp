// An inventory as a spreadsheet saves it or a person types it. Pure.
#pragma once

#include <string>
#include <vector>

#include "domain-split/site.hpp"

namespace wardom::split {

struct SheetContent {
  Site site;
  std::vector<ConfigProblem> problems;  // if any, `site` is incomplete
  bool has_header{false};
};
SheetContent read_sheet(const std::string& bytes);

}  // namespace wardom::split
