#include "libha/admin/import/cib.hpp"

#include <algorithm>
#include <utility>

#include "libha/admin/import/cib_limits.hpp"

namespace wardom::ctl {
namespace {

// Nothing is translated, neither when it is read nor when it is written: what is not changed here
// is byte for byte what it was.
constexpr unsigned kAsItStands =
    (pugi::parse_full | pugi::parse_ws_pcdata) &
    ~(pugi::parse_escapes | pugi::parse_eol | pugi::parse_wconv_attribute);

// A CIB is some ten levels deep. What follows goes down into it by recursion.
struct DepthLimit : pugi::xml_tree_walker {
  static constexpr int kMost = 200;
  bool for_each(pugi::xml_node& /*node*/) override { return depth() <= kMost; }
};

std::string place_in(const std::string& text, std::ptrdiff_t offset) {
  const auto end = std::clamp<std::ptrdiff_t>(offset, 0, std::ssize(text));
  return "line " + std::to_string(1 + std::count(text.begin(), text.begin() + end, '\n'));
}

}  // namespace

Result<void> load_cib(pugi::xml_document& document, const std::string& cib) {
  if (auto excess = excess_of(cib); !excess.empty()) return failure(std::move(excess));
  const auto parsed =
      document.load_buffer(cib.data(), cib.size(), kAsItStands, pugi::encoding_utf8);
  if (!parsed)
    return failure(place_in(cib, parsed.offset) + ": not well-formed XML: " + parsed.description());
  if (DepthLimit limit; !document.traverse(limit))
    return failure("not a CIB: nested more than " + std::to_string(DepthLimit::kMost) + " deep");
  if (!document.child("cib").child("configuration").child("resources"))
    return failure("not a whole CIB: it has no cib/configuration/resources");
  if (auto excess = excess_of_references(document.child("cib").child("configuration"));
      !excess.empty())
    return failure(std::move(excess));
  return success();
}

CibIndex::CibIndex(const pugi::xml_node& configuration) : configuration_(configuration) {
  each_below(configuration_, [this](const pugi::xml_node& node) {
    if (const auto id = node.attribute("id")) by_id_.emplace(id.value(), node);
    if (const auto id = node.attribute("id-ref")) referred_.insert(id.value());
  });
}

pugi::xml_node CibIndex::agent_of(const pugi::xml_node& primitive) const {
  const auto name = primitive.attribute("template");
  const auto found = name ? by_id_.find(name.value()) : by_id_.end();
  return found == by_id_.end() ? primitive : found->second;
}

// The element itself, or the one that it refers to.
pugi::xml_node CibIndex::meant(const pugi::xml_node& node) const {
  const auto reference = node.attribute("id-ref");
  if (!reference) return node;
  const auto found = by_id_.find(reference.value());
  return found == by_id_.end() ? pugi::xml_node() : found->second;
}

std::vector<CibParameter> CibIndex::parameters_of(const pugi::xml_node& resource,
                                                  const char* sets) const {
  std::vector<CibParameter> found;
  for (const auto& child : resource.children(sets)) {
    const auto set = meant(child);
    const bool shared = set != child || referred_.count(set.attribute("id").value()) > 0;
    for (const auto& written : set.children("nvpair")) {
      const auto pair = meant(written);
      const auto name =
          written.attribute("name") ? written.attribute("name") : pair.attribute("name");
      found.push_back(
          {written, name.value(), pair.attribute("value").value(),
           shared || pair != written || referred_.count(pair.attribute("id").value()) > 0});
    }
  }
  return found;
}

// Of sets of meta attributes, in Pacemaker's order, without those for other operations.
std::optional<std::string> CibIndex::timeout_in(const pugi::xml_node& owner,
                                                std::string_view op) const {
  std::optional<std::string> timeout;
  double best = 0;
  for (const auto& child : owner.children("meta_attributes")) {
    const auto set = meant(child);
    bool names_ops = false;
    bool names_op = false;
    each_below(meant(set.child("rule")), [&](const pugi::xml_node& node) {
      if (std::string_view(node.name()) != "op_expression") return;
      names_ops = true;
      names_op = names_op || op == node.attribute("name").value();
    });
    const double score = set.attribute("score").as_double();  // reads INFINITY too
    if (names_ops != names_op || (timeout && score <= best)) continue;
    for (const auto& pair : set.children("nvpair"))
      if (std::string_view(meant(pair).attribute("name").value()) == "timeout") {
        timeout = meant(pair).attribute("value").value();
        best = score;
      }
  }
  return timeout;
}

std::optional<std::string> CibIndex::timeout_of(const pugi::xml_node& primitive,
                                                const char* name) const {
  for (const auto& resource : {primitive, agent_of(primitive)}) {
    const auto op = meant(resource.child("operations")).find_child_by_attribute("name", name);
    if (!op) continue;
    if (const auto timeout = op.attribute("timeout")) return timeout.value();
    if (auto timeout = timeout_in(op, name)) return timeout;
    break;  // it replaces the template's
  }
  const auto [known, fresh] = default_timeouts_.try_emplace(name);
  if (fresh) known->second = timeout_in(configuration_.child("op_defaults"), name);
  return known->second;
}

std::optional<std::string> CibIndex::property(std::string_view name) const {
  for (const auto& one : parameters_of(configuration_.child("crm_config"), "cluster_property_set"))
    if (one.name == name) return one.value;
  return std::nullopt;
}

}  // namespace wardom::ctl
