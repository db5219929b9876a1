#include "libha/adapters/libvirt/silence_watch.hpp"

#include <libvirt/libvirt.h>

#include <condition_variable>
#include <mutex>
#include <utility>

#include "libha/adapters/libvirt/job_lane.hpp"
#include "libha/adapters/libvirt/limits.hpp"

namespace wardom::libvirt {

// Ticks are counted rather than time, so that a stall of this process is not taken for libvirtd's.
struct SilenceWatch::State {
  std::function<void(bool)> tell;
  bool told_silent{false};  // the event thread's alone

  std::mutex mutex;  // guards what follows
  std::condition_variable wake;
  int unanswered{0};  // ticks since the last answer
  bool ended{false};

  void tick() {
    std::unique_lock lock(mutex);
    const bool silent = unanswered >= kSilentAfterProbes;
    if (!silent) ++unanswered;
    lock.unlock();
    wake.notify_all();
    if (std::exchange(told_silent, silent) != silent) tell(silent);
  }

  void ask(const std::function<void()>& probe) {
    std::unique_lock lock(mutex);
    for (;;) {
      wake.wait(lock, [&] { return ended || unanswered > 0; });
      if (ended) return;
      lock.unlock();
      probe();
      lock.lock();
      unanswered = 0;
    }
  }
};

SilenceWatch::SilenceWatch(std::function<void()> probe, std::function<void(bool)> silent)
    : state_(std::make_shared<State>()) {
  using Held = std::shared_ptr<State>;
  state_->tell = std::move(silent);
  bool has_thread = true;
  // Without a thread the job is called at once, in this one.
  std::make_shared<JobLane>(1, 1)->add(
      {}, [state = state_, probe = std::move(probe), &has_thread](bool now) {
        if (now)
          state->ask(probe);
        else
          has_thread = false;
      });
  if (!has_thread) return;
  auto held = std::make_unique<Held>(state_);
  timer_ = virEventAddTimeout(
      static_cast<int>(kProbeInterval.count()),
      [](int, void* opaque) { (*static_cast<Held*>(opaque))->tick(); }, held.get(),
      [](void* opaque) { delete static_cast<Held*>(opaque); });
  if (timer_ >= 0) std::ignore = held.release();  // the event loop frees it
}

SilenceWatch::~SilenceWatch() {
  if (timer_ >= 0) virEventRemoveTimeout(timer_);
  const std::lock_guard lock(state_->mutex);
  state_->ended = true;
  state_->wake.notify_all();
}

}  // namespace wardom::libvirt
