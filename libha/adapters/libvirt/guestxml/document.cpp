#include "libha/adapters/libvirt/guestxml/document.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstring>
#include <limits>
#include <vector>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "libha/core/model/needs.hpp"

namespace wardom::guestxml {
namespace {

// Iterative, so that hostile nesting cannot use up the stack before it is found.
bool deeper_than(pugi::xml_node root, std::size_t limit) {
  std::size_t depth = 1;
  pugi::xml_node at = root;
  while (at) {
    if (at.first_child()) {
      at = at.first_child();
      if (++depth > limit) return true;
      continue;
    }
    while (at && at != root && !at.next_sibling()) {
      at = at.parent();
      --depth;
    }
    if (!at || at == root) return false;
    at = at.next_sibling();
  }
  return false;
}

template <class T>
bool parse_number(std::string_view text, T& out) {
  if (text.starts_with('+')) text.remove_prefix(1);
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc{} && end == text.data() + text.size();
}

// libvirt's units, in any case: bytes per unit, 0 when unknown (formatdomain, "Memory Allocation").
std::uint64_t bytes_per(std::string_view given) {
  std::string unit(given);
  for (auto& c : unit) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (unit.empty()) return 1024;
  if (unit == "b" || unit == "byte" || unit == "bytes") return 1;
  const auto power = std::string_view("kmgtpe").find(unit.front());
  const auto suffix = unit.substr(1);
  if (power == std::string_view::npos || (!suffix.empty() && suffix != "ib" && suffix != "b"))
    return 0;
  std::uint64_t bytes = 1;
  for (std::size_t i = 0; i <= power; ++i) bytes *= suffix == "b" ? 1000U : 1024U;
  return bytes;
}

// With NUMA cells, libvirt takes their sum and that of the memory devices, whatever <memory> says.
Result<std::uint64_t> memory_kib(pugi::xml_node domain) {
  std::uint64_t sum = 0;
  for (auto cell : domain.child("cpu").child("numa").children("cell"))
    sum += kib_of(cell.attribute("memory").value(), cell.attribute("unit").value()).value_or(0);
  if (sum > 0) {
    for (auto device : domain.child("devices").children("memory")) {
      const auto size = device.child("target").child("size");
      sum += kib_of(size.child_value(), size.attribute("unit").value()).value_or(0);
    }
    return sum;
  }
  const auto element = domain.child("memory");
  if (!element) return failure("the guest's XML has no <memory>");
  const auto kib = kib_of(element.child_value(), element.attribute("unit").value());
  if (!kib)
    return failure("the guest's XML has a <memory> that is no size: '" +
                   trimmed(element.child_value()) + " " + element.attribute("unit").value() + "'");
  return *kib;
}

// libvirt skips dashes and spaces between the digits.
std::optional<Bits128> parse_uuid(std::string_view text) {
  auto digits = trimmed(text);
  std::erase_if(digits, [](char c) { return c == '-' || c == ' '; });
  return digits.size() == 32 ? parse_bits(digits) : std::nullopt;
}

bool is_text(pugi::xml_node node) {
  return node.type() == pugi::node_pcdata || node.type() == pugi::node_cdata;
}

// Text that comments or CDATA sections divide is one value.
void join_text(pugi::xml_node element) {
  for (auto child = element.first_child(); child; child = child.next_sibling()) {
    if (child.type() == pugi::node_element) join_text(child);
    if (!is_text(child) || !is_text(child.next_sibling())) continue;
    std::string text = child.value();
    for (; is_text(child.next_sibling()); element.remove_child(child.next_sibling()))
      text += child.next_sibling().value();
    child.set_value(text.c_str());
  }
}

// libvirt finds these by XPath, and so reads the children of all that have the name.
void join_sections(pugi::xml_node domain) {
  for (const char* name : {"devices", "os", "memoryBacking", "cputune"}) {
    auto first = domain.child(name);
    for (auto more = first.next_sibling(name); more; more = first.next_sibling(name)) {
      while (more.first_child()) first.append_move(more.first_child());
      domain.remove_child(more);
    }
  }
}

std::optional<Generation> marked_generation(pugi::xml_node domain) {
  const auto mark = find_mark(domain);
  if (!mark || std::strcmp(mark.attribute("protected").value(), "yes") != 0) return std::nullopt;
  std::uint64_t generation = 0;
  // A damaged number is still a mark: when in doubt the guest counts as protected.
  if (!parse_number(std::string_view(mark.attribute("generation").value()), generation))
    generation = 0;
  return Generation{generation};
}

// Canonical text of the tree: a tag for every piece, lengths before strings, so that no two
// different trees have the same text.
class Canonical {
 public:
  explicit Canonical(XXH3_state_t* state) : state_(state) {}

  void element(pugi::xml_node node) {
    put('E', node.name());
    std::vector<pugi::xml_attribute> attributes(node.attributes_begin(), node.attributes_end());
    std::sort(attributes.begin(), attributes.end(),
              [](auto a, auto b) { return std::strcmp(a.name(), b.name()) < 0; });
    for (auto a : attributes) {
      put('A', a.name());
      put('V', a.value());
    }
    for (auto child : node.children()) {
      if (child.type() == pugi::node_element) {
        if (!is_mark(child) && !holds_only_mark(child)) element(child);
      } else if (child.type() == pugi::node_pcdata || child.type() == pugi::node_cdata) {
        if (const auto text = trimmed(child.value()); !text.empty()) put('T', text);
      }
    }
    put('/', "");
  }

 private:
  // <metadata> that is empty but for the mark means the same as none.
  static bool holds_only_mark(pugi::xml_node node) {
    if (std::strcmp(node.name(), "metadata") != 0) return false;
    for (auto child : node.children())
      if (child.type() == pugi::node_element && !is_mark(child)) return false;
    return true;
  }

  void put(char tag, std::string_view text) {
    const std::uint64_t size = text.size();
    XXH3_64bits_update(state_, &tag, 1);
    XXH3_64bits_update(state_, &size, sizeof size);
    XXH3_64bits_update(state_, text.data(), text.size());
  }

  XXH3_state_t* state_;
};

}  // namespace

std::string trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  const auto first = text.find_first_not_of(kSpace);
  if (first == std::string_view::npos) return {};
  return std::string(text.substr(first, text.find_last_not_of(kSpace) - first + 1));
}

Result<pugi::xml_node> load(pugi::xml_document& doc, std::string_view xml, Keep keep,
                            std::size_t max_bytes) {
  if (xml.size() > max_bytes)
    return failure("the guest's XML has " + std::to_string(xml.size()) + " bytes; the limit is " +
                   std::to_string(max_bytes));
  if (xml.find('\0') != std::string_view::npos)
    return failure("the guest's XML contains a NUL byte");
  // parse_doctype makes a document type visible, so that it can be refused rather than skipped.
  unsigned flags = pugi::parse_default | pugi::parse_doctype;
  if (keep == Keep::everything)
    flags = pugi::parse_full | pugi::parse_ws_pcdata;
  const auto parsed = doc.load_buffer(xml.data(), xml.size(), flags, pugi::encoding_utf8);
  if (!parsed)
    return failure("the guest's XML is not well-formed at byte " + std::to_string(parsed.offset) +
                   ": " + parsed.description());
  pugi::xml_node domain;
  for (auto child : doc.children()) {
    if (child.type() == pugi::node_doctype && std::strchr(child.value(), '[') != nullptr)
      return failure("the guest's XML has a document type that declares entities or defaults; "
                     "define it, and use what `virsh dumpxml --inactive` writes");
    if (child.type() != pugi::node_element) continue;
    if (domain) return failure("the guest's XML has more than one root element");
    domain = child;
  }
  if (!domain || std::strcmp(domain.name(), "domain") != 0)
    return failure("this is not a guest's XML: the root element is not <domain>");
  if (deeper_than(domain, kMaxXmlDepth))
    return failure("the guest's XML nests deeper than " + std::to_string(kMaxXmlDepth));
  if (keep == Keep::meaning) {
    join_text(domain);
    join_sections(domain);
  }
  return domain;
}

bool is_mark(pugi::xml_node element) {
  const std::string_view full = element.name();
  const auto colon = full.find(':');
  const auto local = colon == std::string_view::npos ? full : full.substr(colon + 1);
  if (local != "guest") return false;
  const std::string declaration =
      colon == std::string_view::npos ? "xmlns" : "xmlns:" + std::string(full.substr(0, colon));
  for (auto at = element; at; at = at.parent())
    if (const auto uri = at.attribute(declaration.c_str())) return uri.value() == kMarkUri;
  return false;
}

pugi::xml_node find_mark(pugi::xml_node domain) {
  for (auto metadata : domain.children("metadata"))
    for (auto child : metadata.children())
      if (child.type() == pugi::node_element && is_mark(child)) return child;
  return {};
}

std::optional<std::uint64_t> kib_of(std::string_view amount, std::string_view unit) {
  std::uint64_t number = 0;
  const auto bytes = bytes_per(unit);
  if (!parse_number(trimmed(amount), number) || bytes == 0 ||
      number > std::numeric_limits<std::uint64_t>::max() / 2 / bytes)
    return std::nullopt;
  return (number * bytes + 1023) / 1024;
}

Result<Summary> summarize(std::string_view xml, std::size_t max_bytes) {
  pugi::xml_document doc;
  BOOST_OUTCOME_TRY(auto domain, load(doc, xml, Keep::meaning, max_bytes));
  BOOST_OUTCOME_TRY(auto summary, summary_of(domain));
  summary.needs = need::fit(summary.needs, summary.uuid);
  return summary;
}

Result<Summary> summary_of(pugi::xml_node domain) {
  Summary summary;
  summary.name = trimmed(domain.child_value("name"));
  if (summary.name.empty() || summary.name.size() > kMaxNameBytes)
    return failure("the guest's XML has no usable <name> (1 to " + std::to_string(kMaxNameBytes) +
                   " bytes)");
  if (const auto uuid = domain.child("uuid"); uuid.first_child()) {
    const auto bits = parse_uuid(uuid.child_value());
    if (!bits) return failure("guest " + summary.name + ": its XML has a damaged <uuid>");
    summary.uuid = GuestId{*bits};
  }
  BOOST_OUTCOME_TRY(summary.memory_kib, memory_kib(domain));
  summary.vcpus = 1;
  if (const auto vcpu = domain.child("vcpu"))
    if (!parse_number(trimmed(vcpu.child_value()), summary.vcpus) || summary.vcpus == 0)
      return failure("guest " + summary.name + ": its XML has a <vcpu> that is no number");
  summary.marked = marked_generation(domain);
  summary.needs = needs_of(domain);
  return summary;
}

Result<std::uint64_t> definition_hash(std::string_view xml) {
  pugi::xml_document doc;
  BOOST_OUTCOME_TRY(auto domain, load(doc, xml, Keep::meaning));
  XXH3_state_t state;
  XXH3_64bits_reset(&state);
  Canonical(&state).element(domain);
  return static_cast<std::uint64_t>(XXH3_64bits_digest(&state));
}

}  // namespace wardom::guestxml
