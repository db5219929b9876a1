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
  const auto found = jobs_.find(event.guest);
  if (event.kind == MigrationEvent::Kind::done && found != jobs_.end()) {
    found->second.done = now;
    return learn_if_complete(event.guest);
  }
  jobs_.erase(event.guest);
  if (event.kind != MigrationEvent::Kind::began || !event.spec.link) return false;
  std::erase_if(jobs_, [](const auto& one) { return one.second.done.has_value(); });
  for (auto& [guest, other] : jobs_) other.telling = false;
  const bool telling = jobs_.empty() && event.spec.copy_disks.empty();
  jobs_[event.guest] = {now, *event.spec.link, event.spec.rate_mib, telling};
  return false;
}

bool LinkHistory::on_progress(const MigrationProgress& progress) {
  const auto found = jobs_.find(progress.guest);
  if (found == jobs_.end()) return false;
  auto& job = found->second;
  if (progress.completed)
    job.last = progress;
  else if (progress.sent_bytes > 0)
    (job.first ? job.newest : job.first) = progress;
  return learn_if_complete(progress.guest);
}

bool LinkHistory::learn_if_complete(GuestId guest) {
  const auto& job = jobs_.at(guest);
  if (!job.done || !job.last) return false;
  const bool telling = job.telling;
  if (telling) learn(job);
  jobs_.erase(guest);
  return telling;
}

// 0: unknown. A job that ends between two readings has only libvirt's own figure.
std::uint64_t LinkHistory::rate_of(const Job& job) {
  if (job.newest && job.newest->sent_bytes >= job.first->sent_bytes + kTellingBytes)
    if (const auto ms = whole_ms(job.newest->elapsed - job.first->elapsed); ms > 0)
      return (job.newest->sent_bytes - job.first->sent_bytes) * 1000 /
             static_cast<std::uint64_t>(ms);
  return job.last->sent_bytes >= kTellingBytes ? job.last->bytes_per_second : 0;
}

// Each job counts as much as all before it.
void LinkHistory::learn(const Job& job) {
  const auto& last = *job.last;
  auto& memory = links_[job.link];
  auto& known = memory.bytes_per_second;
  const auto rate = rate_of(job);
  const bool limited = job.limit_mib > 0 && rate >= (job.limit_mib << 20U) / 100 * kLimitedPercent;
  if (rate > 0) known = limited || known == 0 ? std::max(known, rate) : (known + rate) / 2;
  // What the estimate would not have explained otherwise.
  Duration explained =
      zero_scan_time(last.total_bytes - std::min(last.total_bytes, last.sent_bytes));
  if (rate > 0) explained += std::chrono::milliseconds{last.sent_bytes * 1000 / rate};
  const auto overhead = std::max(*job.done - job.began - explained, Duration::zero());
  memory.overhead = memory.overhead ? (*memory.overhead + overhead) / 2 : overhead;
}

}  // namespace wardom::core
