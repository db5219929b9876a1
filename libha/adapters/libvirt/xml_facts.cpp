#include "libha/adapters/libvirt/xml_facts.hpp"

#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/adapters/libvirt/xml_tree.hpp"

namespace wardom::libvirt {
namespace {

constexpr const char* kEmulatedTpms = "/domain/devices/tpm/backend[@type='emulator']";

PoolVolume volume_in(pugi::xml_node source) {
  return {attribute_of(source, "pool"), attribute_of(source, "volume")};
}

Mark mark_in(pugi::xml_node mark, const GuestId& guest) {
  if (!mark) return Mark::none;
  if (!mark.attribute("uuid")) return Mark::unnamed;
  return attribute_of(mark, "uuid") == to_uuid(guest) ? Mark::own : Mark::none;
}

}  // namespace

bool has_emulated_tpm(const std::string& xml) {
  pugi::xml_document document;
  return parse_domain(document, xml) && document.select_node(kEmulatedTpms);
}

std::string with_persistent_tpm(const std::string& xml) {
  pugi::xml_document document;
  if (!parse_domain(document, xml)) return xml;
  bool changed = false;
  for (const auto& found : document.select_nodes(kEmulatedTpms)) {
    auto backend = found.node();
    if (attribute_of(backend, "persistent_state") == "yes") continue;
    backend.remove_attribute("persistent_state");
    backend.append_attribute("persistent_state") = "yes";
    changed = true;
  }
  return changed ? print_xml(document) : xml;
}

std::vector<PoolVolume> pool_volumes(const std::string& xml) {
  pugi::xml_document document;
  std::vector<PoolVolume> volumes;
  if (!parse_domain(document, xml)) return volumes;
  for (const auto& found : document.select_nodes("/domain/devices/disk//source[@pool][@volume]"))
    volumes.push_back(volume_in(found.node()));
  return volumes;
}

WrittenImages written_images(const std::string& xml) {
  pugi::xml_document document;
  WrittenImages images;
  for (const auto disk : parse_domain(document, xml).child("devices").children("disk")) {
    if (disk.child("readonly") || disk.child("transient") ||
        attribute_of(disk, "device") == "cdrom")
      continue;
    const auto source = disk.child("source");
    if (source.attribute("file")) images.files.push_back(attribute_of(source, "file"));
    if (source.attribute("volume")) images.volumes.push_back(volume_in(source));
  }
  return images;
}

Mark mark_of(const std::string& xml, const GuestId& guest) {
  pugi::xml_document document;
  if (!parse_domain(document, xml)) return Mark::none;
  const std::string path =
      "/domain/metadata/*[namespace-uri()='" + std::string(guestxml::kMarkUri) + "']";
  return mark_in(document.select_node(path.c_str()).node(), guest);
}

Mark mark_of_element(const char* element, const GuestId& guest) {
  pugi::xml_document document;
  return document.load_string(element) ? mark_in(document.document_element(), guest) : Mark::none;
}

std::string revision_in(const std::string& element) {
  pugi::xml_document document;
  document.load_string(element.c_str());
  return attribute_of(document.document_element(), "revision");
}

std::string with_revision(const std::string& element, const std::string& revision) {
  pugi::xml_document document;
  if (revision.empty() || !document.load_string(element.c_str())) return element;
  document.document_element().remove_attribute("revision");
  document.document_element().append_attribute("revision") = revision.c_str();
  return print_xml(document);
}

}  // namespace wardom::libvirt
