#include "libha/core/decider/incoming_migrations.hpp"

#include <algorithm>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

constexpr std::size_t kMaxArrivalQuestions = 256;
constexpr Duration kArrivalQuestionTimeout = std::chrono::seconds{5};
// A cell is in doubt for a moment after each write.
constexpr Duration kDoubtPassesWithin = std::chrono::seconds{2};
// The other domain's decision is read so often for the ceding, and for a while after the source has
// said that the guest stands still.
constexpr Duration kCedingPollInterval = std::chrono::milliseconds{500};
constexpr Duration kHurriedPollInterval = std::chrono::milliseconds{5};
constexpr Duration kHurriedFor = std::chrono::seconds{2};
// A bid for a guest of a silent domain ends after L_late and this: its copy may hold image locks.
constexpr Duration kSilentDomainTimeout = std::chrono::seconds{5};

bool is_assigned(const Decision& word, const Bid& bid) {
  return std::ranges::any_of(word.assignments, [&](const Assignment& one) {
    return one.leaves_domain() && one.guest == bid.guest && one.from == bid.from &&
           one.target == bid.to && one.generation == bid.generation;
  });
}

std::string exclusions_text(const std::vector<Exclusion>& all) {
  std::string text;
  for (const auto& no : all) {
    const auto more = (text.empty() ? "" : "; ") + to_text(no);
    if (text.size() + more.size() <= kMaxArrivalTextBytes) text += more;
  }
  return text;
}

}  // namespace

void IncomingMigrations::on_request(const ArrivalRequest& request, Instant now) {
  const auto domain = others_.domain_of(request.from);
  if (!domain || !filter_.is_new(request.from, request.incarnation, request.at)) return;
  if (request.kind == ArrivalRequest::Kind::sent) {
    if (const auto bid = bids_.find(request.guest); bid != bids_.end() && !bid->second.sent) {
      bid->second.sent = now;
      others_.open(*domain, now)->board().want_table(request.from);
    }
    return;
  }
  if (questions_.size() >= kMaxArrivalQuestions) return;
  const auto [found, fresh] =
      questions_.try_emplace({request.guest, request.target}, Question{request, now});
  if (found->second.request.from == request.from) found->second.request = request;
  if (!fresh) return;
  auto& theirs = others_.open(*domain, now)->board();
  theirs.want_words();
  theirs.want_table(request.from);
}

Instant IncomingMigrations::tick(Turn& turn) {
  const auto now = turn.now.at;
  next_ = Instant::never();
  auto before = std::exchange(bids_, {});
  if (questions_.empty() || board_.unknown_cell().empty())
    doubt_since_.reset();
  else if (!doubt_since_)
    doubt_since_ = now;
  for (const Bid& bid : std::vector(cell_.wanted().bids)) {
    if (!bid.is_live()) continue;
    auto& open = before.try_emplace(bid.guest, OpenBid{now}).first->second;
    auto* seen = others_.open(bid.domain, now);
    if (seen == nullptr || !follow(bid, open, *seen, turn)) std::erase(cell_.change().bids, bid);
    if (live_bid(bid.guest) != nullptr) bids_.emplace(bid.guest, open);
  }
  std::erase_if(questions_, [&](const auto& one) {
    const Question& question = one.second;
    auto& seen = *others_.open(*others_.domain_of(question.request.from), now);
    seen.read(false, turn);
    return now - question.since >= kArrivalQuestionTimeout || answer(question, seen, turn);
  });
  return next_;
}

// ---- before the bid -----------------------------------------------------------------------------

bool IncomingMigrations::answer(const Question& question, OtherDomain& seen, Turn& turn) {
  const auto& request = question.request;
  const auto& source = seen.board().table(request.from);
  const auto* word = seen.word();
  if (!source.known() || source.read_issued < question.since || word == nullptr ||
      !seen.words_known_since(question.since) ||
      (doubt_since_ && turn.now.at - *doubt_since_ < kDoubtPassesWithin))
    return false;
  const auto guest = std::ranges::find(source.record.guests, request.guest, &GuestEntry::guest);
  if (guest == source.record.guests.end() || guest->phase != GuestPhase::holding) return true;
  auto reply = judge(request, source.record, *guest, turn.now.at);
  if (reply.target != kNoHost && guest->hand_over && guest->hand_over->other == reply.target) {
    const Bid bid{{},           word->domain, request.guest,
                  request.from, reply.target, guest->hand_over->generation};
    reply.waits = is_assigned(*word, bid) && !make_bid(bid, *word, turn);
  }
  turn.orders.domain_messages.emplace_back(std::move(reply));
  return true;
}

ArrivalReply IncomingMigrations::judge(const ArrivalRequest& request, const HostTable& source,
                                       const GuestEntry& guest, Instant now) const {
  ArrivalReply reply{evidence_.self(), request.from, request, kNoHost, false, objection(guest)};
  if (!reply.text.empty()) return reply;
  TargetQuery query{guest, request.from, MigrationCause::command, request.target};
  TargetPlan plan;
  if (const auto* bid = live_bid(guest.guest); bid == nullptr || bid->to != request.target)
    plan = planner_.plan(query, now);
  else if (auto no = planner_.exclusion(request.from, bid->to, query.cause, now))
    plan.excluded = {std::move(*no)};
  else
    plan.targets = {bid->to};  // its room is promised
  if (request.kind == ArrivalRequest::Kind::preferred) {
    query.to = kNoHost;
    query.most = kMaxOtherArrivalTargets;
    auto any = planner_.plan(query, now);
    if (plan.remarks.empty() && !plan.targets.empty()) {
      std::erase(any.targets, request.target);
      any.targets.insert(any.targets.begin(), request.target);
    }
    plan = std::move(any);
  }
  const HostId best = plan.best();
  std::erase_if(plan.targets, [&](HostId host) {
    return board_.table(host).record.authority.empty() != source.authority.empty();
  });
  if (best == kNoHost) {
    reply.text = exclusions_text(plan.excluded);
  } else if (plan.targets.empty()) {
    reply.text =
        "only one of the two domains encrypts migrations; run `wardomctl migration tls-setup` in "
        "the domain of " +
        host_text(source.authority.empty() ? request.from : best);
  } else {
    reply.target = plan.best();
    reply.other_targets.assign(plan.targets.begin() + 1, plan.targets.end());
    reply.text = exclusions_text(plan.remarks);
  }
  return reply;
}

// Whatever the target.
std::string IncomingMigrations::objection(const GuestEntry& guest) const {
  if (cell_.wanted().level < kFourthLevel)
    return "its domain has not risen to format level 4; upgrade all hosts there";
  if (cell_.wanted().disarmed)
    return "it is disarmed, and would not restart the guest; run `wardomctl arm` there";
  // No claim would get past that, and by then the guest stands still.
  if (const auto cell = board_.unknown_cell(); !cell.empty())
    return "it cannot rely on the " + cell;
  const auto found = board_.guests().find(guest.guest);
  if (found != board_.guests().end())
    for (const auto& claim : found->second.claims)
      if (board_.has(claim.host) && !liveness_.ended(claim))
        return host_text(claim.host) + " has a claim on it that has not ended; after a boot " +
               "that takes some seconds";
  for (const auto& [id, facts] : board_.guests())
    if (const auto* record = facts.record();
        id != guest.guest && record != nullptr && board_.has(record->host) &&
        !record->entry->xml.empty() && record->entry->name == guest.name)
      return "it protects another guest of that name; rename or unprotect one of the two";
  return {};
}

bool IncomingMigrations::make_bid(const Bid& bid, const Decision& word, Turn& turn) {
  if (const auto* made = live_bid(bid.guest))
    return made->to == bid.to && made->generation == bid.generation;
  const auto& mine = cell_.wanted();
  // Until its source's table is read, no room is promised for a bid.
  const auto is_uncounted = [&](const Bid& one) {
    return one.is_live() && board_.offered_for(one) == nullptr;
  };
  if (mine.bids.size() >= kMaxBids || !lists_more(bid.domain, word, mine) ||
      assignments_.is_open(bid.guest) || std::ranges::any_of(mine.bids, is_uncounted))
    return false;
  const auto budget =
      MigrationLoad(board_, &mine).exhausted({bid.guest, bid.from, bid.to}, planner_.policy());
  // Two domains could each fill their link's budget with jobs that wait for the other one's bids.
  const bool may_deadlock = budget == Budget::link &&
                            std::ranges::none_of(mine.bids, &Bid::is_live) &&
                            std::ranges::all_of(mine.assignments, &Assignment::leaves_domain);
  if (budget && !may_deadlock) return false;
  cell_.change().bids.emplace_back(bid).number = overflow_.next_bid(mine);
  bids_.insert_or_assign(bid.guest, OpenBid{turn.now.at});
  next_ = std::min(next_, turn.now.at + kCedingPollInterval);
  turn.note({Severity::info, "decider", bid.to, bid.guest, RecoveryId{}, Step::none,
             "may migrate from " + host_text(bid.from) + " of domain " +
                 std::to_string(bid.domain.value) + " to " + host_text(bid.to)});
  return true;
}

// ---- after it -----------------------------------------------------------------------------------

bool IncomingMigrations::follow(const Bid& bid, OpenBid& open, OtherDomain& seen, Turn& turn) {
  const auto now = turn.now.at;
  const bool hurries = open.sent && now - *open.sent < kHurriedFor;
  const auto again = seen.poll_words(now, hurries ? kHurriedPollInterval : kCedingPollInterval);
  next_ = std::min(next_, again);
  seen.read(true, turn);
  // An outage of the volume is no silence of theirs.
  if (!seen.words_known_since(now - kWordsInterval)) open.confirmed = now;
  const auto* word = seen.word();
  if (word != nullptr) {
    const auto ceded = std::ranges::find_if(word->ceded, [&](const CededGuest& one) {
      return one.domain == others_.settings().own && one.bid == bid.number && !one.asked_back;
    });
    if (ceded == word->ceded.end() && !is_assigned(*word, bid)) return false;
    if (ceded != word->ceded.end() && !word->looks_back) {
      const auto* sent = seen.board().offered_for(bid);
      if (sent == nullptr || !is_sent(*sent))
        seen.board().want_table(bid.from);
      else if (lists_more(bid.domain, *word, cell_.wanted()) && !assignments_.full() &&
               !board_.table(bid.to).in_doubt())
        take(bid, *word, *ceded, *sent, turn);
    } else if (seen.may_live(now)) {
      open.confirmed = now;
    }
  }
  return !seen.board().words_read_since(open.confirmed + late_writes_ + kSilentDomainTimeout);
}

// Without a copy at the target, it is placed as any guest that was taken over.
void IncomingMigrations::take(const Bid& bid, const Decision& word, const CededGuest& ceded,
                              const GuestEntry& sent, Turn& turn) {
  const auto as =
      overflow_.list_as_taken(bid.domain, word, ceded, {bid.from, sent.generation}, cell_.change());
  turn.note({Severity::notice, "decider", bid.to, bid.guest, RecoveryId{}, Step::none,
             sent.name + " has arrived from domain " + std::to_string(bid.domain.value) +
                 ", and is this domain's now"});
  const auto* copy = open_copy(board_.table(bid.to).record, bid.guest);
  if (copy == nullptr || !evidence_.has(bid.to) || assignments_.is_open(bid.guest)) return;
  const auto facts = board_.guests().find(bid.guest);
  auto assignment = assignments_.draft(
      bid.guest, facts == board_.guests().end() ? nullptr : &facts->second, Cause::migrate);
  assignment.generation = as.next();
  assignment.target = bid.to;
  assignment.target_incarnation = copy->holder;
  assignments_.follow_target(assignment);
  assignment.from = bid.from;
  assignment.from_incarnation = sent.holder;
  assignment.priority = sent.priority;
  assignments_.add(assignment);
}

const Bid* IncomingMigrations::live_bid(GuestId guest) const {
  const auto& all = cell_.wanted().bids;
  const auto found = std::ranges::find_if(
      all, [&](const Bid& bid) { return bid.is_live() && bid.guest == guest; });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace wardom::core
