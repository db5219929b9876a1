// Work that may hang in the kernel, as on storage that is gone. A thread that hangs there keeps its
// process from ending, so the work is done in a child process, which can be left behind.
#pragma once

#include <chrono>
#include <functional>
#include <string>

namespace wardom::proc {

struct ForkedResult {
  std::string text;  // what the work returned; empty: it did not return
  bool timed_out{false};
};

// Returns within `timeout`. The child has /dev/null for its standard streams, so that nobody who
// reads the caller's output waits for it.
ForkedResult run_forked(const std::function<std::string()>& work,
                        std::chrono::milliseconds timeout);

}  // namespace wardom::proc
