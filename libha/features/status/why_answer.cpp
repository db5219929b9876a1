#include "libha/features/status/why_answer.hpp"

#include <algorithm>
#include <chrono>

#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/status/down_problems.hpp"
#include "libha/features/status/views.hpp"
#include "libha/features/timeline/history/incident.hpp"
#include "libha/features/timeline/history/plain_words.hpp"

namespace wardom::daemon {
namespace {

std::string ago_text(const Sight& sight, WallTime at) {
  const auto seconds = std::max<std::int64_t>(sight.loop.now().wall.ms - at.ms, 0) / 1000;
  constexpr std::int64_t kMinute = 60;
  constexpr std::int64_t kHour = 60 * kMinute;
  constexpr std::int64_t kDay = 24 * kHour;
  if (seconds < 2 * kMinute) return std::to_string(seconds) + " s ago";
  if (seconds < 2 * kHour) return std::to_string(seconds / kMinute) + " min ago";
  return seconds < 2 * kDay ? std::to_string(seconds / kHour) + " h ago"
                            : std::to_string(seconds / kDay) + " days ago";
}

std::string failure_text(const Sight& sight, const history::Incident& incident, bool is_over) {
  return (is_over ? "an earlier event, " : "") + ago_text(sight, incident.first_sign()) + ", on " +
         Names::in_history(sight).host_text(incident.host) + ": " + describe(incident.cause);
}

std::string guests_left_text(const Sight& sight, HostId host) {
  std::vector<std::string> names;
  for (const auto& guest : sight.loop.member().guests())
    if (guest.owner == host && guest.entry.wanted == Wanted::running)
      names.push_back(guest.entry.name);
  return names.empty() ? "" : "; still on it: " + some_names(names);
}

// Completes "GUEST ".
std::string state_sentence(const Sight& sight, const core::GuestView& guest) {
  using enum api::GuestState;
  const auto& entry = guest.entry;
  const auto on = " on " + Names(sight).host_text(guest.owner);
  const auto state = guest_state(sight, guest);
  const auto condition = guest_condition(sight, guest, state);
  if (condition == api::GuestCondition::unconfirmed)
    return "was last seen running" + on + ", which cannot confirm that now";
  if (condition == api::GuestCondition::down) return "is down";
  if (const auto* domain = other_domain_of(sight, guest))
    return "is in domain " + domain->name + " now";
  switch (state) {
    case running:
      return "runs" + on;
    case paused:
      return "is paused" + on + ", as by `virsh suspend`";
    case paused_ioerror:
      return "is paused" + on + ", by an error of a disk";
    case crashed:
      return "has crashed" + on;
    case hung:
      return "is hung" + on;
    case migrating:
    case incoming:
      return "is migrating";
    case assigned:
    case claimed:
    case starting:
      return "is starting" + on;
    case yielding:
      return "is being stopped" + on;
    case unknown:
      return "belongs to " + Names(sight).host_text(guest.owner) +
             ", whose libvirt does not answer";
    case stopped:
    case yielded:
    case refused:
    case lost:
      break;
  }
  if (entry.wanted == Wanted::running) return "is down";
  return entry.manager == Manager::pacemaker ? "is off, and Pacemaker manages it"
                                             : "is off on purpose";
}

}  // namespace

std::string away_text(const Sight& sight, const GuestEntry& entry) {
  const auto* from = sight.config.find_host(entry.away.from);
  if (from == nullptr) return {};
  const auto& domain = sight.config.find_domain(from->domain)->name;
  return "it was taken over from " + from->name + ", because " +
         (entry.away.had_no_place ? "domain " + domain + " had no place for it"
                                  : "all hosts of domain " + domain + " were dead") +
         "; to take it back, run `wardomctl guest migrate --home " + entry.name + "` where it runs";
}

std::vector<std::string> answer_about(const StatusContext& sight, const core::HostView& host,
                                      const runtime::Recovery* last) {
  const Names names(sight);
  const auto state = host.judged.state;
  auto now = names.host_text(host.host) +
             (state == core::HostState::maintenance ? " is in " : " is ") + core::to_text(state);
  if (state == core::HostState::dead)
    now += std::string(", proved by ") + core::to_text(host.proof);
  else if (!api::is_alive_or_in_maintenance(state))
    now += ": " + history::in_plain_words(names.in_text(host.judged.because()));
  if (const auto order = sight.loop.member().maintenance(host.host); order && order->on)
    now += (state == core::HostState::maintenance ? ", by " : "; in maintenance, by ") +
           input::as_utf8(order->by) + guests_left_text(sight, host.host);
  if (last == nullptr) return {now};
  const auto incident = history::incident_of(sight.loop.book(), *last);
  std::vector<std::string> answer{now,
                                  failure_text(sight, incident, state != core::HostState::dead)};
  if (state != core::HostState::dead) return answer;
  std::vector<std::string> restarted;
  std::vector<std::string> others;
  for (const auto& outage : incident.guests) {
    if (outage.until)
      restarted.push_back(names.guest(outage.guest) + " on " + names.host_text(outage.to));
    else if (!outage.stays())
      others.push_back(names.guest(outage.guest));
  }
  for (const auto& [label, guests] :
       {std::pair{"restarted: ", restarted}, std::pair{"not restarted: ", others},
        std::pair{"not protected, and went down with it: ", history::unprotected_guests(*last)}})
    if (!guests.empty()) answer.push_back(label + some_names(guests));
  return answer;
}

std::vector<std::string> answer_about(const StatusContext& sight, const core::GuestView& guest,
                                      const runtime::Recovery* last) {
  const auto& entry = guest.entry;
  auto down = sight.loop.member().down_guests(sight.loop.now().at);
  std::erase_if(down, [&](const auto& one) { return one.guest != entry.guest; });
  const auto outlook = down_problems(sight, down);
  const bool has_time = !outlook.empty() && outlook.front().id == "guest-down"_problem;
  std::vector<std::string> answer{
      entry.name + " " +
      (has_time ? Names(sight).show(outlook.front()).what : state_sentence(sight, guest))};
  if (auto away = away_text(sight, entry); !away.empty()) answer.push_back(std::move(away));
  if (last == nullptr) return answer;
  const auto incident = history::incident_of(sight.loop.book(), *last);
  const auto outage = std::ranges::find(incident.guests, entry.guest, &history::Outage::guest);
  const bool has_restarted = outage != incident.guests.end() && outage->until;
  answer.push_back(failure_text(sight, incident, has_restarted || down.empty()));
  if (has_restarted)
    answer.back() += "; it restarted on " + Names::in_history(sight).host_text(outage->to) +
                     ", and " + outage->down_text();
  return answer;
}

}  // namespace wardom::daemon
