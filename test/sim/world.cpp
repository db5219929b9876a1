#include "test/sim/world.hpp"

#include <algorithm>
#include <cstdio>

#include "libha/core/base/fourth_level.hpp"
#include "libha/wire/decision.hpp"

namespace wardom::sim {
namespace {

constexpr std::uint64_t kSecret = 7;
constexpr int kRestless = 1000;

std::array<std::uint8_t, 32> secret() {
  std::array<std::uint8_t, 32> bytes{};
  bytes.fill(kSecret);
  return bytes;
}

std::uint64_t digest_of(const HostsFile& file) {
  const std::hash<Places> hash;
  std::uint64_t digest = hash(file.members);
  for (const auto& moved : file.moved) digest = digest * 1099511628211ULL + hash(moved);
  return digest;
}

// Guests of small runs have ids that are easily told apart in a trace.
constexpr std::size_t kPlainGuests = 80;

GuestId guest_id(std::size_t number) {
  GuestId id;
  id.bytes.fill(static_cast<std::uint8_t>(0xa0 + number % kPlainGuests));
  if (number >= kPlainGuests) {
    id.bytes[0] = static_cast<std::uint8_t>(number / kPlainGuests);
    id.bytes[1] = static_cast<std::uint8_t>(number / kPlainGuests >> 8);
  }
  return id;
}

std::size_t number_of(const GuestId& id) {
  const std::size_t rest = id.bytes[2] - 0xa0u;
  return id.bytes[1] == id.bytes[2] ? rest
                                    : rest + kPlainGuests * (id.bytes[0] + 256u * id.bytes[1]);
}

}  // namespace

wire::Key beat_key() { return wire::Key(secret()); }

Domain::Domain(Options o)
    : options(std::move(o)),
      cut(options.hosts),
      loss(options.hosts),
      net(options.seed, 1),
      disk(options.seed, 2),
      machine(options.seed, 3),
      virt(options.seed, 4),
      ids(options.seed, 5),
      crm(options.seed, 7),
      movers(options.seed, 8),
      tenders(options.seed, 9) {
  for (std::size_t i = 0; i < options.hosts; ++i) {
    auto host = std::make_unique<Host>();
    host->id = HostId{static_cast<std::uint16_t>(i + 1)};
    host->index = i;
    host->domain = domain_of(i);
    host->ballot_base = volume_hosts() * host->domain.value;
    host->acks_lost = options.acks_lost;
    if (options.upgrades) host->speaks.newest = options.upgrades_from.value_or(previous_level());
    if (options.file) host->file = *options.file;
    for (std::size_t at = 0; at < options.hosts && options.domains > 1; ++at)
      if (!same_domain(i, at)) host->file.members.reset(at);
    host->clock_ppm = static_cast<std::int64_t>(machine.below(20001)) - 10000;
    if (machine.chance(300)) host->clock_ppm = machine.chance(500) ? 10000 : -10000;
    hosts.push_back(std::move(host));
  }
  Stream responses(options.seed, 6);
  for (std::size_t i = 0; i < options.guests; ++i) {
    GuestTruth guest;
    guest.id = guest_id(i);
    guest.name = "g" + std::to_string(i);
    // Half of them have a response that ends them.
    constexpr std::optional<IsolationResponse> kResponses[] = {
        std::nullopt, IsolationResponse::leave, IsolationResponse::shutdown,
        IsolationResponse::kill};
    guest.isolation = options.isolation ? options.isolation : kResponses[responses.below(4)];
    if (options.priorities) guest.priority = static_cast<std::int32_t>(i);
    guests.push_back(guest);
  }
  clock.in(ms(50), [this] { ring_tick(); });
}

Domain::~Domain() = default;

void Domain::trace(const std::string& text) const {
  if (!options.trace) return;
  std::printf("%10.4f %s\n", static_cast<double>(clock.now().count()) / 1e9, text.c_str());
}

void Domain::fail(int code, const std::string& what) {
  if (violation) return;
  char at[32];
  std::snprintf(at, sizeof at, "at %.4f s: ", static_cast<double>(clock.now().count()) / 1e9);
  violation = Violation{code, at + what};
  trace("VIOLATION " + what);
}

Duration Domain::local(const Host& host, Time at) const {
  const auto up = (at - host.booted).count();
  return Duration{up + up / 1000000 * host.clock_ppm};
}

Time Domain::when(const Host& host, Instant at) const {
  if (at == Instant::never()) return Time::max();
  // local() the other way round, rounded up: a turn before its time would have nothing to do.
  const auto passed = at.since_boot.count();
  const auto rate = 1000000 + host.clock_ppm;
  return host.booted + Duration{passed / rate * 1000000 + passed % rate * 1000000 / rate} + us(20);
}

// ---- machine ------------------------------------------------------------------------------------

void Domain::power_on(Host& host, Duration boot_time) {
  if (host.powered || !host.bmc.powered) return;
  trace("host " + std::to_string(host.id.value) + " is powered on");
  host.powered = true;
  host.frozen = false;
  ++host.life;
  host.booted = clock.now();
  host.joined = false;
  host.libvirt_words.clear();
  on_host(host, boot_time, [this, &host] { boot(host); });
}

void Domain::power_off(Host& host, bool pull, Duration late) {
  if (pull) host.bmc.powered = false;
  if (!host.powered) return;
  lose_untold_wishes(host);
  nfs.on_power_off(host);
  drbd.on_power_off(host);
  host.ended_life = host.life;
  host.late_until = clock.now() + late;
  // What an earlier reset of this host has left under way goes with the power.
  for (auto& [guest, last] : written_until)
    if (last.from == host.id) last.until = std::min(last.until, clock.now() + late);
  for (const auto& [guest, qemu] : host.qemus)
    written_until[guest] = {host.id, clock.now() + disk.between(Duration{0}, late)};
  for (auto& io : std::exchange(host.stalled, {})) clock.in(disk.between(us(10), kLate), io);
  trace("host " + std::to_string(host.id.value) + (pull ? " is pulled" : " is powered off"));
  host.powered = false;
  host.frozen = false;
  ++host.life;
  ++host.keeper_life;
  ++host.daemon_life;
  ++host.libvirt_life;
  host.deferred.clear();
  host.qemus.clear();
  host.sending.clear();
  host.arrivals.clear();
  host.halves.clear();
  host.halves_running.clear();
  host.left_paused.clear();
  host.partial.clear();
  host.off_by.clear();
  host.shuts_down = false;
  host.loop.reset();
  host.inbox.clear();
  host.keeper_up = host.volume_told = host.joined = host.daemon_hung = host.ring_formed = false;
  host.ring.reset();
  host.ring_held.clear();
  host.cares.clear();
  host.in_flight.clear();
  host.flying = 0;
  host.busy_until.clear();
  host.starting.clear();
  host.libvirt_hung = false;
  host.libvirt_queue.clear();
  host.blocked.clear();
  host.turn_at = host.timer_at = Time::max();
  host.busy_till = Time{0};
  host.listed.clear();
  host.ladder.reset();
  host.ride.reset();
  host.keeper_waits = false;
  host.majority = {};
  host.unasked.clear();
  host.guardian.reset();
  host.journal.reset();
  host.request = {};
  host.grants.clear();
  host.votes = {};
  host.votes_under = {};
  host.released.reset();
  host.earlier.clear();
  host.renew = false;
  host.dog = {};
  host.epoch = {};
  host.greeted = 0;
  host.suspended = false;
  host.hold = {};
  host.may_serve = false;
}

void Domain::boot(Host& host) {
  host.corosync_up = host.libvirt_up = true;
  nfs.on_boot(host);
  drbd.on_boot(host);
  start_keeper(host);
  on_host(host, machine.between(ms(50), ms(500)), [this, &host] { start_daemon(host); });
}

void Domain::freeze(Host& host) {
  if (!host.powered || host.frozen) return;
  trace("host " + std::to_string(host.id.value) + " hangs");
  feed(host);
  host.frozen = true;
}

void Domain::thaw(Host& host) {
  if (!host.frozen) return;
  trace("host " + std::to_string(host.id.value) + " goes on");
  host.frozen = false;
  host.thawed_at = clock.now();
  if (host.suspended) {  // its clock stood still, and so did its watchdog
    const auto time = clock.now() - host.suspended_at;
    host.suspended = false;
    host.booted += time;
    host.dog.fed += time;
    watch_dog(host);
  }
  for (auto& what : std::exchange(host.deferred, {}))
    on_host(host, machine.between(us(0), ms(5)), std::move(what));
}

void Domain::suspend(Host& host) {
  if (!host.powered || host.frozen) return;
  freeze(host);
  host.suspended = true;
  host.suspended_at = clock.now();
}

void Domain::resume(Host& host) {
  if (host.suspended) thaw(host);
}

// ---- the daemon ---------------------------------------------------------------------------------

DomainId Domain::guardian_of(DomainId ward) const {
  if (options.domains == 1 || !options.guarded) return {};
  return DomainId{static_cast<std::uint16_t>(ward.value == 1 ? options.domains : ward.value - 1u)};
}

core::GuardSettings Domain::guard_of(DomainId own) const {
  core::GuardSettings guard;
  guard.own = own;
  guard.guardian = guardian_of(own);
  for (const auto& host : hosts) {
    const auto domain = domain_of(host->index);
    if (domain == own) continue;
    guard.others[domain].push_back(host->id);
    if (guardian_of(domain) == own) guard.wards = {domain};
    if (guardian_of(domain) != own && guard.guardian != domain) continue;
    guard.devices.bmc_names[host->id] = "simulated";
    if (options.outlets)
      guard.devices.outlets[host->id] = {{"pdu:" + std::to_string(host->id.value)}};
  }
  return guard;
}

void Domain::start_daemon(Host& host) {
  if (host.loop || !host.powered) return;
  if (!host.file.members.test(host.index))
    return trace("daemon " + std::to_string(host.id.value) + " is not named in its wardom.toml");
  trace("daemon " + std::to_string(host.id.value) + " starts");
  ++host.daemon_life;
  host.daemon_since = clock.now();
  host.daemon_hung = host.volume_told = false;
  host.inbox.clear();
  host.daemons_told.reset();
  host.ring_hurried = false;
  host.hands = std::make_unique<Hands>(*this, host);
  core::MemberSettings member;
  member.self = host.id;
  host.running = host.file;
  for (const auto& one : hosts) {
    if (!host.file.members.test(one->index)) continue;
    member.members.push_back(one->id);
    member.bmc_names[one->id] = "simulated";
    if (one->id != host.id) member.with_bmc.push_back(one->id);
    if (options.outlets) member.outlets[one->id] = {{"pdu:" + std::to_string(one->id.value)}};
  }
  member.domain = domain_of(host.index);
  if (options.domains > 1) member.guard = guard_of(member.domain);
  if (host.speaks.newest < kFourthLevel) member.guard.devices = {};
  member.timing = options.timing;
  member.config_digest = digest_of(host.file) << 32;
  member.placing.policy.reserve_mib = 64;
  member.stay_up = options.stays_up;
  member.ride_out = rides_out(host);
  if (!options.fenced.contains(host.index)) member.majority_timeout = options.majority;
  member.boot_timeout = options.boot_timeout;
  member.hurry_ring = options.hurry;
  member.grants_always = options.grants_always;
  member.guests.failures.steady = ms(1000);  // guests that move all the time run nowhere for long
  guest_store.configure(member.guests.failures);
  if (options.crashes) member.guests.parallel_starts = static_cast<unsigned>(1 + options.seed % 3);
  member.guests.migrates =
      options.tends || options.balances || options.health.mode == core::HealthMode::act;
  member.guests.balance = options.balance;
  if (options.balance_advising.contains(host.index))
    member.guests.balance.mode = core::BalanceMode::advise;
  member.guests.health = options.health;
  if (options.advising.contains(host.index)) member.guests.health.mode = core::HealthMode::advise;
  member.guests.migration = options.migration;
  member.placing.waves.after_patience = ms(15000);
  member.placing.cold_start = options.cold_start;
  member.seed = ids.next();
  member.speaks = host.speaks;
  member.identity.boot_id = boot_id_of(host);
  member.identity.machine_id.bytes[0] = member.identity.dmi_uuid.bytes[1] =
      static_cast<std::uint8_t>(host.id.value);
  runtime::LoopEvents events;
  events.note = [this, &host](const core::Note& note, WallTime) {
    ++notes;
    ailments.check_note(host, note);
    if (note.event != core::Event::none)
      told.push_back({note.event, host.id, note.host, note.guest});
    if (note.source == "target" && note.step == core::Step::stays)
      ++marks["isolation response called off"];
    if (options.trace)
      trace("  [" + std::to_string(host.id.value) + "] " + note.source +
            (note.host == kNoHost ? "" : " host " + std::to_string(note.host.value)) +
            (note.guest.is_zero() ? "" : " guest " + truth(note.guest)->name) + ": " + note.text);
  };
  events.reply = [this, &host](const core::Reply& reply) {
    if (host.fencings.contains(reply.request.value)) return fenced(host, reply);
    if (take_answer(host, reply) || take_moved(host, reply) || operations.take_reply(host, reply) ||
        drbd.take_reply(reply))
      return;
    if (host.tended.erase(reply.request.value) > 0)
      return trace("  [" + std::to_string(host.id.value) + "] reply about maintenance: " +
                   (reply.ok ? "ok" : reply.text));
    const auto found = host.replies.find(reply.request.value);
    if (found == host.replies.end()) return fail(129, "a reply to nobody");
    auto* guest = truth(found->second.first);
    trace("  [" + std::to_string(host.id.value) + "] reply about " + guest->name + ": " +
          (reply.ok ? "ok" : reply.text));
    if (reply.ok) guest->is_protected = found->second.second;
    host.replies.erase(found);
  };
  events.step = [this, &host](const wire::StepMessage& step) {
    if (hooks) hooks->step(host, step);
  };
  if (hooks) events.amend = [this, &host](core::Note& note) { hooks->amend(host, note); };
  const bool journals = host.speaks.newest >= kFourthLevel;
  if (journals)
    events.journal = [this, &host](const core::BootJournal& journal) {
      if (options.planted != Planted::journal_lapses || !bent()) host.journal = journal;
      return true;
    };
  events.described = [](const port::ActDone&) {};
  events.protected_ = [](const std::vector<GuestId>&) {};
  events.device_asked = [](const wire::DeviceAsk&) {};
  events.device_round = [](const runtime::DeviceRounds::Ended&) {};
  events.report_asked = [](const wire::ReportAsk&) {};
  events.report_answered = [](const wire::ReportAnswer&) {};
  host.loop = std::make_unique<runtime::Loop>(
      runtime::LoopOptions{member, secret(), {}, {}, ids.next() | 1},
      runtime::Clock{[this, &host] {
        host.last_now = std::max(local(host, clock.now()), host.last_now + Duration{1});
        return core::Now{{host.last_now},
                         {1700000000000 + whole_ms(clock.now()) + 3 * host.id.value +
                          host.wall_off_ms}};
      }},
      runtime::Ports{*host.hands, *host.hands, *host.hands, *host.hands, *host.hands,
                     *host.hands, *host.hands, host.hands.get(), host.hands.get(),
                     host.hands.get(), host.hands.get()},
      std::move(events));
  host.last_now = Duration{0};
  if (journals && host.journal) host.loop->recall(*host.journal);
  if (hooks) hooks->started(host);
  operations.on_daemon_start(host);
  ceph.on_daemon_start(host);
  nfs.on_daemon_start(host);
  greet(host);
  if (host.libvirt_up) {
    const auto life = host.libvirt_life;
    on_host(host, machine.between(ms(5), ms(200)), [this, &host, life] {
      in_libvirt(host, StartStep::none, [this, &host, life] {
        if (!host.libvirt_up || host.libvirt_life != life) return;
        from_libvirt(host, us(50), port::HypervisorUp{guests_of(host)});
      });
    });
  }
  to_daemon(host, ms(1), core::Input{Load{
                             static_cast<std::uint32_t>(machine.below(900)), 8, 65536, 60000}});
  tell_ring(host);
  wake(host);
}

void Domain::kill_daemon(Host& host) {
  if (!host.loop) return;
  trace("daemon " + std::to_string(host.id.value) + " is killed");
  operations.take_paused_arrivals(host);
  ++host.daemon_life;
  host.loop.reset();
  host.inbox.clear();
  host.volume_told = host.daemon_hung = false;
  host.view = {};
  host.turn_at = Time::max();
  host.replies.clear();
  host.fencings.clear();
  host.orders.clear();
}

void Domain::hang_daemon(Host& host, bool hung) {
  if (!host.loop || host.daemon_hung == hung) return;
  trace("daemon " + std::to_string(host.id.value) + (hung ? " hangs" : " goes on"));
  host.daemon_hung = hung;
  if (!hung) wake(host);
}

void Domain::to_daemon(Host& host, Duration delay, runtime::Arrival arrival) {
  on_host(host, delay, [this, &host, life = host.daemon_life,
                        held = std::make_shared<runtime::Arrival>(std::move(arrival))] {
    arrive(host, life, std::move(*held));
  });
}

void Domain::from_libvirt(Host& host, Duration delay, runtime::Arrival arrival) {
  host.libvirt_words.emplace_back(host.daemon_life, std::move(arrival));
  on_host(host, delay, [this, &host] {
    auto [life, word] = std::move(host.libvirt_words.front());
    host.libvirt_words.pop_front();
    arrive(host, life, std::move(word));
  });
}

void Domain::send_datagram(Host& to, Duration delay, Link link,
                           std::span<const std::uint8_t> bytes) {
  std::vector<std::uint8_t> copy(bytes.begin(), bytes.end());
  on_host(to, delay, [this, &to, life = to.daemon_life, link, copy = std::move(copy)]() mutable {
    if (to.inbox.size() > 200) return;  // the socket's buffer is full
    arrive(to, life, port::Datagram{link, std::move(copy)});
  });
}

void Domain::arrive(Host& host, std::uint64_t daemon_life, runtime::Arrival&& arrival) {
  if (host.daemon_life != daemon_life || !host.loop) return;
  host.inbox.push_back(std::move(arrival));
  wake(host);
}

// A turn takes a moment: what comes meanwhile is taken together by the next one.
void Domain::wake(Host& host) {
  if (host.frozen || host.daemon_hung) return;
  if (clock.now() < host.busy_till) return schedule_turn(host, host.busy_till);
  turn(host);
}

void Domain::schedule_turn(Host& host, Time at) {
  host.turn_at = at;
  if (at >= host.timer_at) return;  // that event will see to it
  host.timer_at = at;
  clock.at(at, [this, &host, at, life = host.life] {
    if (host.life == life && host.timer_at == at) timer(host);  // else an earlier one ran
  });
}

void Domain::timer(Host& host) {
  host.timer_at = Time::max();
  if (host.turn_at == Time::max()) return;
  if (host.turn_at > clock.now()) return schedule_turn(host, host.turn_at);
  if (host.frozen)
    host.deferred.push_back([this, &host] { turn(host); });
  else
    turn(host);
}

void Domain::turn(Host& host) {
  host.turn_at = Time::max();
  if (!host.loop || host.daemon_hung || host.frozen || violation) return;
  ++turns;
  std::swap(host.inbox, taken);
  if (hooks) hooks->before_turn(host, taken);
  host.loop->turn(taken);
  taken.clear();
  host.busy_till = clock.now() + us(30);
  const auto deadline = when(host, host.loop->deadline());
  host.restless = deadline > clock.now() ? 0 : host.restless + 1;
  if (host.restless > kRestless)
    return fail(129, "Rests: the daemon of host " + std::to_string(host.id.value) +
                         " asks for turn after turn, and does nothing in them");
  if (deadline != Time::max()) schedule_turn(host, std::max(deadline, clock.now() + us(50)));
}

// ---- guests -------------------------------------------------------------------------------------

const GuestTruth* Domain::truth(GuestId guest) const {
  const auto at = number_of(guest);
  return at < guests.size() && guests[at].id == guest ? &guests[at] : nullptr;
}

Host* Domain::runner(GuestId guest) {
  for (auto& host : hosts)
    if (host->qemus.contains(guest) && !ceph.is_stale(*host, guest)) return host.get();
  return nullptr;
}

std::string Domain::xml_of(GuestId guest, std::uint32_t version) const {
  return "<domain><uuid>" + to_uuid(guest) + "</uuid><version>" + std::to_string(version) +
         "</version></domain>";
}

std::uint32_t Domain::version_of(const std::string& xml) {
  const auto at = xml.find("<version>");
  return at == std::string::npos ? 0 : static_cast<std::uint32_t>(std::stoul(xml.substr(at + 9)));
}

port::GuestState Domain::state_of(const Host& host, GuestId guest) const {
  port::GuestState state;
  state.guest = guest;
  if (const auto* known = truth(guest)) state.name = known->name;
  state.persistent = host.definitions.contains(guest);
  const auto sent = host.sending.find(guest);
  const bool stopped = host.halves.contains(guest) || host.left_paused.contains(guest) ||
                       (sent != host.sending.end() && sent->second.stopped.has_value());
  state.in_post_copy = host.halves.contains(guest) || host.partial.contains(guest);
  state.state = host.qemus.contains(guest)                  ? port::RunState::running
                : host.arrivals.contains(guest) || stopped ? port::RunState::paused
                : state.persistent                          ? port::RunState::shut_off
                                                            : port::RunState::absent;
  state.paused_by_user = host.qemus.contains(guest) && operations.is_paused(guest);
  if (state.paused_by_user) state.state = port::RunState::paused;
  if (host.arrivals.contains(guest) && host.arrivals.at(guest).whole)
    state.paused_by_user = true;  // libvirt's reason for it
  state.paused_by_libvirt = host.left_paused.contains(guest);
  if (host.halves_running.contains(guest)) state.state = port::RunState::running;
  if (host.arrivals.contains(guest) && host.arrivals.at(guest).ending)
    state.state = port::RunState::in_shutdown;
  const auto off_by = host.off_by.find(guest);
  if (state.state == port::RunState::shut_off && off_by != host.off_by.end())
    state.cause = off_by->second;
  if (host.has_qemu(guest)) state.process = {2 + guest.bytes[15], host.life + 1, ""};
  return state;
}

// Defined there, or running.
std::vector<port::GuestState> Domain::guests_of(const Host& host) const {
  std::set<GuestId> there;
  for (const auto& [guest, version] : host.definitions) there.insert(guest);
  for (const auto& [guest, qemu] : host.qemus) there.insert(guest);
  for (const auto& [guest, arrival] : host.arrivals) there.insert(guest);
  for (const auto& [guest, job] : host.halves) there.insert(guest);
  for (const auto& [guest, qemu] : host.left_paused) there.insert(guest);
  std::vector<port::GuestState> states;
  for (const auto& guest : there) states.push_back(state_of(host, guest));
  return states;
}

// The one place where a guest begins to run, and so the place to look for a second runner.
void Domain::run_qemu(Host& host, GuestId guest, std::uint32_t version, const char* by) {
  if (runner(guest) != nullptr ? ceph.overtakes(host, guest) : ceph.bars(host, guest))
    return void(host.qemus[guest] = Qemu{version, ++qemus_started});
  for (auto& other : hosts)
    if (other->qemus.contains(guest) && !ceph.overtakes(*other, guest))
      return fail(129, "OneRunner: " + truth(guest)->name + " starts on host " +
                           std::to_string(host.id.value) + " by " + by + ", and runs on host " +
                           std::to_string(other->id.value) + (other->frozen ? " (frozen)" : ""));
  if (const auto known = recorded.find(guest); known != recorded.end() && version < known->second)
    return fail(129, "a stale definition of " + truth(guest)->name + " is started: version " +
                         std::to_string(version) + ", recorded was " +
                         std::to_string(known->second));
  if (const auto last = written_until.find(guest);
      last != written_until.end() && clock.now() < last->second.until &&
      !ceph.overtakes(*hosts[last->second.from.value - 1u], guest))
    return fail(129, "OneRunner: " + truth(guest)->name + " starts on host " +
                         std::to_string(host.id.value) +
                         " while a write of its dead runner is under way");
  trace("guest " + truth(guest)->name + " runs on host " + std::to_string(host.id.value) + " by " +
        by);
  host.qemus[guest] = Qemu{version, ++qemus_started};
  newest_qemu[guest] = qemus_started;
  host.off_by.erase(guest);
  acts = (acts ^ (guest.bytes[0] + 256 * host.id.value)) * 1099511628211ULL;
  acts = (acts ^ static_cast<std::uint64_t>(clock.now().count())) * 1099511628211ULL;
  operations.on_runs(host, guest);
  guest_store.on_runs(host, guest);
  nfs.on_runs(host, guest);
  drbd.on_runs(host, guest);
  if (on_runs) on_runs(host, guest);
}

void Domain::stop_qemu(Host& host, GuestId guest, port::StopCause cause) {
  if (cause == port::StopCause::crashed || cause == port::StopCause::host_signal)
    lose_untold_wishes(host, guest);
  bool ended = host.qemus.erase(guest) + host.arrivals.erase(guest) + host.halves.erase(guest) > 0;
  ended = host.left_paused.erase(guest) > 0 || ended;
  host.halves_running.erase(guest);
  host.partial.erase(guest);
  if (const auto sent = host.sending.find(guest); sent != host.sending.end()) {
    ended = ended || sent->second.stopped;
    const auto answer = sent->second.answer;
    host.sending.erase(sent);
    answer(false, "the guest was ended");
  }
  if (!ended) return;
  host.off_by.erase(guest);
  if (cause == port::StopCause::crashed) host.off_by[guest] = cause;
  trace("guest " + truth(guest)->name + " stops on host " + std::to_string(host.id.value));
  auto state = state_of(host, guest);
  state.cause = cause;
  if (host.libvirt_up) from_libvirt(host, us(200), port::GuestChanged{state});
}

void Domain::restart_libvirt(Host& host, Duration away) {
  if (!host.powered || !host.libvirt_up) return;
  trace("libvirtd " + std::to_string(host.id.value) + " goes down");
  operations.take_paused_arrivals(host);
  host.libvirt_up = false;
  ++host.libvirt_life;
  wake_libvirt(host);
  std::erase_if(host.arrivals, [this](const auto& one) {
    return !one.second.whole || movers.chance(300);
  });
  from_libvirt(host, us(100), port::HypervisorDown{"connection reset"});
  // A guest whose start this cuts short comes up before the new libvirtd is there, or never: that
  // one ends every QEMU that its predecessor had not set going yet.
  for (const auto& [guest, start] : std::exchange(host.starting, {})) {
    start.breaks();
    if (!start.comes_up || !virt.chance(500)) continue;
    on_host(host, away * static_cast<int>(virt.next() % 100) / 100, [=, this, &host] {
      if (host.libvirt_up || host.has_qemu(guest) || host.blocked.contains(guest) ||
          !drbd.is_writable(host, guest))
        return;
      host.definitions[guest] = start.version;
      operations.on_boot(host, guest, start.version, true);
      run_qemu(host, guest, start.version, "its target");
    });
  }
  on_host(host, away, [this, &host] {
    if (host.libvirt_up) return;
    host.libvirt_up = true;
    host.busy_until.clear();
    from_libvirt(host, us(100), port::HypervisorUp{guests_of(host)});
  });
}

// ---- operators ----------------------------------------------------------------------------------

void Domain::protect(Host& host, GuestTruth& guest) {
  if (!host.loop || host.daemon_hung || host.frozen) return;
  core::Protect protect;
  protect.request = Ticket{ids.next() | (1ULL << 63)};
  protect.entry.guest = guest.id;
  protect.entry.name = guest.name;
  protect.entry.memory_kib = options.guest_gib * 1024 * 1024;
  protect.entry.vcpus = 1;
  protect.entry.priority = guest.priority;
  protect.entry.isolation = guest.isolation;
  protect.entry.needs = guest_store.needs_of(guest.id);
  protect.entry.wanted = host.qemus.contains(guest.id) ? Wanted::running : Wanted::stopped;
  protect.entry.xml = xml_of(guest.id, host.definitions.contains(guest.id)
                                           ? host.definitions.at(guest.id)
                                           : guest.version);
  host.replies[protect.request.value] = {guest.id, true};
  to_daemon(host, us(10), core::Input{protect});
}

void Domain::unprotect(Host& host, GuestTruth& guest) {
  if (!host.loop || host.daemon_hung || host.frozen) return;
  core::Unprotect unprotect;
  unprotect.request = Ticket{ids.next() | (1ULL << 63)};
  unprotect.guest = guest.id;
  guest.unprotect_asked = true;
  host.replies[unprotect.request.value] = {guest.id, false};
  to_daemon(host, us(10), core::Input{unprotect});
}

// `virsh define` and `virsh start` of a guest that is not protected.
void Domain::begin(Host& host, const GuestTruth& guest) {
  host.definitions[guest.id] = guest.version;
  drbd.create(host, guest.id);
  run_qemu(host, guest.id, guest.version, "its administrator");
  from_libvirt(host, us(100), port::GuestChanged{state_of(host, guest.id)});
}

// Asks the daemon there, as the libvirt hook does.
bool Domain::hook_allows(Host& host, GuestId guest, core::HookOp op) {
  if (!host.loop || host.daemon_hung) return false;
  const auto answer =
      host.loop->member().may_start(guest, truth(guest)->name, op, host.loop->now().at);
  // Of a guest that its domain does not know, wardomd reads the other domains' tables.
  const auto has_ceded = [&](const Host& member) {
    Decision last;
    for (const auto& one : mates(member))
      if (const auto* cell = store.cell({Region::decision, one->id.value}).newest())
        if (auto said = wire::decode_decision(cell->payload, cell->level).value();
            said.version > last.version)
          last = std::move(said);
    return std::ranges::count(last.ceded, guest, &CededGuest::guest) != 0;
  };
  const auto has_record = [&](const auto& other) {
    const auto* table = other->domain == host.domain ? nullptr : table_of(*other);
    return table != nullptr && std::ranges::any_of(table->guests, [&](const GuestEntry& entry) {
             return entry.guest == guest && !entry.xml.empty();
           }) && !has_ceded(*other);
  };
  if (!answer.known && std::ranges::any_of(hosts, has_record)) return false;
  if (answer.allowed && answer.known)
    to_daemon(host, us(50), core::Input{core::HookAllowed{guest, op}});
  if (answer.allowed) host.blocked.erase(guest);
  return answer.allowed;
}

// `virsh start`.
bool Domain::admin_start(Host& host, GuestTruth& guest) {
  if (!host.powered || host.frozen || !host.libvirt_up || host.has_qemu(guest.id) ||
      host.libvirt_hung || !host.definitions.contains(guest.id) || !guest.is_protected)
    return false;
  if (!hook_allows(host, guest.id, core::HookOp::prepare) ||
      !hook_allows(host, guest.id, core::HookOp::start) || !drbd.is_writable(host, guest.id))
    return false;
  operations.on_boot(host, guest.id, host.definitions.at(guest.id), false);
  run_qemu(host, guest.id, host.definitions.at(guest.id), "its administrator");
  guest.wanted = true;
  from_libvirt(host, us(200), port::GuestChanged{state_of(host, guest.id)});
  return true;
}

void Domain::admin_shutdown(GuestTruth& guest) {
  auto* host = runner(guest.id);
  if (host == nullptr || host->frozen || !host->libvirt_up || !host->loop) return;
  guest.wanted = false;
  stop_qemu(*host, guest.id, port::StopCause::guest_shutdown);
}

void Domain::redefine(GuestTruth& guest) {
  auto* host = runner(guest.id);
  if (host == nullptr || host->frozen || !host->libvirt_up) return;
  host->definitions[guest.id] = ++guest.version;
  from_libvirt(*host, us(300), port::GuestDefined{guest.id, guest.name,
                                               xml_of(guest.id, guest.version), 1024 * 1024, 1,
                                               guest_store.needs_of(guest.id)});
}

void Domain::fence(Host& host, Host& victim, Duration patience, bool wait, bool switches_on) {
  if (!host.loop || host.daemon_hung || host.frozen || &host == &victim) return;
  core::OperatorAsk ask;
  ask.from = host.id;
  ask.request = Ticket{ids.next() | (1ULL << 63)};
  ask.wish = wait ? core::Wish::fence_unless_split : core::Wish::fence;
  ask.host = victim.id;
  ask.time = std::chrono::floor<std::chrono::milliseconds>(patience);
  ask.by = "Pacemaker";
  host.fencings[ask.request.value] = {victim.index, victim.life, switches_on};
  ++marks["fencings asked for"];
  to_daemon(host, us(10), core::Input{ask});
}

void Domain::install(Host& host, const Levels& speaks) {
  if (host.speaks == speaks) return;
  trace("host " + std::to_string(host.id.value) + " gets the release of level " +
        std::to_string(speaks.newest.value));
  host.speaks = speaks;
  // Its keeper has not joined yet, but a daemon of the other release may run.
  if (!host.joined && host.loop)
    on_host(host, ms(2000), [this, &host] {
      kill_daemon(host);
      start_daemon(host);
    });
  if (!host.joined) return;
  kill_keeper(host);
  on_host(host, machine.between(ms(50), ms(300)), [this, &host] {
    if (host.joined) start_keeper(host);
  });
  on_host(host, ms(2000), [this, &host] { kill_daemon(host); });
  on_host(host, machine.between(ms(2050), ms(2500)), [this, &host] {
    if (host.joined) start_daemon(host);
  });
}

// It begins on the next restart of its daemon, whatever causes that.
void Domain::reconfigure(Host& host, const HostsFile& file, Duration later) {
  trace("host " + std::to_string(host.id.value) + " gets a wardom.toml with the members " +
        file.members.to_string().substr(kMaxHosts - hosts.size()));
  host.file = file;
  on_host(host, later, [this, &host] {
    const bool boots = !host.loop && !host.joined;
    if (boots || (host.loop && host.running == host.file)) return;
    kill_daemon(host);
    on_host(host, machine.between(ms(50), ms(300)), [this, &host] { start_daemon(host); });
  });
}

// Datagrams go to the address that the sender's file has, from its own; the receiver takes what
// comes to its own address, from an address that its file has.
bool Domain::addressed(std::size_t from, std::size_t to, Link link) const {
  if (!same_domain(from, to)) return true;
  const auto& sender = hosts[from]->running;
  const auto& receiver = hosts[to]->running;
  const auto l = static_cast<std::size_t>(link);
  return receiver.members.test(from) && sender.moved[l].test(to) == receiver.moved[l].test(to) &&
         sender.moved[l].test(from) == receiver.moved[l].test(from);
}

// Some other host that works names it; or it does so itself, and is the only one that works.
bool Domain::is_member(const Host& host) const {
  const auto names = [&](const Host& one) {
    return one.loop && one.running.members.test(host.index);
  };
  bool alone = true;
  for (const auto& one : hosts) {
    if (one.get() == &host) continue;
    if (names(*one)) return true;
    alone = alone && !one->loop;
  }
  return alone && names(host);
}

void Domain::heal() {
  trace("---- heal");
  healed = true;
  cut.clear();
  loss.clear();
  miswired.clear();
  orphaned_move.on_heal();
  ceph.on_heal();
  abandon_hold(use.change);
  for (auto& host : hosts) {
    thaw(*host);
    hang_daemon(*host, false);
    set_storage(*host, true);
    host->storage_slow = Duration{0};
    host->acks_lost = options.acks_lost;
    if (host->io_errors) host->io_errors_ended = clock.now();
    host->io_errors = host->reads_fail = false;
    host->corosync_up = true;
    host->start_failures = host->start_open = 0;
    host->start_slow = Duration{0};
    host->hangs_at = {};
    host->bmc = Bmc{};
    if (!host->powered) continue;
    if (host->joined && !host->keeper_up) start_keeper(*host);
    if (host->joined && !host->loop) start_daemon(*host);
    if (host->joined && !host->libvirt_up) {
      host->libvirt_up = true;
      restart_libvirt(*host, ms(100));
    }
  }
  drbd.on_heal();
  // Without a majority nothing is promised: then all come back.
  const auto up = std::count_if(hosts.begin(), hosts.end(), [](auto& h) { return h->powered; });
  if (2 * static_cast<std::size_t>(up) <= hosts.size())
    for (auto& host : hosts) power_on(*host, ms(3000));
  for (auto region : {Region::decision, Region::table})
    for (auto& host : hosts) store.change({region, host->id.value}).damaged = false;
}

}  // namespace wardom::sim
