#include "libha/features/migration/migration_tls.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/features/host_reports.hpp"
#include "libha/features/migration/tls/setup_host.hpp"

namespace wardom::daemon {
namespace {

constexpr const char* kTlsEpochFile = "migration-tls";
constexpr Duration kTlsRefreshInterval = std::chrono::seconds{2};
constexpr Duration kTlsStepTimeout = std::chrono::seconds{20};
// Longer than a daemon that has just started waits for missing reports.
constexpr Duration kTlsDecisionTimeout = 2 * HostReports::kReportTimeout;

boost::json::value hosts_for_setup(const Sight& sight, const Relay& relay) {
  if (!sight.config.migration)
    return control::reply_error(kUsage,
                                "wardom.toml has no [migration], so no guest is migrated; add it "
                                "on every host and restart wardomd there");
  if (!sight.loop.member().ready()) return not_yet();
  if (sight.loop.member().level() < kSecondLevel)
    return control::reply_error(
        kFailed,
        "tls-setup waits for format level 2, to which the domain rises once all its hosts run this "
        "release; until then, install certificates of your own and set `tls = true` in "
        "[migration]");
  api::TlsHosts list;
  for (const auto* host : sight.config.members(sight.self.domain))
    list.hosts.push_back({host->name, host->mgmt, host->storage, relay.why_unreachable(host->id)});
  return control::reply_with(mapping::write(list));
}

}  // namespace

class MigrationTls::Gate {
 public:
  // nullopt: not known.
  void set(std::optional<bool> encrypts) {
    const std::lock_guard lock(mutex_);
    if (std::exchange(encrypts_, encrypts) != encrypts) changed_.notify_all();
  }
  bool await() {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kTlsDecisionTimeout, [this] { return encrypts_.has_value(); });
    return encrypts_.value_or(true);
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<bool> encrypts_;
};

MigrationTls::MigrationTls(const Config& config, const HostConfig& self,
                           const std::string& state_directory, Hands hands)
    : hands_(std::move(hands)), gate_(std::make_shared<Gate>()) {
  state_.configured = config.migration && config.migration->tls;
  host_ = std::make_shared<tls::SetupHost>(
      tls::HostSettings{self.name,
                        {std::filesystem::path(state_directory) / kTlsEpochFile,
                         config.cluster.key_file.parent_path() / kTlsEpochFile},
                        state_.configured});
  state_.own.epoch = host_->epoch();
  publish();
}

std::function<bool()> MigrationTls::encrypts() const {
  return [gate = gate_] { return gate->await(); };
}

void MigrationTls::publish() {
  gate_->set(state_.required() || state_.known ? std::optional(state_.required()) : std::nullopt);
}

void MigrationTls::adopt(wire::TlsEpoch epoch) {
  if (epoch <= state_.own.epoch) return;
  state_.own.epoch = epoch;
  publish();
  hands_.log(state_.required() ? "migrations must be encrypted from now on"
                               : "migrations are no longer encrypted, by an operator's command");
}

void MigrationTls::take(const tls::HostState& found) {
  adopt(found.report.epoch);
  auto& certificates = state_.own.certificates = found.report.certificates;
  if (certificates && !input::is_utf8(certificates->fault))
    certificates->fault = input::latin1_to_utf8(certificates->fault);
  state_.store_error = found.store_error;
  set_up_ = found.set_up;
}

void MigrationTls::refresh() {
  if (std::exchange(refreshing_, true)) return;
  hands_.work([this, host = host_, epoch = state_.own.epoch] {
    return [this, found = host->refresh(epoch)] {
      refreshing_ = false;
      take(found);
    };
  });
}

void MigrationTls::on_report(const wire::HostReport& report) { adopt(report.tls.epoch); }

// A host without a record may have been reinstalled, so it hears its peers once. One that a setup
// has reached may miss the last step, so it needs a peer's report at all times.
bool MigrationTls::has_heard_peers(const core::Member& member, const HostReports& reports,
                                   Instant now) {
  if (synchronized_ && !set_up_) return true;
  const bool hears_one = std::ranges::any_of(member.evidence().members(), [&](HostId host) {
    return reports.report_of(member, host, now) != nullptr;
  });
  if (!hears_one || synchronized_) return hears_one;
  if (!first_report_) first_report_ = now;
  synchronized_ = reports.unreported(member, now).empty() ||
                  now - *first_report_ >= HostReports::kReportTimeout;
  return synchronized_;
}

void MigrationTls::after_turn(const core::Member& member, const HostReports& reports, Instant now) {
  const bool watches = state_.configured || state_.own.epoch > 0;
  if (!next_refresh_ || (watches && now >= *next_refresh_)) {
    next_refresh_ = now + kTlsRefreshInterval;
    refresh();
  }
  // At level 1 no setup has run, and hosts send no reports.
  const bool known =
      member.level() < kSecondLevel ? member.ready() : has_heard_peers(member, reports, now);
  if (std::exchange(state_.known, known) != known) publish();
}

void MigrationTls::list_hosts(const Sight& sight, const Call<api::ListTlsHosts>& call) {
  call.answer(hosts_for_setup(sight, hands_.relay()));
}

void MigrationTls::forward(const Sight& sight, const Call<api::ForwardTlsStep>& call) {
  auto& relay = hands_.relay();
  const auto& answer = call.answer;
  const auto& name = call.request.host;
  const auto* host = member_called(sight, name);
  if (host == nullptr) return answer(no_host(name));
  // The relay's own errors advise to run the command on that host, which does not help here.
  if (auto why = relay.why_unreachable(host->id); !why.empty())
    return answer(control::reply_error(kFailed, std::move(why)));
  const auto passed = api::with_envelope(call.line, {.do_ = std::string(api::RunTlsStep::kName)});
  relay.ask(host->id, passed, kTlsStepTimeout, [answer](boost::json::value reply) {
    answer(api::error_in(reply).silent
               ? control::reply_error(kFailed, "its wardomd has not answered")
               : std::move(reply));
  });
}

void MigrationTls::step(const Sight& sight, const Call<api::RunTlsStep>& call) {
  if (steps_waiting_ >= kMaxPending) return call.answer(too_many());
  ++steps_waiting_;
  hands_.work([this, host = host_, request = call.request, later = call.later(),
               epoch = state_.own.epoch, by = asker(sight, call.line), now = seconds_now(sight)] {
    host->refresh(epoch);
    const auto reply = host->step(request, now);
    const bool installed = reply && request.step == api::TlsStep::install;
    return [this, later, by, reply, installed, found = host->refresh(epoch)] {
      --steps_waiting_;
      take(found);
      if (installed) hands_.log("has a new certificate for migrations, by " + by);
      if (!reply) return later.fail(kFailed, reply.error().message);
      later.reply(reply.value());
    };
  });
}

}  // namespace wardom::daemon
