#include "libha/core/base/host_names.hpp"

#include <cctype>
#include <string_view>

namespace wardom::core {

std::string with_host_names(const std::string& text,
                            const std::function<const std::string*(HostId)>& name_of) {
  constexpr std::string_view kPrefix = "host ";
  const auto byte_at = [&](std::size_t at) { return static_cast<unsigned char>(text[at]); };
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const bool prefixed = text.compare(at, kPrefix.size(), kPrefix) == 0 &&
                          (at == 0 || std::isalnum(byte_at(at - 1)) == 0);
    std::size_t end = at + kPrefix.size();
    unsigned id = 0;
    while (prefixed && end < text.size() && std::isdigit(byte_at(end)) != 0 && id <= kMaxHostId)
      id = id * 10 + static_cast<unsigned>(text[end++] - '0');
    const auto* name = prefixed ? name_of(HostId{static_cast<std::uint16_t>(id)}) : nullptr;
    if (name != nullptr) {
      out += *name;
      at = end;
    } else {
      out += text[at++];
    }
  }
  return out;
}

}  // namespace wardom::core
