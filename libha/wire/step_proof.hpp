// The proof that a step carries, however its format level encodes it.
#pragma once

#include "libha/core/detect/verdict_text.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::wire {

// A verdict, or a storage fence.
inline bool is_proof(const StepMessage& step) {
  return step.step == core::Step::verdict || step.step == core::Step::storage_fenced;
}

// What guests are restarted upon.
inline bool is_ground(const StepMessage& step) {
  return is_proof(step) || step.step == core::Step::yielded;
}

// `Proof::none` for every other step.
inline core::ProofName proof_of(const StepMessage& step) {
  if (step.step == core::Step::storage_fenced) return core::ProofName(step.step.text());
  if (step.step != core::Step::verdict) return Proof::none;
  return core::proof_of_verdict(step.text);
}

}  // namespace wardom::wire
