#include "libha/features/health/bmc/redfish_source.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <utility>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/adapters/power/redfish_access.hpp"
#include "libha/features/health/bmc/redfish_walk.hpp"

namespace wardom::health_bmc {
namespace {

constexpr std::chrono::seconds kLogoutAfterStop{3};
constexpr std::chrono::seconds kInventoryPerRead{5};
constexpr std::chrono::seconds kInventoryIfCrowded{1};
// Redfish does not tell how many sessions a BMC takes. Many take this number.
constexpr std::size_t kCommonSessionLimit = 4;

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
      ticket_file_(options.state_dir / "bmc-session"),
      resources_({config.address, config.port}),
      logs_(options.state_dir / "bmc-log-seen") {
  const auto stored = read_state(ticket_file_);
  if (const auto bmc = bmc_.named(""); stored.starts_with(bmc))
    abandoned_ = stored.substr(bmc.size());
}

// It need not outlive the host, and must not be readable by others.
void RedfishSource::store_ticket() const {
  if (!ticket_file_.has_parent_path() || !abandoned_.empty()) return;
  std::error_code ignored;
  std::filesystem::remove(ticket_file_, ignored);
  if (!session_ || session_->ticket().empty()) return;
  std::filesystem::create_directories(ticket_file_.parent_path(), ignored);
  const int file = ::open(ticket_file_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return;
  const auto text = bmc_.named(session_->ticket());
  [[maybe_unused]] const auto written = ::write(file, text.data(), text.size());
  ::close(file);
}

// Whether this session may be the BMC's last one.
bool RedfishSource::is_crowded(Clock::time_point deadline) {
  const auto& path = session_->sessions_path();
  const auto listed =
      redfish::parse_document(fetched_from(session_->fetch(path, deadline)).text, path);
  return listed &&
         entries_of(redfish::value_at(listed.value(), {"Members"})).size() >= kCommonSessionLimit;
}

core::Sample RedfishSource::read(Duration timeout) {
  const std::stop_callback on_stop(
      stop_, [this] { shutdown_.deadline = Clock::now() + kLogoutAfterStop; });
  const auto began = Clock::now();
  core::Sample sample{.source = name()};
  auto done = log_in(timeout);
  if (done) done = walk(began, timeout, sample);
  if (session_) session_->log_out();
  if (session_ && !session_->is_open()) session_.reset();
  store_ticket();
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
  if (session_->close_abandoned(abandoned_)) abandoned_.clear();
  const auto system = session_->read();
  if (session_->is_open()) abandoned_.clear();
  store_ticket();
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
  const bool crowded = is_crowded(began + timeout / 3);
  resources_.begin(
      {.fetch =
           [&](const std::string& path) { return fetched_from(session_->fetch(path, deadline)); },
       .until = began + timeout * 2 / 3,
       .inventory_for = crowded ? kInventoryIfCrowded : kInventoryPerRead,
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
