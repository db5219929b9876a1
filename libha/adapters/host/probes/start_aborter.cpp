#include "libha/adapters/host/probes/start_aborter.hpp"

#include <mutex>
#include <thread>
#include <utility>

#include "libha/base/proc/abort_start.hpp"

namespace wardom::daemon {

struct StartAborter::Shared {
  std::mutex mutex;
  std::function<void(core::ActDone)> done;  // empty: nobody listens any more
};

StartAborter::StartAborter(std::function<void(core::ActDone)> done)
    : shared_(std::make_shared<Shared>()) {
  shared_->done = std::move(done);
}

StartAborter::~StartAborter() {
  const std::lock_guard lock(shared_->mutex);
  shared_->done = nullptr;
}

void StartAborter::abort_start(Ticket ticket, GuestId guest, std::string name) {
  std::thread([shared = shared_, ticket, guest, name = std::move(name)] {
    const auto aborted = proc::abort_start(guest, name, proc::kLibvirtPidDir);
    core::ActDone done;
    done.ticket = ticket;
    done.act = core::Act::abort_start;
    done.guest = guest;
    done.ok = aborted.has_value();
    if (done.ok)
      done.running = core::Running::no;
    else
      done.error = aborted.error().message;
    if (done.ok && aborted.value()) done.stopped = core::Stopped::by_admin;
    const std::lock_guard lock(shared->mutex);
    if (shared->done) shared->done(std::move(done));
  }).detach();
}

}  // namespace wardom::daemon
