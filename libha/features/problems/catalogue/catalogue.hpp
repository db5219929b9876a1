// What problems.toml says of each problem: its words, its severity and its check. Any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "libha/core/model/problem.hpp"
#include "libha/wire/shown_problem.hpp"

namespace wardom::catalogue {

struct Wording {
  std::string what{};
  std::string where{};
  std::string remedy{};
  std::string check{"domain"};
  wire::ProblemSeverity severity{wire::ProblemSeverity::warning};
  wire::ProblemScope scope{wire::ProblemScope::host};
};

// What an operation may do to a host.
enum class Cause : std::uint8_t { none, downtime, restart, reconfiguration };

struct Entry {
  std::string meaning{};
  std::string consequence{};
  std::string advice{};
  std::string page{};  // of the manual
  bool each_host{false};
  bool explains_downtime{false};
  Cause caused_by{Cause::none};
  std::map<std::string, Wording, std::less<>> cases{};  // "" is the usual one
};

struct Catalogue {
  std::map<std::string, Entry, std::less<>> entries;

  // nullptr: there is none, as for an id of a later release.
  [[nodiscard]] const Entry* find(std::string_view id) const;
  // The test tree.catalogue sees to it that every id in the source has one.
  [[nodiscard]] const Wording& wording(core::ProblemId id) const;
};

const Catalogue& shipped();
std::string_view shipped_text();

}  // namespace wardom::catalogue
