#include "libha/adapters/libvirt/dump_watch.hpp"

#include <thread>
#include <utility>

#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/limits.hpp"

namespace wardom::libvirt {
namespace {

// By the job's own clock, which a restart of wardomd does not set back.
bool dumps_within(virDomainPtr guest, std::chrono::milliseconds limit) {
  int type = VIR_DOMAIN_JOB_NONE;
  virTypedParameterPtr stats = nullptr;
  int count = 0;
  if (virDomainGetJobStats(guest, &type, &stats, &count, 0) != 0) return false;
  int operation = VIR_DOMAIN_JOB_OPERATION_UNKNOWN;
  unsigned long long elapsed_ms = 0;
  virTypedParamsGetInt(stats, count, VIR_DOMAIN_JOB_OPERATION, &operation);
  virTypedParamsGetULLong(stats, count, VIR_DOMAIN_JOB_TIME_ELAPSED, &elapsed_ms);
  virTypedParamsFree(stats, count);
  return operation == VIR_DOMAIN_JOB_OPERATION_DUMP &&
         elapsed_ms < static_cast<unsigned long long>(limit.count());
}

void follow_dump(const std::string& uri, const GuestId& guest, std::chrono::milliseconds limit,
                 const DumpWatch::Dumping& tell) {
  const Connect conn(virConnectOpen(uri.c_str()));
  if (!conn) return;
  const Found found = find(conn.get(), guest);
  // A dump begins a moment after the event, and libvirt's own restart a moment after the dump.
  for (int idle = 0; found.guest && idle < kDumpIdleLooks;) {
    if (!dumps_within(found.guest.get(), limit))
      ++idle;
    else if (tell(guest, true))
      idle = 0;
    else
      break;
    std::this_thread::sleep_for(kDumpLook);
  }
  tell(guest, false);
}

}  // namespace

DumpWatch::DumpWatch(std::string uri, std::chrono::milliseconds limit, Dumping dumping)
    : uri_(std::move(uri)),
      limit_(limit),
      dumping_(std::move(dumping)),
      watches_(std::make_shared<JobLane>(kDumpWatches, kMaxWaitingCalls)) {}

void DumpWatch::on_crash(const GuestId& guest) {
  watches_->drop(guest);
  watches_->add(guest, [uri = uri_, guest, limit = limit_, tell = dumping_](bool now) {
    if (now) follow_dump(uri, guest, limit, tell);
  });
}

}  // namespace wardom::libvirt
