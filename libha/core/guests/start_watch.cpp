#include "libha/core/guests/start_watch.hpp"

#include <algorithm>
#include <string_view>

namespace wardom::core {
namespace {

constexpr std::uint64_t kKibPerStartSecond = std::uint64_t{1024} * 1024;
constexpr std::uint64_t kMaxMemorySeconds = 3600;
constexpr unsigned kMaxDoublings = 4;
constexpr std::size_t kLockErrorBytes = 300;
constexpr std::string_view kLockReason = "waits for an image lock";

Duration start_timeout_of(Duration base, std::uint64_t memory_kib, unsigned earlier_timeouts) {
  const std::chrono::seconds for_memory(
      std::min(memory_kib / kKibPerStartSecond, kMaxMemorySeconds));
  return (base + for_memory) * (1U << std::min(earlier_timeouts, kMaxDoublings));
}

}  // namespace

StartWatch::StartWatch(Duration base, std::uint64_t memory_kib, unsigned earlier_timeouts,
                       Instant now)
    : timeout_(start_timeout_of(base, memory_kib, earlier_timeouts)), deadline_(now + timeout_) {}

bool StartWatch::on_locked(Instant now) {
  deadline_ = now + timeout_;
  if (locked_since_) return false;
  locked_since_ = now;
  return true;
}

// QEMU names the lock and the image at the end of a long message.
std::string image_lock_reason(const std::string& error) {
  auto from = error.rfind("Failed to ");
  if (from == std::string::npos) from = error.size() - std::min(error.size(), kLockErrorBytes);
  auto detail = error.substr(from, kLockErrorBytes);
  std::ranges::replace_if(detail, [](char c) { return c < ' ' || c > '~'; }, ' ');
  return std::string(kLockReason) +
         ", which its previous host or another process still holds; the start is retried every "
         "2 s (" +
         detail + ")";
}

bool is_image_lock_reason(const std::string& reason) { return reason.starts_with(kLockReason); }

}  // namespace wardom::core
