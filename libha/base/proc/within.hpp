// Calls that can hang for ever, in storage or in libvirtd, made from a thread that can be left.
#pragma once

#include <pthread.h>

#include <chrono>
#include <csignal>
#include <future>
#include <optional>
#include <thread>
#include <type_traits>
#include <utility>

namespace wardom::proc {

// What `work` returns; nullopt: not in time. It then goes on alone, so it must own all that it
// uses.
template <class Work>
std::optional<std::invoke_result_t<Work>> within(std::chrono::milliseconds timeout, Work work) {
  std::packaged_task<std::invoke_result_t<Work>()> task(std::move(work));
  auto result = task.get_future();
  std::thread([task = std::move(task)]() mutable {
    sigset_t broken_pipe;  // libvirt writes to a socket whose other end may be gone
    sigemptyset(&broken_pipe);
    sigaddset(&broken_pipe, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
    task();
  }).detach();
  if (result.wait_for(timeout) != std::future_status::ready) return std::nullopt;
  return result.get();
}

}  // namespace wardom::proc
