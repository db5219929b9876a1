#include "libha/features/reports/delivery/reporter.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <future>
#include <system_error>

namespace wardom::report {
namespace {

// What waited for a sink that wardom.toml names no more.
void remove_others(const std::vector<ReportSink>& sinks, const std::filesystem::path& folder,
                   const Hands& hands) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error)) {
    const auto name = at->path().filename().native();
    if (std::any_of(sinks.begin(), sinks.end(), [&](const auto& one) { return one.name == name; }))
      continue;
    std::error_code kept;
    if (std::filesystem::remove_all(at->path(), kept) > 1 && !kept)
      hands.log(core::Severity::warning,
                "reports that waited for " + name + " are removed: wardom.toml names no such sink");
  }
}

}  // namespace

Reporter::Reporter(const std::vector<ReportSink>& sinks, const std::filesystem::path& folder,
                   const Hands& hands)
    : sinks_(sinks), hands_(hands) {
  remove_others(sinks, folder, hands);
  for (const auto& one : sinks)
    couriers_.push_back(
        std::make_unique<Courier>(one, make_sink(one), folder / one.name, writer_, hands));
}

Reporter::~Reporter() {
  couriers_.clear();
  writer_.join();
}

void Reporter::add(const Report& report) {
  const bool routine = core::is_routine(report.event);
  for (std::size_t i = 0; i < sinks_.size(); ++i)
    if (sinks_[i].wants(report.event) &&
        (!routine || couriers_[i]->view().waiting < kMaxQueuedBeforeRoutine))
      couriers_[i]->add(report);
}

void Reporter::on_ring(const std::vector<HostId>& daemons) {
  for (const auto& courier : couriers_) courier->on_ring(daemons);
}

void Reporter::on_ask(const wire::ReportAsk& ask) {
  for (const auto& courier : couriers_)
    if (courier->name() == ask.sink) return courier->on_ask(ask);
  hands_.say(wire::ReportAnswer{hands_.self, ask.from, ask.request, false,
                                "wardom.toml here names no such sink"});
}

void Reporter::on_answer(const wire::ReportAnswer& answer) {
  for (const auto& courier : couriers_) courier->on_answer(answer);
}

std::vector<CourierView> Reporter::views() const {
  std::vector<CourierView> views;
  for (const auto& courier : couriers_) views.push_back(courier->view());
  return views;
}

std::vector<std::string> Reporter::waits_for(const Bits128& id) const {
  std::vector<std::string> names;
  for (const auto& courier : couriers_)
    if (courier->has(id)) names.push_back(courier->name());
  return names;
}

void Reporter::flush(std::chrono::milliseconds patience) {
  const auto done = std::make_shared<std::promise<void>>();
  auto written = done->get_future();
  boost::asio::post(writer_, [done] { done->set_value(); });
  written.wait_for(patience);
}

}  // namespace wardom::report
