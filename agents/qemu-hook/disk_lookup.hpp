// Looks at disks in a child process, so that a thread which hangs on a dead mount is not the
// hook's own: libvirtd waits for the hook to exit.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "libha/base/proc/forked.hpp"

namespace wardom::hook {

struct LookedUp {
  std::optional<std::string> text;  // nullopt: the child hangs, has died, or could not be started
  bool hangs{false};
};

// `lookup` is meant to end within `timeout`.
inline LookedUp look_up_in_child(const std::function<std::string()>& lookup,
                                 std::chrono::milliseconds timeout) {
  constexpr std::chrono::milliseconds kChildSlack{1000};
  const auto ran = proc::run_forked([&] { return "=" + lookup(); }, timeout + kChildSlack);
  return {ran.text.empty() ? std::nullopt : std::optional(ran.text.substr(1)), ran.timed_out};
}

}  // namespace wardom::hook
