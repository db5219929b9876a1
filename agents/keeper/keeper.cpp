#include "agents/keeper/keeper.hpp"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "libha/base/proc/notify.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::keeper {

using disk::raw_now;

Keeper::Keeper(Options options, Identity identity, RunLock lock)
    : options_(std::move(options)),
      identity_(identity),
      lock_(std::move(lock)),
      changes_({std::filesystem::path(options_.measurement).replace_filename("guest-files"),
                options_.socket + kGuestsChangedSuffix},
               completions_) {}

int Keeper::run() {
  if (auto ok = daemon_.server().listen(options_.socket); !ok) {
    log(Severity::error, ok.error().message);
    return 1;
  }
  if (auto ok = surveys_.listen(options_.socket); !ok) log(Severity::warning, ok.error().message);
  // Before the volume is touched: libvirtd's start waits for this, and the volume may be away.
  if (proc::has_supervisor())
    if (const auto told = proc::notify("READY=1"); !told)
      log(Severity::warning, told.error().message);
  const auto reset_mark = options_.run_dir + "/reset-follows";  // for wardom-power-off.service
  ::unlink(reset_mark.c_str());
  while (!stop_.exit_code()) {
    lease_.set_watchdog_shared(!lock_.held());
    wait(next_deadline());
    tick(raw_now());
  }
  if (lease_.idle()) stop_.disarm();
  if (lease_.reset_follows()) static_cast<void>(proc::replace_file(reset_mark, ""));
  lease_.close_watchdog();
  joins_.stop();
  daemon_.server().stop();
  return *stop_.exit_code();
}

void Keeper::wait(Instant until) {
  std::vector<pollfd> fds{stop_.watched(), {completions_.fd(), POLLIN, 0}, surveys_.watched()};
  daemon_.server().add_to(fds);
  const auto left =
      std::clamp(until - raw_now(), Duration::zero(), Duration{std::chrono::hours{1}});
  const timespec timeout{static_cast<time_t>(left / std::chrono::seconds{1}),
                         static_cast<long>((left % std::chrono::seconds{1}).count())};
  if (::ppoll(fds.data(), fds.size(), &timeout, nullptr) <= 0) return;
  if (fds[0].revents != 0) stop_.take_signal();
  if (fds[1].revents != 0) completions_.run();
  daemon_.server().handle(fds, raw_now());
  if (fds[2].revents != 0) accept_survey();
}

Instant Keeper::next_deadline() const {
  Instant next = Instant::never();
  const auto consider = [&next](std::optional<Instant> at) {
    if (at && *at < next) next = *at;
  };
  consider(daemon_.next_deadline());
  consider(lease_.next_deadline(raw_now()));
  consider(stop_.leaves_by());
  if (!lease_.ended()) consider(stop_.stops_by());
  if (running_) {
    if (renew_) {
      if (!lease_.ended()) consider(renew_);
    } else {
      consider(running_->next_beat);
      consider(running_->ask_at);
      consider(running_->next_read_back);
    }
    consider(running_->contested_until);
    consider(running_->store.next_deadline());
    consider(cells_.next_settling());
    consider(daemon_.life().next_deadline(4 * running_->timeout, raw_now()));
  } else {
    consider(joins_.next_deadline());
  }
  return next;
}

void Keeper::tick(Instant now) {
  log_lines().flush();
  if (running_) setup_.poll_run_dir(now);
  daemon_.server().tick(now);
  daemon_.reads().expire(now);
  lease_.tick(now, !daemon_.guests().guests().empty());
  if (lease_.may_release()) record_release(now);
  daemon_.idle().tick(daemon_.server().session(), running_ ? running_->timeout : Duration{}, now);
  if (stop_.leaves_by() && now >= *stop_.leaves_by()) stop_.end(0);
  daemon_.tell_news(now);
  changes_.tick(daemon_.is_at_work() && !hold_.held(), now);
  if (!running_) return joins_.tick(now);
  running_->store.tick(now);
  if (running_->contested_until && now >= *running_->contested_until)
    fatal("another machine writes this host's slot: give each its own id in wardom.toml, and its "
          "own /etc/machine-id");
  cells_.settle_doubts(now);
  daemon_.watch(now);
  // Not once the hardware has the word: this end could close the watchdog, and closing feeds.
  // In an outage the I/O does not end, and only a successor can have the lease extended.
  if (stop_.stops_by() && !lease_.ended() &&
      (at_rest() || now >= *stop_.stops_by() || lease_.needs_grants(now)))
    stop_.end(0);
  if (stop_.exit_code()) return;
  if (reopen_if_due(now)) return;
  if (renew_ && begin_new_incarnation(now)) return;
  if (renew_) {  // what is under way is waited for
    if (lease_.idle()) renew_ = now + running_->timeout;  // nobody counts on its reset
    if (now >= *renew_) lease_.lapse("its own I/O does not end, so no new incarnation can begin");
    return;
  }
  if (hold_.must_reopen()) return;  // nothing new is begun
  if (now >= running_->next_read_back) read_back(now);
  ask_if_open(now);
  if (now >= running_->next_beat) beat(now);
}

// In the run directory first: from then on it holds for every keeper and daemon of this boot.
void Keeper::record_release(Instant now) {
  const auto kept = load_incarnation(options_.run_dir, identity_.boot_id);
  const auto saved = kept ? save_released(options_.run_dir, identity_.boot_id, kept->incarnation)
                          : failure(options_.run_dir + "/incarnation cannot be read");
  if (!saved)
    return release_trouble_.present(saved.error().message + ": that this host holds no guest any "
                                    "more cannot be recorded, so it is not said", now);
  release_trouble_.gone("that this host holds no guest is recorded");
  lease_.released(kept->incarnation, now);
  if (running_) running_->next_beat = now;
}

// This incarnation is released.
bool Keeper::over() const { return running_ && lease_.released() == running_->incarnation; }

void Keeper::on_yielded(std::optional<Incarnation> yielded) {
  if (!over() || yielded != running_->incarnation)
    renew_.reset();
  else if (!renew_ && !lease_.ended())
    renew_ = raw_now() + 4 * running_->timeout;
}

// Its daemon has given up every guest on the volume. The number that follows is drawn and kept; the
// volume is joined with it as by a new boot. False: not yet.
bool Keeper::begin_new_incarnation(Instant now) {
  Running& r = *running_;
  if (!over()) {
    renew_.reset();
    return false;
  }
  if (!at_rest() || !daemon_.writes_settled()) return false;
  const auto& uuid = r.store.volume().geometry().volume_uuid;
  const auto saved = save_incarnation(
      options_.run_dir, {identity_.boot_id, uuid, options_.self,
                         {r.incarnation.number + 1, random_bits()}, r.stays_up});
  renew_.reset();
  if (!saved) {
    release_trouble_.present(saved.error().message + ": no new incarnation can begin", now);
    return false;
  }
  close_volume("a new incarnation begins", now);
  daemon_.drop(joins_.why());
  return true;
}

void Keeper::fatal(const std::string& why) {
  log(Severity::error, why);
  if (stop_.exit_code()) return;
  stop_.end(1);
  static_cast<void>(proc::replace_file(wire::last_word_path(options_.socket), why));
}

// --- joining

void Keeper::take(JoinResult result) {
  if (const auto* refused = std::get_if<JoinRefused>(&result)) {
    if (!refused->blank || (joins_.used().empty() && !lease_.runs())) return fatal(refused->why);
    // Back from an outage, and empty. An exit would end the ride-out, and reset every host.
    rollback_.on_superblocks(false, raw_now());
    return joins_.retry(options_.volume_path + ": was wiped; run `wardomctl volume restore`");
  }
  ::unlink(wire::last_word_path(options_.socket).c_str());
  if (const auto* later = std::get_if<JoinLater>(&result)) return joins_.retry(later->why);
  const auto& joined = std::get<Joined>(result);
  const auto& g = joined.volume->geometry();
  // A lease rests if the slot says so: an earlier keeper may have got no further than that.
  if (const auto own = own_slot_found(joined); own && own->held != 0) lease_.rest(raw_now());
  if (!lease_.begin(std::chrono::milliseconds{g.t_f_ms},
                    std::chrono::milliseconds{g.l_late_ms}, joined.incarnation,
                    joined.stays_up))
    return fatal(options_.volume_path + ": its T_F is another one than that of the lease that this "
                 "host holds; it was formatted or replaced under a living cluster");
  daemon_.recall(joined, identity_);
  changes_.inherit(changes_found(joined));
  options_.volume_path = joined.path;
  options_.held_for.reset();
  const auto used = rollback_.on_join(g, joined.path, joined.slot, joins_.used(), raw_now());
  running_ =
      std::make_unique<Running>(joined, options_, identity_, completions_, joins_.opened(), used);
  cells_.open(*running_);
  hold_.open(*running_, joined.volume->state());
  if (options_.config_fault.empty())
    if (const auto kept = keep_config(options_); !kept)
      log(Severity::warning, kept.error().message + ": a fault in wardom.toml will keep the next "
                                                    "wardom-keeper from starting");
  if (!daemon_.writes_settled())
    log(Severity::notice, "earlier writes of this host may still land: wardomd is served when "
                          "L_late has passed since they ended, or since this start");
  if (!hold_.held()) lease_.wake(raw_now());
  joins_.succeeded();
  daemon_.on_joined();
  log(Severity::notice, "host " + std::to_string(options_.self.value) + " (" + options_.host_name +
                            ") " + joined.how + " on volume " + to_uuid(g.volume_uuid) +
                            " of cluster \"" + g.cluster + "\" at " + options_.volume_path);
  if (hold_.held()) hold_.take(hold_.state());
}

void Keeper::close_volume(const std::string& why, Instant now) {
  joins_.begin_again(why, running_->store.used(), now);
  hold_.close();
  cells_.close();
  running_.reset();
}

// --- the heartbeat

void Keeper::beat_now() { running_->next_beat = raw_now(); }

void Keeper::beat(Instant now) {
  Running& r = *running_;
  if (rests_to_stop(now)) return;
  // Keeps the rhythm; after a pause it starts a new one instead of catching up.
  r.next_beat = r.next_beat + options_.disk_interval;
  if (r.next_beat <= now) r.next_beat = now + options_.disk_interval;
  // The last moment before a beat is the best one for reading back: a second owner that beats as
  // often has written since our last beat. Reading early, within T_F/4, means that an owner reads
  // at least once before a newcomer's first look: both find out, and both stop.
  if (r.next_beat + options_.disk_interval > r.next_read_back)
    r.next_read_back = std::min(r.next_read_back, r.next_beat - options_.disk_interval / 8);
  const auto cell = wire::slot_cell(options_.self);
  // A host whose lease has ended is silent, whether or not its watchdog does what it should.
  if (lease_.ended()) return;
  if (!stop_.leaves_by() && r.pulse.due(r.store.busy(cell), now) == Pulse::Step::ask) {
    r.overdue = true;
    return look_at_slot();
  }
  r.overdue = false;
  r.pulse.submitted();
  r.ask_at = now + options_.disk_interval / 2;
  Slot slot;
  slot.state = r.acknowledged == Sequence{} ? SlotState::joining : SlotState::up;
  slot.boot_id = identity_.boot_id;
  slot.machine_id = identity_.machine_id;
  slot.dmi_uuid = identity_.dmi_uuid;
  if (over()) slot.state = SlotState::released;
  slot.t_f_ms = r.store.volume().geometry().t_f_ms;
  // A new incarnation's window begins with its first acknowledged heartbeat.
  // Nor does a lease, before it is known that the volume was in use when the slot stood there.
  const bool none = lease_.released() || (r.fresh && !hold_.may_serve());
  const auto lease = none ? Lease::Published{} : lease_.published(now);
  slot.w_ms = lease.w_ms;
  slot.w_fingerprint = lease.fingerprint;
  daemon_.publish(slot);
  state_ride_out(slot, options_.ride_out && !over(), daemon_.guardian(), r.level);
  if (r.level >= kThirdLevel && !over()) slot.majority = daemon_.majority();
  slot.follows_own_boot = r.follows_own_boot;
  slot.resets = r.resets;
  slot.changed = changes_.changed();
  slot.lost_holds = rollback_.lost_holds();
  slot.host_name = options_.host_name;
  const auto submitted = raw_now();
  slot.raw_ns = static_cast<std::uint64_t>(submitted.since_boot.count());
  if (stop_.leaves_by()) {
    slot.state = SlotState::left;
    slot.w_ms = 0;
    slot.w_fingerprint = 0;
    r.next_beat = Instant::never();
    return write_slot(slot, [this](const auto& outcome) { left(outcome); });
  }
  hold_.mark(slot);
  lease_.submitted(submitted, slot);
  const auto stamp = daemon_.idle().mark(slot);
  write_slot(slot, [this, submitted, stamp, votes = slot.votes_under,
                    held = slot.held](const auto& done) {
    beaten(done, submitted, votes);
    if (done.acknowledged && held != 0) hold_.acknowledged(held, raw_now());
    if (done.acknowledged) idle_acknowledged(stamp);
  });
}

// In the domain's level, as this host knows it. The head tells what keeper and daemon both speak:
// with another daemon than the last one, that is found out when it connects.
void Keeper::write_slot(const Slot& slot, disk::CellStore::Done done) {
  auto& store = running_->store;
  const auto& spoken = wire::spoken_levels();
  store.set_speaks(common(spoken, daemon_.daemon_levels().value_or(spoken)));
  cells_.write_slot(wire::encode_slot(slot, running_->level), std::move(done));
}

void Keeper::beaten(const disk::CellStore::Outcome& outcome, Instant submitted,
                    LockVersion votes) {
  if (!running_) return;
  Running& r = *running_;
  const auto now = raw_now();
  const bool refused = outcome.sequence == Sequence{};  // was not submitted
  if (!refused) r.pulse.ended(outcome.acknowledged, now);
  if (!outcome.acknowledged) {
    beat_trouble_.present("heartbeat not written: " + outcome.error, now);
    if (refused) return;
    if (!r.failing_since) r.failing_since = submitted;
    r.overdue = true;
    return look_at_slot();
  }
  // Unless a later one has ended first: then this one adds nothing.
  if (outcome.sequence > r.acknowledged) {
    r.failing_since.reset();
    const bool first = r.acknowledged == Sequence{};
    r.acknowledged = outcome.sequence;
    if (first) look_at_slot();
    beat_trouble_.gone("heartbeats are written again");
    tell_heartbeat(submitted, votes);
    mend_lost_writes(now);
  }
  beat_if_overdue();
}

void Keeper::tell_heartbeat(Instant submitted, LockVersion votes) {
  lease_.acknowledged(submitted, raw_now(),
                      !hold_.held() && (!running_->fresh || hold_.may_serve()));
  if (!stop_.begun()) hold_.end_hold_if_due();
  daemon_.tell_heartbeat(running_->acknowledged, submitted, votes);
}

void Keeper::idle_acknowledged(IdleGate::Stamp stamp) {
  if (!running_) return;
  const Running& r = *running_;
  const bool steady = hold_.may_serve() && !hold_.held() && !r.contested_until && !stop_.begun();
  daemon_.idle().acknowledged(
      stamp,
      {&r.store.volume(), options_.domain, {options_.self, r.incarnation, daemon_.life().epoch()},
       daemon_.holds_nothing(), steady},
      raw_now());
}

// After an acknowledged heartbeat.
void Keeper::mend_lost_writes(Instant now) {
  if (!hold_.may_serve() || hold_.must_reopen() || hold_.held() || stop_.begun() || renew_) return;
  cells_.rewrite_lost();
  if (auto cells = rollback_.to_check(now); !cells.empty())
    daemon_.reads().start(std::nullopt, {{}, std::move(cells)}, running_->store.volume(),
                          now + running_->timeout);
}

void Keeper::ask_if_open(Instant now) {
  Running& r = *running_;
  if (!r.ask_at || now < *r.ask_at) return;
  r.ask_at.reset();
  if (stop_.leaves_by() || !r.store.busy(wire::slot_cell(options_.self))) return;
  r.pulse.open(now);
  look_at_slot();
}

// It has waited for this answer.
void Keeper::beat_if_overdue() {
  if (running_->overdue && !running_->pulse.asks()) beat(raw_now());
}

void Keeper::left(const disk::CellStore::Outcome& outcome) {
  stop_.end(0);
  if (!outcome.acknowledged)
    return log(Severity::warning, "could not leave: " + outcome.error);
  lease_.leave();
  log(Severity::notice, "this host has left");
}

// The last heartbeat still says enough: with no new one the I/O comes to its end.
bool Keeper::rests_to_stop(Instant now) {
  if (!stop_.stops_by() ||
      now.since_boot >= Duration{static_cast<std::int64_t>(lease_.rights(now).act_until_ns)})
    return false;
  running_->next_beat = running_->next_read_back = now + options_.disk_interval;
  return true;
}

void Keeper::read_back(Instant now) {
  Running& r = *running_;
  if (rests_to_stop(now)) return;
  r.next_read_back = now + r.timeout;
  if (r.read_backs == 0 && r.acknowledged != Sequence{}) look_at_slot();
}

void Keeper::look_at_slot() {
  Running& r = *running_;
  if (r.read_backs >= kMaxReadBacks) return;
  const auto issued = raw_now();
  auto work = [this, io = r.store.volume().io(), uuid = r.store.volume().geometry().volume_uuid,
               layout = r.store.volume().layout(), cell = wire::slot_cell(options_.self),
               acknowledged = r.acknowledged, issued] {
    ReadBack back{disk::read_extents(*io, uuid, layout, cell), disk::read_volume_now(*io),
                  acknowledged, issued};
    back.wiped = back.volume.answered && !back.volume.said && disk::is_wiped(*io);
    completions_.post([this, back] { take(back); });
  };
  if (read_backs_.submit(std::move(work))) ++r.read_backs;
}

void Keeper::take(const ReadBack& back) {
  if (!running_) return;
  Running& r = *running_;
  --r.read_backs;
  const auto& twins = back.slot.twins;
  const bool answered =
      back.volume.answered || std::any_of(twins, twins + 2, [](const auto& extent) {
        return extent.state != wire::ExtentState::unreadable;
      });
  r.pulse.read(answered, back.issued, raw_now());
  judge_read_back(back);
  beat_if_overdue();
}

void Keeper::judge_read_back(const ReadBack& back) {
  Running& r = *running_;
  const auto slot = "slot " + std::to_string(options_.self.value);
  const auto& own = r.store.volume().geometry().volume_uuid;
  // What is not understood is not written over, also where it came under the running keeper.
  const bool other_version = back.volume.unknown_version ||
                             wire::bars_writing(back.slot.twins[0], back.slot.twins[1]);
  if (other_version)
    return fatal(options_.volume_path + ": another version of Wardom has written " +
                 (back.volume.unknown_version ? "its superblock" : slot) +
                 " under the running wardom-keeper; stops writing. Use that version's programs");
  const auto& said = back.volume.said;
  if (said && said->geometry.volume_uuid != own)
    return fatal(options_.volume_path + ": is volume " + to_uuid(said->geometry.volume_uuid) +
                 " now and was " + to_uuid(own) +
                 ": it was formatted or replaced under a living cluster; stops writing");
  const auto choice = wire::choose(back.slot.twins[0], back.slot.twins[1]);
  if (choice.twin) hold_.heed_own(back.slot.twins[choice.twin->value]);
  if (said || (back.wiped && !hold_.held())) rollback_.on_superblocks(!back.wiped, raw_now());
  if (said) rollback_.on_use(said->state.use, back.volume.sequence, back.issued, raw_now());
  if (back.volume.answered) hold_.heed(back.volume, back.acknowledged != Sequence{});
  if (back.acknowledged == Sequence{}) return;  // it was only to be seen whether it is answered
  for (const auto& extent : back.slot.twins) judge_foreign(extent);
  const bool good = choice.twin && !r.contested_until && !hold_.moved() &&
                    back.slot.twins[choice.twin->value].head.incarnation == r.incarnation &&
                    back.slot.twins[choice.twin->value].head.sequence >= back.acknowledged;
  const auto due = read_back_due(4 * r.timeout, back.issued, raw_now(), choice.twin.has_value(),
                                 options_.disk_interval);
  r.next_read_back =
      std::min(r.next_read_back, hold_.held() ? raw_now() + options_.disk_interval : due);
  // A read that fails is none: the next one is still owed. One that shows another word than ours
  // says that our acknowledged writes are not what others read.
  if (good || choice.twin) lease_.read_back(good, back.issued);
  if (!choice.twin)
    return read_back_trouble_.present(
        slot + " cannot be read back: it is " + wire::to_text(choice.state), raw_now());
  const auto newest = back.slot.twins[choice.twin->value].head.sequence;
  if (newest < back.acknowledged && !choice.twin_damaged) rollback_.on_slot_lost(raw_now());
  if (newest < back.acknowledged)
    return read_back_trouble_.present(
        slot + " reads back older (" + std::to_string(newest.value) +
            ") than its last acknowledged write (" + std::to_string(back.acknowledged.value) +
            "): the storage loses writes or has been rolled back",
        raw_now());
  read_back_trouble_.gone(slot + " reads back as written");
}

// Both extents are looked at, not only the newer one: two owners that beat in step would each find
// its own write on top for ever.
//
// An earlier incarnation's write may be the last one of this machine's previous boot, landing late:
// it counts when it is followed by another.
void Keeper::judge_foreign(const wire::Extent& extent) {
  if (extent.state != wire::ExtentState::valid || extent.head.sequence <= running_->found ||
      extent.head.incarnation == running_->incarnation || running_->contested_until)
    return;
  Running& r = *running_;
  const auto seen = std::exchange(r.stranger, extent.head.sequence);
  const bool earlier = extent.head.incarnation.number < r.incarnation.number;
  if (earlier && (seen == Sequence{} || seen == extent.head.sequence)) return;
  const auto other = wire::decode_slot(extent.payload, extent.head.level);
  const auto id = std::to_string(options_.self.value);
  const auto name = other ? other.value().host_name : std::string("?");
  log(Severity::error, "slot " + id + " changed under its owner: incarnation " +
                           to_text(extent.head.incarnation) + " of \"" + name +
                           "\" writes it too; two machines have host id " + id +
                           ", or one image was cloned with its machine id: give each its own; "
                           "stops");
  daemon_.drop("another machine writes this host's slot");
  // Whoever finds out first must not leave the field to the other, who may not know yet: it beats
  // on until the other's next two read-backs have come.
  r.contested_until = raw_now() + 2 * r.timeout + 2 * options_.disk_interval;
}

// None of its I/O is under way.
bool Keeper::at_rest() const {
  const Running& r = *running_;
  return !r.store.in_flight() && r.read_backs == 0 && hold_.at_rest() && !cells_.reading() &&
         daemon_.reads().idle();
}

bool Keeper::reopen_if_due(Instant now) {
  Running& r = *running_;
  const bool dead = r.failing_since && now - *r.failing_since >= std::min(kReopenAfter, r.timeout);
  if ((!dead && !hold_.must_reopen()) || !at_rest()) return false;
  log(Severity::notice, "opens the volume anew");
  surveys_.end_all();
  close_volume("the volume is being opened anew", now);
  return true;
}

// --- what its parts ask

DaemonService::Actions Keeper::daemon_actions() {
  return {[this] { return refusal(); }, [this] { return awaits_volume(); },
          [this] { return joins_.why(); }, [this] { return troubles(); },
          [this] {
            if (running_ && !stop_.leaves_by()) beat_now();
          },
          [this](std::optional<Incarnation> yielded) { on_yielded(yielded); }};
}

std::optional<std::string> Keeper::refusal() const {
  if (!running_) return why_no_volume();
  if (stop_.begun()) return "this keeper stops";
  if (running_->contested_until) return "another machine writes this host's slot";
  if (hold_.moved()) return options_.volume_path + ": was moved without this host";
  if (hold_.held()) return options_.volume_path + ": " + held_text(hold_.state());
  if (!hold_.may_serve() || hold_.must_reopen())
    return "no volume yet: the first heartbeat is being written";
  return std::nullopt;
}

bool Keeper::awaits_volume() const {
  if (!running_) return true;
  return !stop_.begun() && !running_->contested_until && !hold_.moved() && !hold_.held();
}

std::string Keeper::why_no_volume() const {
  const auto hold = hold_.expiry().hold();
  if (!hold) return "no volume yet: " + joins_.why();
  return options_.volume_path + ": is " + disk::describe(*hold) + "; it cannot be opened now";
}

std::vector<wire::KeeperTrouble> Keeper::troubles() const {
  auto found = lease_.troubles();
  if (!running_)
    found.push_back({why_no_volume(), "see `journalctl -u wardom-keeper`; it keeps trying"});
  for (auto& trouble : rollback_.troubles(raw_now())) found.push_back(std::move(trouble));
  setup_.add_to(found, running_.get());
  if (auto guests = daemon_.guests().for_operator()) found.push_back(std::move(*guests));
  return found;
}

// Under a hold the storage may vanish, and no read for people is to hang in it then.
void Keeper::accept_survey() {
  if (!running_) return surveys_.refuse(why_no_volume());
  if (hold_.held()) return surveys_.refuse("the volume is held; `wardomctl status` says for what");
  if (!hold_.may_serve() || hold_.must_reopen() || stop_.stops_by())
    return surveys_.refuse("it is starting, stopping, or opening the volume anew");
  surveys_.serve(running_->store.volume());
}

bool Keeper::slot_is_steady() const {
  return running_ && !hold_.held() && !running_->contested_until &&
         running_->acknowledged != Sequence{} && !hold_.expiry().writing();
}

}  // namespace wardom::keeper
