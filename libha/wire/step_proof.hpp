// The proof that a step carries, however its format level encodes it.
#pragma once

#include "libha/core/detect/verdict_text.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::wire {

// `Proof::none` for every step but a verdict.
inline core::ProofName proof_of(const StepMessage& step) {
  if (step.step != core::Step::verdict) return Proof::none;
  return core::proof_of_verdict(step.text);
}

}  // namespace wardom::wire
