// The libvirt hook's refusals on their way to the audit trail: a file beside wardomd's socket, so
// that they are kept also while wardomd is down. Its size is bounded.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace wardom::proc {

struct HookRefusal {
  std::int64_t unix_ms{0};  // 0: not known
  std::string operation{};
  std::string guest{};
  std::string reason{};
  std::uint64_t count{1};
};

// Never waits for wardomd, and says nothing if it fails.
void leave_hook_refusal(const std::string& run_dir, std::string_view operation,
                        std::string_view guest, std::string_view reason);

// Returns those that were there at the call before, so that no hook is still writing them.
std::vector<HookRefusal> take_hook_refusals(const std::string& run_dir);

}  // namespace wardom::proc
