#include "libha/features/health/linux/fields.hpp"

#include <algorithm>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/number.hpp"
#include "libha/features/health/protocol/plain_text.hpp"

namespace wardom::health_linux {

std::vector<std::string_view> split(std::string_view text, std::string_view at) {
  std::vector<std::string_view> pieces;
  for (auto from = text.find_first_not_of(at); from != std::string_view::npos;) {
    const auto to = text.find_first_of(at, from);
    pieces.push_back(text.substr(from, to - from));
    from = text.find_first_not_of(at, to);
  }
  return pieces;
}

std::optional<std::uint64_t> to_count(std::string_view text, int base) {
  return number_from<std::uint64_t>(text, base);
}

bool contains(std::string_view text, std::string_view piece) { return text.contains(piece); }

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> prefixes) {
  return std::ranges::any_of(prefixes, [&](auto prefix) { return text.starts_with(prefix); });
}

bool is_numbered(std::string_view name, std::string_view prefix) {
  return name.starts_with(prefix) && to_count(name.substr(prefix.size()));
}

std::string_view after(std::string_view text, std::string_view before, std::string_view until) {
  const auto at = text.find(before);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + before.size());
  return text.substr(0, text.find_first_of(until));
}

std::string clean(std::string_view text, std::size_t most) {
  auto out = health::plain_text(text, std::string::npos);
  for (std::size_t at = 0; at + 1 < out.size(); ++at)  // U+0080 to U+009F
    if (out[at] == '\xc2' && static_cast<unsigned char>(out[at + 1]) < 0xa0)
      out[at] = out[at + 1] = ' ';
  return health::plain_text(input::trim(out), most);
}

void reject(core::Sample& sample, std::string_view what) {
  if (sample.rejected.size() < kMaxRejected)
    sample.rejected.push_back(clean(what, core::kMaxFindingTextBytes));
}

void absent_if_empty(core::Sample& sample, std::string why) {
  if (!sample.parts.empty() || !sample.rejected.empty()) return;
  sample.absent = true;
  sample.failure = std::move(why);
}

void add_count(core::Part& part, const core::Metric& metric, std::optional<std::uint64_t> count) {
  if (count) part.measures.push_back({metric, static_cast<double>(*count)});
}

}  // namespace wardom::health_linux
