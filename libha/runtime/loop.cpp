#include "libha/runtime/loop.hpp"

#include <utility>

#include "libha/wire/ballot.hpp"
#include "libha/wire/block.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/slot.hpp"
#include "libha/wire/table.hpp"

namespace wardom::runtime {
namespace {

template <class... Ts>
struct Overload : Ts... {
  using Ts::operator()...;
};
template <class... Ts>
Overload(Ts...) -> Overload<Ts...>;

core::CellHealth health_of(port::CellStatus status) {
  switch (status) {
    case port::CellStatus::valid: return core::CellHealth::valid;
    case port::CellStatus::empty: return core::CellHealth::empty;
    case port::CellStatus::damaged: return core::CellHealth::damaged;
    case port::CellStatus::foreign: return core::CellHealth::foreign;
    case port::CellStatus::unreadable: return core::CellHealth::unreadable;
    case port::CellStatus::unknown_version: return core::CellHealth::unknown_version;
  }
  return core::CellHealth::unreadable;
}

core::Power power_of(port::PowerState state) {
  switch (state) {
    case port::PowerState::on: return core::Power::on;
    case port::PowerState::off: return core::Power::off;
    case port::PowerState::unknown: return core::Power::unknown;
  }
  return core::Power::unknown;
}

core::Running running_of(port::RunState state) {
  switch (state) {
    case port::RunState::absent:
    case port::RunState::shut_off: return core::Running::no;
    case port::RunState::crashed: return core::Running::crashed;
    case port::RunState::running: return core::Running::yes;
    case port::RunState::in_shutdown:
    case port::RunState::paused: return core::Running::paused;
    case port::RunState::paused_io_error: return core::Running::io_error;
    case port::RunState::unknown: return core::Running::unknown;
  }
  return core::Running::unknown;
}

core::Stopped stopped_of(port::StopCause cause) {
  switch (cause) {
    case port::StopCause::none:
    case port::StopCause::unknown: return core::Stopped::none;
    case port::StopCause::guest_shutdown: return core::Stopped::by_guest;
    case port::StopCause::host_signal: return core::Stopped::by_host;
    case port::StopCause::destroyed: return core::Stopped::by_admin;
    case port::StopCause::failed:
    case port::StopCause::crashed: return core::Stopped::failed;
    case port::StopCause::migrated: return core::Stopped::migrated;
    case port::StopCause::saved: return core::Stopped::saved;
  }
  return core::Stopped::none;
}

core::GuestSeen seen_of(const port::GuestState& state) {
  core::GuestSeen seen;
  seen.guest = state.guest;
  seen.name = state.name;
  seen.running = running_of(state.state);
  seen.stopped = stopped_of(state.cause);
  seen.defined = state.persistent;
  seen.process = state.process;
  seen.in_post_copy = state.in_post_copy;
  seen.paused_by_libvirt = state.paused_by_libvirt;
  seen.asleep = state.asleep;
  seen.paused_by_user = state.paused_by_user;
  seen.out_of_space = state.out_of_space;
  return seen;
}

// The core takes a guest for defined after any start. If the start failed before it defined the
// guest, no event of libvirt corrects that.
std::optional<core::GuestSeen> left_undefined(const core::Member& member,
                                              const port::ActDone& done) {
  if (done.act != port::Act::start || done.ok || done.state != port::RunState::absent)
    return std::nullopt;
  const auto& all = member.all_seen_here();
  const auto found = all.find(done.guest);
  if (found == all.end() || !found->second.defined || found->second.running != core::Running::no)
    return std::nullopt;
  auto seen = found->second;
  seen.defined = false;
  return seen;
}

core::Act act_of(port::Act act) {
  switch (act) {
    case port::Act::define: return core::Act::define;
    case port::Act::start: return core::Act::start;
    case port::Act::shutdown: return core::Act::shutdown;
    case port::Act::kill: return core::Act::kill;
    case port::Act::undefine: return core::Act::undefine;
    case port::Act::mark: return core::Act::mark;
    case port::Act::unmark: return core::Act::unmark;
    case port::Act::migrate: return core::Act::migrate;
    case port::Act::abort_migration: return core::Act::abort_migration;
    case port::Act::resume: return core::Act::resume;
    case port::Act::resume_source: return core::Act::resume_source;
    case port::Act::describe: break;
  }
  return core::Act::describe;
}

core::Input input_of(const port::HypervisorUp& up) {
  core::HypervisorUp input;
  for (const auto& guest : up.guests) input.guests.push_back(seen_of(guest));
  return input;
}

core::Input input_of(const port::ActDone& done) {
  return core::ActDone{done.ticket,  act_of(done.act),       done.guest,             done.ok,
                       done.settled, running_of(done.state), stopped_of(done.cause), done.error,
                       done.image_locked, done.not_converging, done.would_repeat,
                       done.in_post_copy, done.paused_by_libvirt, running_of(done.sent_as),
                       done.busy, done.sender_unknown};
}

// The core has just taken it: it is no replay.
bool is_newest(const core::Evidence& evidence, const Beat& beat) {
  if (!evidence.has(beat.from)) return false;
  const auto& beats = evidence.of(beat.from).beats;
  return beats.run == beat.run &&
         beats.sequence[static_cast<std::size_t>(beat.link)] == beat.sequence;
}

}  // namespace

Loop::Loop(LoopOptions options, Clock clock, Ports ports, LoopEvents events)
    : options_(std::move(options)),
      clock_(std::move(clock)),
      ports_(ports),
      events_(std::move(events)),
      member_(options_.member),
      keys_(options_.member.self, options_.member.members, options_.member.config_digest >> 32,
            options_.key, options_.next_key, options_.key_store),
      devices_(options_.member.self, options_.member.members) {}

void Loop::recall(const core::BootJournal& journal) {
  member_.recall(journal, clock_.now().at);
  journal_.level = journal.level;
  journal_.volume = journal.volume;
}

// To this daemon's first volume alone: after a change, it knows the incarnations of two.
void Loop::bind_journal(const Bits128& volume) {
  if (std::exchange(journal_bound_, true)) return;
  const auto before = std::exchange(journal_.volume, volume);
  if (before == volume || before.is_zero()) return;
  member_.forget_recalled();
  journal_.level = {};
}

void Loop::turn(std::span<const Arrival> arrivals) {
  const core::Now now = clock_.now();
  auto& orders = orders_;
  orders.clear();
  if (!own_inputs_.empty())
    for (const auto& input : std::exchange(own_inputs_, {})) member_.step(input, now, orders);
  for (const auto& arrival : arrivals) take(arrival, now, orders);
  member_.tick(now, orders);
  keep_journal(orders, now.at);
  carry_out(orders, now);
  if (keys_.busy()) change_keys(now);
  if (devices_.busy()) ask_about_devices(now);
}

void Loop::take(const Arrival& arrival, core::Now now, core::Orders& orders) {
  const auto step = [&](const core::Input& input) { member_.step(input, now, orders); };
  std::visit(
      Overload{
          [&](const port::VolumeReady& ready) {
            bind_journal(ready.geometry.volume_uuid);
            decision_capacity_ = wire::extent_payload(ready.geometry.decision_blocks);
            table_capacity_ = wire::extent_payload(ready.geometry.table_blocks);
            ballot_base_ =
                wire::ballot_cell(ready.geometry, options_.member.domain, kNoHost).index;
            step(core::VolumeReady{ready.incarnation, ready.epoch,
                                   std::chrono::milliseconds(ready.geometry.l_late_ms),
                                   std::chrono::milliseconds(ready.geometry.l_late_after_off_ms),
                                   ready.listed,
                                   ballot_base_,
                                   static_cast<std::uint16_t>(ready.geometry.hosts),
                                   ready.stays_up,
                                   ready.level});
          },
          [&](const port::ReadDone& done) { take_cells(done, now, orders); },
          [&](const port::WriteDone& done) {
            step(core::CellWritten{done.ticket, done.cell, done.acknowledged, done.sequence,
                                   done.error});
          },
          [&](const port::HeartbeatDone& done) {
            pace_.on_volume_write(now.at - done.submitted);
            step(core::OwnHeartbeat{done.sequence, done.votes_under});
          },
          [&](const port::Rights& rights) {
            step(core::Rights{rights.lease, rights.act_until, rights.feed_until, rights.granted,
                              rights.released});
          },
          [&](const port::AskStamp& stamp) { step(core::AskStamp{stamp.at}); },
          [&](const port::StartListed& answer) {
            step(core::StartListed{answer.ticket, answer.guest, answer.listed, answer.error});
          },
          // For people alone: nothing is decided by them.
          [&](const port::KeeperTroubles& told) { keeper_troubles_ = told.troubles; },
          [&](const port::VolumeLost& lost) {
            keeper_troubles_.clear();
            step(core::VolumeLost{lost.reason, lost.fault});
          },
          [&](const port::Datagram& datagram) { take_datagram(datagram, now, orders); },
          [&](const port::PowerReading& reading) {
            step(core::PowerSeen{reading.ticket, reading.host, power_of(reading.state),
                                 reading.error, reading.fault});
          },
          [&](const port::PowerOffSent& sent) {
            step(core::PowerOffTaken{sent.ticket, sent.host, sent.accepted, sent.error});
          },
          [&](const port::RingMembers& members) {
            keys_.on_ring(members.daemons, now.at);
            devices_.on_ring(members.daemons);
            step(core::RingMembers{members.daemons, members.gone_process, members.gone_host});
          },
          [&](const port::RingQuorum& quorum) {
            step(core::RingQuorum{quorum.quorate, quorum.nodes});
          },
          [&](const port::RingMessage& message) { take_ring(message, now, orders); },
          [&](const port::RingLost& lost) {
            keys_.on_ring({}, now.at);
            devices_.on_ring({});
            step(core::RingLost{lost.reason});
          },
          [&](const port::HypervisorUp& up) { step(input_of(up)); },
          [&](const port::HypervisorDown& down) { step(core::HypervisorDown{down.reason}); },
          [&](const port::HypervisorSilent& is) { step(core::HypervisorSilent{is.silent}); },
          [&](const port::GuestChanged& changed) { step(seen_of(changed.now)); },
          [&](const port::GuestDefined& defined) {
            step(core::GuestDefinition{defined.guest, defined.name, defined.xml,
                                       defined.memory_kib, defined.vcpus, defined.needs});
          },
          [&](const core::MigrationProgress& progress) {
            if (progress.advances) step(core::PostCopyAdvanced{progress.guest});
            if (events_.migration_progress) events_.migration_progress(progress);
          },
          [&](const port::HostOffers& offers) { step(core::HostOffers{offers.names}); },
          [&](const port::ActDone& done) {
            if (acts_.erase(done.ticket) == 0) return events_.described(done);
            // Of a guest that is gone, libvirt's list has said so.
            if (done.act == port::Act::describe && done.ok && !done.xml.empty())
              step(core::GuestDefinition{done.guest, done.name, done.xml, done.memory_kib,
                                         done.vcpus, done.needs});
            step(input_of(done));
            if (const auto absent = left_undefined(member_, done)) step(*absent);
          },
          [&](const core::Input& input) { step(input); }},
      arrival);
}

core::CellSeen Loop::decode(Ticket ticket, const port::CellRead& read) {
  core::CellSeen seen{read.cell,     health_of(read.status), read.writer, read.incarnation,
                      read.sequence, {},                     read.error,  read.twin_damaged,
                      read.level,    read.speaks,             read.domain};
  if (seen.health == core::CellHealth::valid && !options_.member.speaks.has(read.level))
    seen.health = core::CellHealth::unknown_version;
  if (seen.health != core::CellHealth::valid || member_.has_content(ticket, seen)) return seen;
  const auto keep = [&](auto record) {
    if (record) {
      seen.content = std::move(record).value();
      return;
    }
    ++refusals_.cells;
    seen.health = core::CellHealth::damaged;
    seen.error = record.error().message;
  };
  switch (read.cell.region) {
    case Region::slot: keep(wire::decode_slot(read.payload, read.level)); break;
    case Region::decision: keep(wire::decode_decision(read.payload, read.level)); break;
    case Region::table: keep(tables_.decode(read.payload, read.level)); break;
    case Region::ballot: keep(wire::decode_ballot(read.payload, read.level)); break;
    case Region::superblock:
    case Region::directory: break;  // not asked for by the core
  }
  return seen;
}

void Loop::take_cells(const port::ReadDone& done, core::Now now, core::Orders& orders) {
  core::CellsRead read{done.ticket, {}};
  read.cells.reserve(done.cells.size());
  for (const auto& cell : done.cells) read.cells.push_back(decode(done.ticket, cell));
  member_.step(std::move(read), now, orders);
}

void Loop::take_datagram(const port::Datagram& datagram, core::Now now, core::Orders& orders) {
  const auto self = options_.member.self;
  auto beat = wire::decode_beat(keys_.present(), datagram.bytes, self, datagram.link);
  const auto* next = keys_.next();
  const bool under_next = next != nullptr && !beat && beat.error() == wire::BeatError::bad_hash;
  if (under_next) beat = wire::decode_beat(*next, datagram.bytes, self, datagram.link);
  if (beat && !options_.member.speaks.has(beat.value().level))
    beat = wire::BeatError::unknown_version;
  if (!beat) {
    if (take_message(datagram, now, orders)) return;
    if (beat.error() == wire::BeatError::unknown_version) take_other_level(datagram, now, orders);
    const auto reason = static_cast<std::size_t>(beat.error());
    if (reason < refusals_.beats.size() && refusals_.beats[reason]++ == 0)
      tell({core::Severity::warning, "beats", {}, {}, {}, {},
            std::string("datagrams are refused: ") + wire::to_text(beat.error()) +
                "; told once, counted in `wardomctl status --json`"},
           now);
    return;
  }
  pace_.on_beat(beat.value().from, datagram.link, now.at);
  const core::BeatSeen seen{beat.value()};
  member_.step(seen, now, orders);
  if (!is_newest(member_.evidence(), seen.beat)) return;
  clocks_.on_beat(seen.beat.from, seen.beat.sent, now.at);
  if (events_.beat) events_.beat(seen.beat, now.at);
  if (keys_.next() != nullptr) keys_.on_heard(seen.beat.from, under_next, now.at);
}

// Whoever takes a message tells a replay, and so the copy from the other link.
bool Loop::take_message(const port::Datagram& datagram, core::Now now, core::Orders& orders) {
  auto decoded = wire::decode_ring_message(keys_.present(), datagram.bytes);
  if (const auto* next = keys_.next(); !decoded && next != nullptr)
    decoded = wire::decode_ring_message(*next, datagram.bytes);
  if (!decoded) return false;
  const auto for_the_core = [&](const auto* one) {
    if (one != nullptr && one->to == options_.member.self) member_.step(*one, now, orders);
    return one != nullptr;
  };
  if (for_the_core(std::get_if<WardRequest>(&decoded.value())) ||
      for_the_core(std::get_if<GuardianReply>(&decoded.value())) ||
      for_the_core(std::get_if<ArrivalRequest>(&decoded.value())) ||
      for_the_core(std::get_if<ArrivalReply>(&decoded.value())))
    return true;
  const auto* request = std::get_if<wire::RelayRequest>(&decoded.value());
  const auto* reply = std::get_if<wire::RelayReply>(&decoded.value());
  if (request != nullptr && member_.evidence().has(request->from)) events_.relay_request(*request);
  if (reply != nullptr && reply->to == options_.member.self) events_.relay_reply(*reply);
  return request != nullptr || reply != nullptr;
}

void Loop::say_by_datagram(HostId to, const wire::RingMessage& message) {
  // A guardian replies to its ward whatever its own domain's level is.
  const Level level = std::max(member_.level(), wire::first_level_of(message));
  const auto bytes = wire::encode_ring_message(keys_.sends(), message, level);
  if (bytes.size() > port::kMaxDatagramBytes) return;
  for (const Link link : {Link::mgmt, Link::storage}) ports_.beats.send(to, link, bytes);
}

// Of a beat that is not understood, what every level has in the same place.
void Loop::take_other_level(const port::Datagram& datagram, core::Now now, core::Orders& orders) {
  const auto self = options_.member.self;
  auto head = wire::decode_beat_head(keys_.present(), datagram.bytes, self, datagram.link);
  if (const auto* next = keys_.next(); !head && next != nullptr)
    head = wire::decode_beat_head(*next, datagram.bytes, self, datagram.link);
  if (!head) return;
  const auto& said = head.value();
  member_.step(core::OtherLevel{said.from, said.level, said.speaks}, now, orders);
}

void Loop::take_ring(const port::RingMessage& message, core::Now now, core::Orders& orders) {
  auto decoded = wire::decode_ring_message(keys_.present(), message.bytes);
  const auto* next = keys_.next();
  const bool under_next = next != nullptr && !decoded;
  if (under_next) decoded = wire::decode_ring_message(*next, message.bytes);
  if (!decoded) {
    if (refusals_.ring_messages++ == 0)
      tell({core::Severity::warning, "ring", message.from, {}, {}, {},
            "messages are refused: " + decoded.error().message + "; told once"},
           now);
    return;
  }
  const bool echo = message.from == options_.member.self;
  if (!echo) keys_.on_heard(message.from, under_next, now.at);
  std::visit(Overload{[&](const core::PleaseAssign& please) {
                        if (please.from == message.from) member_.step(please, now, orders);
                      },
                      [&](const wire::StepMessage& step) {
                        if (!echo && book_.learn(step)) events_.step(step);
                      },
                      [&](const core::OperatorAsk& ask) {
                        if (!echo && ask.from == message.from) member_.step(ask, now, orders);
                      },
                      [&](const core::OperatorAnswer& answer) {
                        if (!echo) member_.step(answer, now, orders);
                      },
                      [&](const wire::HostReport& report) {
                        if (report.from == message.from && events_.host_report)
                          events_.host_report(report);
                      },
                      [&](const core::HostDemand& demand) {
                        if (!echo && demand.host == message.from) member_.step(demand, now, orders);
                      },
                      [&](const core::BalanceAdvice& advice) {
                        if (!echo && advice.from == message.from) member_.step(advice, now, orders);
                      },
                      [&](const wire::KeyWord& word) {
                        if (word.from == message.from) keys_.on_word(word, now.at);
                      },
                      // The own ones too: so all hosts hear them in the same order.
                      [&](const wire::DeviceAsk& ask) {
                        if (ask.from == message.from) events_.device_asked(ask);
                      },
                      [&](const wire::DeviceAnswer& answer) {
                        if (answer.from == message.from) devices_.on_answer(answer);
                      },
                      [&](const wire::RelayRequest& request) {
                        if (!echo && request.from == message.from) events_.relay_request(request);
                      },
                      [&](const wire::RelayReply& reply) {
                        if (reply.from == message.from && reply.to == options_.member.self)
                          events_.relay_reply(reply);
                      },
                      [&](const wire::ReportAsk& ask) {
                        if (ask.from == message.from && ask.to == options_.member.self)
                          events_.report_asked(ask);
                      },
                      [&](const wire::ReportAnswer& answer) {
                        if (answer.from == message.from && answer.to == options_.member.self)
                          events_.report_answered(answer);
                      },
                      [](const WardRequest&) {}, [](const GuardianReply&) {},
                      [](const ArrivalRequest&) {}, [](const ArrivalReply&) {}},
             decoded.value());
}

void Loop::failed_write(Ticket ticket, Cell cell, const std::string& error) {
  own_inputs_.push_back(core::CellWritten{ticket, cell, false, {}, error});
}

// The core has looked at the lease when it began to decide; this is the look afterwards.
bool Loop::may_act() const { return clock_.now().at < member_.act_until(); }

void Loop::write_records(const core::Orders& orders) {
  const auto put = [this](Ticket ticket, Cell cell, Result<wire::Bytes> bytes, Level level) {
    if (bytes)
      ports_.volume.write(ticket, cell, std::move(bytes).value(), level);
    else
      failed_write(ticket, cell, bytes.error().message);
  };
  const Level level = member_.level();
  for (const auto& write : orders.ballots) {
    const Cell cell{Region::ballot, ballot_base_ + options_.member.self.value};
    put(write.ticket, cell, wire::encode_ballot(write.ballot, level), level);
  }
  for (const auto& write : orders.decisions) {
    const Cell cell{Region::decision, options_.member.self.value};
    if (!may_act()) {
      failed_write(write.ticket, cell, "this host's own heartbeat is too old to decide");
      continue;
    }
    put(write.ticket, cell, wire::encode_decision(write.decision, decision_capacity_),
        write.decision.level);
  }
  for (const auto& write : orders.tables) {
    const Cell cell{Region::table, options_.member.self.value};
    put(write.ticket, cell, tables_.encode(write.table, table_capacity_, level), level);
  }
}

void Loop::send_beat(const Beat& content, const std::vector<BeatWord>& words, WallTime now) {
  const wire::Key& key = keys_.sends();
  Beat beat = content;
  beat.run = options_.run;
  beat.sent = now;
  for (const Link link : {Link::mgmt, Link::storage}) {
    auto& sequence = sequence_[static_cast<std::size_t>(link)];
    sequence = sequence.next();
    beat.link = link;
    beat.sequence = sequence;
    for (const auto& word : words) {
      beat.word = word;
      datagram_ = wire::encode_beat(key, beat, std::move(datagram_));
      ports_.beats.send(word.to, link, datagram_);
    }
  }
}

void Loop::act(const core::GuestAct& act) {
  const bool begins = act.act == core::Act::start || act.act == core::Act::resume ||
                      act.act == core::Act::resume_source;
  if (begins && !may_act()) {
    core::ActDone refused;
    refused.ticket = act.ticket;
    refused.act = act.act;
    refused.guest = act.guest;
    // What has arrived is there, and paused.
    refused.running = act.act == core::Act::start ? core::Running::no : core::Running::paused;
    refused.error = "this host's own heartbeat is too old";
    own_inputs_.push_back(std::move(refused));
    return;
  }
  if (act.act != core::Act::abort_start) acts_.insert(act.ticket);  // that is answered as an input
  auto& hypervisor = ports_.hypervisor;
  switch (act.act) {
    case core::Act::define: hypervisor.define(act.ticket, act.guest, act.xml); break;
    case core::Act::start: hypervisor.start(act.ticket, act.guest, act.xml); break;
    case core::Act::shutdown: hypervisor.shutdown(act.ticket, act.guest); break;
    case core::Act::kill: hypervisor.kill(act.ticket, act.guest); break;
    case core::Act::undefine: hypervisor.undefine(act.ticket, act.guest); break;
    case core::Act::mark: hypervisor.mark(act.ticket, act.guest, act.generation); break;
    case core::Act::unmark: hypervisor.unmark(act.ticket, act.guest); break;
    case core::Act::migrate:
      hypervisor.migrate(act.ticket, act.guest, act.to, act.migration);
      break;
    case core::Act::abort_migration: hypervisor.abort_migration(act.ticket, act.guest); break;
    case core::Act::abort_start: ports_.aborter.abort_start(act.ticket, act.guest, act.name); break;
    case core::Act::resume: hypervisor.resume(act.ticket, act.guest); break;
    case core::Act::resume_source: hypervisor.resume_source(act.ticket, act.guest); break;
    case core::Act::describe: hypervisor.describe(act.ticket, to_uuid(act.guest)); break;
  }
}

void Loop::tell(const core::Note& note, core::Now now) {
  const WallTime at = note.at.ms != 0 ? note.at : now.wall;
  book_.add(note, now.wall);
  events_.note(note, at);
  if (note.recovery.is_zero() || note.step == core::Step::none) return;
  wire::StepMessage step{options_.member.self, note.recovery, at,        note.host,
                         note.guest,           note.source,   note.step, note.text};
  // The time of a yield is from its host's table.
  const HostId timed_by = note.step == core::Step::yielded ? note.host : step.teller;
  step.at.ms -= clocks_.lead(timed_by, now).count();
  if (book_.add(step)) events_.step(step);
  send_to_ring(step);
}

void Loop::record(wire::StepMessage step) {
  step.at.ms -= clocks_.lead(options_.member.self, clock_.now()).count();
  if (book_.learn(step)) events_.step(step);
  send_to_ring(step);
}

void Loop::send_to_ring(const wire::RingMessage& message) {
  if (member_.level() < wire::first_level_of(message)) return;  // the domain has not risen yet
  if (!ports_.ring.send(wire::encode_ring_message(keys_.sends(), message, member_.level())))
    ++ring_dropped_;
}

void Loop::change_keys(core::Now now) {
  for (const auto& word : keys_.tick(now.at)) send_to_ring(word);
  for (auto& news : keys_.take_news())
    tell({core::Severity::notice, "key", {}, {}, {}, {}, std::move(news)}, now);
}

void Loop::ask_about_devices(core::Now now) {
  const auto news = devices_.tick(now.at);
  for (const auto& ask : news.asks) send_to_ring(ask);
  for (const auto& ended : news.ended) events_.device_round(ended);
}

// Only a beat, the slot or a table can make others rely on what it says.
void Loop::keep_journal(const core::Orders& orders, Instant now) {
  if (!events_.journal || (orders.beats.empty() && orders.publish.empty() && orders.tables.empty()))
    return;
  member_.write(journal_, now);
  if (journal_ == stored_journal_) return;
  stored_journal_ = events_.journal(journal_) ? std::optional(journal_) : std::nullopt;
}

// Durable writes first, then beats, power requests, reads, guests, words to peers and people. What
// depends on a write comes with the input that confirms it.
void Loop::carry_out(core::Orders& orders, core::Now now) {
  write_records(orders);
  for (const auto& beat : orders.beats) send_beat(beat, orders.words, now.wall);
  for (const auto& message : orders.domain_messages)
    std::visit([this](const auto& one) { say_by_datagram(one.to, one); }, message);
  for (const auto& publish : orders.publish)
    ports_.volume.publish({++progress_, publish.sees_mgmt, publish.sees_storage,
                           publish.sees_disk, publish.load, publish.unasked,
                           publish.votes_under, publish.yielded, publish.level,
                           publish.speaks, publish.seeks, publish.majority, publish.off_boots,
                           publish.vote_lasts, publish.guardian, publish.watched});
  for (const auto& grants : orders.extends) ports_.volume.extend(grants);
  for (const auto& vote : orders.votes) ports_.quorum.vote(vote);
  for (const auto& one : orders.hurries) ports_.ring.hurry(one.hurry);
  for (const auto& one : orders.form_ring) {
    ports_.ring.form_anew(one.silent + (clock_.now().at - now.at));
    tell({core::Severity::info, "ring", {}, {}, {}, {},
          "a ring without the dead is asked for; where that is done, corosync says \"Forcing into "
          "GATHER state\""},
         now);
  }
  // A stall since this turn began may have outlasted the right to act, and the silence as well.
  for (const auto& off : orders.switch_off) {
    if (!may_act())
      own_inputs_.push_back(core::PowerOffTaken{off.ticket, off.host, false,
                                                "this host may not act now; nothing was sent",
                                                false});
    else
      ports_.power.power_off(off.ticket, off.host, off.guid);
  }
  for (const auto& on : orders.switch_on)
    if (may_act()) ports_.power.power_on(on.ticket, on.host, on.guid);
  for (const HostId host : orders.release_bmcs) ports_.power.release(host);
  for (const auto& ask : orders.ask_power) ports_.power.ask(ask.ticket, ask.host);
  for (const auto& order : orders.outlets) {
    if (order.action == core::OutletAction::off && !may_act())
      own_inputs_.push_back(core::OutletAnswer{order.ticket, core::OutletState::unknown,
                                               "this host may not act now; nothing was sent"});
    else
      ports_.outlets->submit(order);
  }
  // After the withdrawals of this turn.
  if (ports_.outlets != nullptr)
    ports_.outlets->allow_power_offs(member_.act_until() - clock_.now().at);
  for (const auto& order : orders.stores) {
    if (ports_.stores == nullptr)
      own_inputs_.push_back(core::StoreAnswer{order.ticket, core::StoreState::unknown,
                                              "wardom.toml of this host has no [ceph] table"});
    else
      ports_.stores->submit(order, member_.act_until() - clock_.now().at);
  }
  for (const auto& order : orders.lock_releases) ports_.nfs->release(order);
  for (auto& read : orders.reads) ports_.volume.read(read.ticket, std::move(read.cells));
  // A guest must be on the list that the hook falls back to before it can be started here.
  if (member_.ready() && listed_ != member_.board_revision()) {
    listed_ = member_.board_revision();
    if (auto list = member_.protected_guests(); list != protected_) {
      events_.protected_(list);
      protected_ = std::move(list);
    }
  }
  for (const auto& one : orders.list_starts) ports_.volume.list_start(one.ticket, one.guest);
  for (const auto& one : orders.settle_starts)
    ports_.volume.settle_start(one.guest, one.process);
  for (const auto& guest : orders.unlist) ports_.volume.unlist(guest);
  for (const auto& one : orders.acts) act(one);
  for (const auto& one : orders.migration_limits)
    ports_.hypervisor.limit_migration(one.guest, one.rate_mib);
  for (const auto& please : orders.asks) send_to_ring(please);
  for (const auto& ask : orders.operator_asks) send_to_ring(ask);
  for (const auto& answer : orders.operator_answers) send_to_ring(answer);
  for (const auto& demand : orders.demands) send_to_ring(demand);
  for (const auto& advice : orders.advice) send_to_ring(advice);
  if (ports_.planner != nullptr)
    for (auto& order : orders.plans) ports_.planner->plan(std::move(order));
  for (auto& note : orders.notes) {
    if (events_.amend && !note.recovery.is_zero()) events_.amend(note);
    tell(note, now);
  }
  if (events_.migration)
    for (const auto& event : orders.migration_events) events_.migration(event);
  for (const auto& reply : orders.replies) events_.reply(reply);
}

}  // namespace wardom::runtime
