#include "libha/adapters/libvirt/hypervisor.hpp"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <thread>
#include <utility>
#include <vector>

#include "libha/adapters/libvirt/call_pool.hpp"
#include "libha/adapters/libvirt/definition_reader.hpp"
#include "libha/adapters/libvirt/dump_watch.hpp"
#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/guest_calls.hpp"
#include "libha/adapters/libvirt/life_signs.hpp"
#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/libvirt/migration_calls.hpp"
#include "libha/adapters/libvirt/migrations.hpp"
#include "libha/adapters/libvirt/image_lock_watch.hpp"
#include "libha/adapters/libvirt/overlay_check.hpp"
#include "libha/adapters/libvirt/probe_lanes.hpp"
#include "libha/adapters/libvirt/quiet_signals.hpp"
#include "libha/adapters/libvirt/session.hpp"
#include "libha/adapters/libvirt/silence_watch.hpp"
#include "libha/adapters/libvirt/states.hpp"
#include "libha/adapters/libvirt/unreported_ends.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::libvirt {

using port::Act;
using port::ActDone;
using port::GuestState;
using port::RunState;
using Clock = std::chrono::steady_clock;

class LibvirtHypervisor::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(HypervisorOptions options, port::HypervisorEvents events)
      : options_(std::move(options)),
        events_(std::move(events)),
        reader_(std::make_shared<DefinitionReader>(options_.last_runs_dir,
                                                   options_.device_pools)) {}

  void begin() {
    const QuietSignals quiet;
    start_event_loop();
    pool_ = std::make_unique<CallPool>(options_.workers, kStackBytes, kMaxWaitingCalls);
    auto migration = options_.migration;
    migration.pid_dir = options_.pid_dir;
    migrations_ = std::make_shared<Migrations>(
        std::move(migration), options_.uri, options_.give_up_after, reader_,
        [weak = weak_from_this()] {
          const auto self = weak.lock();
          return self ? self->life() : 0;
        },
        events_.done, events_.progress);
    dumps_ =
        std::make_unique<DumpWatch>(options_.uri, options_.dump_within,
                                    [weak = weak_from_this()](const GuestId& guest, bool dumping) {
                                      const auto self = weak.lock();
                                      return self && self->on_dump(guest, dumping);
                                    });
    connector_ = std::thread([this] { keep_connected(); });
  }

  void stop() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
      current_.reset();
    }
    wake_.notify_all();
    connector_.join();
    migrations_->stop();
    probes_.end();
    {
      const std::lock_guard lock(emit_mutex_);
      listed_ = false;  // the watches' threads hand nothing on any more
    }
    pool_.reset();
  }

  using Work = std::function<ActDone(virConnectPtr)>;
  void submit(Act act, Ticket ticket, const GuestId& guest, const std::string& key, Work work);
  void start(Ticket ticket, const GuestId& guest, std::string xml);
  void submit_killable(Act act, Ticket ticket, const GuestId& guest,
                       std::function<ActDone(virConnectPtr)> call);
  // `call` is given nullptr if there is no connection. Calls of one lane wait for one another.
  void in_lane(const std::string& lane, std::function<void(virConnectPtr)> call);
  std::uint64_t count_resets(const GuestId& guest, std::uint64_t more) {
    const std::lock_guard lock(mutex_);
    return resets_[guest] += more;
  }
  void kill(Ticket ticket, const GuestId& guest);
  Migrations& migrations() { return *migrations_; }
  DefinitionReader& reader() { return *reader_; }
  ProbeLanes& probes() { return probes_; }
  IoErrors& io_errors() { return io_errors_; }
  const HypervisorOptions& options() const { return options_; }
  Archive archive() const { return {options_.snapshot_archive, options_.definition_archive}; }
  std::map<GuestId, std::vector<Finding>> findings();
  void note_mark(const GuestId& guest, bool marked);
  void restore_mark(const GuestId& guest, Generation generation);
  void mark_revision(const GuestId& guest, const std::string& revision);

 private:
  // libvirtd rewrites a status file for many reasons that change nothing that is reported.
  enum class Tell { always, if_changed };

  struct Early {
    GuestId guest;
    std::string name;
    int event;
    int detail;
  };

  // ---- connecting (connector thread)
  void keep_connected();
  Result<std::shared_ptr<Session>> connect(std::uint64_t number);
  std::string serve(const std::shared_ptr<Session>& session);
  void report_down(const std::string& reason);
  bool pause(std::chrono::milliseconds wait);

  // ---- events (libvirt's event thread)
  SessionEvents session_events(std::uint64_t number);
  void on_lifecycle(std::uint64_t number, Early event);
  void apply(const Early& event);
  void apply_definition(const Early& event);
  void emit(GuestState& state);
  void note_process(GuestState& state);
  void on_closed(std::uint64_t number, std::string reason);
  void on_file(const std::string& name);
  void on_silence(std::uint64_t number, bool silent);
  bool on_dump(const GuestId& guest, bool dumping);
  void refresh(const GuestId& guest, Tell tell = Tell::always);
  void read_and_tell(virConnectPtr conn, const GuestId& guest, Tell tell);
  void check_processes();
  void check_end(virConnectPtr conn, const GuestId& guest);
  void begin_sweep();
  void continue_sweep(const GuestId& read);

  std::shared_ptr<Session> current() {
    const std::lock_guard lock(mutex_);
    return current_;
  }
  std::uint64_t life() {
    const std::lock_guard lock(mutex_);
    return current_ ? number_ : 0;
  }
  ActDone with_its_process(ActDone answer);
  std::map<std::int32_t, std::uint64_t> processes_but(const GuestId& guest);
  std::uint64_t kills_asked(const GuestId& guest) {
    const std::lock_guard lock(mutex_);
    const auto at = kills_.find(guest);
    return at == kills_.end() ? 0 : at->second;
  }

  const HypervisorOptions options_;
  const port::HypervisorEvents events_;
  const std::shared_ptr<DefinitionReader> reader_;
  OverlayCheck overlays_;
  ImageLockWatch image_locks_;

  std::mutex mutex_;  // guards what follows; held only for moments
  std::condition_variable wake_;
  bool stopping_{false};
  std::shared_ptr<Session> current_;    // null: calls are refused
  std::uint64_t number_{0};             // of the session that counts now
  std::optional<std::string> closed_;   // why that session is over
  std::map<GuestId, Tell> refreshing_;  // a refresh waits in the pool
  std::vector<GuestId> sweep_;          // still to be read; the last one is asked for
  std::map<GuestId, std::uint64_t> resets_;
  std::set<GuestId> dumping_;
  IoErrors io_errors_;
  std::set<GuestId> unmarked_;  // by order
  std::map<GuestId, std::uint64_t> kills_;
  std::set<GuestId> may_hang_;                 // a call of submit_killable() is under way
  std::map<GuestId, GuestProcess> processes_;  // the last one of each guest

  std::mutex emit_mutex_;  // guards what follows; held while up, down and changed are handed on
  bool listed_{false};
  std::vector<Early> early_;  // events that came before the listing was handed on
  std::map<GuestId, GuestState> known_;
  std::map<GuestId, std::size_t> told_xml_;  // its hash
  LifecycleTable lifecycle_;
  UnreportedEnds unreported_;

  std::unique_ptr<CallPool> pool_;
  ProbeLanes probes_{options_.uri};
  std::shared_ptr<Migrations> migrations_;
  std::unique_ptr<DumpWatch> dumps_;
  std::thread connector_;
};

// ---------------------------------------------------------------- connecting

bool LibvirtHypervisor::Impl::pause(std::chrono::milliseconds wait) {
  std::unique_lock lock(mutex_);
  return !wake_.wait_for(lock, wait, [&] { return stopping_; });
}

void LibvirtHypervisor::Impl::report_down(const std::string& reason) {
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
  }
  const std::lock_guard lock(emit_mutex_);
  listed_ = false;
  events_.down({reason});
}

void LibvirtHypervisor::Impl::keep_connected() {
  auto back_off = kFirstBackOff;
  bool told = false;  // this outage has been reported
  for (std::uint64_t number = 1;; ++number) {
    const auto began = Clock::now();
    const auto session = connect(number);
    std::string reason;
    if (session.has_value()) {
      told = false;
      reason = serve(session.value());
    } else {
      reason = session.error().message;
    }
    if (!told) report_down(reason);
    told = true;
    // Only a connection that held for a while earns a quick retry.
    if (session.has_value() && Clock::now() - began > kLastBackOff) back_off = kFirstBackOff;
    if (!pause(back_off)) return;
    back_off = std::min(back_off * 2, kLastBackOff);
  }
}

Result<std::shared_ptr<Session>> LibvirtHypervisor::Impl::connect(std::uint64_t number) {
  {
    const std::lock_guard lock(mutex_);
    number_ = number;
    closed_.reset();
    sweep_.clear();
    dumping_.clear();
  }
  {
    const std::lock_guard lock(emit_mutex_);
    listed_ = false;
    early_.clear();
    lifecycle_.forget();
    unreported_ = {};
  }
  auto session = Session::open(options_.uri, {options_.definitions_dir, options_.pid_dir},
                               options_.workers + 1, options_.give_up_after,
                               session_events(number));
  if (session.has_error()) return session;
  auto guests = session.value()->list();
  if (guests.has_error()) return failure(guests.error().message);
  for (auto& guest : guests.value()) note_process(guest);
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return failure("stopping");
    current_ = session.value();
  }
  const std::lock_guard lock(emit_mutex_);
  known_.clear();
  for (const auto& guest : guests.value()) known_[guest.guest] = guest;
  events_.up({guests.value()});
  for (const auto& guest : guests.value())
    if (guest.state == RunState::crashed) dumps_->on_crash(guest.guest);
  // Some of these are older than the listing; the last one of each guest is not.
  for (const auto& event : std::exchange(early_, {})) apply(event);
  listed_ = true;
  return session;
}

std::string LibvirtHypervisor::Impl::serve(const std::shared_ptr<Session>& session) {
  std::optional<std::vector<std::string>> told;
  const auto over = [&] { return stopping_ || closed_.has_value(); };
  const SilenceWatch silence([session] { session->probe(); },
                             [weak = weak_from_this(), number = life()](bool silent) {
                               if (const auto self = weak.lock()) self->on_silence(number, silent);
                             });
  const auto interval = session->watches_all_folders() ? kSweepInterval : kUnwatchedSweepInterval;
  auto next_offers = Clock::now();
  auto next_sweep = Clock::now();
  std::unique_lock lock(mutex_);
  while (!over()) {
    lock.unlock();
    if (Clock::now() >= next_sweep) {
      begin_sweep();
      next_sweep = Clock::now() + interval;
    }
    if (Clock::now() >= next_offers) {
      if (const auto offers = session->offers(); offers && offers != told) {
        if (events_.offers) events_.offers({*offers});
        told = offers;
      }
      next_offers = Clock::now() + kOffersInterval;
    }
    check_processes();
    const auto next_check = Clock::now() + kProcessCheckInterval;
    lock.lock();
    wake_.wait_until(lock, std::min({next_offers, next_sweep, next_check}), over);
  }
  if (current_ == session) current_.reset();
  return closed_.value_or("stopping");
}

// ---------------------------------------------------------------- events

SessionEvents LibvirtHypervisor::Impl::session_events(std::uint64_t number) {
  const std::weak_ptr<Impl> weak = weak_from_this();
  SessionEvents events;
  events.lifecycle = [weak, number](const GuestId& guest, const std::string& name, int event,
                                    int detail) {
    if (const auto self = weak.lock()) self->on_lifecycle(number, {guest, name, event, detail});
  };
  events.definition_touched = [weak](const GuestId& guest) {
    if (const auto self = weak.lock()) self->refresh(guest);
  };
  events.reset = [weak](const GuestId& guest) {
    if (const auto self = weak.lock()) self->count_resets(guest, 1);
    if (const auto self = weak.lock()) self->io_errors_.forget(guest);
  };
  events.io_error = [weak](const GuestId& guest, const std::string& disk) {
    if (const auto self = weak.lock()) self->io_errors_.add(guest, disk);
  };
  events.paused_by_error = [weak](const GuestId& guest, bool out_of_space) {
    if (const auto self = weak.lock()) self->io_errors_.note_pause(guest, out_of_space);
  };
  events.file_touched = [weak](const std::string& name) {
    if (const auto self = weak.lock()) self->on_file(name);
  };
  events.closed = [weak, number](std::string reason) {
    if (const auto self = weak.lock()) self->on_closed(number, std::move(reason));
  };
  return events;
}

void LibvirtHypervisor::Impl::on_closed(std::uint64_t number, std::string reason) {
  const std::lock_guard lock(mutex_);
  if (number != number_ || closed_) return;
  closed_ = std::move(reason);
  current_.reset();
  wake_.notify_all();
}

void LibvirtHypervisor::Impl::on_silence(std::uint64_t number, bool silent) {
  const std::lock_guard lock(emit_mutex_);
  if (listed_ && life() == number && events_.silent) events_.silent({silent});
}

bool LibvirtHypervisor::Impl::on_dump(const GuestId& guest, bool dumping) {
  const std::lock_guard lock(emit_mutex_);
  const auto at = known_.find(guest);
  if (!listed_ || at == known_.end() || at->second.state != RunState::crashed) return false;
  std::unique_lock state_lock(mutex_);
  const bool changed = dumping ? dumping_.insert(guest).second : dumping_.erase(guest) > 0;
  state_lock.unlock();
  if (changed) emit(at->second);
  return true;
}

void LibvirtHypervisor::Impl::on_lifecycle(std::uint64_t number, Early event) {
  {
    const std::lock_guard lock(mutex_);
    if (number != number_ || stopping_) return;
  }
  if (event.event == VIR_DOMAIN_EVENT_SUSPENDED &&
      (event.detail == VIR_DOMAIN_EVENT_SUSPENDED_MIGRATED ||
       event.detail == VIR_DOMAIN_EVENT_SUSPENDED_POSTCOPY))
    migrations_->note_paused(event.guest);
  bool flooded = false;
  {
    const std::lock_guard lock(emit_mutex_);
    if (listed_) {
      apply(event);
    } else if (early_.size() < kMaxEarlyEvents) {
      early_.push_back(std::move(event));
    } else {
      flooded = true;
    }
  }
  if (flooded) on_closed(number, "more events than can be kept while the guests are listed");
}

void LibvirtHypervisor::Impl::emit(GuestState& state) {
  note_process(state);
  if (is_off(state.state)) io_errors_.forget(state.guest);
  GuestState told = state;
  told.out_of_space =
      state.state == RunState::paused_io_error && io_errors_.was_out_of_space(state.guest);
  {
    const std::lock_guard lock(mutex_);
    if (state.state != RunState::crashed) dumping_.erase(state.guest);
    if (dumping_.contains(state.guest)) {
      told.state = RunState::paused;
      told.cause = port::StopCause::none;
    }
  }
  events_.changed({told});
}

void LibvirtHypervisor::Impl::note_process(GuestState& state) {
  state.process = is_active(state.state)
                      ? proc::guest_process(options_.pid_dir + "/" + state.name + ".pid")
                      : GuestProcess{};
  if (state.process.pid == 0) return;
  const std::lock_guard lock(mutex_);
  processes_[state.guest] = state.process;
}

// Of guests that run here, or did last, by number and start time.
std::map<std::int32_t, std::uint64_t> LibvirtHypervisor::Impl::processes_but(const GuestId& guest) {
  std::map<std::int32_t, std::uint64_t> others;
  const std::lock_guard lock(mutex_);
  for (const auto& [other, process] : processes_)
    if (other != guest) others.emplace(process.pid, process.start_time);
  return others;
}

void LibvirtHypervisor::Impl::apply(const Early& event) {
  const auto meaning = lifecycle_.on_event(event.guest, event.event, event.detail);
  if (event.event == VIR_DOMAIN_EVENT_DEFINED || event.event == VIR_DOMAIN_EVENT_UNDEFINED)
    return apply_definition(event);
  if (!meaning) return;
  unreported_.on_event(event.guest);
  const auto [at, fresh] = known_.try_emplace(event.guest);
  GuestState& state = at->second;
  state.guest = event.guest;
  state.name = event.name;
  state.state = meaning->state;
  state.cause = meaning->cause;
  state.in_post_copy = meaning->in_post_copy;
  state.paused_by_libvirt = meaning->paused_by_libvirt;
  state.asleep = meaning->asleep;
  state.paused_by_user = meaning->paused_by_user;
  // A guest without a definition is gone when it stops.
  const bool gone = state.state == RunState::shut_off && !state.persistent;
  if (gone) state.state = RunState::absent;
  emit(state);
  if (state.state == RunState::crashed) dumps_->on_crash(event.guest);
  if (event.event == VIR_DOMAIN_EVENT_STARTED || event.event == VIR_DOMAIN_EVENT_STOPPED)
    refresh(event.guest, Tell::if_changed);
  if (gone) known_.erase(at);
}

void LibvirtHypervisor::Impl::apply_definition(const Early& event) {
  // A new name comes as UNDEFINED of the old and DEFINED of the new one: nothing was removed.
  if (event.event == VIR_DOMAIN_EVENT_UNDEFINED &&
      event.detail == VIR_DOMAIN_EVENT_UNDEFINED_RENAMED)
    return;
  refresh(event.guest);
  const bool defined = event.event == VIR_DOMAIN_EVENT_DEFINED;
  const auto at = known_.find(event.guest);
  if (at == known_.end()) {
    if (!defined) return;
    GuestState state;
    state.guest = event.guest;
    state.name = event.name;
    state.state = RunState::shut_off;
    state.persistent = true;
    emit(known_[event.guest] = state);
    return;
  }
  GuestState& state = at->second;
  if (state.persistent == defined && state.name == event.name) return;
  state.persistent = defined;
  state.name = event.name;
  const bool gone = !defined && state.state == RunState::shut_off;
  if (gone) state.state = RunState::absent;
  emit(state);
  if (gone) known_.erase(at);
}

// A file of a guest that is not known yet belongs to a DEFINED or STARTED event.
void LibvirtHypervisor::Impl::on_file(const std::string& name) {
  const std::lock_guard lock(emit_mutex_);
  for (const auto& [id, state] : known_)
    if (name.empty() || state.name == name) refresh(id, Tell::if_changed);
}

void LibvirtHypervisor::Impl::check_processes() {
  std::unique_lock lock(emit_mutex_);
  const auto guests = known_;
  lock.unlock();
  for (const auto& [id, state] : guests)
    if (lacks_process(state)) refresh(id, Tell::if_changed);
}

void LibvirtHypervisor::Impl::check_end(virConnectPtr conn, const GuestId& guest) {
  const auto is_suspect = [&] {
    return listed_ && known_.contains(guest) && lacks_process(known_.at(guest));
  };
  std::unique_lock lock(emit_mutex_);
  if (!is_suspect()) return;
  lock.unlock();
  if (!is_off(state_of(conn, guest))) return;
  lock.lock();
  if (is_suspect() && unreported_.on_off(guest))
    apply({guest, known_.at(guest).name, VIR_DOMAIN_EVENT_STOPPED,
           VIR_DOMAIN_EVENT_STOPPED_FAILED});
}

// One guest after another, so that a sweep holds one thread of the pool at most.
void LibvirtHypervisor::Impl::begin_sweep() {
  std::vector<GuestId> guests;
  {
    const std::lock_guard lock(emit_mutex_);
    for (const auto& [id, state] : known_) guests.push_back(id);
  }
  {
    const std::lock_guard lock(mutex_);
    if (guests.empty() || !sweep_.empty()) return;
    sweep_ = guests;
  }
  refresh(guests.back());
}

void LibvirtHypervisor::Impl::continue_sweep(const GuestId& read) {
  std::unique_lock lock(mutex_);
  if (sweep_.empty() || sweep_.back() != read) return;
  sweep_.pop_back();
  if (sweep_.empty()) return;
  const GuestId next = sweep_.back();
  lock.unlock();
  refresh(next);
}

void LibvirtHypervisor::Impl::read_and_tell(virConnectPtr conn, const GuestId& guest, Tell tell) {
  const Definition definition = reader_->read(conn, guest);
  if (!definition.known) return;
  {
    const std::lock_guard lock(emit_mutex_);
    const auto at = known_.find(guest);
    if (at != known_.end() && at->second.autostart != definition.autostart) {
      at->second.autostart = definition.autostart;
      emit(at->second);
    }
    const auto hash = std::hash<std::string>{}(definition.now.xml);
    const bool same = std::exchange(told_xml_[guest], hash) == hash;
    if (definition.now.xml.empty()) told_xml_.erase(guest);
    if (same && tell == Tell::if_changed) return;
  }
  events_.defined(definition.now);
}

// Reads the definition in the pool, where it keeps its place among the calls about this guest.
void LibvirtHypervisor::Impl::refresh(const GuestId& guest, Tell tell) {
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
    const auto [at, fresh] = refreshing_.try_emplace(guest, tell);
    if (tell == Tell::always) at->second = tell;
    if (!fresh) return;
  }
  const bool taken = pool_->add(to_hex(guest), [this, guest](bool stopping) {
    std::unique_lock lock(mutex_);
    // First: a change from here on asks for another reading.
    const Tell asked = refreshing_.extract(guest).mapped();
    const auto session = current_;
    lock.unlock();
    if (stopping || !session) return;
    check_end(session->calls(), guest);
    read_and_tell(session->calls(), guest, asked);
    continue_sweep(guest);
  });
  if (taken) return;
  // Nothing may be missed silently: a new connection makes the caller look at everything again.
  std::uint64_t number = 0;
  {
    const std::lock_guard lock(mutex_);
    refreshing_.erase(guest);
    number = number_;
  }
  on_closed(number, "too many calls wait to follow the changes of definitions");
}

// ---------------------------------------------------------------- calls

void LibvirtHypervisor::Impl::submit(Act act, Ticket ticket, const GuestId& guest,
                                     const std::string& key, Work work) {
  const auto answer = [this, act, ticket](ActDone result) {
    result.act = act;
    result.ticket = ticket;
    events_.done(std::move(result));
  };
  const auto refuse = [answer, guest](const char* why) {
    ActDone result;
    result.guest = guest;
    result.error = why;
    answer(std::move(result));
  };
  const auto urgency = act == Act::kill    ? Urgency::urgent
                       : act == Act::start ? Urgency::first
                                           : Urgency::normal;
  const auto session = current();
  const bool taken = pool_->add(
      key,
      [this, answer, refuse, session, work = std::move(work)](bool stopping) {
        if (!session) return refuse("libvirtd is away; nothing was done");
        if (stopping || current() != session)
          return refuse("the connection to libvirtd broke before the call began; nothing was done");
        answer(work(session->calls()));
      },
      urgency);
  if (!taken) refuse("too many calls to libvirt are waiting; nothing was done");
}

// libvirt calls a guest off once it has given up ending a QEMU that hangs in the storage, and then
// answers the kill with success. What that QEMU has under way would be written when the guest runs
// elsewhere: off is what has no process.
ActDone LibvirtHypervisor::Impl::with_its_process(ActDone answer) {
  if (!is_off(answer.state) || options_.pid_dir.empty()) return answer;
  const auto until = Clock::now() + kEndsWithin;
  const auto others = processes_but(answer.guest);
  auto why = proc::left_of(answer.guest, others).why;
  while (!why.empty() && Clock::now() < until) {
    std::this_thread::sleep_for(kEndsLook);
    why = proc::left_of(answer.guest, others).why;
  }
  if (why.empty()) return answer;
  answer.ok = answer.settled = false;
  answer.state = RunState::unknown;
  answer.cause = port::StopCause::none;
  answer.error += (answer.error.empty() ? "" : "; ") + ("libvirt calls it off, but " + why);
  return answer;
}

void LibvirtHypervisor::Impl::start(Ticket ticket, const GuestId& guest, std::string xml) {
  const auto latest = Clock::now() + options_.start_within;
  const auto kills = kills_asked(guest);
  submit_killable(
      Act::start, ticket, guest,
      [this, guest, xml = std::move(xml), latest, kills](virConnectPtr conn) {
        const auto refusal = [&]() -> std::optional<std::string> {
          reader_->forget(guest);  // it is defined from its record, which may be newer
          if (options_.last_check)
            if (auto no = options_.last_check(guest, xml)) return no;
          if (auto no = overlays_.refusal(conn, guest, xml)) return no;
          if (Clock::now() > latest) return "the start waited too long and was not made";
          if (kills_asked(guest) == kills) return std::nullopt;
          return "the guest is to be killed; the start was not made";
        };
        const auto locked = image_locks_.still_locked(guest, xml);
        const auto done = locked ? failed_on_lock(conn, guest, *locked)
                                 : start_with_devices(conn, guest, xml, archive(), refusal,
                                                      options_.device_pools.get());
        image_locks_.on_start_done(guest, done);
        return with_its_process(done);
      });
}

// A call that can hang with the guest's QEMU, or in storage that does not answer: see kill().
void LibvirtHypervisor::Impl::submit_killable(Act act, Ticket ticket, const GuestId& guest,
                                              std::function<ActDone(virConnectPtr)> call) {
  submit(act, ticket, guest, to_hex(guest),
         [this, guest, call = std::move(call)](virConnectPtr conn) {
           {
             const std::lock_guard lock(mutex_);
             may_hang_.insert(guest);
           }
           ActDone result = call(conn);
           const std::lock_guard lock(mutex_);
           may_hang_.erase(guest);
           return result;
         });
}

// Agents that do not answer, and QEMUs that hang in their storage, hold up one thread for each
// lane.
void LibvirtHypervisor::Impl::in_lane(const std::string& lane,
                                      std::function<void(virConnectPtr)> call) {
  const bool taken = pool_->add(lane, [session = current(), call](bool stopping) {
    call(stopping || !session ? nullptr : session->calls());
  });
  if (!taken) call(nullptr);
}

void LibvirtHypervisor::Impl::kill(Ticket ticket, const GuestId& guest) {
  bool may_hang = false;
  std::shared_ptr<Session> session;
  {
    const std::lock_guard lock(mutex_);
    ++kills_[guest];
    may_hang = may_hang_.contains(guest);
    session = current_;
  }
  migrations_->call_off(guest);
  // A start can hang for minutes in storage that does not answer, and a call about a guest that is
  // being migrated waits for it. Killing its QEMU ends both; the kill that answers follows in its
  // place behind such a call, and makes sure.
  if ((may_hang || migrations_->busy(guest)) && session)
    pool_->add(
        to_hex(guest) + "/now",
        [session, guest](bool stopping) {
          if (!stopping) kill_guest(session->calls(), guest);
        },
        Urgency::urgent);
  submit(Act::kill, ticket, guest, to_hex(guest),
         [this, guest](virConnectPtr conn) { return with_its_process(kill_guest(conn, guest)); });
}

std::map<GuestId, std::vector<Finding>> LibvirtHypervisor::Impl::findings() {
  auto all = reader_->findings();
  const auto minutes = std::chrono::ceil<std::chrono::minutes>(options_.dump_within).count();
  const std::lock_guard lock(mutex_);
  for (const auto& guest : dumping_)
    all[guest].push_back({"has crashed, and libvirt is writing its core dump",
                          "wait: its on_crash response follows the dump, after " +
                              std::to_string(minutes) + " min at the latest"});
  return all;
}

void LibvirtHypervisor::Impl::note_mark(const GuestId& guest, bool marked) {
  const std::lock_guard lock(mutex_);
  if (marked)
    unmarked_.erase(guest);
  else
    unmarked_.insert(guest);
}

void LibvirtHypervisor::Impl::restore_mark(const GuestId& guest, Generation generation) {
  pool_->add(to_hex(guest), [this, guest, generation](bool stopping) {
    std::unique_lock lock(mutex_);
    const auto session = unmarked_.contains(guest) ? nullptr : current_;
    lock.unlock();
    if (!stopping && session) mark_guest(session->calls(), guest, generation);
  });
}

// If it fails, the next reading of the definition finds the old revision again.
void LibvirtHypervisor::Impl::mark_revision(const GuestId& guest, const std::string& revision) {
  in_lane(to_hex(guest), [this, guest, revision](virConnectPtr conn) {
    if (conn == nullptr || migrations_->busy(guest)) return;
    std::unique_lock lock(mutex_);
    may_hang_.insert(guest);
    lock.unlock();
    libvirt::mark_revision(conn, guest, revision);
    lock.lock();
    may_hang_.erase(guest);
  });
}

// ---------------------------------------------------------------- the port

LibvirtHypervisor::LibvirtHypervisor(HypervisorOptions options, port::HypervisorEvents events)
    : impl_(std::make_shared<Impl>(std::move(options), std::move(events))) {
  impl_->begin();
}
LibvirtHypervisor::~LibvirtHypervisor() { impl_->stop(); }

void LibvirtHypervisor::define(Ticket ticket, GuestId guest, std::string xml) {
  impl_->submit(Act::define, ticket, guest, to_hex(guest),
                [guest, xml = std::move(xml), archive = impl_->archive(),
                 pools = impl_->options().device_pools,
                 reader = &impl_->reader()](virConnectPtr conn) {
                  const auto bound = pools ? pools->to_define(guest, xml) : xml;
                  auto answer = define_guest(conn, guest, bound, archive);
                  if (answer.ok) reader->forget(guest);
                  return answer;
                });
}
void LibvirtHypervisor::start(Ticket ticket, GuestId guest, std::string xml) {
  impl_->start(ticket, guest, std::move(xml));
}
void LibvirtHypervisor::shutdown(Ticket ticket, GuestId guest) {
  impl_->submit_killable(Act::shutdown, ticket, guest,
                         [guest](virConnectPtr conn) { return shut_down_guest(conn, guest); });
}
void LibvirtHypervisor::kill(Ticket ticket, GuestId guest) { impl_->kill(ticket, guest); }
void LibvirtHypervisor::undefine(Ticket ticket, GuestId guest) {
  impl_->submit(Act::undefine, ticket, guest, to_hex(guest),
                [guest, archive = impl_->archive(),
                 reader = &impl_->reader(), migrations = &impl_->migrations()](virConnectPtr conn) {
                  migrations->await_last_reading(guest);
                  auto answer = undefine_guest(conn, guest, archive);
                  if (answer.ok) reader->forget(guest);
                  return answer;
                });
}
void LibvirtHypervisor::describe(Ticket ticket, std::string name_or_uuid) {
  const auto bits = parse_bits(name_or_uuid);
  const std::string key = bits ? to_hex(*bits) : "name/" + name_or_uuid;
  impl_->submit(Act::describe, ticket, GuestId{bits.value_or(Bits128{})}, key,
                [name_or_uuid, reader = &impl_->reader()](virConnectPtr conn) {
                  return describe_guest(conn, name_or_uuid, *reader);
                });
}
void LibvirtHypervisor::mark(Ticket ticket, GuestId guest, Generation generation) {
  impl_->note_mark(guest, true);
  impl_->submit(Act::mark, ticket, guest, to_hex(guest), [guest, generation](virConnectPtr conn) {
    return mark_guest(conn, guest, generation);
  });
}
void LibvirtHypervisor::unmark(Ticket ticket, GuestId guest) {
  impl_->note_mark(guest, false);
  impl_->submit(Act::unmark, ticket, guest, to_hex(guest),
                [guest, reader = &impl_->reader()](virConnectPtr conn) {
                  auto answer = unmark_guest(conn, guest);
                  reader->forget(guest);
                  return answer;
                });
}
void LibvirtHypervisor::limit_migration(GuestId guest, std::uint64_t rate_mib) {
  impl_->migrations().limit(guest, rate_mib);
}
void LibvirtHypervisor::migrate(Ticket ticket, GuestId guest, HostId to,
                                const core::MigrationSpec& spec) {
  impl_->migrations().migrate(ticket, guest, to, spec);
}
void LibvirtHypervisor::abort_migration(Ticket ticket, GuestId guest) {
  impl_->migrations().abort(ticket, guest);
}
void LibvirtHypervisor::resume_source(Ticket ticket, GuestId guest) {
  impl_->submit_killable(Act::resume_source, ticket, guest,
                         [guest](virConnectPtr conn) { return resume_paused_source(conn, guest); });
}
void LibvirtHypervisor::resume(Ticket ticket, GuestId guest) {
  impl_->submit_killable(Act::resume, ticket, guest,
                         [guest](virConnectPtr conn) { return resume_guest(conn, guest); });
}
void LibvirtHypervisor::ask_agent(GuestId guest, std::function<void(bool)> answer) {
  impl_->probes().ask(guest, [guest, answer = std::move(answer)](virConnectPtr conn) {
    return std::bind_front(answer, conn != nullptr && agent_answers(conn, guest));
  });
}
void LibvirtHypervisor::count_disk_requests(GuestId guest, RequestCount answer) {
  impl_->in_lane("disk requests", [guest, answer = std::move(answer)](virConnectPtr conn) {
    answer(conn == nullptr ? std::nullopt : disk_requests(conn, guest));
  });
}
void LibvirtHypervisor::read_life_signs(GuestId guest, std::function<void(LifeReading)> answer) {
  impl_->probes().ask(guest, [guest, resets = impl_->count_resets(guest, 0),
                              answer = std::move(answer)](virConnectPtr conn) {
    auto read = conn == nullptr ? LifeReading{} : libvirt::read_life_signs(conn, guest);
    read.resets = resets;
    return std::bind_front(answer, read);
  });
}
void LibvirtHypervisor::drain_disks(GuestId guest, RequestCount answer) {
  impl_->probes().ask_storage(guest, [guest, answer = std::move(answer)](virConnectPtr conn) {
    return std::bind_front(answer, conn == nullptr ? std::nullopt : drained_activity(conn, guest));
  });
}
void LibvirtHypervisor::save_screenshot(GuestId guest, std::string stem,
                                        std::function<void(Result<std::string>)> answer) {
  impl_->in_lane("screenshots",
                 [guest, stem = std::move(stem), answer = std::move(answer)](virConnectPtr conn) {
                   if (conn == nullptr) return answer(failure("libvirt does not answer"));
                   answer(libvirt::save_screenshot(conn, guest, stem));
                 });
}
std::map<GuestId, std::vector<Finding>> LibvirtHypervisor::findings() const {
  return impl_->findings();
}
std::map<GuestId, IoErrors::Seen> LibvirtHypervisor::io_errors() const {
  return impl_->io_errors().recent();
}
std::set<GuestId> LibvirtHypervisor::take_unmarked() { return impl_->reader().take_unmarked(); }
void LibvirtHypervisor::restore_mark(GuestId guest, Generation generation) {
  impl_->restore_mark(guest, generation);
}
void LibvirtHypervisor::mark_revisions(
    const std::function<bool(GuestId, const std::string&)>& is_recorded) {
  for (const auto& [guest, revision] : impl_->reader().take_revised(is_recorded))
    impl_->mark_revision(guest, revision);
}

}  // namespace wardom::libvirt
