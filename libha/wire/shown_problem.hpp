// A problem in words, as people are shown it and as hosts report it to each other.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/model/problem.hpp"

namespace wardom::wire {

// The worst first. While a critical one lasts, guests are down or would not be recovered.
enum class ProblemSeverity : std::uint8_t { critical, warning, note };

// Who knows of a problem, and so how it gets into the `status` of every host.
enum class ProblemScope : std::uint8_t {
  host,       // perhaps only this host: it reports it to the others
  domain,     // every host that reads the state volume finds it by itself
  viewpoint,  // true only as seen from this host: it is not passed on
};

inline constexpr std::size_t kMaxNamedSubjects = 8;

inline constexpr std::size_t kMaxRemedyCommands = 16;

using core::RemedyCommand;

struct ShownProblem {
  std::string what{};
  std::string where{};
  std::string remedy{};
  ProblemSeverity severity{ProblemSeverity::warning};
  ProblemScope scope{ProblemScope::host};
  // Format level 2 has none of these (released_text.hpp).
  std::string id{};
  std::string check{};  // of `wardomctl doctor`
  std::vector<std::string> hosts{};
  std::vector<std::string> guests{};
  std::uint32_t more_guests{0};  // beyond kMaxNamedSubjects
  // In this order they end the problem. From format level 4 on.
  std::vector<RemedyCommand> commands{};
  // The id of the operation that has caused it. Each host finds that by itself.
  std::string operation{};

  [[nodiscard]] bool is_note() const { return severity == ProblemSeverity::note; }
  friend bool operator==(const ShownProblem&, const ShownProblem&) = default;
};

constexpr const char* to_text(ProblemSeverity severity) {
  return severity == ProblemSeverity::critical ? "critical"
         : severity == ProblemSeverity::note   ? "note"
                                               : "warning";
}

}  // namespace wardom::wire
