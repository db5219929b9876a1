// Pacemaker's clients block for as long as the daemon that they call does.
#pragma once

#include <chrono>
#include <future>
#include <thread>
#include <utility>

namespace wardom::pacemaker {

// The call's result, or an empty one after `timeout`; the call then goes on in a thread of its own.
template <class Value>
Value in_time(Value (*call)(std::chrono::milliseconds), std::chrono::milliseconds timeout) {
  std::packaged_task<Value(std::chrono::milliseconds)> task(call);
  auto value = task.get_future();
  std::thread asking(std::move(task), timeout);
  if (value.wait_for(timeout) != std::future_status::ready) {
    asking.detach();
    return {};
  }
  asking.join();
  return value.get();
}

}  // namespace wardom::pacemaker
