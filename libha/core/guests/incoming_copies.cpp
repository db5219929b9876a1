#include "libha/core/guests/incoming_copies.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/guest_orders.hpp"

namespace wardom::core {
namespace {

using CopyState = IncomingCopy::State;

// The source may need so long to read the outcome.
constexpr Duration kOutcomeKeptFor = std::chrono::minutes{10};
constexpr Duration kOfferPollInterval = std::chrono::milliseconds{250};

}  // namespace

void IncomingCopies::tick(const std::set<GuestId>& starting, Turn& turn) {
  // By value, since each step may change the list.
  for (const auto& copy : std::vector(table_.content().incoming)) {
    if (copy.is_open()) advance(copy, turn);
    if (copy.state == CopyState::claimed) follow_claim(copy);
  }
  const auto* leading = board_.leading_decision();
  if (leading == nullptr) return;
  drop_old_records(turn.now.at);
  for (const auto& bid : leading->bids) {
    const auto* known = find(bid.guest);
    if (bid.to == table_.self() && guests_.responsive() &&
        (known == nullptr || (known->state > CopyState::claimed && known->bid != bid.number)))
      begin(bid, starting.contains(bid.guest), turn);
  }
}

void IncomingCopies::begin(const Bid& bid, bool starts, Turn& turn) {
  auto& all = table_.change().incoming;
  std::erase_if(all, [&](const IncomingCopy& old) { return old.guest == bid.guest; });
  over_since_.erase(bid.guest);
  auto& copy = all.emplace_back(
      IncomingCopy{bid.guest, bid.from, bid.generation, bid.number, table_.me().incarnation});
  const auto* own = table_.find(bid.guest);
  if (starts || (own != nullptr && table_.owns(*own)) || runs(guests_.find(bid.guest)))
    copy.reason = "it has a claim or a QEMU of that guest already";
  else if (own == nullptr && table_.entries().size() + steps_.size() >= kMaxGuestsPerHost)
    copy.reason = "its table has no room for another guest";
  if (copy.reason.empty())
    steps_[bid.guest] = {kill_list_.list_start(bid.guest, turn)};
  else
    copy.state = CopyState::ended;
}

void IncomingCopies::advance(const IncomingCopy& copy, Turn& turn) {
  if (!steps_.contains(copy.guest)) {
    if (!guests_.connected()) return;
    steps_[copy.guest] = inherit(copy, turn.now.at);
    if (const auto* seen = guests_.find(copy.guest)) on_guest(*seen);
  }
  auto& steps = steps_.at(copy.guest);
  if (steps.ending.empty() && board_.leading_decision() != nullptr &&
      standing_bid(copy) == nullptr && !is_assigned(copy))
    steps.ending = "the migration was called off";
  if (steps.ending.empty() && is_assigned(copy) && !steps.hooks.begun)
    steps.ending = "nothing of it has arrived";
  if (steps.ending.empty() && machine_stops_) steps.ending = "it shuts down";
  if (!steps.ending.empty()) return end(copy, steps, turn);
  if (copy.state == CopyState::preparing) return prepare(copy, steps, turn);
  if (copy.state == CopyState::ready && steps.hooks.begun)
    change(copy.guest).state = CopyState::receiving;
}

// A job in progress goes on, or a restart would cost the guest its memory.
IncomingCopies::Steps IncomingCopies::inherit(const IncomingCopy& copy, Instant now) const {
  if (copy.holder != table_.me().incarnation) return {.ending = "its lease has ended meanwhile"};
  if (copy.state == CopyState::preparing || !runs(guests_.find(copy.guest)))
    return {.ending = "wardomd was restarted before it had arrived"};
  return {.hooks = {now, HookOp::start}};
}

void IncomingCopies::prepare(const IncomingCopy& copy, Steps& steps, Turn& turn) {
  const auto* offer = offer_of(copy.guest);
  if (offer == nullptr && turn.now.at >= next_source_read_) {
    next_source_read_ = turn.now.at + kOfferPollInterval;
    board_.want_table(copy.from);
  }
  // The claim will need all cells, and by then the guest stands still.
  if (offer == nullptr || !steps.listed || steps.defining || !board_.unknown_cell().empty()) return;
  if (!steps.defined && is_defined_first(offer->xml)) {
    auto& act = order_act(Act::define, *offer, turn);
    act.xml = offer->xml;
    steps.defining = act.ticket;
  } else if (table_.trusts(board_.table(copy.from).record.authority)) {
    change(copy.guest).state = CopyState::ready;
  }
}

// libvirt may be at an arrival that the hook has allowed. A kill that it answers settles that.
void IncomingCopies::end(const IncomingCopy& copy, Steps& steps, Turn& turn) {
  const auto* seen = guests_.find(copy.guest);
  const auto name = seen == nullptr ? to_uuid(copy.guest) : seen->name;
  if (!steps.killed || runs(seen)) {
    if (guests_.connected() && !steps.killing && turn.now.at >= steps.kill_at)
      steps.killing = order_act(Act::kill, copy.guest, name, turn).ticket;
    return;
  }
  if (seen != nullptr && seen->defined) order_act(Act::undefine, copy.guest, name, turn);
  turn.note({Severity::warning, "target", table_.self(), copy.guest, RecoveryId{}, Step::none,
             name + " does not arrive from " + host_text(copy.from) + ": " + steps.ending});
  auto& ended = change(copy.guest);
  ended.state = CopyState::ended;
  ended.reason = std::move(steps.ending);
  steps_.erase(copy.guest);
}

void IncomingCopies::follow_claim(const IncomingCopy& copy) {
  const auto* own = table_.find(copy.guest);
  const bool owns = own != nullptr && table_.owns(*own);
  if (owns && own->phase == GuestPhase::claimed_incoming) return;
  auto& over = change(copy.guest);
  over.state = owns && own->phase == GuestPhase::holding ? CopyState::resumed : CopyState::ended;
  if (over.state == CopyState::ended)
    over.reason = own == nullptr || own->reason.empty() ? "its claim has ended" : own->reason;
}

// A record stays for as long as its bid, for which no second copy must be let in.
void IncomingCopies::drop_old_records(Instant now) {
  const auto& all = table_.content().incoming;
  const bool crowded = all.size() > kMaxIncomingCopies / 4;
  for (const auto& copy : all) {
    if (copy.state <= CopyState::claimed || standing_bid(copy) != nullptr) continue;
    const GuestId guest = copy.guest;
    if (!crowded && now < over_since_.try_emplace(guest, now).first->second + kOutcomeKeptFor)
      continue;
    over_since_.erase(guest);
    std::erase_if(table_.change().incoming, [&](const auto& one) { return one.guest == guest; });
    return;  // the oldest first, and one at a time
  }
}

// ---- inputs -------------------------------------------------------------------------------------

void IncomingCopies::on_start_listed(const StartListed& answer) {
  const auto found = steps_.find(answer.guest);
  if (found == steps_.end() || found->second.listing != answer.ticket) return;
  found->second.listed = answer.listed;
  if (!answer.listed) found->second.ending = "wardom-keeper: " + answer.error;
}

// Its source must learn that it ran, and then does not resume its own QEMU.
void IncomingCopies::on_guest(const GuestSeen& seen) {
  const auto found = steps_.find(seen.guest);
  if (found == steps_.end() || seen.running != Running::yes) return;
  change(seen.guest).ran = true;
  found->second.ending = "somebody has resumed it there";
}

void IncomingCopies::on_done(const ActDone& done, Instant now) {
  const auto found = steps_.find(done.guest);
  if (found == steps_.end()) return;
  auto& steps = found->second;
  if (steps.defining == done.ticket) {
    steps.defining.reset();
    steps.defined = done.ok;
    if (!done.ok) steps.ending = "libvirt: " + done.error;
  } else if (steps.killing == done.ticket) {
    steps.killing.reset();
    steps.kill_at = now + kActRetryPause;
    steps.killed = done.ok && done.running == Running::no;
  }
}

bool IncomingCopies::on_hook(const HookAllowed& allowed, Instant now) {
  const auto found = steps_.find(allowed.guest);
  if (found != steps_.end()) found->second.hooks.on_allowed(allowed.op, now);
  return found != steps_.end();
}

// A call in progress may have been lost with the connection.
void IncomingCopies::on_libvirt_disconnected() {
  for (auto& [guest, steps] : steps_) steps.killing = steps.defining = std::nullopt;
}

void IncomingCopies::hand_to_claim(GuestId guest) {
  change(guest).state = CopyState::claimed;
  steps_.erase(guest);
}

// ---- queries ------------------------------------------------------------------------------------

const IncomingCopy* IncomingCopies::find(GuestId guest) const {
  const auto& all = table_.content().incoming;
  const auto found = std::ranges::find(all, guest, &IncomingCopy::guest);
  return found == all.end() ? nullptr : &*found;
}

IncomingCopy& IncomingCopies::change(GuestId guest) {
  return *std::ranges::find(table_.change().incoming, guest, &IncomingCopy::guest);
}

const Bid* IncomingCopies::standing_bid(const IncomingCopy& copy) const {
  if (const auto* leading = board_.leading_decision())
    for (const auto& bid : leading->bids)
      if (bid.number == copy.bid) return &bid;
  return nullptr;
}

// Its guest was taken by its bid, and is to be resumed here.
bool IncomingCopies::is_assigned(const IncomingCopy& copy) const {
  const auto* leading = board_.leading_decision();
  if (leading == nullptr || copy.state == CopyState::preparing) return false;
  for (const auto& takeover : leading->takeovers)
    for (const auto& taken : takeover.guests)
      if (taken.guest == copy.guest && taken.bid == copy.bid)
        return std::ranges::any_of(leading->assignments, [&](const Assignment& one) {
          return one.guest == copy.guest && one.cause == Cause::migrate &&
                 one.target == table_.self() && one.generation == taken.as.next();
        });
  return false;
}

const GuestEntry* IncomingCopies::offer_of(GuestId guest) const {
  const auto* copy = open_copy(table_.content(), guest);
  const auto* bid = copy == nullptr ? nullptr : standing_bid(*copy);
  return bid == nullptr ? nullptr : board_.offered_for(*bid);
}

bool IncomingCopies::awaits(const Assignment& assignment) const {
  const auto found = steps_.find(assignment.guest);
  return found != steps_.end() && found->second.ending.empty() && found->second.hooks.begun &&
         assignment.cause == Cause::migrate && is_assigned(*find(assignment.guest));
}

StartAnswer IncomingCopies::may_start(GuestId guest, const std::string& name, HookOp op,
                                      Instant now) const {
  const auto& copy = *find(guest);
  const auto found = steps_.find(guest);
  const auto* steps = found == steps_.end() ? nullptr : &found->second;
  if (steps != nullptr && steps->ending.empty() && !table_.declared_dead() &&
      (op == HookOp::migrate ? copy.state == CopyState::ready && !steps->hooks.begun
                             : steps->hooks.expects(op, now)))
    return {.allowed = true, .known = true, .reason = "", .covered = true};
  return {false, true,
          name + " is to arrive here live from " + host_text(copy.from) +
              ", and this call is no part of that migration"};
}

void IncomingCopies::add_guests(std::set<GuestId>& guests) const {
  for (const auto& copy : table_.content().incoming)
    if (copy.is_open()) guests.insert(copy.guest);
}

void IncomingCopies::add_authorities(std::set<std::string>& authorities) const {
  for (const auto& copy : table_.content().incoming)
    if (copy.is_open()) authorities.insert(board_.table(copy.from).record.authority);
}

Instant IncomingCopies::next_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, steps] : steps_)
    if (!steps.ending.empty() && !steps.killing && guests_.connected())
      next = std::min(next, steps.kill_at);
  return next;
}

}  // namespace wardom::core
