#include "libha/core/detect/verdict_text.hpp"

namespace wardom::core {
namespace {

constexpr std::string_view kVerdictPrefix = "dead, by ";

}  // namespace

std::string verdict_text(Proof proof, const std::string& detail) {
  return std::string(kVerdictPrefix) + to_text(proof) + ": " + detail;
}

ProofName proof_of_verdict(std::string_view text) {
  if (!text.starts_with(kVerdictPrefix)) return Proof::none;
  text.remove_prefix(kVerdictPrefix.size());
  return ProofName(text.substr(0, text.find(':')));
}

}  // namespace wardom::core
