#include "libha/features/audit/audit_replication.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <memory>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/audit/trail/chain.hpp"

namespace wardom::daemon {
namespace {

// The first offer of a run begins so many entries back: peers of a new chain then need not ask.
constexpr std::uint64_t kFirstOfferEntries = 16;
constexpr std::chrono::seconds kWitnessTimeout{3};
constexpr const char* kAuditBusy = "the audit trail's disk is busy";

std::uint64_t last_offered(const audit::Batch& batch) {
  const auto line =
      batch.lines.empty() ? std::nullopt : audit::read_line({}, {}, batch.lines.back());
  return line ? line->entry.seq : batch.head.seq;
}

}  // namespace

// ---- sending ------------------------------------------------------------------------------------

void AuditPublisher::announce() {
  again_ = busy_;
  const auto listens = [&](const auto& peer) {
    return peers_.relay.why_unreachable(peer.first).empty();
  };
  if (busy_ || std::ranges::none_of(peers_.names, listens)) return;
  busy_ = recorder_.work([this, announced = announced_, key = peers_.keys().front()] {
    const auto& folder = recorder_.folder();
    std::optional<audit::Batch> batch;
    if (const auto own = folder.own()) {
      const auto last = audit::last_seq_of(folder, *own);
      const auto after =
          *own == announced.name ? announced.seq : last - std::min(last, kFirstOfferEntries);
      if (last != after) batch = audit::batch_after(folder, *own, after, audit::kOfferBytes, key);
    }
    return [this, batch = std::move(batch)] { send(batch); };
  });
}

void AuditPublisher::send(const std::optional<audit::Batch>& batch) {
  if (!batch) {
    busy_ = false;
    if (again_) announce();
    return;
  }
  peers_.relay.announce(api::request_of<api::OfferAudit>({audit::as_sent(*batch)}));
  announced_ = {.name = batch->head.name, .seq = last_offered(*batch)};
  again_ = again_ || announced_.seq < batch->head.seq;
  pause_.expires_after(kOfferInterval);
  pause_.async_wait([this](boost::system::error_code cancelled) {
    if (!cancelled) send(std::nullopt);
  });
}

void AuditPublisher::serve_heads(const Call<api::ListAuditHeads>& call) {
  const bool taken = recorder_.work([this, answer = call.later(), digest = call.request.digest] {
    auto heads = audit::heads_of(recorder_.folder());
    if (audit::digest_of(heads) == digest) heads.clear();
    return [answer, list = audit::newest_heads(std::move(heads))] { answer.reply(list); };
  });
  if (!taken) call.fail(kFailed, kAuditBusy);
}

void AuditPublisher::serve_fetch(const Call<api::FetchAudit>& call) {
  const auto name = audit::ChainName::parse(call.request.chain);
  if (!name) return call.fail(kUsage, "audit-fetch needs `chain` and `after`");
  const bool taken = recorder_.work([this, answer = call.later(), name = *name,
                                     key = peers_.keys().front(), after = call.request.after] {
    auto batch = audit::batch_after(recorder_.folder(), name, after, audit::kFetchBytes, key);
    return [answer, batch = std::move(batch)] {
      if (!batch) return answer.fail(kFailed, "there is no such chain here");
      answer.reply(audit::as_sent(*batch));
    };
  });
  if (!taken) call.fail(kFailed, kAuditBusy);
}

// ---- receiving ----------------------------------------------------------------------------------

void AuditCollector::take_offer(const Call<api::OfferAudit>& call) {
  auto batch = audit::batch_from(call.request.batch);
  const auto from = api::envelope_of(call.line).from_host;
  const auto peer =
      std::ranges::find(peers_.names, from, &decltype(peers_.names)::value_type::second);
  if (!batch || peer == peers_.names.end() || batch->head.name.host != from)
    return call.fail(kUsage, "this is no offer of another host's own chain");
  if (!store(std::move(*batch), peer->first, false)) to_survey_.insert(peer->first);
  call.reply(nullptr);
}

void AuditCollector::every_second() {
  for (const auto& [peer, name] : peers_.names) {
    if (!peers_.relay.why_unreachable(peer).empty())
      reachable_.erase(peer);
    else if (reachable_.insert(peer).second)
      to_survey_.insert(peer);
  }
  if (!reachable_.empty() && Clock::now() >= next_survey_) {
    const auto next = reachable_.upper_bound(surveyed_in_turn_);
    surveyed_in_turn_ = next == reachable_.end() ? *reachable_.begin() : *next;
    if (wanted_.empty() && to_survey_.empty())
      for (const auto& [chain, lag] : behind_) wanted_[chain] = lag.peer;
    to_survey_.insert(surveyed_in_turn_);
    next_survey_ = Clock::now() + kSurveyInterval;
  }
  proceed();
}

// Each question that begins here ends in pause().
void AuditCollector::proceed() {
  if (busy_ || (wanted_.empty() && to_survey_.empty())) return;
  busy_ = true;
  if (wanted_.empty()) return survey(to_survey_.extract(to_survey_.begin()).value());
  const auto next = wanted_.extract(wanted_.begin());
  fetch(next.key(), next.mapped());
}

void AuditCollector::pause() {
  pause_.expires_after(kPausePerMember * static_cast<int>(peers_.names.size() + 1));
  pause_.async_wait([this](boost::system::error_code cancelled) {
    if (cancelled) return;
    busy_ = false;
    proceed();
  });
}

void AuditCollector::survey(HostId peer) {
  const auto ask = [this, peer](const std::string& digest) {
    peers_.relay.ask(peer, api::request_of<api::ListAuditHeads>({digest}), kRelayAcceptTimeout,
                     [this, peer](const boost::json::value& reply) {
                       const auto* heads = api::result_in(reply);
                       if (heads == nullptr) return pause();
                       compare(peer, audit::heads_from(*heads));
                     });
  };
  const bool taken = recorder_.work([this, ask] {
    return [ask, digest = audit::digest_of(audit::heads_of(recorder_.folder()))] { ask(digest); };
  });
  if (!taken) pause();
}

// `heads`: the newest first. A chain that has expired here is not fetched again.
void AuditCollector::compare(HostId peer, std::vector<audit::Head> heads) {
  if (heads.empty()) return pause();
  const bool taken = recorder_.work([this, peer, heads = std::move(heads)] {
    const auto& folder = recorder_.folder();
    const auto oldest = audit::now_ms() - keep_.count() * audit::kDayMs;
    const auto current = std::ranges::find_if(
        heads, [&](const audit::Head& head) { return head.name.host == peers_.names.at(peer); });
    std::vector<audit::ChainName> lacking;
    std::vector<audit::Head> differing;
    for (auto head = heads.begin(); head != heads.end(); ++head) {
      const auto standing = audit::compare(folder, *head);
      const bool is_kept = head->unix_ms >= oldest || head == current;
      if (standing == audit::Standing::differs) differing.push_back(*head);
      if (standing == audit::Standing::behind || (standing == audit::Standing::absent && is_kept))
        lacking.push_back(head->name);
    }
    return [this, peer, lacking, differing, own = folder.own()] {
      for (const auto& head : differing) report_difference(head, peer, head.name == own);
      for (const auto& chain : lacking) want(chain, peer);
      pause();
    };
  });
  if (!taken) pause();
}

void AuditCollector::fetch(const audit::ChainName& chain, HostId peer) {
  const auto ask = [this, chain, peer](std::uint64_t after) {
    const auto request = api::request_of<api::FetchAudit>({chain.text(), after});
    peers_.relay.ask(peer, request, kRelayAcceptTimeout,
                     [this, chain, peer](const boost::json::value& reply) {
                       const auto sent = api::reply_of_line<api::FetchAudit>(reply);
                       auto batch = sent ? audit::batch_from(sent.value()) : std::nullopt;
                       if (!batch) behind_.erase(chain);
                       if (!batch || !store(std::move(*batch), peer, true)) pause();
                     });
  };
  const bool taken = recorder_.work([this, ask, chain] {
    return [ask, after = audit::last_seq_of(recorder_.folder(), chain)] { ask(after); };
  });
  if (!taken) pause();
}

// A gap in a third host's copy is taken over only if the chain's own host cannot be asked.
bool AuditCollector::store(audit::Batch batch, HostId peer, bool fetched) {
  const bool over_gaps = fetched && std::ranges::none_of(reachable_, [&](HostId other) {
                           return other != peer && peers_.names.at(other) == batch.head.name.host;
                         });
  return recorder_.work(
      [this, batch = std::move(batch), peer, fetched, over_gaps, keys = peers_.keys()] {
        const auto& folder = recorder_.folder();
        const auto before = audit::last_seq_of(folder, batch.head.name);
        const auto stored = audit::accept(folder, batch, keys, over_gaps);
        const bool grew = audit::last_seq_of(folder, batch.head.name) > before;
        return [this, head = batch.head, peer, fetched, stored, grew] {
          if (stored && stored.value() != audit::Standing::behind)
            behind_.erase(head.name);
          else if (behind_.size() < audit::kMaxChains || behind_.contains(head.name))
            behind_[head.name] = {peer, stored ? "" : stored.error().message};
          const auto standing = stored ? stored.value() : audit::Standing::current;
          // After an offer that fitted, more offers follow; after a fetch that brought nothing,
          // nothing.
          if (standing == audit::Standing::differs)
            report_difference(head, peer, false);
          else if (standing != audit::Standing::current && grew == fetched)
            want(head.name, peer);
          if (fetched) return pause();
          proceed();
        };
      });
}

void AuditCollector::want(const audit::ChainName& chain, HostId peer) {
  if (wanted_.size() < audit::kMaxChains) wanted_[chain] = peer;
  if (behind_.size() < audit::kMaxChains) behind_.try_emplace(chain, Lag{peer});
}

std::string AuditCollector::trouble() const {
  for (const auto& [chain, lag] : behind_)
    if (!lag.trouble.empty()) return lag.trouble;
  return {};
}

std::vector<std::string> AuditCollector::behind() const {
  std::set<std::string> hosts;
  for (const auto& [chain, lag] : behind_) hosts.insert(chain.host);
  return {hosts.begin(), hosts.end()};
}

// No peer takes more of a chain that differs from its copy, so its host begins another.
void AuditCollector::report_difference(const audit::Head& theirs, HostId peer, bool of_own_chain) {
  if (differing_.size() >= audit::kMaxChains || !differing_.insert(theirs.name).second) return;
  const auto text = "chain " + theirs.name.text() + " differs between " + recorder_.host() +
                    " and " + peers_.names.at(peer) + " at or before entry " +
                    std::to_string(theirs.seq);
  if (of_own_chain && !std::exchange(has_abandoned_, true)) recorder_.abandon_chain(text);
  recorder_.add(
      audit::trail_entry(audit::kCopyDiffers, theirs.name.host, text, audit::Outcome::failed));
}

void AuditCollector::gather_witnesses(std::function<void(std::vector<audit::Witness>)> then) {
  std::vector<HostId> asked;
  for (const auto& [peer, name] : peers_.names)
    if (asked.size() < kMaxWitnesses && peers_.relay.why_unreachable(peer).empty())
      asked.push_back(peer);
  if (asked.empty()) return then({});
  struct Round {
    std::size_t awaited;
    std::function<void(std::vector<audit::Witness>)> then;
    std::vector<audit::Witness> witnesses{};
  };
  const auto round = std::make_shared<Round>(Round{asked.size(), std::move(then)});
  for (const auto peer : asked)
    peers_.relay.ask(peer, api::request_of<api::ListAuditHeads>({}), kWitnessTimeout,
                     [round, name = peers_.names.at(peer)](const boost::json::value& reply) {
                       if (const auto* heads = api::result_in(reply);
                           heads != nullptr && heads->is_array())
                         round->witnesses.push_back({name, audit::heads_from(*heads)});
                       if (--round->awaited > 0) return;
                       std::ranges::sort(round->witnesses, {}, &audit::Witness::host);
                       round->then(std::move(round->witnesses));
                     });
}

}  // namespace wardom::daemon
