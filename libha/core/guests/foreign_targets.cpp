#include "libha/core/guests/foreign_targets.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {
namespace {

// Longer than a lost reply and the next request take, and short enough to end a job before its
// guest stands still for a domain that cannot take it.
constexpr Duration kForeignReplyTimeout = std::chrono::seconds{6};
constexpr Duration kForeignReadyTimeout = std::chrono::seconds{30};
constexpr Duration kSentToldFor = std::chrono::seconds{1};

// Fast while a step is young, since the next one follows soon.
Duration interval_after(Duration lasted, Duration least) {
  return std::clamp<Duration>(lasted / 4, least, std::chrono::seconds{1});
}

}  // namespace

void ForeignTargets::ask(const AskForArrival& question, Instant now) {
  questions_.erase(question.guest);
  if (!contains(question.target) || table_.find_held(question.guest) == nullptr) return;
  const Exchange begun{question.target, question.kind, now, now, now};
  questions_.emplace(question.guest, begun);
}

void ForeignTargets::follow(GuestId guest, const HandOver& offer, Stage stage, Instant now) {
  if (!contains(offer.other)) return;
  const Exchange begun{offer.other, ArrivalRequest::Kind::named, now, now, now};
  auto& one = offers_.try_emplace({guest, offer.generation}, Followed{begun, stage, now, now, now})
                  .first->second;
  one.renewed = true;
  if (std::exchange(one.stage, stage) != stage)
    one.stage_since = one.read_at = one.exchange.ask_at = now;
  if (stage == Stage::sent) one.exchange.kind = ArrivalRequest::Kind::sent;
}

void ForeignTargets::tick(Turn& turn) {
  const auto now = turn.now.at;
  next_ = Instant::never();
  std::erase_if(questions_,
                [&](const auto& one) { return now - one.second.since > 2 * kForeignReplyTimeout; });
  for (auto& [guest, question] : questions_)
    if (!question.reply) send(guest, question, turn);
  std::erase_if(offers_, [](const auto& one) { return !one.second.renewed; });
  for (auto& [key, one] : offers_) {
    one.renewed = false;
    if (one.stage < Stage::sent ||
        (one.stage == Stage::sent && now - one.stage_since < kSentToldFor))
      send(key.first, one.exchange, turn);
    read_target(one, turn);
  }
  if (offers_.empty()) others_.close_all();
}

// To all hosts there: this one does not know which of them decides.
void ForeignTargets::send(GuestId guest, Exchange& exchange, Turn& turn) {
  const auto now = turn.now.at;
  if (now >= exchange.ask_at) {
    exchange.ask_at = now + interval_after(now - exchange.since, std::chrono::milliseconds{100});
    last_request_ = std::max(now, last_request_ + Duration{1});
    for (const HostId host : others_.settings().others.at(*others_.domain_of(exchange.target)))
      turn.orders.domain_messages.emplace_back(
          ArrivalRequest{table_.self(), host, table_.me().incarnation, last_request_, guest,
                         exchange.target, exchange.kind});
  }
  next_ = std::min(next_, exchange.ask_at);
}

// Its decisions have the verdicts.
void ForeignTargets::read_target(Followed& one, Turn& turn) {
  const auto now = turn.now.at;
  auto& seen = *others_.open(*others_.domain_of(one.exchange.target), now);
  if (now >= one.read_at) {
    one.read_at = now + interval_after(now - one.stage_since, std::chrono::milliseconds{20});
    seen.board().want_table(one.exchange.target);
  }
  seen.poll_words(now);
  others_.on_observer(false, now);
  seen.read(one.stage == Stage::withdrawn, turn);
  next_ = std::min(next_, one.read_at);
}

void ForeignTargets::on_reply(const ArrivalReply& reply, Instant now) {
  const auto& request = reply.request;
  const auto take = [&](Exchange& exchange) {
    const bool is_news = request.incarnation == table_.me().incarnation &&
                         request.target == exchange.target && request.kind == exchange.kind &&
                         request.at >= exchange.since &&
                         (!exchange.reply || request.at > exchange.reply->request.at);
    if (!is_news) return false;
    exchange.reply = reply;
    exchange.replied_at = now;
    return true;
  };
  if (const auto found = questions_.find(request.guest); found != questions_.end())
    take(found->second);
  for (auto& [key, one] : offers_)
    if (key.first == request.guest && take(one.exchange) && reply.waits) one.waited_at = now;
}

const ForeignTargets::Followed* ForeignTargets::followed(GuestId guest,
                                                         const HandOver& offer) const {
  const auto found = offers_.find({guest, offer.generation});
  return found == offers_.end() ? nullptr : &found->second;
}

ForeignTarget ForeignTargets::find(GuestId guest, const HandOver& offer) const {
  const auto* one = followed(guest, offer);
  const auto* seen = one == nullptr ? nullptr : others_.find(*others_.domain_of(offer.other));
  if (seen == nullptr) return {};
  const auto& table = seen->board().table(offer.other);
  if (!table.known() || table.read_issued < one->exchange.since) return {};
  for (const auto& copy : table.record.incoming)
    if (copy.guest == guest && copy.from == table_.self() && copy.generation == offer.generation)
      return {&copy, true, seen->board().verdict_on(offer.other, copy.holder) != nullptr,
              copy.state == IncomingCopy::State::ready && table_.trusts(table.record.authority),
              seen->silent()};
  return {nullptr, true};
}

std::string ForeignTargets::objection(GuestId guest, const HandOver& offer, Instant now) const {
  const auto* one = followed(guest, offer);
  if (one == nullptr) return {};
  const auto& exchange = one->exchange;
  const auto there = host_text(offer.other);
  if (exchange.reply && exchange.reply->target == kNoHost)
    return "the domain of " + there + " refuses it: " + exchange.reply->text;
  if (now - exchange.replied_at >= kForeignReplyTimeout)
    return "the decider of the domain of " + there + " does not answer; see `wardomctl status` " +
           "there, and that Wardom's UDP port is open between the domains";
  if (one->stage == Stage::offered && now - one->waited_at >= kForeignReadyTimeout)
    return there + " has not got ready for it; see the log of wardomd on both hosts";
  return {};
}

const ArrivalReply* ForeignTargets::reply(GuestId guest) const {
  const auto found = questions_.find(guest);
  return found == questions_.end() || !found->second.reply ? nullptr : &*found->second.reply;
}

void ForeignTargets::add_authorities(std::set<std::string>& authorities) const {
  for (const auto& [key, one] : offers_)
    if (const auto* seen = others_.find(*others_.domain_of(one.exchange.target)))
      authorities.insert(seen->board().table(one.exchange.target).record.authority);
}

}  // namespace wardom::core
