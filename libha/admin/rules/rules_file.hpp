// A file of guests' rules: one [[guest]] table each, with the keys of the request "guest-set".
// Pure. Whether the values make sense is for wardomd to say (features/guests/rules_plan.hpp).
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/rules.hpp"
#include "libha/config/config.hpp"

namespace wardom::rules {

// All of their rules have to fit into one request.
inline constexpr std::size_t kMaxListedGuests = 2000;

struct ListedGuest {
  std::string name{};
  std::string uuid{};                // if given, the guest goes by it
  std::vector<std::string> waive{};  // for when it is not protected yet
  boost::json::object rules{};
  std::map<std::string, unsigned> lines{};  // by key; empty: it is from no file
  bool is_defined{true};                    // false: a dry run supposes that it were
};
BOOST_DESCRIBE_STRUCT(ListedGuest, (), (name, uuid, waive, rules))

ListedGuest exported_guest(const api::ExportedGuest& guest);

struct RulesFile {
  std::vector<ListedGuest> guests;
  std::vector<ConfigProblem> problems;  // by line
};
RulesFile parse_rules(std::string_view bytes);

// A fault of that key of the guest, with its place.
ConfigProblem problem_at(const ListedGuest& guest, const std::string& key, std::string what);

// A rule's value as the file has it.
std::string toml_value(const boost::json::value& value);
std::string rules_text(const std::vector<ListedGuest>& guests);

}  // namespace wardom::rules
