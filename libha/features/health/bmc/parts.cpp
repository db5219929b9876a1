#include "libha/features/health/bmc/parts.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "libha/base/input/text.hpp"

namespace wardom::health_bmc {
namespace {

struct Plausible {
  double least;
  double most;
  bool has(double value) const { return value >= least && value <= most; }
};

Plausible plausible(const core::Metric& metric) {
  if (metric == core::metric::kTemperature) return {-60, 200};
  if (metric == core::metric::kFanRpm) return {0, 100'000};
  if (metric == core::metric::kFanPercent || metric == core::metric::kLifeUsed) return {0, 255};
  if (metric == core::metric::kVolts) return {-100, 600};
  return {0, 1e15};
}

// BMCs fill the thresholds that a sensor lacks with 0 or with the end of its scale.
void drop_absurd_limits(core::Measure& measure) {
  auto& [lower_critical, lower_warning, upper_warning, upper_critical] = measure.limits;
  for (auto* limit : {&lower_critical, &lower_warning, &upper_warning, &upper_critical})
    if (*limit && !plausible(measure.metric).has(**limit)) limit->reset();
  for (auto* upper : {&upper_warning, &upper_critical})
    if (*upper == 0.0) upper->reset();
  if (lower_critical && upper_critical && *lower_critical >= *upper_critical) measure.limits = {};
}

template <class Entry, class Predicate>
void keep_at_most(std::vector<Entry>& entries, std::size_t most, Predicate matters) {
  if (entries.size() <= most) return;
  std::stable_partition(entries.begin(), entries.end(), matters);
  entries.resize(most);
}

}  // namespace

std::string clean_text(std::string_view text, std::size_t max_bytes) {
  std::string line(text.substr(0, text.find('\0')));
  const bool utf8 = input::is_utf8(line);
  for (char& c : line) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < ' ' || byte == 0x7F) c = ' ';
    if (byte > 0x7F && !utf8) c = '?';
  }
  line = std::string(input::trim(line));
  if (line.size() > max_bytes) line.resize(max_bytes);
  while (!input::is_utf8(line)) line.pop_back();
  return line;
}

bool mentions(std::string_view text, std::initializer_list<std::string_view> words) {
  const auto lower = input::lower_case(text);
  return std::ranges::any_of(words, [&](std::string_view word) { return lower.contains(word); });
}

std::string digest(std::string_view bytes) {
  std::uint64_t hash = 0xCBF29CE484222325;  // FNV-1a
  for (const char c : bytes) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001B3;
  std::ostringstream text;
  text << std::hex << hash;
  return text.str();
}

int gravity(core::Condition condition) {
  switch (condition) {
    case core::Condition::unknown:
    case core::Condition::ok:
    case core::Condition::absent:
      return 0;
    case core::Condition::warning:
      return 1;
    case core::Condition::predicts_failure:
      return 2;
    case core::Condition::failed:
      return 3;
    case core::Condition::no_feed:  // a supply without input also says that it has failed
      return 4;
  }
  return 0;
}

void worsen(core::Part& part, core::Condition condition, std::string_view says) {
  if (gravity(condition) <= gravity(part.condition)) return;
  part.condition = condition;
  part.says = clean_text(says, kMaxEvidenceBytes);
}

void make_minor(core::Part& part) {
  if (is_faulty(part)) part.condition = core::Condition::warning;
  for (auto& measure : part.measures) measure.limits = {};
}

void reject(core::Sample& sample, std::string_view what) {
  auto text = clean_text(what, kMaxEvidenceBytes);
  if (sample.rejected.size() < kMaxRejected && !std::ranges::contains(sample.rejected, text))
    sample.rejected.push_back(std::move(text));
}

void add_measure(core::Sample& sample, core::Part& part, core::Measure measure) {
  // These count down to a limit, and are no temperatures.
  if (measure.metric == core::metric::kTemperature && measure.value <= 0 &&
      mentions(part.name, {"dts", "margin", "mrgn", "mgn"}))
    return;
  if (!plausible(measure.metric).has(measure.value)) {
    std::ostringstream text;
    text << part.name << ": the reading " << measure.value << ' ' << measure.metric.unit
         << " is absurd";
    reject(sample, text.str());
    if (part.component == core::Component::disk || part.component == core::Component::memory)
      return;  // their condition does not come from the reading
    // The BMC's complaint may come from that reading, so it is not believed in full.
    part.condition = is_faulty(part) ? core::Condition::warning : core::Condition::unknown;
    return;
  }
  drop_absurd_limits(measure);
  part.measures.push_back(measure);
}

void place_sensor(core::Part& part, bool at_intake, bool in_supply) {
  const auto lower = input::lower_case(part.name);
  in_supply = in_supply || lower.starts_with("ps") || mentions(lower, {"p/s", "psu", "supply"});
  if (part.component == core::Component::temperature) {
    // Air that has passed other parts enters these.
    const bool inside =
        in_supply || mentions(lower, {"gpu", "cpu", "pci", "dimm", "-board", "hd", "ssd", "drive"});
    part.inlet = !inside && (at_intake || mentions(lower, {"inlet", "intake", "ambient", "front"}));
    for (const auto& [metric, value, limits] : part.measures)
      if (limits.lower_critical && value <= *limits.lower_critical && is_faulty(part))
        part.condition = core::Condition::warning;  // cold
  } else if (in_supply || mentions(lower, {"bat"})) {
    // A supply's fan and input stop with it, and the supply has a part of its own.
    make_minor(part);
    if (part.component == core::Component::fan) part.measures.clear();
  }
}

void finish_sample(core::Sample& sample) {
  if (sample.parts.size() > core::kMaxSampleParts)
    reject(sample, "more than " + std::to_string(core::kMaxSampleParts) + " parts");
  keep_at_most(sample.parts, core::kMaxSampleParts, is_faulty);
  keep_at_most(sample.events, core::kMaxSampleEvents, [](const core::FaultEvent& event) {
    return !event.old && event.kind != core::FaultKind::other &&
           event.kind != core::FaultKind::corrected_error;
  });

  using Key = std::pair<core::Component, std::string>;
  std::map<Key, int> uses;
  for (auto& part : sample.parts) {
    if (part.name.empty()) part.name = core::to_text(part.component);
    ++uses[{part.component, part.name}];
  }
  std::map<Key, int> numbers;
  for (auto& part : sample.parts) {
    const Key key{part.component, part.name};
    if (uses[key] == 1) continue;
    constexpr std::size_t kRoomForNumber = 8;
    const auto stem = clean_text(part.name, core::kMaxPartNameBytes - kRoomForNumber);
    do {
      part.name = stem + " #" + std::to_string(++numbers[key]);
    } while (!uses.emplace(Key{part.component, part.name}, 1).second);
  }
}

}  // namespace wardom::health_bmc
