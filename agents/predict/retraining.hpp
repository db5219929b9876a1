// Whether a site's own history gives a better model than the one in use.
#pragma once

#include <cstddef>
#include <string>

#include "agents/predict/drive_history.hpp"
#include "agents/predict/evaluation.hpp"

namespace wardom::predict {

// Fixed, so that no model of a site was ever fitted to the drives on which models are compared.
inline constexpr unsigned kSiteHeldOutPercent = 30;
inline constexpr std::size_t kLeastHeldOutFailures = 10;

// Empty: there are enough. Else a sentence with the numbers.
std::string too_few_to_retrain(const DriveSplit& split);

struct Comparison {
  bool better{false};
  std::string why{};
};
// Both are of the same drives. The new model must catch 2 points more of the failures, on average
// over the shares, and have a log loss that is lower by two standard errors.
Comparison compare_models(const Evaluation& candidate, const Evaluation& present);

}  // namespace wardom::predict
