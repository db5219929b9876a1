#include "libha/core/guests/post_copy_arrival.hpp"

#include <chrono>

namespace wardom::core {
namespace {

// The two libvirtds end a job within milliseconds of one another.
constexpr Duration kPostCopyEndTimeout = std::chrono::seconds{10};

}  // namespace

PostCopyArrival::Finding PostCopyArrival::judge(const GuestSeen* seen, bool switched, bool yielded,
                                                Instant now) {
  const bool has_qemu = runs(seen);
  if (had_qemu_ && !has_qemu)
    return {Finding::Kind::lost, "its QEMU ended here before all of its memory had arrived"};
  had_qemu_ = has_qemu;
  if (!yielded) return {};
  if (has_qemu && switched && !seen->in_post_copy) return {Finding::Kind::whole};
  if (!deadline_) deadline_ = now + kPostCopyEndTimeout;
  if (now < *deadline_) return {};
  return {Finding::Kind::lost, "its source has ended, and not all of its memory has arrived"};
}

}  // namespace wardom::core
