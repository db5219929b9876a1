// What released formats have only as a sentence. Here, and nowhere else, such a sentence is read:
// its words are part of the format, and whoever writes them must keep them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "libha/core/base/volume_fault.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/wire/ring_messages.hpp"
#include "libha/wire/shown_problem.hpp"

namespace wardom::wire {

// ---- problems, of a host's report below level 3 or of an older wardomd's `status`

using IsHost = std::function<bool(std::string_view name)>;
// Adds id, check, subjects and severity, as far as the words tell them.
ShownProblem identified(ShownProblem problem, const IsHost& is_host);
// The part of `what` on which two hosts agree that report the same about a host.
std::string_view gist_of(std::string_view what);

// ---- the keeper's protocol

VolumeFault fault_of_refusal(std::string_view reason);
core::ProblemId problem_of_trouble(std::string_view what, std::string_view remedy);

// ---- steps of a recovery

enum class YieldCause : std::uint8_t {
  unknown,
  isolation,
  crash,
  io_error,
  shutdown,
  host_shutdown,
  maintenance,
  lease_end,
};
YieldCause cause_of_yield(const StepMessage& yielded);
// How long after its host's isolation began the guest was stopped; 0: the step does not say.
std::int64_t ms_until_isolated_stop(const StepMessage& yielded);
// Of a step `power`. nullopt: it is neither on nor off.
std::optional<bool> reads_on(const StepMessage& power);
bool switches_outlets(const StepMessage& power_off);

}  // namespace wardom::wire
