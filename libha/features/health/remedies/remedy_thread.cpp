#include "libha/features/health/remedies/remedy_thread.hpp"

#include <chrono>
#include <cstddef>
#include <utility>

namespace wardom::health {
namespace {

constexpr std::chrono::seconds kLongestStepPause{2};
constexpr std::size_t kMaxWaitingActions = 256;  // the oldest are dropped

}  // namespace

RemedyThread::RemedyThread(std::unique_ptr<Remedy> remedy, Duration guidance_lasts)
    : remedy_(std::move(remedy)), guidance_lasts_(guidance_lasts), thread_([this] { run(); }) {}

RemedyThread::~RemedyThread() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void RemedyThread::run() {
  for (;;) {
    {
      std::unique_lock lock(mutex_);
      wake_.wait_for(lock, kLongestStepPause, [&] { return news_ || stopping_; });
      if (stopping_) return;
      news_ = false;
    }
    remedy_->step(*this);
  }
}

void RemedyThread::guide(const Guidance& guidance) {
  const std::lock_guard lock(mutex_);
  heard_ = Heard{guidance, now()};
  news_ = true;
  wake_.notify_all();
}

std::vector<std::string> RemedyThread::take_actions() {
  const std::lock_guard lock(mutex_);
  return std::exchange(actions_, {});
}

std::vector<Trouble> RemedyThread::troubles() const {
  const std::lock_guard lock(mutex_);
  return troubles_;
}

std::optional<RemedyContext::Heard> RemedyThread::heard() const {
  const std::lock_guard lock(mutex_);
  if (stopping_ || !heard_ || now() - heard_->at > guidance_lasts_) return std::nullopt;
  return heard_;
}

Instant RemedyThread::now() const { return {std::chrono::steady_clock::now().time_since_epoch()}; }

WallTime RemedyThread::wall_time() const {
  return {whole_ms(std::chrono::system_clock::now().time_since_epoch())};
}

void RemedyThread::add_action(std::string sentence) {
  const std::lock_guard lock(mutex_);
  if (actions_.size() == kMaxWaitingActions) actions_.erase(actions_.begin());
  actions_.push_back(std::move(sentence));
}

void RemedyThread::set_troubles(std::vector<Trouble> troubles) {
  const std::lock_guard lock(mutex_);
  troubles_ = std::move(troubles);
}

}  // namespace wardom::health
