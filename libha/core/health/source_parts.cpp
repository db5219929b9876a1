#include "libha/core/health/source_parts.hpp"

#include <algorithm>
#include <utility>

namespace wardom::core::judging {

bool SourceParts::judge(std::span<const Part> parts, std::size_t room, HostWide& host,
                        Round& round) {
  parts = parts.first(std::min({parts.size(), room, kMaxSampleParts}));
  line_up(parts, host);
  bool readable = false;
  bool temperatures = false;
  supplies_.clear();
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (watches_[i].ignored()) continue;
    readable = readable || is_readable(parts[i]);
    temperatures = temperatures || parts[i].component == Component::temperature;
    if (parts[i].component == Component::power)
      supplies_.push_back({&parts[i], watches_[i].worked()});
    watches_[i].judge(parts[i], host.cooling, host.drives, round);
  }
  judge_supplies(supplies_, round);
  if (temperatures) judge_temperatures(parts, host.cooling, round);

  for (std::size_t i = watches_.size(); i-- > parts.size();)
    if (i >= room || !watches_[i].miss(round)) {
      std::swap(watches_[i], watches_.back());
      watches_.pop_back();
    }
  return readable;
}

void SourceParts::line_up(std::span<const Part> parts, HostWide& host) {
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const Part& part = parts[i];
    std::size_t found = i;
    while (found < watches_.size() && !watches_[found].is(part)) ++found;
    if (found == watches_.size())
      watches_.emplace_back(part, std::ranges::find(host.ignored, part.name) != host.ignored.end());
    if (found != i) std::swap(watches_[i], watches_[found]);
    if (watches_[i].replaced_by(part)) {
      watches_[i] = PartWatch{part, watches_[i].ignored()};
      host.book.forget(part.component, part.name);
    }
  }
}

void SourceParts::judge_temperatures(std::span<const Part> parts, Cooling& cooling, Round& round) {
  const auto each = [&](const auto& visit) {
    for (std::size_t i = 0; i < parts.size(); ++i)
      if (parts[i].component == Component::temperature && !watches_[i].ignored() &&
          parts[i].condition != Condition::absent)
        visit(*watches_[i].heat(), parts[i]);
  };
  for (const bool inlet : {true, false})
    each([&](HeatRules& heat, const Part& part) {
      if (part.inlet == inlet) heat.read(part, cooling, round);
    });
  each([&](HeatRules& heat, const Part& part) { heat.judge(part, cooling, round); });
}

void SourceParts::clear() {
  for (PartWatch& watch : watches_) watch.clear();
}

}  // namespace wardom::core::judging
