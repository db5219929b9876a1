#include "ocf/metadata.hpp"

#include <cstdlib>
#include <string_view>

namespace wardom::ocf {
namespace {

// The document type makes the newer attributes known to tools that check against the old one.
constexpr const char* kDocumentType = R"(<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [
<!ATTLIST parameter unique-group CDATA #IMPLIED reloadable (0|1) #IMPLIED>
<!ATTLIST action name CDATA #REQUIRED>
]>
)";

// Pacemaker says so. It needs no document type, and from version 3 on it logs a failed assertion
// for each declaration in one.
bool caller_knows_ocf_1_1() {
  const char* minor = std::getenv("OCF_RA_VERSION_MINOR");
  return minor != nullptr && *minor != '\0' && std::string_view(minor) != "0";
}

std::string described(const char* longdesc, const char* shortdesc) {
  return std::string("<longdesc lang=\"en\">\n") + longdesc + "\n</longdesc>\n" +
         "<shortdesc lang=\"en\">" + shortdesc + "</shortdesc>\n";
}

}  // namespace

std::string metadata(const About& about) {
  std::string text = "<?xml version=\"1.0\"?>\n";
  if (!caller_knows_ocf_1_1()) text += kDocumentType;
  text += std::string("<resource-agent name=\"") + about.name + "\" version=\"" WARDOM_VERSION
          "\">\n<version>1.1</version>\n" + described(about.longdesc, about.shortdesc) +
          "<parameters>\n";
  for (const auto& one : about.parameters) {
    text += std::string("<parameter name=\"") + one.name + "\" " + one.attributes + ">\n" +
            described(one.longdesc, one.shortdesc) + "<content type=\"" + one.type + "\"";
    if (one.standard != nullptr) text += std::string(" default=\"") + one.standard + "\"";
    text += "/>\n</parameter>\n";
  }
  return text + "</parameters>\n<actions>\n" + about.actions + "</actions>\n</resource-agent>\n";
}

}  // namespace wardom::ocf
