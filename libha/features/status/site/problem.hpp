// A problem as the console shows it (docs/internals/console-views.md).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace wardom::site {

// The worst first.
enum class Severity : std::uint8_t { critical, warning, note };

struct Problem {
  Severity severity{Severity::warning};
  std::string what;
  std::string where;
  std::string remedy;
  std::string domain{};  // empty: of the whole site
  std::vector<std::string> hosts{};
  std::vector<std::string> guests{};
  friend bool operator==(const Problem&, const Problem&) = default;
};

}  // namespace wardom::site
