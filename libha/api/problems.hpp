// A problem or a note, as `status`, `host show` and `guest show` list it.
#pragma once

#include <string>
#include <vector>

#include "libha/base/json/mapping.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

BOOST_DESCRIBE_STRUCT(RemedyCommand, (), (command, on))
inline void json_keys(mapping::Keys<RemedyCommand>& keys) {
  keys.null_if_default(&RemedyCommand::on);
}

}  // namespace wardom::core

namespace wardom::api {

struct Problem {
  std::string id{};     // of the catalogue; empty: from a release that had only the words
  std::string check{};  // of `doctor`
  std::string what{};
  std::string where{};
  std::string do_{};
  std::vector<std::string> hosts{};
  std::vector<std::string> guests{};
  std::vector<core::RemedyCommand> commands{};  // that end it; none: it takes other work
  std::string operation{};                      // the id of the one that has caused it
};
BOOST_DESCRIBE_STRUCT(Problem, (),
                      (id, check, what, where, do_, hosts, guests, commands, operation))
inline void json_keys(mapping::Keys<Problem>& keys) {
  keys.may_lack().require(&Problem::what, &Problem::where).null_if_default(&Problem::operation);
}

// What the check of a guest or of a migration refuses or remarks.
struct CheckFinding {
  std::string id{};
  std::string why{};
  std::string fix{};
  std::string host{};  // that it excludes
};
BOOST_DESCRIBE_STRUCT(CheckFinding, (), (id, why, fix, host))
inline void json_keys(mapping::Keys<CheckFinding>& keys) {
  keys.null_if_default(&CheckFinding::fix).omit_default(&CheckFinding::host);
}

// About a command that has been carried out.
struct Warning {
  std::string id{};
  std::string why{};
  std::string fix{};
};
BOOST_DESCRIBE_STRUCT(Warning, (), (id, why, fix))

}  // namespace wardom::api
