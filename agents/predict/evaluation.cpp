#include "agents/predict/evaluation.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>

namespace wardom::predict {
namespace {

constexpr std::array kRiskBands{0.0, 0.003, 0.01, 0.03, 0.1, 0.3};
constexpr double kLeastChance = 1e-9;

// Drive time by its risk. Times of equal risk are flagged together, or in proportion.
class RankedTime {
 public:
  void add(double risk, const Period& period) {
    for (Tally* tally : {&by_risk_[risk], &all_}) {
      tally->hours += period.hours;
      tally->failures += period.fatal ? 1 : 0;
    }
  }

  Caught caught() const {
    Caught caught{};
    for (std::size_t i = 0; i < caught.size() && all_.failures > 0; ++i) {
      double room = kFlaggedShares[i] * all_.hours;
      for (auto at = by_risk_.begin(); at != by_risk_.end() && room > 0; ++at) {
        caught[i] += at->second.failures * std::min(1.0, room / at->second.hours) / all_.failures;
        room -= at->second.hours;
      }
    }
    return caught;
  }

 private:
  struct Tally {
    double hours{0};
    double failures{0};
  };
  std::map<double, Tally, std::greater<>> by_risk_;
  Tally all_;
};

double plain_rule_count(const core::DiskTrack& track) {
  double count = 0;
  for (std::size_t i = 0; i < core::kDiskAttributes.size(); ++i) {
    const auto& attribute = core::kDiskAttributes[i];
    if (attribute.damage && attribute.metric != core::metric::kSmart196 && track.level(i) > 0)
      ++count;
  }
  return count;
}

}  // namespace

Evaluation evaluate_model(const core::DiskModel& model, const DriveSet& drives) {
  Evaluation evaluation{drives.size(), failures_in(drives)};
  RankedTime by_model;
  RankedTime by_rule;
  std::array<RiskBand, kRiskBands.size()> sums{};  // in hours
  double all_hours = 0;
  for (const auto* drive : drives) {
    double& loss = evaluation.losses.emplace_back();
    for_each_period(*drive, [&](const Period& period) {
      const double risk = core::disk_risk(model, period.track.features());
      by_model.add(risk, period);
      by_rule.add(plain_rule_count(period.track), period);
      loss -= period.doomed_hours * std::log(std::max(risk, kLeastChance)) +
              period.spared_hours * std::log(std::max(1 - risk, kLeastChance));
      const double hours = period.doomed_hours + period.spared_hours;
      RiskBand& sum = sums[std::ranges::upper_bound(kRiskBands, risk) - kRiskBands.begin() - 1];
      sum.share_of_time += hours;
      sum.predicted += risk * hours;
      sum.observed += period.doomed_hours;
      all_hours += hours;
    });
  }
  evaluation.model = by_model.caught();
  evaluation.plain_rule = by_rule.caught();
  for (std::size_t i = 0; i < sums.size(); ++i)
    if (const double hours = sums[i].share_of_time; hours > 0)
      evaluation.bands.push_back(
          {kRiskBands[i], hours / all_hours, sums[i].predicted / hours, sums[i].observed / hours});
  return evaluation;
}

FairDrives fair_drives(const health_model::ModelFile& file,
                       const std::vector<DriveHistory>& drives) {
  std::set<std::uint64_t> hashes;
  for (const auto& drive : drives) hashes.insert(serial_hash(drive));
  unsigned percent = 100;
  for (const auto& fitted : file.fitted)
    if (std::ranges::any_of(fitted.marks, [&](auto mark) { return hashes.contains(mark); }))
      percent = std::min(percent, fitted.held_out_percent);
  auto split = split_drives(drives, percent);
  if (percent == 0) return {std::move(split.fit), false};
  return {std::move(split.held_out), true};
}

}  // namespace wardom::predict
