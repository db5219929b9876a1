#include "agents/wardomd/daemon.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>

#include "agents/wardomd/balance_worker.hpp"
#include "agents/wardomd/journal.hpp"
#include "agents/wardomd/settings.hpp"
#include "libha/features/audit/audit_desk.hpp"
#include "libha/features/balance/balance_applier.hpp"
#include "libha/features/balance/balance_desk.hpp"
#include "libha/features/balance/balance_views.hpp"
#include "libha/features/commands.hpp"
#include "libha/features/guests/definition_exchange.hpp"
#include "libha/features/status/foresight.hpp"
#include "libha/features/guests/guest_router.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/health/history_client.hpp"
#include "libha/features/migration/image_check.hpp"
#include "libha/features/status/live_views.hpp"
#include "libha/features/loop_link.hpp"
#include "libha/features/status/metrics.hpp"
#include "libha/features/status/metrics_server.hpp"
#include "libha/features/migration/migration_audit.hpp"
#include "libha/features/migration/migration_check.hpp"
#include "libha/features/migration/migration_tls.hpp"
#include "libha/features/migration/migrations.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/guests/owner_search.hpp"
#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/reports/report_desk.hpp"
#include "libha/features/requests.hpp"
#include "libha/features/access/roles.hpp"
#include "libha/features/hosts/volume_client.hpp"
#include "libha/features/status/what_if.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/adapters/cluster/corosync/corosync_ring.hpp"
#include "libha/adapters/cluster/corosync/node_list_watch.hpp"
#include "libha/adapters/cluster/corosync/votequorum_device.hpp"
#include "libha/adapters/power/fence_agent/agent_outlets.hpp"
#include "libha/adapters/power/fence_agent/device_check.hpp"
#include "libha/features/guests/disks/disk_list.hpp"
#include "libha/features/timeline/history/archive.hpp"
#include "libha/features/timeline/history/incident.hpp"
#include "libha/features/timeline/history/observation.hpp"
#include "libha/features/timeline/history/recorder.hpp"
#include "libha/adapters/host/files/device_files.hpp"
#include "libha/adapters/host/files/key_files.hpp"
#include "libha/adapters/host/files/protected_list.hpp"
#include "libha/adapters/volume/keeper_client/keeper_client.hpp"
#include "libha/adapters/libvirt/hypervisor.hpp"
#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/cluster/net/udp_beats.hpp"
#include "libha/adapters/power/host_power.hpp"
#include "libha/features/guests/probes/disk_guard.hpp"
#include "libha/features/guests/probes/guest_findings.hpp"
#include "libha/features/guests/probes/guest_needs.hpp"
#include "libha/adapters/host/probes/load.hpp"
#include "libha/features/migration/preflight/migration_conditions.hpp"
#include "libha/adapters/host/probes/port_probe.hpp"
#include "libha/adapters/host/probes/start_aborter.hpp"
#include "libha/adapters/host/probes/system_stop.hpp"
#include "libha/features/guests/probes/up_watch.hpp"
#include "libha/base/proc/abort_start.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/notify.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/features/status/site/keeper_source.hpp"

namespace wardom::daemon {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::chrono::seconds kLoadInterval{1};
// An orderly stop waits so long for the domain lock to be released on the volume.
constexpr std::chrono::seconds kLeavePatience{1};
constexpr int kTellingBeats = 3;
constexpr const char* kMoreTime = "EXTEND_TIMEOUT_USEC=10000000";  // as the unit's TimeoutStopSec
// Readiness waits so long for the state volume, so that a first `status` shows the domain. Without
// the volume wardomd is ready all the same: it has to run to say what is wrong.
constexpr std::chrono::seconds kReadyTimeout{2};
// It exists while nobody may log in: from early in a shutdown, and before the end of a boot.
constexpr const char* kNoLogin = "/run/nologin";
// And so long for the last reports to be in their files.
constexpr std::chrono::seconds kReportPatience{1};
// A host that is to have a watchdog is armed by then.
constexpr std::chrono::seconds kWatchdogPatience{10};
// About corosync.conf, while its disk is slow. Who asks more gets no answer.
constexpr std::size_t kMaxDevicesAsked = 16;

core::Now read_clocks() {
  const auto nanoseconds = [](clockid_t clock) {
    timespec time{};
    ::clock_gettime(clock, &time);
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  };
  return {{nanoseconds(CLOCK_MONOTONIC_RAW)}, {whole_ms(nanoseconds(CLOCK_REALTIME))}};
}

// As whom Pacemaker runs its alert agents.
constexpr const char* kPacemakerUser = "hacluster";

std::optional<uid_t> user_called(const char* name) {
  const auto* entry = ::getpwnam(name);
  return entry == nullptr ? std::nullopt : std::optional(entry->pw_uid);
}

// How commands get to other hosts, and theirs here.
struct OtherHosts {
  OtherHosts(const Config& config, runtime::Loop& loop, SightSource sight, control::Handler serve)
      : link(config, loop), relay(link, std::move(serve)), router(std::move(sight), relay) {
    relay.tick();
  }
  LoopLink link;
  Relay relay;
  GuestRouter router;
};

}  // namespace

class Daemon::Impl {
 public:
  explicit Impl(DaemonOptions options)
      : options_(std::move(options)),
        self_(*options_.config.find_host(options_.host)),
        archive_(options_.archive),
        key_files_(options_.config.cluster.key_file),
        device_files_(options_.corosync_conf, self_.id,
                      member_ids(options_.config, self_.domain), draw),
        inbox_([this] { wake(); }),
        timer_(io_),
        load_timer_(io_),
        leave_timer_(io_),
        signals_(io_, SIGTERM, SIGINT),
        pacemaker_(
            options_.config, self_.id, [] { return read_clocks().wall; },
            [this](const core::Note& note) { loop_->tell(note); },
            [this](const Alert& alert) {
              journal_.write(core::Severity::notice,
                             "pacemaker: " + options_.config.find_host(alert.host)->name + ": " +
                                 alert.text);
            }),
        needs_(io_, options_.config, self_.id, options_.libvirt_uri,
               std::filesystem::path(options_.protected_list).parent_path(),
               {[this](core::Input input) { inbox_.put(std::move(input)); },
                [this](const core::Note& note) { loop_->tell(note); }}),
        up_watch_(io_, {[this](GuestId guest) {
                          hypervisor_->ask_agent(guest, [this, guest](bool answers) {
                            asio::post(io_, [this, guest, answers] {
                              up_watch_.on_agent(guest, answers);
                            });
                          });
                        },
                        [this](core::GuestUp up) { inbox_.put(core::Input{up}); }}) {}

  Result<void> start();
  void run();

 private:
  // An adapter's event goes into the inbox as it is.
  template <class Event>
  std::function<void(Event)> arrives() {
    return [this](Event event) { inbox_.put(std::move(event)); };
  }
  // One about guests that may have stopped since this host shuts down.
  template <class Event>
  std::function<void(Event)> explained() {
    return [this](Event event) {
      system_stop_.explain(event);
      if (system_stop_.begins()) inbox_.put(core::Input{core::MachineStops{}});
      inbox_.put(std::move(event));
    };
  }
  // One that the core takes as it is.
  template <class Event>
  std::function<void(Event)> is_input() {
    return [this](Event event) { inbox_.put(core::Input{std::move(event)}); };
  }
  void wake() {
    asio::post(io_, [this] { turn(); });
  }
  void turn();
  void tell_ready();
  void leave();
  void await_end();
  void look_for_shutdown();
  void sample_load();
  void look_at_watchdog();
  void open_reports();
  void write_protected(const std::vector<GuestId>& guests);
  void complete_list();
  control::Handler serve(Socket socket);
  Result<void> open_adapters();
  void make_loop(const ClusterKey& key);
  void open_audit();
  void open_recorder();
  void open_migrations();
  void open_alerts();
  void open_metrics();
  runtime::KeyStore key_store();
  MigrationTls::Hands tls_hands();
  void look_at_device(const wire::DeviceAsk& ask);
  Result<void> ask_devices(wire::DeviceAsk ask);
  Sight sight();

  DaemonOptions options_;
  const HostConfig& self_;
  Archive archive_;
  history::LastRunFile last_run_{
      std::filesystem::path(options_.archive).parent_path() / "last-alive", history::this_boot()};
  KeyFiles key_files_;
  DeviceFiles device_files_;  // its worker's alone
  std::size_t devices_asked_{0};
  asio::io_context io_{1};
  runtime::Inbox inbox_;
  asio::steady_timer timer_;
  asio::steady_timer load_timer_;
  asio::steady_timer leave_timer_;
  std::optional<Instant> ready_by_;  // none: the supervisor was told, or there is none
  bool leaves_{false};
  bool hands_over_{false};  // guests, as of the last look
  asio::signal_set signals_;
  Journal journal_;
  PacemakerDesk pacemaker_;
  std::unique_ptr<ReportDesk> reports_;  // there before any adapter
  std::optional<Instant> without_watchdog_;
  LoadSampler sampler_;
  MigrationConditionsWatch conditions_{self_.mgmt, self_.storage};
  Foresight foresight_;
  Overview overview_{self_.id, draw(), options_.config.timing,
                     [this](const wire::HostReport& report) { loop_->say(report); }};
  HealthIntake health_{options_.config,
                       {arrives<core::Input>(), [this](const auto& note) { loop_->tell(note); }}};
  MigrationTls tls_{options_.config, self_,
                    std::filesystem::path(options_.protected_list).parent_path(), tls_hands()};
  GuestNeeds needs_;
  MigrationCheck migration_check_{io_, [this] { return sight(); }, needs_.site(),
                            std::filesystem::path(options_.archive).parent_path() / "link-paces",
                            [this](HostId host, const auto& request, const auto& answer) {
                              others_->relay.ask(host, request, kRelayAcceptTimeout, answer);
                            }};
  MigrationAudit migration_audit_{io_, [this] { return sight(); }, needs_.site()};
  DiskGuard disk_guard_{options_.protected_list + guestdisks::kDiskListSuffix,
                        proc::kLibvirtPidDir};
  std::optional<std::vector<std::string>> told_missing_;
  UpWatch up_watch_;
  std::string told_trouble_;
  bool has_started_{false};  // a guest: libvirt asks its hook before that
  ProtectedList protected_list_{
      options_.protected_list,
      std::filesystem::path(options_.control_socket).parent_path() / kListedInBoot,
      needs_.site().shared_paths};
  Geometry geometry_;
  std::unique_ptr<keeper_client::KeeperClient> volume_;
  std::unique_ptr<UdpBeats> beats_;
  std::unique_ptr<HostPower> power_;
  std::unique_ptr<fence_agent::AgentOutlets> outlets_;
  std::unique_ptr<CorosyncRing> ring_;
  std::unique_ptr<VotequorumDevice> quorum_;
  NodeMap nodes_{options_.config, self_, {}};
  std::unique_ptr<NodeListWatch> node_watch_;
  SystemStop system_stop_;  // its adapter's alone
  std::unique_ptr<libvirt::LibvirtHypervisor> hypervisor_;
  StartAborter aborter_{is_input<core::ActDone>()};
  BalanceWorker balance_worker_{is_input<core::BalancePlanned>()};
  std::unique_ptr<runtime::Loop> loop_;
  std::optional<history::Recorder> recorder_;
  std::unique_ptr<Requests> requests_;
  std::unique_ptr<OtherHosts> others_;
  std::unique_ptr<DefinitionExchange> definitions_;
  HistoryClient history_{io_};
  VolumeClient volume_service_{io_};
  std::unique_ptr<Migrations> migrations_;
  std::unique_ptr<BalanceDesk> balance_;
  std::unique_ptr<AuditDesk> audit_;
  BalanceApplier applier_{[this] { return sight(); }, io_, serve(Socket::control)};
  LiveViews live_{options_.config, self_, [this] { return sight(); }, read_clocks,
                  site::through_keeper(options_.keeper_socket)};
  OwnerSearch owners_{io_, options_.config, self_.domain,
                      site::through_keeper(options_.keeper_socket),
                      [] { return read_clocks().at; }};
  WhatIfDesk what_if_{io_, [this] { return sight(); }};
  CommandWatch watch_;
  std::unique_ptr<control::ControlServer> control_;
  std::unique_ptr<control::ControlServer> alerts_;
  Metrics metrics_;
  std::unique_ptr<MetricsServer> metrics_server_;
  // The last: their work uses what is above.
  asio::thread_pool system_looks_{1};
  asio::thread_pool key_writer_{1};
  asio::thread_pool device_writer_{1};
};

Result<void> Daemon::Impl::open_adapters() {
  const auto identified = [put = arrives<core::Input>()](const port::BmcIdentified& bmc) {
    put(core::BmcIdentified{bmc.host, bmc.guid});
  };
  auto power = HostPower::create(
      options_.config.timing, options_.config.members(self_.domain), self_.id,
      {arrives<port::PowerReading>(), arrives<port::PowerOffSent>(), identified});
  if (!power) return power.error();
  power_ = std::move(power).value();
  outlets_ = std::make_unique<fence_agent::AgentOutlets>(options_.config.power_devices,
                                                         domain_outlets(options_.config, self_),
                                                         is_input<core::OutletAnswer>());
  auto beats = UdpBeats::create(links_of(options_.config, self_), {arrives<port::Datagram>()});
  if (!beats) return beats.error();
  beats_ = std::move(beats).value();
  const auto* domain = options_.config.find_domain(self_.domain);
  auto ring = CorosyncRing::create({domain->name, self_.id, {self_.mgmt, self_.storage}},
                                   {[this](port::RingMembers members) {
                                      reports_->reporter().on_ring(members.daemons);
                                      inbox_.put(std::move(members));
                                    },
                                    arrives<port::RingQuorum>(), arrives<port::RingMessage>(),
                                    [this](port::RingLost lost) {
                                      reports_->reporter().on_ring({});
                                      inbox_.put(std::move(lost));
                                    }});
  if (!ring) return ring.error();
  ring_ = std::move(ring).value();
  quorum_ = std::make_unique<VotequorumDevice>(port::QuorumDeviceEvents{
      is_input<core::DeviceSet>(), is_input<core::DeviceLost>(), is_input<core::RingFormed>(),
      is_input<core::VoteTaken>()});
  pacemaker_.match_nodes_by(nodes_);
  node_watch_ = std::make_unique<NodeListWatch>([this](corosync_conf::NodeList nodes) {
    asio::post(io_, [this, nodes] { nodes_ = NodeMap(options_.config, self_, nodes); });
  });
  libvirt::HypervisorOptions libvirt_options;
  libvirt_options.uri = options_.libvirt_uri;
  libvirt_options.last_check = [this](const GuestId& guest, const std::string& xml) {
    return needs_.last_check(guest, xml);
  };
  libvirt_options.migration = migration_of(options_.config, self_);
  libvirt_options.migration.encrypts = tls_.encrypts();
  libvirt_options.give_up_after = libvirt::give_up_after(options_.config.timing.feed_window);
  libvirt_options.start_within = libvirt_options.give_up_after;
  libvirt_options.last_runs_dir =
      std::filesystem::path(options_.protected_list).parent_path() / "last-runs";
  libvirt_options.snapshot_archive =
      std::filesystem::path(options_.protected_list).parent_path() / "snapshots";
  hypervisor_ = std::make_unique<libvirt::LibvirtHypervisor>(
      std::move(libvirt_options),
      port::HypervisorEvents{explained<port::HypervisorUp>(), arrives<port::HypervisorDown>(),
                             explained<port::GuestChanged>(), arrives<port::GuestDefined>(),
                             [this](port::ActDone done) {
                               if (done.act == port::Act::start && done.ok)
                                 asio::post(io_, [this] { has_started_ = true; });
                               inbox_.put(std::move(done));
                             },
                             [this](const port::HostOffers& offers) {
                               asio::post(io_, [this, offers] { needs_.on_offers(offers.names); });
                             }, arrives<port::HypervisorSilent>(),
                             arrives<core::MigrationProgress>()});
  volume_ = std::make_unique<keeper_client::KeeperClient>(
      options_.keeper_socket, self_.id,
      port::VolumeEvents{[this](port::VolumeReady ready) {
                           asio::post(io_, [this, geometry = ready.geometry] {
                             geometry_ = geometry;
                           });
                           inbox_.put(std::move(ready));
                         },
                         arrives<port::ReadDone>(), arrives<port::WriteDone>(),
                         arrives<port::HeartbeatDone>(), arrives<port::VolumeLost>(),
                         arrives<port::Rights>(), arrives<port::AskStamp>(),
                         arrives<port::StartListed>(), arrives<port::KeeperTroubles>()});
  return success();
}

Sight Daemon::Impl::sight() {
  constexpr std::chrono::seconds kNow{5};
  Sight sight{options_.config, self_, *loop_, geometry_};
  const auto self = core::about(self_.id);
  for (const auto& one : beats_->strangers(kNow))
    sight.problems.push_back(
        {"unknown-sender"_problem, self,
         {{"address", one.address + (one.link == Link::mgmt ? " (mgmt)" : " (storage)")}}});
  sight.pacemaker = &pacemaker_;
  sight.nodes = &nodes_;
  sight.overview = &overview_;
  sight.health = &health_;
  sight.tls = &tls_.state();
  sight.problems.insert(sight.problems.end(), needs_.problems().begin(), needs_.problems().end());
  for (const auto* host : options_.config.members(self_.domain))
    for (auto& problem : fence_agent::unconfirmed_outlets(*host))
      sight.problems.push_back(std::move(problem));
  for (const auto& note : migration_audit_.notes()) sight.problems.push_back(note);
  if (balance_) balance_->add_notes(sight.problems);
  if (audit_) audit_->add_problems(self_.id, sight.problems);
  needs_.disk_copies().add_problems(loop_->member(), loop_->now().at, sight.problems);
  sight.unplaced = foresight_.unplaced();
  sight.tolerated = foresight_.tolerated();
  reports_->add_problems(sight.problems);
  for (const auto& sink : reports_->reporter().views())
    sight.reports_waiting[sink.sink] = sink.waiting;
  const auto unless_empty = [&](core::ProblemId id, const std::string& error) {
    if (!error.empty()) sight.problems.push_back({id, self, {{"error", error}}});
  };
  unless_empty("host-disk-full"_problem, told_trouble_);
  unless_empty("host-disk-full/hook"_problem, disk_guard_.trouble());
  if (migrations_)
    unless_empty("host-disk-full/migrations"_problem, migrations_->tracker.trouble());
  if (has_started_ && !requests_->hook_has_asked())
    sight.problems.push_back({"hook-not-called"_problem, self});
  add_guest_findings(*hypervisor_, loop_->member(), self_.id, sight.problems);
  return sight;
}

// Its files are written by a thread of its own, so that a slow disk never holds the loop up.
runtime::KeyStore Daemon::Impl::key_store() {
  const auto work = [this](std::function<Result<void>()> job) {
    asio::post(key_writer_, [this, job = std::move(job)] {
      asio::post(io_, [this, result = job()] {
        loop_->keys().on_stored(result, read_clocks().at);
        turn();
      });
    });
  };
  return {[this] { return key_files_.read(); },
          [this, work](const runtime::NextKey& next) {
            work([this, next] { return key_files_.keep(next); });
          },
          [this, work](const wire::Secret& secret) {
            work([this, secret] { return key_files_.adopt(secret); });
          }};
}

// That thread also reads and writes the certificates for migrations.
MigrationTls::Hands Daemon::Impl::tls_hands() {
  return {[this](auto job) {
            asio::post(key_writer_, [this, job = std::move(job)] { asio::post(io_, job()); });
          },
          [this](const std::string& text) { journal_.write(core::Severity::notice, text); },
          [this]() -> Relay& { return others_->relay; }};
}

// The same for corosync.conf, by another thread: one after the other, in the order of the ring.
void Daemon::Impl::look_at_device(const wire::DeviceAsk& ask) {
  if (devices_asked_ >= kMaxDevicesAsked) return;
  ++devices_asked_;
  asio::post(device_writer_, [this, ask] {
    asio::post(io_, [this, ask, answer = device_files_.answer(ask)]() mutable {
      --devices_asked_;
      answer.in_force = loop_->member().quorum_vote().set_up;
      if (ask.step == wire::DeviceStep::write)
        loop_->tell({answer.ok ? core::Severity::notice : core::Severity::error, "operator",
                     self_.id, {}, {}, {}, device_news(ask, answer)});
      loop_->say(answer);
      turn();
    });
  });
}

Result<void> Daemon::Impl::ask_devices(wire::DeviceAsk ask) {
  wake();
  return loop_->devices().begin(std::move(ask), read_clocks().at);
}

void Daemon::Impl::make_loop(const ClusterKey& key) {
  std::optional<runtime::NextKey> next;
  if (auto found = key_files_.read(); found)
    next = found.value();
  else  // the present key is enough to run
    journal_.write(core::Severity::error, "is not used: " + found.error().message);
  runtime::LoopEvents events;
  events.note = [this](const core::Note& note, WallTime at) {
    const Names names(options_.config, loop_->member());
    journal_.write(note, names);
    reports_->on_note(note, at, names);
    if (audit_) audit_->on_note(note);
    history::record_health(*loop_, note, at);
  };
  events.step = [this](const wire::StepMessage& step) {
    archive_.add(step);
    pacemaker_.on_step(step);
    if (step.teller == self_.id)
      metrics_.on_step(step, history::counted_from(loop_->book(), step), self_.id);
  };
  events.amend = [this](core::Note& note) { recorder_->amend(note); };
  events.reply = [this](const core::Reply& reply) {
    requests_->on_reply(reply);
    migrations_->desk.on_reply(reply);
  };
  events.migration = [this](const core::MigrationEvent& event) {
    migration_check_.on_event(event);
    migrations_->tracker.on_event(event);
  };
  events.migration_progress = [this](const core::MigrationProgress& progress) {
    migration_check_.on_progress(progress);
    migrations_->tracker.on_progress(progress);
  };
  events.described = [this](const port::ActDone& done) { requests_->on_described(done); };
  events.protected_ = [this](const std::vector<GuestId>& guests) { write_protected(guests); };
  events.device_asked = [this](const wire::DeviceAsk& ask) { look_at_device(ask); };
  events.device_round = [this](const runtime::DeviceRounds::Ended& ended) {
    requests_->on_device_round(ended);
  };
  events.report_asked = [this](const wire::ReportAsk& ask) { reports_->reporter().on_ask(ask); };
  events.report_answered = [this](const wire::ReportAnswer& answer) {
    reports_->reporter().on_answer(answer);
  };
  events.beat = [this](const Beat& beat, Instant at) {
    overview_.on_beat(beat, at);
    health_.on_beat(beat, at);
  };
  events.host_report = [this](const wire::HostReport& report) {
    overview_.on_report(report);
    tls_.on_report(report);
  };
  events.relay_request = [this](const auto& request) { others_->relay.on_request(request); };
  events.relay_reply = [this](const auto& reply) { others_->relay.on_reply(reply); };
  loop_ = std::make_unique<runtime::Loop>(
      runtime::LoopOptions{settings_of(options_.config, self_), key, std::move(next), key_store(),
                           overview_.run()},
      runtime::Clock{read_clocks},
      runtime::Ports{*volume_, *beats_, *power_, *ring_, *hypervisor_, *quorum_, aborter_,
                     outlets_.get(), &balance_worker_},
      std::move(events));
  for (const auto& step : archive_.load()) {
    loop_->remember(step);
    if (step.teller != self_.id) pacemaker_.on_step(step);  // this host may have booted since
  }
  needs_.disk_copies().set_confirmer([this](HostId host, GuestId guest, const auto& done) {
    others_->relay.ask(host, images_confirm_request(guest), kRelayAcceptTimeout,
                       [done](const boost::json::value& reply) { done(images_confirmed(reply)); });
  });
  others_ = std::make_unique<OtherHosts>(
      options_.config, *loop_, [this] { return sight(); }, serve(Socket::relay));
  requests_ = std::make_unique<Requests>([this] { return sight(); }, *hypervisor_,
                                         needs_.inspections(),
                                         [this](const std::string& xml, auto answer) {
                                           disk_guard_.check(xml, [this, answer](auto why) {
                                             asio::post(io_, [answer, why] { answer(why); });
                                           });
                                         },
                                         arrives<core::Input>(),
                                         KeyWishes{[this](const auto& drawn, const auto& by) {
                                                     wake();
                                                     return loop_->keys().begin(drawn, by,
                                                                                read_clocks());
                                                   },
                                                   [this](const auto& by) {
                                                     wake();
                                                     return loop_->keys().give_up(
                                                         by, read_clocks().at);
                                                   }},
                                         [this](wire::DeviceAsk ask) {
                                           return ask_devices(std::move(ask));
                                         });
  definitions_ = std::make_unique<DefinitionExchange>(
      requests_->to_core, others_->relay,
      std::filesystem::path(options_.protected_list).parent_path() / "unrecorded");
  if (options_.config.domains.size() > 1)
    requests_->to_core.search_owners_by(
        [this](GuestId guest, OwnerFound then) { owners_.find(guest, std::move(then)); });
}

control::Handler Daemon::Impl::serve(Socket socket) {
  return [this, socket](const boost::json::object& request, const control::Answer& answer) {
    dispatch({[this] { return sight(); }, *requests_, pacemaker_, *reports_, &others_->router,
              migrations_.get(), &tls_, &needs_.disk_copies(), &health_, &others_->relay,
              &history_, balance_.get(), audit_.get(), &applier_, &live_, &watch_,
              &volume_service_, &what_if_, definitions_.get()},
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
  if (auto opened = open_adapters(); !opened) return opened.error();
  make_loop(key.value());
  open_audit();
  open_recorder();
  open_migrations();
  open_alerts();
  open_metrics();
  return success();
}

void Daemon::Impl::open_audit() {
  audit_ = std::make_unique<AuditDesk>(
      io_, options_.config, self_, *loop_, others_->relay,
      AuditDesk::Places{std::filesystem::path(options_.archive).parent_path() / "audit",
                        std::filesystem::path(options_.control_socket).parent_path(),
                        options_.config_file});
  watch_ = audit_->watch();
}

void Daemon::Impl::open_recorder() {
  auto last_run = last_run_.found();
  if (const auto& device = options_.config.watchdog.device; device && !options_.config.watchdog.lab)
    last_run.watchdog_reset = history::watchdog_caused_boot(*device);
  recorder_.emplace(*loop_, last_run, [this](GuestId guest) {
    hypervisor_->count_disk_requests(guest, [this, guest](auto completed) {
      asio::post(io_, [this, guest, completed] { recorder_->on_requests(guest, completed); });
    });
  });
  last_run_.keep_current();
}

void Daemon::Impl::open_migrations() {
  Migrations::Hands hands;
  hands.tell = [this](const core::Note& note) { loop_->tell(note); };
  hands.probe = [this](GuestId guest, const UpWhen& when, const std::function<void(bool)>& then) {
    if (when.sign == UpSign::port) return probe_port(io_, when, then);
    hypervisor_->ask_agent(guest, [this, then](bool answers) {
      asio::post(io_, [then, answers] { then(answers); });
    });
  };
  hands.plan = [this](const MigrationAsk& ask, MigrationCheck::Done done) {
    migration_check_.plan(ask, std::move(done));
  };
  migrations_ = std::make_unique<Migrations>(
      requests_->to_core, others_->relay, std::move(hands),
      std::filesystem::path(options_.archive).parent_path() / "migrations.jsonl");
  balance_ = std::make_unique<BalanceDesk>(io_, migrations_->sight, migrations_->finder,
                                           migrations_->tracker);
}

// No guest is to suffer for a port that somebody else has.
void Daemon::Impl::open_metrics() {
  const auto& wanted = options_.config.metrics;
  if (!wanted) return;
  auto server = MetricsServer::create(io_, wanted->address, wanted->port, [this] {
    const auto now = sight();
    return metrics_.text(status(now)) + migrations_->tracker.metrics() +
           health_metrics(domain_health(now), own_health(now)) +
           balance_metrics(balance_state(now));
  });
  if (server)
    metrics_server_ = std::move(server).value();
  else
    journal_.write(core::Severity::error, "tells no metrics: " + server.error().message);
}

void Daemon::Impl::open_reports() {
  report::Hands hands;
  hands.self = self_.id;
  hands.say = [this](const wire::RingMessage& message) {
    asio::post(io_, [this, message] { loop_->say(message); });
  };
  hands.log = [this](core::Severity severity, const std::string& text) {
    journal_.write(severity, text);
  };
  hands.wall = [] { return read_clocks().wall; };
  reports_ = std::make_unique<ReportDesk>(options_.config, self_, options_.reports,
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
  overview_.before_turn(arrivals, read_clocks().at);
  health_.before_turn(arrivals);
  recorder_->before_turn(arrivals);
  migrations_->verifier.before_turn(arrivals, read_clocks());
  loop_->turn(arrivals);
  tls_.after_turn(loop_->member(), overview_, read_clocks().at);
  if (overview_.due()) overview_.publish(sight());
  needs_.after_turn(loop_->member());
  others_->relay.tick();
  migrations_->tick();
  others_->router.tick();
  tell_ready();
  if (leaves_ && loop_->member().left()) return io_.stop();
  const auto wait = loop_->deadline() - read_clocks().at;
  timer_.expires_after(std::max(wait, Duration::zero()));
  timer_.async_wait([this](error_code cancelled) {
    if (!cancelled) turn();
  });
}

void Daemon::Impl::tell_ready() {
  if (!ready_by_ || (!loop_->member().ready() && read_clocks().at < *ready_by_)) return;
  ready_by_.reset();
  if (const auto told = proc::notify("READY=1"); !told)
    journal_.write(core::Severity::warning, told.error().message);
}

void Daemon::Impl::sample_load() {
  journal_.flush();
  inbox_.put(core::Input{sampler_.sample()});
  foresight_.look(loop_->member(), read_clocks().at);
  up_watch_.look(loop_->member(), read_clocks().at);
  disk_guard_.look(loop_->member());
  if (options_.config.migration) migration_audit_.every_second(loop_->member(), read_clocks().at);
  needs_.every_second(loop_->member(), geometry_, read_clocks().at);
  if (auto missing = disk_guard_.with_conflicts(needs_.missing());
      missing != told_missing_) {
    told_missing_ = missing;
    inbox_.put(core::Input{core::HostMisses{std::move(missing)}});
  }
  if (auto trouble = archive_.trouble(); trouble != told_trouble_) {
    told_trouble_ = std::move(trouble);
    if (!told_trouble_.empty()) journal_.write(core::Severity::error, told_trouble_);
  }
  restore_marks(*hypervisor_, loop_->member(), self_.id);
  overview_.every_second(loop_->member(), read_clocks().at);
  health_.every_second(read_clocks().at);
  balance_->every_second();
  definitions_->every_second(loop_->member(), read_clocks().at);
  audit_->every_second();
  look_at_watchdog();
  look_for_shutdown();
  if (options_.config.migration && conditions_.due(read_clocks().at))
    asio::post(system_looks_, [this] {
      if (const auto changed = conditions_.read_changes(read_clocks().wall))
        inbox_.put(core::Input{*changed});
    });
  complete_list();
  load_timer_.expires_after(kLoadInterval);
  load_timer_.async_wait([this](error_code cancelled) {
    if (!cancelled) sample_load();
  });
}

// Before it ends a guest, and so before others give one to this host. All may be shut down at once.
void Daemon::Impl::look_for_shutdown() {
  if (::access(kNoLogin, F_OK) != 0 && !loop_->member().another_stops()) return;
  asio::post(system_looks_, [this] {
    if (proc::system_stops(kSystemdPatience) == true)
      inbox_.put(core::Input{core::MachineStops{}});
  });
}

// The core takes a host without a lease as it is; that one is wanted stands in wardom.toml.
void Daemon::Impl::look_at_watchdog() {
  const auto& member = loop_->member();
  const bool missing = options_.config.watchdog.device && member.uses_volume() &&
                       member.lease() == LeaseState::none;
  const auto now = loop_->now().at;
  if (!missing) return without_watchdog_.reset();
  if (!without_watchdog_) without_watchdog_ = now + kWatchdogPatience;
  if (now < *without_watchdog_) return;
  without_watchdog_ = Instant::never();
  loop_->tell({core::Severity::error, "disk", self_.id, {}, {}, {},
               "holds no lease, though wardom.toml names a watchdog: its silence proves nothing; "
               "wardom-keeper's log says why",
               {}, core::Event::watchdog_missing});
}

void Daemon::Impl::write_protected(const std::vector<GuestId>& guests) {
  disk_guard_.look(loop_->member());
  if (const auto error = protected_list_.write(guests, loop_->member().reads_all()))
    journal_.write(core::Severity::error, *error);
}

// As soon as it can be.
void Daemon::Impl::complete_list() {
  const auto& member = loop_->member();
  if (member.ready() && protected_list_.needs_rewrite(member.reads_all()))
    write_protected(member.protected_guests());
}

// Stops once the core has left, or after a while; but waits for guests that the machine's shutdown
// ends, and asks systemd for the time.
void Daemon::Impl::leave() {
  inbox_.put(core::Input{core::Leaving{proc::system_stops(kSystemdPatience).value_or(false)}});
  leaves_ = true;
  await_end();
}

void Daemon::Impl::await_end() {
  leave_timer_.expires_after(kLeavePatience + kTellingBeats * options_.config.timing.beat_interval);
  leave_timer_.async_wait([this](error_code) {
    // Once that has ended there is the last word, which takes as long again.
    const bool handed_over = std::exchange(hands_over_, loop_->member().hands_over());
    if (!hands_over_ && !handed_over) return io_.stop();
    if (proc::has_supervisor())
      if (const auto told = proc::notify(kMoreTime); !told)
        journal_.write(core::Severity::warning, told.error().message);
    await_end();
  });
}

void Daemon::Impl::run() {
  signals_.async_wait([this](error_code cancelled, int) {
    if (!cancelled) leave();
  });
  journal_.write(core::Severity::notice,
                 "wardomd " WARDOM_VERSION " on " + self_.name + ", domain " +
                     options_.config.find_domain(self_.domain)->name);
  if (proc::has_supervisor()) ready_by_ = read_clocks().at + kReadyTimeout;
  sample_load();
  turn();
  io_.run();
  // A BMC has few sessions, and keeps one that is not closed for a minute. No turn follows.
  power_.reset();
  outlets_.reset();
  reports_->reporter().flush(kReportPatience);
  control_->stop_serving_users();
  audit_->flush(kReportPatience);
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
