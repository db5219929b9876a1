#include "libha/core/health/source_parts.hpp"

#include <algorithm>
#include <utility>

namespace wardom::core::judging {
namespace {

constexpr std::size_t kMaxWorkedParts = 256;

std::string worked_name(const Part& part) {
  return std::string{to_text(part.component)} + "/" + cut_to(part.name, kMaxPartNameBytes);
}

void note_worked(const Part& part, bool worked, HostWide& host) {
  if (!worked)
    host.worked.erase(worked_name(part));
  else if (host.worked.size() < kMaxWorkedParts)
    host.worked.insert(worked_name(part));
}

}  // namespace

bool SourceParts::judge(const Sample& sample, std::size_t room, HostWide& host, Round& round) {
  const auto parts =
      std::span{sample.parts}.first(std::min({sample.parts.size(), room, kMaxSampleParts}));
  line_up(sample.source, parts, host);
  const bool most_vanished = most_have_vanished(parts);
  bool redundancy_lost = false;
  bool readable = false;
  bool temperatures = false;
  supplies_.clear();
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (watches_[i].ignored()) continue;
    readable = readable || is_readable(parts[i]);
    temperatures = temperatures || parts[i].component == Component::temperature;
    redundancy_lost = redundancy_lost || is_lost_power_redundancy(parts[i]);
    watches_[i].note_presence(parts[i], most_vanished);
    if (parts[i].component == Component::power)
      supplies_.push_back({&parts[i], watches_[i].worked(), watches_[i].removed()});
    watches_[i].judge(parts[i], host.cooling, host.drives, round);
    if (is_supply_or_fan(parts[i].component)) note_worked(parts[i], watches_[i].worked(), host);
  }
  judge_supplies(supplies_, redundancy_lost, round);
  if (temperatures) judge_temperatures(parts, host.cooling, round);

  for (std::size_t i = watches_.size(); i-- > parts.size();)
    if (i >= room || !watches_[i].miss(round)) {
      std::swap(watches_[i], watches_.back());
      watches_.pop_back();
    }
  return readable;
}

bool SourceParts::most_have_vanished(std::span<const Part> parts) const {
  std::size_t known = 0;
  std::size_t vanished = 0;
  for (std::size_t i = 0; i < watches_.size(); ++i) {
    if (!watches_[i].known()) continue;
    ++known;
    if (i >= parts.size() || !is_readable(parts[i])) ++vanished;
  }
  return 2 * vanished > known;
}

void SourceParts::line_up(std::string_view source, std::span<const Part> parts, HostWide& host) {
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const Part& part = parts[i];
    std::size_t found = i;
    while (found < watches_.size() && !watches_[found].is(part)) ++found;
    if (found == watches_.size()) {
      watches_.emplace_back(part, std::ranges::contains(host.ignored, part.name));
      if (host.book.adopt(source, part))
        watches_.back().recall_failure();
      else if (host.worked.contains(worked_name(part)))
        watches_.back().recall_working();
    }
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

Need SourceParts::drive_need(std::string_view name) const {
  Need need = Need::unknown;
  for (const PartWatch& watch : watches_) need = std::max(need, watch.drive_need(name));
  return need;
}

void SourceParts::clear() {
  for (PartWatch& watch : watches_) watch.clear();
}

}  // namespace wardom::core::judging
