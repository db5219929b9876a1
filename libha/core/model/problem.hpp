// An entry of `wardomctl status`: what is wrong, where, and what to do.
#pragma once

#include <cstdint>
#include <span>
#include <string>

namespace wardom::core {

// Who knows of a problem, and so how it gets into the `status` of every host.
enum class Scope : std::uint8_t {
  host,       // perhaps only this host: it tells the others. "This host" and "here" become its name
  domain,     // every host that reads the state volume finds it by itself
  viewpoint,  // true only as seen from this host: it is not passed on
  judgement,  // the state of the host in `where`, as judged here
};

struct Problem {
  std::string what;
  std::string where;
  std::string remedy;
  bool note{false};  // an accepted risk, or a fact worth knowing: nothing is broken
  Scope scope{Scope::host};
  friend bool operator==(const Problem&, const Problem&) = default;
};

inline void set_scope(std::span<Problem> problems, Scope scope) {
  for (auto& problem : problems) problem.scope = scope;
}

}  // namespace wardom::core
