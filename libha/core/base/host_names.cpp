#include "libha/core/base/host_names.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace wardom::core {

namespace {

constexpr std::string_view kHostPrefix = "host ";

}  // namespace

bool refers_to_host(std::string_view text) {
  for (auto at = text.find(kHostPrefix); at != std::string_view::npos;
       at = text.find(kHostPrefix)) {
    text.remove_prefix(at + kHostPrefix.size());
    if (!text.empty() && std::isdigit(static_cast<unsigned char>(text.front())) != 0) return true;
  }
  return false;
}

std::string with_host_names(const std::string& text,
                            const std::function<const std::string*(HostId)>& name_of,
                            std::span<const std::string> kept) {
  const auto byte_at = [&](std::size_t at) { return static_cast<unsigned char>(text[at]); };
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const auto guest = std::ranges::find_if(kept, [&](const std::string& name) {
      return !name.empty() && text.compare(at, name.size(), name) == 0;
    });
    if (guest != kept.end()) {
      out += *guest;
      at += guest->size();
      continue;
    }
    const bool prefixed = text.compare(at, kHostPrefix.size(), kHostPrefix) == 0 &&
                          (at == 0 || std::isalnum(byte_at(at - 1)) == 0);
    std::size_t end = at + kHostPrefix.size();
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
