#include "libha/features/migration/migration_verifier.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>

#include "libha/api/policy/syntax.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

constexpr Duration kProbeAnswerTimeout = std::chrono::seconds{8};
// Without a probe the answer adds only the pause, which is not worth a long wait.
constexpr Duration kPauseAnswerTimeout = std::chrono::seconds{2};
constexpr Duration kProbeInterval = std::chrono::milliseconds{200};

bool has_probe(const UpWhen& when) {
  return when.sign == UpSign::agent || when.sign == UpSign::port;
}

std::int64_t whole_us(Duration time) {
  return std::chrono::duration_cast<std::chrono::microseconds>(time).count();
}

std::optional<history::Resumption> read_resumption(const api::MigrationProbe& result, Instant asked,
                                                   core::Now now) {
  const auto at = result.resumed_at_ms;
  const auto ago = result.resumed_ago_us;
  const auto held = result.held_us;
  if (!at || !ago || !held || *ago > whole_us(std::chrono::hours{2}) ||
      *held > whole_us(now.at - asked))
    return std::nullopt;
  return history::Resumption{*at, std::chrono::microseconds{*ago},
                             now.at - asked - std::chrono::microseconds{*held}, now.wall};
}

}  // namespace

void MigrationVerifier::verify(GuestId guest, HostId to, std::optional<WallTime> paused_at,
                               std::function<void(const Verification&)> then) {
  const auto sight = sight_();
  const auto view = sight.loop.member().guest_called(to_uuid(guest));
  const bool probes = view && has_probe(view->entry.up_when);
  const auto timeout = sight.config.migration ? sight.config.migration->verify_timeout
                                              : core::MigrationPolicy{}.verify_timeout;
  auto& pending = pending_.emplace_back(
      Pending{guest, to, paused_at ? paused_at : pauses_.paused_at(guest),
              probes ? api::to_text(view->entry.up_when) : "", view && view->entry.up,
              sight.loop.now().at + timeout, std::move(then)});
  const auto& own = sight.loop.member().own_table().guests;
  if (const auto sent = std::ranges::find(own, guest, &GuestEntry::guest);
      sent != own.end() && sent->hand_over && sent->hand_over->paused) {
    pending.ended = true;
    pending.outcome.why = "it was paused, and stays so";
  } else if (const auto why = sight.loop.member().evidence().has(to)
                                  ? relay_.why_unreachable(to)
                                  : "it runs in another domain now";
             !why.empty()) {
    pending.ended = true;
    if (probes) pending.outcome.why = "its probe " + pending.probe + " was not tried: " + why;
  }
}

void MigrationVerifier::tick() {
  if (pending_.empty()) return;
  const auto now = sight_().loop.now().at;
  for (auto at = pending_.begin(); at != pending_.end();) {
    if (!at->ended && at->ask_at && now >= *at->ask_at) ask(*at);
    if (!at->ended) {
      ++at;
      continue;
    }
    at->then(at->outcome);
    at = pending_.erase(at);
  }
}

void MigrationVerifier::ask(Pending& pending) {
  pending.ask_at.reset();
  const auto asked = sight_().loop.now().at;
  relay_.ask(pending.to, api::request_of<api::ProbeMigratedGuest>({to_uuid(pending.guest)}),
             pending.probe.empty() ? kPauseAnswerTimeout : kProbeAnswerTimeout,
             [this, &pending, asked](const json::value& reply) { take(pending, reply, asked); });
}

void MigrationVerifier::take(Pending& pending, const json::value& reply, Instant asked) {
  const auto sight = sight_();
  const auto now = sight.loop.now();
  const auto target = Names(sight.config, sight.loop.member()).host_text(pending.to);
  const auto result = mapping::if_read(api::reply_of_line<api::ProbeMigratedGuest>(reply));
  const auto found = result ? result->found : "";
  auto& outcome = pending.outcome;
  if (result && pending.paused_at)
    if (const auto resumption = read_resumption(*result, asked, now))
      if (const auto pause = history::pause_between(*pending.paused_at, *resumption);
          pause && (!outcome.pause || pause->error < outcome.pause->error))
        outcome.pause = pause;
  // The target has recorded that it runs the guest, which without a probe is all that it takes.
  if (found == "answers" || found == "runs" || (!result && pending.probe.empty())) {
    if (found == "answers") outcome.answered = true;
    pending.ended = true;
    return;
  }
  if (found != "gone" && now.at < pending.deadline) {
    pending.ask_at = now.at + kProbeInterval;
    return;
  }
  pending.ended = true;
  outcome.failed = true;
  if (!pending.probe.empty() && result) outcome.answered = false;
  if (found == "gone")
    outcome.why = "has arrived on " + target + ", and no longer runs there";
  else if (found == "paused")
    outcome.why = "has arrived on " + target + ", and is paused there";
  else if (!result)
    outcome.why = "has arrived on " + target + ", which has not said since whether its probe " +
                  pending.probe + " answers";
  else
    outcome.why = "runs on " + target + " now, but its probe " + pending.probe +
                  " has not answered there within migration.verify_timeout" +
                  (pending.was_up ? "" : ", nor had it before the migration");
}

void MigrationVerifier::probe(const Call<api::ProbeMigratedGuest>& call) {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto id = parse_bits(call.request.guest);
  if (!id) return call.fail(kUsage, "`guest` is a UUID");
  const GuestId guest{*id};
  const auto reply = [this, guest, later = call.later(),
                      asked = sight.loop.now().at](const char* found) {
    const auto now = sight_().loop.now().at;
    api::MigrationProbe result{found, whole_us(now - asked)};
    if (const auto resumed = pauses_.resumed_at(guest)) {
      result.resumed_at_ms = resumed->wall;
      result.resumed_ago_us = whole_us(now - resumed->at);
    }
    later.reply(result);
  };
  const auto view = member.guest_called(to_uuid(guest));
  if (!member.hypervisor_answers() || (!view && !has_read_all(member)))
    return call.answer(not_yet());
  const auto* seen = member.seen_here(guest);
  if (!core::runs(seen)) return reply("gone");
  if (seen->running != core::Running::yes) return reply("paused");
  if (!view || !has_probe(view->entry.up_when)) return reply("runs");
  probe_(guest, view->entry.up_when,
         [reply](bool answers) { reply(answers ? "answers" : "no answer"); });
}

}  // namespace wardom::daemon
