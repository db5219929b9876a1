#include "libha/health_bmc/redfish_source.hpp"

#include <utility>

#include "libha/health_bmc/redfish_walk.hpp"
#include "libha/power/redfish_access.hpp"

namespace wardom::health_bmc {
namespace {

constexpr std::chrono::seconds kLogoutAfterStop{3};
constexpr std::chrono::seconds kInventoryPerRead{5};

Fetched fetched_from(Result<redfish::HttpsResponse> sent) {
  if (!sent) return {Fetched::Kind::unreachable, sent.error().message};
  const long status = sent.value().status;
  if (status == 200) return {Fetched::Kind::found, std::move(sent.value().body)};
  if (status == 404 || status == 405 || status == 501) return {Fetched::Kind::missing};
  // With 401 the session has ended, as when the BMC restarts.
  return {status == 401 ? Fetched::Kind::unreachable : Fetched::Kind::refused,
          "it answers with HTTP " + std::to_string(status) + "; if that lasts, restart the BMC"};
}

}  // namespace

RedfishSource::RedfishSource(const BmcConfig& config, const SourceOptions& options)
    : bmc_(config, options),
      stop_(options.stop),
      resources_({config.address, config.port}),
      logs_(options.state_dir / "bmc-log-seen") {}

core::Sample RedfishSource::read(Duration timeout) {
  const std::stop_callback on_stop(
      stop_, [this] { shutdown_.deadline = Clock::now() + kLogoutAfterStop; });
  const auto began = Clock::now();
  core::Sample sample{.source = name()};
  auto done = log_in(timeout);
  if (done) done = walk(began, timeout, sample);
  if (session_) session_->log_out();
  if (session_ && !session_->is_open()) session_.reset();
  if (done) return sample;
  // The log's entries are not read a second time.
  return {.source = name(), .failure = done.error().message, .events = std::move(sample.events)};
}

Result<void> RedfishSource::log_in(Duration timeout) {
  if (auto allowed = bmc_.may_log_in(); !allowed) return allowed;
  if (!session_) {
    auto access = redfish_access(bmc_.config());
    if (!access) return failure(bmc_.named(access.error().message));
    // The session waits three times as long for a late response.
    const auto per_request = std::chrono::ceil<std::chrono::milliseconds>(timeout / 10);
    session_ = std::make_unique<redfish::Session>(
        std::move(access).value(), per_request, shutdown_,
        redfish::Session::Events{[](const Bits128&) {}, [](bool) {}});
  }
  const auto system = session_->read();
  if (system) {
    bmc_.logged_in();
    return bmc_.check_guid(system.value().guid);
  }
  auto trouble = OwnBmc::Trouble::silent;
  if (session_->refusal() == redfish::Session::Refusal::busy) trouble = OwnBmc::Trouble::busy;
  if (session_->refusal() == redfish::Session::Refusal::credentials)
    trouble = OwnBmc::Trouble::credentials;
  return failure(bmc_.login_failed(trouble, system.error().message));
}

Result<void> RedfishSource::walk(Clock::time_point began, Duration timeout, core::Sample& sample) {
  const auto deadline = began + timeout * 9 / 10;
  resources_.begin(
      {.fetch =
           [&](const std::string& path) { return fetched_from(session_->fetch(path, deadline)); },
       .until = began + timeout * 2 / 3,
       .inventory_for = kInventoryPerRead,
       .sample = &sample});
  auto path = session_->system_path();
  if (path.ends_with('/')) path.pop_back();
  RedfishWalk walk(resources_, logs_, sample);
  walk.read_system(path, summary_);
  walk.finish();
  resources_.end();
  if (!resources_.failure().empty()) return failure(bmc_.named(resources_.failure()));
  if (!sample.parts.empty()) return success();
  return failure(bmc_.named(sample.rejected.empty() ? "its system cannot be read; restart the BMC"
                                                    : sample.rejected.front()));
}

}  // namespace wardom::health_bmc
