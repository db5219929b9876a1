// The text of a verdict's timeline step, in both directions.
//
// Format level 1 has no field for the proof: in ring messages and in the archive, a step carries it
// only in this text. So the text is a stored format that other releases read, and must not change.
#pragma once

#include <string>
#include <string_view>

#include "libha/core/base/enum_name.hpp"
#include "libha/core/detect/proofs.hpp"

namespace wardom::core {

using ProofName = EnumName<Proof, to_text>;

// "dead, by power-off: DETAIL"
std::string verdict_text(Proof proof, const std::string& detail);

// The inverse. `Proof::none` if `text` is not the text of a verdict.
ProofName proof_of_verdict(std::string_view text);

}  // namespace wardom::core
