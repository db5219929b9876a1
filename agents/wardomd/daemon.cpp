#include "agents/wardomd/daemon.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "agents/wardomd/adapters.hpp"
#include "agents/wardomd/cluster_files.hpp"
#include "agents/wardomd/handlers.hpp"
#include "agents/wardomd/lifecycle.hpp"
#include "agents/wardomd/migration_feature.hpp"
#include "agents/wardomd/settings.hpp"
#include "agents/wardomd/status_feature.hpp"
#include "agents/wardomd/timeline_feature.hpp"
#include "libha/adapters/host/probes/load.hpp"
#include "libha/features/access/roles.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/timeline/history/observation.hpp"

namespace wardom::daemon {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::chrono::seconds kLoadInterval{1};
// An orderly stop waits so long for the last reports to be in their files.
constexpr std::chrono::seconds kReportPatience{1};

// As whom Pacemaker runs its alert agents.
constexpr const char* kPacemakerUser = "hacluster";

std::optional<uid_t> user_called(const char* name) {
  const auto* entry = ::getpwnam(name);
  return entry == nullptr ? std::nullopt : std::optional(entry->pw_uid);
}

}  // namespace

class Daemon::Impl {
 public:
  explicit Impl(DaemonOptions options) : options_(std::move(options)) {}

  Result<void> start();
  void run();

 private:
  void turn();
  void every_second();
  void open_reports();
  control::Handler serve(Socket socket);
  void make_loop(const ClusterKey& key);
  void open_alerts();
  Sight sight();
  StatusContext status_context();

  DaemonOptions options_;
  asio::io_context io_{1};
  runtime::Inbox inbox_{[this] { asio::post(io_, [this] { turn(); }); }};
  Journal journal_;
  Context context_{options_,
                   options_.config,
                   *options_.config.find_host(options_.host),
                   io_,
                   inbox_,
                   journal_,
                   [this] { return sight(); },
                   [this] { return status_context(); },
                   [this] { turn(); }};
  asio::steady_timer timer_{io_};
  asio::steady_timer load_timer_{io_};
  Lifecycle lifecycle_{context_};
  ClusterFiles files_{context_};
  LoadSampler sampler_;
  PacemakerDesk pacemaker_{
      options_.config, context_.self.id, [] { return read_clocks().wall; }, context_.teller(),
      [this](const Alert& alert) {
        journal_.write(core::Severity::notice, "pacemaker: " +
                           options_.config.find_host(alert.host)->name + ": " + alert.text);
      }};
  std::unique_ptr<ReportDesk> reports_;  // there before any adapter
  TimelineFeature timeline_{context_};
  StatusFeature status_{context_};
  HealthIntake health_{options_.config, {context_.arrives<core::Input>(), context_.teller()}};
  GuestsFeature guests_{context_};
  MigrationFeature migration_{context_, guests_.needs().site()};
  Adapters adapters_{context_};
  std::unique_ptr<runtime::Loop> loop_;
  std::unique_ptr<Handlers> handlers_;
  CommandWatch watch_;
  std::unique_ptr<control::ControlServer> control_;
  std::unique_ptr<control::ControlServer> alerts_;
};

Sight Daemon::Impl::sight() {
  Sight sight{options_.config, context_.self, *loop_, adapters_.geometry()};
  sight.pacemaker = &pacemaker_;
  sight.nodes = &adapters_.nodes();
  sight.health = &health_;
  sight.tls = &migration_.tls().state();
  sight.overview = &status_.overview();
  sight.reports = &sight.overview->reports();
  return sight;
}

StatusContext Daemon::Impl::status_context() {
  const auto self = context_.self.id;
  StatusContext status{sight()};
  status_.add_to(status);
  for (const auto& sink : reports_->reporter().views())
    status.reports_waiting[sink.sink] = sink.waiting;
  adapters_.add_problems(status.problems);
  migration_.add_problems(status.problems);
  timeline_.add_problems(status.problems);
  reports_->add_problems(status.problems);
  if (handlers_) {
    if (handlers_->balance) handlers_->balance->add_notes(status.problems);
    handlers_->second_copies.add_problems(loop_->member(), status.problems);
    handlers_->audit.add_problems(self, status.problems);
    if (adapters_.has_started_a_guest() && !handlers_->requests.hook_has_asked())
      status.problems.push_back({"hook-not-called"_problem, core::about(self)});
  }
  guests_.add_problems(status.problems);  // the last: there may be too many for a host's report
  return status;
}

void Daemon::Impl::make_loop(const ClusterKey& key) {
  runtime::LoopEvents events;
  events.note = [this](const core::Note& note, WallTime at) {
    const Names names(options_.config, loop_->member());
    journal_.write(note, names);
    reports_->on_note(note, at, names);
    if (handlers_) handlers_->audit.on_note(note);
    history::record_lasting(*loop_, note, at);
    guests_.on_note(note, at);
  };
  events.step = [this](const wire::StepMessage& step) {
    timeline_.archive().add(step);
    pacemaker_.on_step(step);
    status_.on_step(step);
  };
  events.amend = [this](core::Note& note) { timeline_.recorder().amend(note); };
  events.reply = [this](const core::Reply& reply) {
    handlers_->requests.on_reply(reply);
    migration_.migrations().desk.on_reply(reply);
  };
  events.migration = [this](const auto& event) { migration_.on_event(event); };
  events.migration_progress = [this](const auto& progress) { migration_.on_progress(progress); };
  events.described = [this](const auto& done) { handlers_->requests.on_described(done); };
  events.protected_ = [this](const auto& guests) { guests_.write_protected(guests); };
  events.device_asked = [this](const wire::DeviceAsk& ask) { files_.on_device_ask(ask); };
  events.device_round = [this](const auto& ended) { handlers_->requests.on_device_round(ended); };
  events.report_asked = [this](const wire::ReportAsk& ask) { reports_->reporter().on_ask(ask); };
  events.report_answered = [this](const wire::ReportAnswer& answer) {
    reports_->reporter().on_answer(answer);
  };
  events.beat = [this](const Beat& beat, Instant at) {
    status_.overview().on_beat(beat, at);
    health_.on_beat(beat, at);
  };
  events.host_report = [this](const wire::HostReport& report) {
    status_.overview().on_report(report);
    migration_.tls().on_report(report);
  };
  events.relay_request = [this](const auto& request) { handlers_->relay.on_request(request); };
  events.relay_reply = [this](const auto& reply) { handlers_->relay.on_reply(reply); };
  loop_ = std::make_unique<runtime::Loop>(
      runtime::LoopOptions{settings_of(options_.config, context_.self), key, files_.next_key(),
                           files_.key_store(), status_.overview().run()},
      runtime::Clock{read_clocks}, adapters_.ports(), std::move(events));
  context_.loop = loop_.get();
  for (const auto& step : timeline_.archive().load()) {
    loop_->remember(step);
    // This host may have booted since.
    if (step.teller != context_.self.id) pacemaker_.on_step(step);
  }
}

control::Handler Daemon::Impl::serve(Socket socket) {
  return [this, socket](const boost::json::object& request, const control::Answer& answer) {
    auto& h = *handlers_;
    dispatch({context_.sight, context_.status, h.requests, pacemaker_, *reports_, &h.router,
              &migration_.migrations(), &migration_.tls(), &guests_.needs().disk_copies(), &health_,
              &h.relay, &h.history, h.balance.get(), &h.audit, &h.applier, &h.live, &watch_,
              &h.volume_service, &h.what_if, &h.definitions},
             socket, request, answer);
  };
}

Result<void> Daemon::Impl::start() {
  auto key = load_key(options_.config.cluster.key_file);
  if (!key) return key.error();
  // The first: two daemons would bring the same reports.
  auto control = control::ControlServer::create(
      io_, {.path = options_.control_socket, .access = user_access(options_.config.access, watch_)},
      serve(Socket::control));
  if (!control) return control.error();
  control_ = std::move(control).value();
  open_reports();
  if (auto opened = adapters_.open(guests_.needs(), migration_.tls(), *reports_); !opened)
    return opened.error();
  context_.hypervisor = &adapters_.hypervisor();
  pacemaker_.match_nodes_by(adapters_.nodes());
  make_loop(key.value());
  handlers_ =
      std::make_unique<Handlers>(context_, guests_, [this](Socket one) { return serve(one); });
  context_.relay = &handlers_->relay;
  watch_ = handlers_->audit.watch();
  timeline_.open();
  migration_.open(handlers_->requests.to_core);
  auto& migrations = migration_.migrations();
  handlers_->balance =
      std::make_unique<BalanceDesk>(io_, migrations.sight, migrations.finder, migrations.tracker);
  open_alerts();
  status_.serve_metrics(migrations.tracker);
  return success();
}

void Daemon::Impl::open_reports() {
  report::Hands hands;
  hands.self = context_.self.id;
  hands.say = [this](const wire::RingMessage& message) {
    asio::post(io_, [this, message] { loop_->say(message); });
  };
  hands.log = [this](core::Severity severity, const std::string& text) {
    journal_.write(severity, text);
  };
  hands.wall = [] { return read_clocks().wall; };
  reports_ = std::make_unique<ReportDesk>(options_.config, context_.self, options_.reports,
                                          std::move(hands));
}

// For Pacemaker's alert agent, which is not root. A daemon without it does all that it is there
// for.
void Daemon::Impl::open_alerts() {
  constexpr std::size_t kMaxAlertBytes = 16 * 1024;
  constexpr std::size_t kMaxAlertConnections = 16;
  constexpr std::chrono::seconds kAlertPatience{5};
  control::ServerOptions alerts{options_.alert_socket};
  alerts.max_request = kMaxAlertBytes;
  alerts.max_connections = kMaxAlertConnections;
  alerts.patience = kAlertPatience;
  alerts.users = {0, ::geteuid()};
  if (const auto user = user_called(kPacemakerUser)) alerts.users.push_back(*user);
  const auto folder = std::filesystem::path(options_.alert_socket).parent_path();
  const bool made = ::mkdir(folder.c_str(), 0711) == 0 || errno == EEXIST;
  const bool open = made && ::chmod(folder.c_str(), 0711) == 0;
  auto server = open ? control::ControlServer::create(io_, std::move(alerts), serve(Socket::alerts))
                     : failure(folder.native() + ": " + std::strerror(errno));
  if (server)
    alerts_ = std::move(server).value();
  else
    journal_.write(core::Severity::warning,
                   "no alerts of Pacemaker are taken: " + server.error().message);
}

void Daemon::Impl::turn() {
  const auto arrivals = inbox_.take_all();
  auto& overview = status_.overview();
  overview.before_turn(arrivals, read_clocks().at);
  health_.before_turn(arrivals);
  timeline_.recorder().before_turn(arrivals);
  migration_.migrations().verifier.before_turn(arrivals, read_clocks());
  loop_->turn(arrivals);
  migration_.tls().after_turn(loop_->member(), overview.reports(), read_clocks().at);
  if (overview.due()) overview.publish(status_context());
  guests_.needs().after_turn(loop_->member());
  handlers_->relay.tick();
  migration_.migrations().tick();
  handlers_->router.tick();
  handlers_->requests.hook.tick();
  if (lifecycle_.after_turn()) return;
  const auto wait = loop_->deadline() - read_clocks().at;
  timer_.expires_after(std::max(wait, Duration::zero()));
  timer_.async_wait([this](error_code cancelled) {
    if (!cancelled) turn();
  });
}

void Daemon::Impl::every_second() {
  journal_.flush();
  inbox_.put(core::Input{sampler_.sample()});
  guests_.every_second(adapters_.geometry());
  migration_.every_second();
  timeline_.every_second();
  status_.every_second();
  health_.every_second(read_clocks().at);
  handlers_->balance->every_second();
  handlers_->definitions.every_second(loop_->member(), read_clocks().at);
  handlers_->second_copies.every_second();
  handlers_->audit.every_second();
  lifecycle_.every_second();
  load_timer_.expires_after(kLoadInterval);
  load_timer_.async_wait([this](error_code cancelled) {
    if (!cancelled) every_second();
  });
}

void Daemon::Impl::run() {
  lifecycle_.begin();
  journal_.write(core::Severity::notice,
                 "wardomd " WARDOM_VERSION " on " + context_.self.name + ", domain " +
                     options_.config.find_domain(context_.self.domain)->name);
  every_second();
  turn();
  io_.run();
  adapters_.close_power();
  reports_->reporter().flush(kReportPatience);
  control_->stop_serving_users();
  handlers_->audit.flush(kReportPatience);
  journal_.write(core::Severity::notice, "wardomd stops; guests and heartbeat go on");
}

Daemon::Daemon(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Daemon::~Daemon() = default;

Result<std::unique_ptr<Daemon>> Daemon::create(DaemonOptions options) {
  const auto* self = options.config.find_host(options.host);
  if (self == nullptr)
    return failure("wardom.toml names no host \"" + options.host +
                   "\"; add it, or give the own name with --host");
  auto impl = std::make_unique<Impl>(std::move(options));
  auto started = impl->start();
  if (!started) return started.error();
  return std::unique_ptr<Daemon>(new Daemon(std::move(impl)));
}

void Daemon::run() { impl_->run(); }

}  // namespace wardom::daemon
