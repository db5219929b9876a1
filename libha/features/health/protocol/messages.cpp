#include "libha/features/health/protocol/messages.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "libha/features/health/protocol/plain_text.hpp"

namespace wardom::health {
namespace {

constexpr std::size_t kMaxSentenceBytes = 500;
constexpr std::size_t kMaxGuestNameBytes = 255;

void make_plain(std::string& text, std::size_t most = kMaxSentenceBytes) {
  text = plain_text(text, most);
}

bool is_figure(double value) { return value >= 0 && value <= std::numeric_limits<double>::max(); }

template <class Item>
std::vector<Item>& keep_first(std::vector<Item>& items, std::size_t most) {
  items.resize(std::min(items.size(), most));
  return items;
}

}  // namespace

const char* to_text(SourceState::Is is) { return mapping::word_of(is).c_str(); }

core::Finding bounded(core::Finding finding) {
  make_plain(finding.part, core::kMaxPartNameBytes);
  make_plain(finding.rule, core::kMaxPartNameBytes);
  make_plain(finding.what, core::kMaxFindingTextBytes);
  if (finding.risk && (!is_figure(*finding.risk) || *finding.risk > 1)) finding.risk.reset();
  finding.since = std::max(finding.since, WallTime{});
  return finding;
}

Report bounded(Report report) {
  for (auto& finding : keep_first(report.health.findings, core::kMaxFindings))
    finding = bounded(std::move(finding));
  for (auto& load : keep_first(report.health.guests, kMaxGuestLoads)) {
    make_plain(load.name, kMaxGuestNameBytes);
    for (auto* figure : {&load.cpus, &load.steal, &load.memory_mib, &load.disk_bytes_per_second,
                         &load.disk_latency_ms, &load.network_bytes_per_second})
      if (!is_figure(figure->value_or(0))) figure->reset();
  }
  report.health.cleared = std::max(report.health.cleared, WallTime{});
  for (auto& source : keep_first(report.sources, kMaxSources)) {
    make_plain(source.name, core::kMaxPartNameBytes);
    make_plain(source.why);
  }
  for (auto& trouble : keep_first(report.troubles, kMaxTroubles)) {
    make_plain(trouble.what);
    make_plain(trouble.remedy);
  }
  for (auto& action : keep_first(report.actions, kMaxActions)) make_plain(action);
  return report;
}

Guidance bounded(Guidance guidance) {
  make_plain(guidance.why);
  make_plain(guidance.restart_barred);
  guidance.cleared = std::max(guidance.cleared, WallTime{});
  for (auto& part : keep_first(guidance.sample.parts, core::kMaxSampleParts)) {
    make_plain(part.name, core::kMaxPartNameBytes);
    std::erase_if(part.measures, [](const core::Measure& one) { return !is_figure(one.value); });
  }
  return guidance;
}

boost::json::object report_request(const Report& report) {
  return api::request_of<api::ReportHealth>(bounded(report));
}

Result<Guidance> guidance_from(const boost::json::value& result) {
  auto guidance = api::reply_in<api::ReportHealth>(result);
  if (!guidance) return guidance;
  guidance.value().sample.source = "wardomd";
  return bounded(std::move(guidance).value());
}

}  // namespace wardom::health
