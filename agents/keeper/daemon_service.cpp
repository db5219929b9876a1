#include "agents/keeper/daemon_service.hpp"

#include <algorithm>
#include <utility>

#include "libha/wire/guest_list.hpp"

namespace wardom::keeper {

using disk::raw_now;

namespace {

constexpr const char* kWritesInFlight = "an earlier daemon's writes are still in flight";

std::string no_record(const std::string& run_dir) {
  return run_dir + " takes no record of this wardomd: make room there";
}

}  // namespace

DaemonService::DaemonService(const Options& options, const Bits128& boot_id, const Parts& parts,
                             Actions actions)
    : options_(options),
      boot_id_(boot_id),
      copies_(parts.rollback.copies()),
      lease_(parts.lease),
      cells_(parts.cells),
      actions_(std::move(actions)),
      reads_(parts.reads, parts.completions, server_, parts.rollback),
      idle_(lease_, parts.completions,
            {actions_.beat_now,
             [this](Session session, wire::DaemonMessage request) {
               take(session, std::move(request));
             },
             [this](Session session, const wire::KeeperMessage& answer) {
               server_.send(session, answer);
             }}),
      guests_(options.run_dir + "/" + wire::kGuestListName),
      watch_(options.run_dir, boot_id, {[this] { drop("it hung"); }, actions_.beat_now}) {
  if (!guests_.trouble().empty())
    log(Severity::error, guests_.trouble() + "; every start of an earlier wardomd counts as open");
}

DaemonServer::Handler DaemonService::handler() {
  return {[this](const wire::Hello& greeting, std::int32_t pid) { return hello(greeting, pid); },
          [this](Session session, wire::DaemonMessage message) {
            if (grants_only_) return take_grants_only(session, std::move(message));
            if (!idle_.defers(session, message, raw_now())) take(session, std::move(message));
          },
          [this](Session session) {
            tell_rights(session);
            tell_troubles(session);
          },
          [this](Session) {
            grants_only_ = false;
            view_ = {};
            actions_.yielded(std::nullopt);
            watch_.gone(raw_now());
          }};
}

Instant DaemonService::next_deadline() const {
  return std::min(server_.next_deadline().value_or(Instant::never()),
                  reads_.next_deadline().value_or(Instant::never()));
}

void DaemonService::tell_news(Instant now) {
  if (const auto session = server_.session(); session && lease_.rights(now) != told_rights_)
    tell_rights(*session);
  if (const auto stamp = lease_.stamp(now); stamp && server_.session())
    server_.send(*server_.session(),
                 wire::AskStampMessage{static_cast<std::uint64_t>(stamp->since_boot.count())});
  if (const auto session = server_.session(); session && actions_.troubles() != told_troubles_)
    tell_troubles(*session);
}

void DaemonService::tell_heartbeat(Sequence acknowledged, Instant submitted, LockVersion votes) {
  const auto session = server_.session();
  if (!session) return;
  const auto submitted_ns = static_cast<std::uint64_t>(submitted.since_boot.count());
  server_.send(*session, wire::HeartbeatMessage{acknowledged, submitted_ns,
                                                vote_.still_stated(votes, submitted)});
  tell_rights(*session);
}

void DaemonService::tell_rights(Session session) {
  told_rights_ = lease_.rights(raw_now());
  server_.send(session, *told_rights_);
}

void DaemonService::tell_troubles(Session session) {
  told_troubles_ = actions_.troubles();
  server_.send(session, wire::TroublesMessage{told_troubles_});
}

void DaemonService::recall(const Joined& joined, const Identity& identity) {
  vote_.recall(votes_found(joined.slot, identity.boot_id));
  if (!daemon_levels_) daemon_levels_ = speaks_found(joined.slot, identity.machine_id);
  if (const auto own = own_slot_found(joined); !own) {
    unasked_.clear();
  } else if (majority_.directory == 0) {
    majority_ = own->majority;
    unasked_ = own->unasked;
  }
}

void DaemonService::on_joined() {
  if (told_ && *told_ != ready()) drop("the volume is another one now");
}

void DaemonService::watch(Instant now) {
  vote_.tick(connected(), now);
  if (grants_only_ && writes_settled() && !actions_.refusal())
    drop("earlier writes have ended: the volume is served anew");
  watch_.tick(now, 4 * cells_.volume()->timeout, writes_settled());
}

bool DaemonService::holds_nothing() const {
  return guests_.guests().empty() && guests_.trouble().empty() && writes_settled();
}

void DaemonService::publish(Slot& slot) const {
  slot.daemon_epoch = life().epoch();
  slot.start_listed = guests_.start_open_before(life().epoch());
  slot.daemon_progress = view_.progress;
  slot.votes_under = vote_.under();
  slot.sees_mgmt = view_.sees_mgmt;
  slot.sees_storage = view_.sees_storage;
  slot.sees_disk = view_.sees_disk;
  slot.load = view_.load;
  slot.seeks = view_.seeks;
  slot.unasked = unasked_;
  slot.watched = view_.watched;
}

wire::KeeperMessage DaemonService::hello(const wire::Hello& hello, std::int32_t pid) {
  const auto now = raw_now();
  auto refusal = actions_.refusal();
  if (!refusal) watch(now);
  // The new daemon must not read the volume before the last word of the old one stands on it.
  if (!refusal && !writes_settled()) refusal = kWritesInFlight;
  const auto joined = cells_.volume() == nullptr ? last_joined() : ready();
  // In an outage it has to ask for grants, and give them, meanwhile.
  if (refusal) {
    if (!joined || !actions_.awaits_volume() || !lease_.needs_grants(now))
      return wire::RefusedMessage{std::move(*refusal)};
    grants_only_ = true;
  } else if (!watch_.greet(hello.run, pid, now)) {
    return wire::RefusedMessage{"an earlier wardomd (pid " + std::to_string(watch_.pid()) +
                                ") has not ended, and may still act on its last heartbeat"};
  }
  view_ = {};
  told_ = joined;
  told_rights_.reset();
  auto answer = *told_;
  answer.listed = guests_.guests();
  return answer;
}

wire::ReadyMessage DaemonService::ready() const {
  const auto& volume = *cells_.volume();
  return {options_.self,     volume.incarnation, life().epoch(), {},
          volume.geometry(), volume.stays_up,    volume.level};
}

// By the run directory alone.
std::optional<wire::ReadyMessage> DaemonService::last_joined() const {
  const auto kept = load_incarnation(options_.run_dir, boot_id_);
  const auto& geometry = copies_.geometry();
  if (!kept || !geometry || geometry->volume_uuid != kept->volume) return std::nullopt;
  const auto slot = copies_.load(wire::slot_cell(options_.self));
  if (!slot || slot->head.incarnation != kept->incarnation) return std::nullopt;
  return wire::ReadyMessage{options_.self,   kept->incarnation,
                            life().epoch(),  {},
                            *geometry,       kept->stays_up && options_.stay_up,
                            slot->head.level};
}

// What is not answered is asked again on the next connection.
void DaemonService::take_grants_only(Session session, wire::DaemonMessage message) {
  const auto why = actions_.refusal().value_or(kWritesInFlight);
  if (std::holds_alternative<wire::ExtendRequest>(message))
    take(session, std::move(message));
  else if (const auto* read = std::get_if<wire::ReadRequest>(&message))
    reads_.refuse(session, read->ticket, read->cells, why);
  else if (const auto* write = std::get_if<wire::WriteRequest>(&message))
    server_.send(session, wire::WriteAnswer{write->ticket, write->cell, false, {}, why});
  else if (const auto* list = std::get_if<wire::ListStartRequest>(&message))
    server_.send(session, wire::StartListedMessage{list->ticket, list->guest, false, why});
}

void DaemonService::take(Session session, wire::DaemonMessage message) {
  if (const auto* request = std::get_if<wire::PublishRequest>(&message)) take_published(*request);
  if (const auto* list = std::get_if<wire::ListStartRequest>(&message)) list_start(session, *list);
  if (const auto* settled = std::get_if<wire::SettleStartRequest>(&message))
    note_list(guests_.settle_start(settled->guest, settled->process));
  if (const auto* extend = std::get_if<wire::ExtendRequest>(&message)) {
    lease_.extend(extend->grants, raw_now());
    tell_rights(session);
  }
  if (const auto* unlist = std::get_if<wire::UnlistRequest>(&message))
    note_list(guests_.unlist(unlist->guest));
  if (auto* read = std::get_if<wire::ReadRequest>(&message))
    start_read(session, std::move(*read));
  else if (auto* write = std::get_if<wire::WriteRequest>(&message))
    start_write(session, std::move(*write));
}

void DaemonService::take_published(const wire::PublishRequest& request) {
  watch_.published(request.progress, raw_now());
  view_ = request;
  unasked_ = view_.unasked;
  guardian_ = view_.guardian;
  vote_.on_published(view_.votes_under, std::chrono::milliseconds{view_.vote_lasts_ms});
  daemon_levels_ = view_.speaks;
  if (view_.majority.directory != 0) majority_ = view_.majority;  // else it does not know yet
  // There may be no volume now: it is being opened anew.
  auto* volume = cells_.volume();
  if (volume != nullptr && wire::spoken_levels().has(view_.level) && view_.level > volume->level) {
    volume->level = view_.level;
    if (told_) told_->level = view_.level;
  }
  actions_.yielded(view_.yielded);
}

// Answered only on the connection of the daemon whose epoch counts now, and only while this host
// may start guests: whatever is started from here on is on the kill list.
void DaemonService::list_start(Session session, const wire::ListStartRequest& request) {
  const auto answer = [&](bool listed, std::string why) {
    server_.send(session,
                 wire::StartListedMessage{request.ticket, request.guest, listed, std::move(why)});
  };
  const auto now = raw_now();
  const auto until = Duration{static_cast<std::int64_t>(lease_.rights(now).act_until_ns)};
  if (now.since_boot >= until)
    return answer(false,
                  "no heartbeat of this host was acknowledged for T_F/2: nothing is started here");
  if (!watch_.record_write()) return answer(false, no_record(options_.run_dir));
  const auto listed = guests_.list_start(request.guest, life().epoch());
  note_list(listed);
  answer(listed.has_value(), listed ? "" : listed.error().message);
}

void DaemonService::note_list(const Result<void>& kept) {
  if (!kept)
    list_trouble_.present(kept.error().message, raw_now());
  else
    list_trouble_.gone(guests_.path() + " is kept again");
}

void DaemonService::start_read(Session session, wire::ReadRequest request) {
  const auto* volume = cells_.volume();
  if (volume == nullptr)
    return reads_.refuse(session, request.ticket, request.cells,
                         "no volume: " + actions_.why_no_volume());
  reads_.start(session, std::move(request), volume->store.volume(), raw_now() + volume->timeout);
}

void DaemonService::start_write(Session session, wire::WriteRequest request) {
  auto answer = [this, session, ticket = request.ticket,
                 cell = request.cell](const disk::CellStore::Outcome& outcome) {
    server_.send(session, wire::WriteAnswer{ticket, cell, outcome.acknowledged, outcome.sequence,
                                            outcome.error});
  };
  const auto refuse = [&](std::string why) { answer({false, {}, std::move(why)}); };
  if (cells_.volume() == nullptr) return refuse("no volume: " + actions_.why_no_volume());
  if (!std::ranges::contains(cells_.daemon_cells(), request.cell))
    return refuse(wire::to_text(request.cell) + ": not this host's to write");
  if (!wire::spoken_levels().has(request.level))
    return refuse(wire::to_text(request.cell) + ": of format level " +
                  std::to_string(request.level.value) +
                  ", which this wardom-keeper does not speak");
  if (!watch_.record_write()) return refuse(no_record(options_.run_dir));
  cells_.write_daemon_cell(request.cell, std::move(request.payload), request.level, answer);
}

}  // namespace wardom::keeper
