// A guest's XML for people who are not root. Pure; any thread.
#pragma once

#include <string>
#include <string_view>

namespace wardom::guestxml {

inline constexpr const char* kRedacted = "***";

// Replaces passwords, and every place that takes free text and so may hold one: description,
// metadata, SMBIOS strings, command lines, cookies, the path and query of a web disk, comments and
// the elements of other namespaces. What is no guest's XML is replaced as a whole.
std::string redacted(std::string_view xml);

}  // namespace wardom::guestxml
