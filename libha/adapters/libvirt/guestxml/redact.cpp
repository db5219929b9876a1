#include "libha/adapters/libvirt/guestxml/redact.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <vector>

#include "libha/adapters/libvirt/guestxml/document.hpp"

namespace wardom::guestxml {
namespace {

// Nothing inside these is shown.
constexpr auto kFreeFormElements =
    std::to_array<std::string_view>({"metadata", "description", "sysinfo", "cookies", "cmdline",
                                     "bootloader_args", "initarg", "initenv", "launchSecurity"});
// Of other elements than these, only a text that is a number is shown: libvirt keeps adding some.
constexpr auto kPlainTextElements = std::to_array<std::string_view>(
    {"name",    "uuid",   "genid",      "title",       "type",      "emulator", "loader",
     "nvram",   "kernel", "initrd",     "dtb",         "model",     "vendor",   "product",
     "serial",  "wwn",    "partition",  "on_poweroff", "on_reboot", "on_crash", "on_lockfailure",
     "backend", "label",  "imagelabel", "path",        "nodemask"});

bool is_free_form(pugi::xml_node element) {
  const std::string_view name = element.name();
  return name.contains(':') || !element.attribute("xmlns").empty() ||
         std::ranges::contains(kFreeFormElements, name);
}

bool is_secret(pugi::xml_node element, pugi::xml_attribute attribute) {
  const std::string_view name = attribute.name();
  const std::string_view protocol = element.attribute("protocol").value();
  if (name == "name") return protocol.starts_with("http") || protocol.starts_with("ftp");
  return name == "query" || name.contains("passw") || name.contains("token");
}

bool is_plain(pugi::xml_node text) {
  return std::string_view(text.value()).find_first_not_of("0123456789- \t\r\n") ==
             std::string_view::npos ||
         std::ranges::contains(kPlainTextElements, std::string_view(text.parent().name()));
}

}  // namespace

std::string redacted(std::string_view xml) {
  pugi::xml_document doc;
  const auto domain = load(doc, xml, Keep::meaning);
  if (!domain) return xml.empty() ? "" : kRedacted;
  for (std::vector open{domain.value()}; !open.empty();) {
    auto node = open.back();
    open.pop_back();
    if (node.type() != pugi::node_element) {
      if (!is_plain(node)) node.set_value(kRedacted);
    } else if (node != domain.value() && is_free_form(node)) {
      node.remove_attributes();
      node.remove_children();
      node.text() = kRedacted;
    } else {
      for (auto attribute : node.attributes())
        if (is_secret(node, attribute)) attribute.set_value(kRedacted);
      open.insert(open.end(), node.begin(), node.end());
    }
  }
  std::ostringstream out;
  domain.value().print(out, "  ", pugi::format_indent | pugi::format_attribute_single_quote);
  return out.str();
}

}  // namespace wardom::guestxml
