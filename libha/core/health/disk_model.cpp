#include "libha/core/health/disk_model.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace wardom::core {
namespace {

// An attribute is a reason if the odds would be about a tenth lower without it.
constexpr double kLeastReasonLogOdds = 0.1;

std::string disk_reason(const DiskTrack& track, std::size_t attribute) {
  const DiskAttribute& of = kDiskAttributes[attribute];
  const auto count = static_cast<std::int64_t>(track.level(attribute).value_or(0));
  std::string text{of.words};
  text.append(" (SMART ").append(of.metric.name.substr(of.metric.name.find('_') + 1));
  text += ") at " + std::to_string(count);
  const auto hours = track.hours_since_rise(attribute);
  if (!hours) return text;
  const auto days = static_cast<std::int64_t>(*hours / 24);
  if (days < 2) return text + (days == 0 ? ", risen within a day" : ", last risen a day ago");
  return text + ", last risen " + std::to_string(days) + " days ago";
}

}  // namespace

double disk_score(const DiskModel& model, const DiskFeatures& features) {
  const DiskNode* nodes = model.nodes.data();
  const float* values = features.data();
  double score = 0;
  for (const std::uint32_t root : model.roots) {
    const DiskNode* node = nodes + root;
    while (node->children != 0) {
      const float value = values[node->feature];
      const bool below = node->missing_is_below ? !(value >= node->value) : value < node->value;
      node = nodes + node->children + (below ? 0 : 1);
    }
    score += node->value;
  }
  return score;
}

double disk_risk(const DiskModel& model, const DiskFeatures& features) {
  return 1 / (1 + std::exp(-model.offset - model.slope * disk_score(model, features)));
}

DiskRisk assess_disk(const DiskModel& model, const DiskTrack& track) {
  const DiskFeatures features = track.features();
  const double score = disk_score(model, features);
  std::vector<std::pair<double, std::size_t>> weights;
  for (std::size_t i = 0; i < kDiskAttributes.size(); ++i) {
    if (track.level(i).value_or(0) == 0 && !track.hours_since_rise(i)) continue;
    const double weight = model.slope * (score - disk_score(model, track.without(i).features()));
    if (weight >= kLeastReasonLogOdds) weights.emplace_back(-weight, i);
  }
  std::ranges::sort(weights);
  weights.resize(std::min(weights.size(), kMaxDiskReasons));
  DiskRisk risk{disk_risk(model, features)};
  for (const auto& [weight, attribute] : weights)
    risk.reasons.push_back(disk_reason(track, attribute));
  return risk;
}

}  // namespace wardom::core
