#include "libha/core/migration/link_history.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "libha/core/migration/estimate.hpp"

namespace wardom::core {
namespace {

// Less than this measures socket buffers.
constexpr std::uint64_t kTellingBytes = 8U << 20U;
// A job that comes this near to its limit shows only that the link carries as much.
constexpr std::uint64_t kLimitedPercent = 85;

}  // namespace

LinkMemory LinkHistory::of(Link link) const {
  const auto found = links_.find(link);
  return found == links_.end() ? LinkMemory{} : found->second;
}

bool LinkHistory::on_event(const MigrationEvent& event, Instant now) {
  const auto ended = jobs_.extract(event.guest);
  if (event.kind == MigrationEvent::Kind::began && event.spec.link) {
    for (auto& [guest, other] : jobs_) other.alone = false;
    jobs_[event.guest] = {now, *event.spec.link, event.spec.rate_mib, jobs_.empty()};
  }
  if (event.kind != MigrationEvent::Kind::done || ended.empty()) return false;
  const auto& job = ended.mapped();
  if (!job.alone || !job.last || job.last->bytes_per_second == 0 || !event.spec.copy_disks.empty())
    return false;
  learn(job, now);
  return true;
}

void LinkHistory::on_progress(const MigrationProgress& progress) {
  const auto found = jobs_.find(progress.guest);
  if (found != jobs_.end() && progress.completed) found->second.last = progress;
}

// Each job counts as much as all before it.
void LinkHistory::learn(const Job& job, Instant now) {
  const auto& last = *job.last;
  auto& memory = links_[job.link];
  auto& known = memory.bytes_per_second;
  const auto rate = last.bytes_per_second;
  const bool limited = job.limit_mib > 0 && rate >= (job.limit_mib << 20U) / 100 * kLimitedPercent;
  if (last.sent_bytes >= kTellingBytes)
    known = limited || known == 0 ? std::max(known, rate) : (known + rate) / 2;
  // What the estimate would not have explained otherwise.
  Duration explained =
      zero_scan_time(last.total_bytes - std::min(last.total_bytes, last.sent_bytes));
  if (last.sent_bytes >= kTellingBytes)
    explained += std::chrono::milliseconds{last.sent_bytes * 1000 / rate};
  const auto overhead = std::max(now - job.began - explained, Duration::zero());
  memory.overhead = memory.overhead ? (*memory.overhead + overhead) / 2 : overhead;
}

}  // namespace wardom::core
