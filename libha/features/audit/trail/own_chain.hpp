// Appends to this host's chain, under the folder's lock: for wardomd and for wardomctl.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libha/features/audit/trail/entry.hpp"
#include "libha/features/audit/trail/folder.hpp"

namespace wardom::audit {

// Actions of entries of the kind `trail`.
inline constexpr const char* kChainBegun = "chain-begun";
inline constexpr const char* kTornLine = "torn-line";
inline constexpr const char* kHeadLost = "head-lost";
inline constexpr const char* kCopyDiffers = "copy-differs";
inline constexpr const char* kEntriesLost = "entries-lost";
inline constexpr const char* kExpired = "expired";

// Shared by a request and its result. It holds the request's seq once that is written.
using RequestLink = std::shared_ptr<std::uint64_t>;

struct Pending {
  Entry entry;
  RequestLink link{};
};

struct Appended {
  std::size_t taken{0};        // so many of the first pending entries are in the chain
  std::vector<Entry> added{};  // the trail's own entries that went before them
  std::string error{};
};

struct Owner {
  std::string host;
  std::string installation;  // 8 hex digits
};

// An entry of the kind `trail`, made now.
Entry trail_entry(const char* action, std::string subject, std::string detail,
                  Outcome result = Outcome::ok);

// Stands for /etc/machine-id, and does not give it away. kUnknownInstallation where there is none.
std::string this_installation();
inline constexpr std::string_view kUnknownInstallation = "00000000";

// Begins a chain if there is none that is usable and that host's, or if `abandon` gives a reason.
Appended append_own(const Folder& trail, const Owner& owner, const std::vector<Pending>& entries,
                    const std::string& abandon = {});

}  // namespace wardom::audit
