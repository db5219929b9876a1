// Reads a Pacemaker configuration (CIB) as Pacemaker does: through templates, id-ref and defaults.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <pugixml.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/result.hpp"

namespace wardom::ctl {

inline constexpr std::size_t kMaxCibBytes = 64 * 1024 * 1024;

// Leaves entities and line ends as they stand. Error: not a whole CIB, or beyond the limits.
Result<void> load_cib(pugi::xml_document& document, const std::string& cib);

template <typename Visit>
void each_below(const pugi::xml_node& node, const Visit& visit) {
  for (auto child : node.children()) {
    if (child.type() != pugi::node_element) continue;
    visit(child);
    each_below(child, visit);
  }
}

// A parameter in one of a resource's sets, and whether it may be taken out of there.
struct CibParameter {
  pugi::xml_node pair;
  std::string name;
  std::string value;
  bool shared{false};  // other resources refer to it, or to its set
  std::string text() const { return name + "=" + value; }
};

class CibIndex {
 public:
  explicit CibIndex(const pugi::xml_node& configuration);

  // The element that names a primitive's agent: its template, or else itself.
  pugi::xml_node agent_of(const pugi::xml_node& primitive) const;
  std::vector<CibParameter> parameters_of(const pugi::xml_node& resource,
                                          const char* sets = "instance_attributes") const;
  // Of the operation, from the primitive, its template or op_defaults. nullopt: none sets one.
  std::optional<std::string> timeout_of(const pugi::xml_node& primitive, const char* name) const;
  // Of the cluster. nullopt: not set.
  std::optional<std::string> property(std::string_view name) const;

 private:
  pugi::xml_node meant(const pugi::xml_node& node) const;
  std::optional<std::string> timeout_in(const pugi::xml_node& owner, std::string_view op) const;

  pugi::xml_node configuration_;
  std::map<std::string, pugi::xml_node> by_id_;
  std::set<std::string> referred_;  // ids that an id-ref names
  mutable std::map<std::string, std::optional<std::string>> default_timeouts_;  // by operation
};

}  // namespace wardom::ctl
