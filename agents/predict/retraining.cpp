#include "agents/predict/retraining.hpp"

#include <cmath>
#include <numeric>

#include "agents/predict/evaluation_text.hpp"
#include "agents/predict/training.hpp"

namespace wardom::predict {
namespace {

constexpr double kLeastCaughtGain = 0.02;
constexpr double kLeastStandardErrors = 2;

double mean_caught(const Caught& caught) {
  return std::accumulate(caught.begin(), caught.end(), 0.0) / static_cast<double>(caught.size());
}

bool loses_clearly_less(const Evaluation& candidate, const Evaluation& present) {
  double sum = 0;
  double squares = 0;
  for (std::size_t i = 0; i < candidate.losses.size(); ++i) {
    const double gain = present.losses[i] - candidate.losses[i];
    sum += gain;
    squares += gain * gain;
  }
  const double variance = squares - sum * sum / static_cast<double>(candidate.losses.size());
  return sum > 0 && sum * sum > kLeastStandardErrors * kLeastStandardErrors * variance;
}

}  // namespace

std::string too_few_to_retrain(const DriveSplit& split) {
  if (auto why = too_few_to_fit(split.fit); !why.empty()) return why;
  if (failures_in(split.held_out) >= kLeastHeldOutFailures) return {};
  return "the comparison would have " + drives_text(split.held_out) + ", and needs " +
         std::to_string(kLeastHeldOutFailures) + " failures";
}

Comparison compare_models(const Evaluation& candidate, const Evaluation& present) {
  const double caught = mean_caught(candidate.model);
  const double before = mean_caught(present.model);
  const std::string figures = "the new model catches " + percent_text(caught) +
                              " of the held-out failures on average, the present one " +
                              percent_text(before);
  if (caught < before + kLeastCaughtGain) return {false, figures + "; it needs 2 points more"};
  if (!loses_clearly_less(candidate, present))
    return {false, figures + ", but its risks are not better beyond chance"};
  return {true, figures};
}

}  // namespace wardom::predict
