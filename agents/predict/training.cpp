#include "agents/predict/training.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "agents/predict/booster.hpp"

namespace wardom::predict {
namespace {

// The trees' score is the log-odds of a failure within a day, less those of this chance.
constexpr double kUsualDailyRisk = 1e-4;
// Periods of drives without damage are thinned to about so many, and weighted up again.
constexpr std::size_t kQuietExamples = 200'000;
constexpr std::size_t kFitMarks = 32;
constexpr std::size_t kManyFailures = 1000;
// A site installs Wardom on drives in any state, and the histories mostly begin with new ones. So a
// large fit also has each drive as if it were seen for the first time at this interval.
constexpr double kSeenAnewHours = 90 * 24;

struct Recipe {
  int trees{0};
  BoostParameters parameters{};
};

// A leaf's weight is the failures that were expected in it. Among few drives, a rare sign has next
// to none, so the small recipe demands none and keeps its trees shallow instead.
Recipe recipe_for(bool large) {
  return {large ? 200 : 60,
          {{"objective", "binary:logistic"},
           {"eta", "0.08"},
           {"max_depth", large ? "5" : "3"},
           {"min_child_weight", large ? "5" : "0.01"},
           {"lambda", large ? "10" : "5"},
           {"max_delta_step", large ? "0.7" : "2"},
           {"colsample_bytree", large ? "0.3" : "1"}}};
}

struct FitPeriods {
  const DriveSet& drives;
  bool also_seen_anew{false};

  void each(const DriveHistory& drive, const std::function<void(const Period&)>& visit) const {
    for_each_period(drive, visit);
    if (also_seen_anew) for_each_period(drive, visit, kSeenAnewHours);
  }
};

bool is_quiet(const Period& period) {
  for (std::size_t i = 0; i < core::kDiskAttributes.size(); ++i)
    if (core::kDiskAttributes[i].damage &&
        (period.track.level(i) > 0 || period.track.hours_since_rise(i)))
      return false;
  return !period.fatal;
}

// A period stands for its days, of which the last may be fatal.
Examples examples_of(const FitPeriods& fit, const core::DiskModel& base) {
  std::size_t quiet = 0;
  for (const auto* drive : fit.drives)
    fit.each(*drive, [&](const Period& period) { quiet += is_quiet(period) ? 1 : 0; });
  const std::uint64_t one_in = quiet / kQuietExamples + 1;

  Examples examples;
  for (const auto* drive : fit.drives) {
    std::uint64_t lot = serial_hash(*drive);
    fit.each(*drive, [&](const Period& period) {
      lot = mixed_bits(lot + 1);
      const std::uint64_t stands_for = is_quiet(period) ? one_in : 1;
      if (lot % stands_for != 0) return;
      const double days = std::max(period.hours / 24, period.fatal ? 1.0 : 0.0);
      const auto& features = examples.features.emplace_back(period.track.features());
      examples.labels.push_back(period.fatal ? static_cast<float>(1 / days) : 0);
      examples.weights.push_back(static_cast<float>(days * static_cast<double>(stands_for)));
      examples.margins.push_back(
          static_cast<float>(std::log(kUsualDailyRisk) + core::disk_score(base, features)));
    });
  }
  return examples;
}

struct ScoredMonths {
  double score{0};
  double doomed{0};
  double spared{0};
};

// Platt scaling: logistic regression of "fails within the horizon" on the score, by Newton's
// method. A weak pull towards a constant daily risk keeps it finite where the score separates
// perfectly.
void calibrate(const FitPeriods& fit, core::DiskModel& model) {
  const auto horizon = static_cast<double>(core::kDiskHorizon.count());
  std::vector<ScoredMonths> rows;
  for (const auto* drive : fit.drives)
    fit.each(*drive, [&](const Period& period) {
      rows.push_back({core::disk_score(model, period.track.features()),
                      period.doomed_hours / horizon, period.spared_hours / horizon});
    });
  const double usual = std::log(kUsualDailyRisk * horizon / 24);
  double offset = usual;
  double slope = 1;
  for (int round = 0; round < 50; ++round) {
    double by_offset = offset - usual;
    double by_slope = slope - 1;
    double h00 = 1;
    double h01 = 0;
    double h11 = 1;
    for (const auto& row : rows) {
      const double risk = 1 / (1 + std::exp(-offset - slope * row.score));
      const double excess = risk * (row.doomed + row.spared) - row.doomed;
      const double curvature = risk * (1 - risk) * (row.doomed + row.spared);
      by_offset += excess;
      by_slope += excess * row.score;
      h00 += curvature;
      h01 += curvature * row.score;
      h11 += curvature * row.score * row.score;
    }
    const double determinant = h00 * h11 - h01 * h01;
    const double offset_step = (h11 * by_offset - h01 * by_slope) / determinant;
    const double slope_step = (h00 * by_slope - h01 * by_offset) / determinant;
    const double length = std::abs(offset_step) + 4 * std::abs(slope_step);
    offset -= offset_step / std::max(1.0, length);
    slope -= slope_step / std::max(1.0, length);
    if (length < 1e-6) break;
  }
  model.offset = std::round(offset * 1e4) / 1e4;
  model.slope = std::max(std::round(slope * 1e4) / 1e4, 0.01);
}

health_model::FittedDrives fitted_drives(const DriveSet& drives, unsigned held_out_percent) {
  health_model::FittedDrives fitted{held_out_percent};
  for (const auto* drive : drives) fitted.marks.push_back(serial_hash(*drive));
  std::ranges::sort(fitted.marks);
  fitted.marks.resize(std::min(fitted.marks.size(), kFitMarks));
  return fitted;
}

}  // namespace

std::string too_few_to_fit(const DriveSet& fit) {
  if (fit.size() >= kLeastFitDrives && failures_in(fit) >= kLeastFitFailures) return {};
  return "the fit would have " + drives_text(fit) + ", and needs " +
         std::to_string(kLeastFitDrives) + " with " + std::to_string(kLeastFitFailures);
}

Result<health_model::ModelFile> train_model(const DriveSet& fit, const Training& training) {
  const bool adding = training.base != nullptr;
  const bool large = !adding && failures_in(fit) >= kManyFailures;
  const Recipe recipe = recipe_for(large);
  const FitPeriods periods{fit, large};
  const int trees = recipe.trees;
  health_model::ModelFile file = adding ? *training.base : health_model::ModelFile{};
  file.credit = adding ? training.credit + "; before that: " + file.credit : training.credit;
  file.made = "by `wardom-predict train` from " + training.source + ": " + std::to_string(trees) +
              (adding ? " trees added to the shipped model," : " trees") + " fitted to " +
              drives_text(fit) + ", " + std::to_string(training.held_out_percent) + " % held out";
  file.fitted.push_back(fitted_drives(fit, training.held_out_percent));

  training.progress("fitting to " + drives_text(fit));
  const auto tree_done = [&](int done) {
    if (done % (trees / 10) == 0)
      training.progress("tree " + std::to_string(done) + " of " + std::to_string(trees));
  };
  const auto boosted = boost_trees(examples_of(periods, file.model), recipe.parameters, trees,
                                   tree_done, file.model);
  if (!boosted) return boosted.error();
  training.progress("calibrating");
  calibrate(periods, file.model);
  return file;
}

}  // namespace wardom::predict
