#include "libha/admin/import/cib_limits.hpp"

#include <cstring>
#include <map>

namespace wardom::ctl {
namespace {

std::string over_cib_limit(const std::string& what) {
  return what + ", which is the limit; import a copy that has only a part of the resources";
}

class ReferenceCounter {
 public:
  static constexpr std::size_t kMostElements = 500'000;
  static constexpr std::size_t kMostMebibytes = 32;

  explicit ReferenceCounter(const pugi::xml_node& configuration) {
    index(configuration);
    visit(configuration, 0);
  }

  bool exceeded() const { return elements_ > kMostElements || bytes_ > kMostMebibytes << 20; }

 private:
  static constexpr int kMostHops = 3;           // to a template, a set, a pair; ends any cycle
  static constexpr std::size_t kNodeBytes = 8;  // so that blanks and comments count too

  void index(const pugi::xml_node& node) {
    if (const auto id = node.attribute("id")) by_id_.emplace(id.value(), node);
    for (const auto& child : node.children()) index(child);
  }

  void visit(const pugi::xml_node& node, int hops) {
    if (hops > 0) {
      elements_ += node.type() == pugi::node_element ? 1 : 0;
      bytes_ += kNodeBytes;
      for (const auto& attribute : node.attributes()) bytes_ += 1 + std::strlen(attribute.value());
    }
    for (const char* key : {"id-ref", "template"})
      if (const auto id = node.attribute(key); id && hops < kMostHops && !exceeded())
        if (const auto target = by_id_.find(id.value()); target != by_id_.end())
          visit(target->second, hops + 1);
    for (auto child = node.first_child(); child && !exceeded(); child = child.next_sibling())
      visit(child, hops);
  }

  std::map<std::string_view, pugi::xml_node> by_id_;
  std::size_t elements_{0};
  std::size_t bytes_{0};
};

}  // namespace

std::string excess_of(std::string_view cib) {
  struct Limit {
    std::string_view mark;
    std::size_t most;
    const char* what;
  };
  for (const auto& [mark, most, what] :
       {Limit{"<primitive", 50'000, "resources"}, Limit{"<", 1'000'000, "tags"},
        Limit{"=", 3'000'000, "attributes"}}) {
    std::size_t count = 0;
    for (auto at = cib.find(mark); at != cib.npos; at = cib.find(mark, at + 1))
      if (++count > most)
        return over_cib_limit("has more than " + std::to_string(most) + " " + what);
  }
  return {};
}

std::string excess_of_references(const pugi::xml_node& configuration) {
  if (!ReferenceCounter(configuration).exceeded()) return {};
  return over_cib_limit("its uses of templates and id-ref stand for more than " +
                        std::to_string(ReferenceCounter::kMostElements) + " elements or " +
                        std::to_string(ReferenceCounter::kMostMebibytes) + " MiB");
}

}  // namespace wardom::ctl
