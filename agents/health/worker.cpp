#include "agents/health/worker.hpp"

#include <pthread.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <thread>

namespace wardom::collector {

struct Worker::Shared {
  std::shared_ptr<Mailbox> main;
  Mailbox jobs{};
  std::atomic<bool> abandoned{false};
  bool busy{false};  // the main thread's
};

Worker::Worker(const std::string& name, std::shared_ptr<Mailbox> main)
    : shared_(std::make_shared<Shared>()) {
  constexpr std::size_t kMaxThreadNameBytes = 15;
  shared_->main = std::move(main);
  std::thread([shared = shared_, name = name.substr(0, kMaxThreadNameBytes)] {
    ::pthread_setname_np(::pthread_self(), name.c_str());
    while (!shared->abandoned) shared->jobs.deliver(Clock::now() + std::chrono::hours{24});
  }).detach();
}

Worker::~Worker() {
  shared_->abandoned = true;
  shared_->jobs.post([] {});
}

bool Worker::busy() const { return shared_->busy; }

void Worker::start(std::function<std::function<void()>()> job) {
  shared_->busy = true;
  began_ = Clock::now();
  shared_->jobs.post([weak = std::weak_ptr(shared_), job = std::move(job)] {
    auto done = job();
    // The thread that runs this holds the state.
    weak.lock()->main->post([weak, done = std::move(done)] {
      const auto shared = weak.lock();
      if (!shared || shared->abandoned) return;
      shared->busy = false;
      done();
    });
  });
}

}  // namespace wardom::collector
