#include "libha/features/audit/trail/room.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>

namespace wardom::audit {
namespace {

constexpr std::uint64_t kMebibyte = std::uint64_t{1024} * 1024;
constexpr std::uint64_t kSmallChainBytes = 16 * kMebibyte;
constexpr std::uint64_t kSmallReserveBytes = 16 * kMebibyte;
constexpr std::uint64_t kLeastReserveBytes = 1024 * kMebibyte;
constexpr std::uint64_t kReservePercent = 5;
// The difference is for what root, Wardom and the users' quotas add to a chain.
constexpr std::uint64_t kQuotaFromBytes = 256 * kMebibyte;
constexpr std::uint64_t kMaxCopyBytes = 1024 * kMebibyte;

std::string mebibytes(std::uint64_t bytes) { return std::to_string(bytes / kMebibyte) + " MiB"; }

// Empty: it has room.
std::string shortage_of(const Usage& usage, std::uint64_t limit, std::uint64_t small_reserve) {
  if (usage.chain >= limit) return "it has reached " + mebibytes(limit);
  const auto reserve = usage.chain < kSmallChainBytes
                           ? small_reserve
                           : std::max(kLeastReserveBytes, usage.capacity / 100 * kReservePercent);
  if (usage.capacity == 0 || usage.available >= reserve) return {};
  return "it takes " + mebibytes(usage.chain) + ", and less than " + mebibytes(reserve) +
         " of its disk are free";
}

}  // namespace

Usage usage_of(const Folder& folder, const ChainName& name) {
  std::error_code error;
  const auto space = std::filesystem::space(folder.root(), error);
  Usage usage;
  if (!error) usage = {.available = space.available, .capacity = space.capacity};
  for (const auto& segment : folder.segments(name)) usage.chain += folder.size_of(segment.path);
  return usage;
}

Result<void> room_for_copy(const Usage& usage) {
  const auto shortage = shortage_of(usage, kMaxCopyBytes, kSmallReserveBytes);
  if (!shortage.empty()) return failure(shortage);
  return success();
}

void ChangeQuota::set_usage(const Usage& own) {
  shortage_ = shortage_of(own, kQuotaFromBytes, 0);
  if (shortage_.empty()) *this = {};
}

Result<void> ChangeQuota::take(const std::string& user, Time now) {
  if (shortage_.empty()) return success();
  std::erase_if(rested_, [&](const auto& one) { return one.second <= now; });
  auto& rested = rested_.try_emplace(user, now).first->second;
  if (rested - now <= (kBurst - 1) * kInterval) {
    rested += kInterval;
    return success();
  }
  refused_user_ = user;
  refused_at_ = now;
  return failure(trouble(now) + "; wait " + std::to_string(kInterval.count()) +
                 " minutes, or ask root");
}

std::string ChangeQuota::trouble(Time now) const {
  if (!refused_at_ || now - *refused_at_ > kInterval) return {};
  return refused_user_ +
         " makes more changes than this host's audit trail has room for: " + shortage_;
}

}  // namespace wardom::audit
