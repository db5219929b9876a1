// Parsing and printing of domain XML for the adapter. Only for text that libvirt has written or
// that guestxml::summarize has accepted: no limits are checked here.
#pragma once

#include <pugixml.hpp>
#include <sstream>
#include <string>

namespace wardom::libvirt {

// The <domain> element; null where `xml` is not well-formed.
inline pugi::xml_node parse_domain(pugi::xml_document& document, const std::string& xml) {
  if (!document.load_string(xml.c_str(), pugi::parse_default | pugi::parse_ws_pcdata_single))
    return {};
  return document.child("domain");
}

// Indented and quoted as libvirt does.
inline std::string print_xml(const pugi::xml_document& document) {
  std::ostringstream text;
  document.save(
      text, "  ",
      pugi::format_indent | pugi::format_no_declaration | pugi::format_attribute_single_quote);
  return text.str();
}

inline std::string attribute_of(pugi::xml_node node, const char* name) {
  return node.attribute(name).value();
}

}  // namespace wardom::libvirt
