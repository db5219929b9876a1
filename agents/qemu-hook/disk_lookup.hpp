// Looks at disks in a child process, so that a thread which hangs on a dead mount is not the
// hook's own: libvirtd waits for the hook to exit.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "libha/base/proc/forked.hpp"

namespace wardom::hook {

// What `lookup` returns, which is meant to end within `timeout`; nullopt: it hangs. Where no child
// can be started, it runs in this process.
inline std::optional<std::string> look_up_in_child(const std::function<std::string()>& lookup,
                                                   std::chrono::milliseconds timeout) {
  constexpr std::chrono::milliseconds kChildSlack{1000};
  const auto ran = proc::run_forked([&] { return "=" + lookup(); }, timeout + kChildSlack);
  if (ran.timed_out) return std::nullopt;
  return ran.text.empty() ? lookup() : ran.text.substr(1);
}

}  // namespace wardom::hook
