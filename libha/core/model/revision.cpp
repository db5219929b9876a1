#include "libha/core/model/revision.hpp"

#include <cstdint>

namespace wardom::core {
namespace {

std::string revision_in_mark(std::string_view mark) {
  constexpr std::string_view kAttribute = " revision=";
  const auto at = mark.find(kAttribute);
  if (at == std::string_view::npos || at + kAttribute.size() == mark.size()) return {};
  const auto value = mark.substr(at + kAttribute.size() + 1);
  return std::string(value.substr(0, value.find_first_not_of("0123456789")));
}

}  // namespace

// FNV-1a. Marks store it, so it must not change.
Revision revision_of(std::string_view xml) {
  constexpr std::uint64_t kPrime = 0x100000001b3;
  std::uint64_t digest = 0xcbf29ce484222325;
  Revision revision;
  while (!xml.empty()) {
    const auto part = xml.substr(0, xml.find('<', 1));
    xml.remove_prefix(part.size());
    if (part.starts_with("<wardom:guest ")) {
      revision.has_mark = true;
      revision.marked = revision_in_mark(part);
    } else if (!part.starts_with("<metadata") && !part.starts_with("</metadata")) {
      for (const char c : part)
        if (c != ' ' && c != '\n' && c != '\t' && c != '"' && c != '\'')
          digest = (digest ^ static_cast<unsigned char>(c)) * kPrime;
    }
  }
  revision.own = std::to_string(digest);
  return revision;
}

bool have_same_revision(std::string_view xml, std::string_view other) {
  return xml == other || revision_of(xml).own == revision_of(other).own;
}

}  // namespace wardom::core
