#include "test/sim/no_silence.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

constexpr Duration kSampleInterval = ms(1000);
constexpr Duration kStopNoticedWithin = ms(5000);

bool is_executing(const Host& host) { return host.powered && !host.frozen && !host.suspended; }

bool daemon_answers(const Host& host) {
  return is_executing(host) && host.loop && !host.daemon_hung;
}

std::string host_number(const Host& host) { return "host " + std::to_string(host.id.value); }

}  // namespace

void NoSilence::begin() {
  sample();
  d_.clock.in(kSampleInterval, [this] { begin(); });
}

bool NoSilence::awaits_check() const {
  return std::ranges::any_of(down_since_, [&](const auto& one) {
    return d_.clock.now() - one.second < kLongestSilence + kSampleInterval;
  });
}

bool NoSilence::is_informed(const Host& host, Duration time) const {
  return d_.clock.now() - hosts_.at(host.id).impaired >= time;
}

bool NoSilence::is_down(const GuestTruth& guest) const {
  if (!guest.is_protected || guest.unprotect_asked || !guest.wanted) return false;
  const auto* host = d_.runner(guest.id);
  return host == nullptr || !is_executing(*host) ||
         (d_.options.store_stalls && !d_.guest_store.has_worked_since(*host, d_.clock.now()));
}

void NoSilence::note_crash(const GuestTruth& guest) {
  const auto* before = std::exchange(runners_[guest.id], d_.runner(guest.id));
  if (runners_[guest.id] != nullptr) {
    crashed_.erase(guest.id);
    auto& runner = runners_[guest.id];
    const auto view = runner->loop ? runner->loop->member().guest_called(guest.name) : std::nullopt;
    if (view && view->entry.parting && view->entry.wanted == Wanted::stopped) runner = nullptr;
  } else if (before != nullptr && guest.managed && is_informed(*before, 2 * kSampleInterval) &&
             before->loop->member().level() >= kFourthLevel) {
    const auto cause = before->off_by.find(guest.id);
    if (cause != before->off_by.end() && cause->second == port::StopCause::crashed)
      crashed_.insert(guest.id);
  }
}

void NoSilence::sample() {
  const auto now = d_.clock.now();
  for (const auto& host : d_.hosts) {
    auto& times = hosts_[host->id];
    const auto* slot = d_.store.cell({Region::slot, host->id.value}).newest();
    const auto landed = slot == nullptr ? Sequence{} : slot->sequence;
    if (std::exchange(times.heartbeat, landed) != landed || is_executing(*host)) times.ran = now;
    times.ran = std::max(times.ran, host->thawed_at);  // it may have run between two samples
    if (!daemon_answers(*host) || times.daemon != host->daemon_life || !host->libvirt_up ||
        host->libvirt_hung || !d_.is_member(*host) || host->clone ||
        !host->loop->member().reads_volume(host->loop->now().at))
      times.impaired = now;
    times.daemon = host->daemon_life;
  }
  for (const auto& guest : d_.guests) {
    note_crash(guest);
    // Pacemaker has stopped it, or its start by hand never reached the volume.
    const auto knows_it_as_stopped = [&](const auto& host) {
      if (crashed_.contains(guest.id) || !is_informed(*host, kStopNoticedWithin)) return false;
      const auto view = host->loop->member().guest_called(guest.name);
      return view && view->entry.wanted == Wanted::stopped;
    };
    if (!is_down(guest) || std::ranges::any_of(d_.hosts, knows_it_as_stopped))
      down_since_.erase(guest.id);
    else if (now - down_since_.try_emplace(guest.id, now).first->second >= kLongestSilence)
      for (const auto& host : d_.hosts)
        if (is_informed(*host, kLongestSilence)) check_named(*host, guest);
  }
  for (const auto& host : d_.hosts)
    if (is_informed(*host, kStopNoticedWithin)) check_silent_hosts(*host);
}

// What only one host knows reaches the others in its report, which the simulator does not have.
bool NoSilence::is_reported(const Host& asked, const GuestTruth& guest) const {
  return std::ranges::any_of(d_.mates(asked), [&](const auto& host) {
    if (!daemon_answers(*host)) return false;
    const auto& member = host->loop->member();
    const auto now = host->loop->now().at;
    const auto is_down_there = [&](const core::DownGuest& one) {
      return one.guest == guest.id &&
             (host.get() == &asked || one.kind == core::DownGuest::Kind::off_here);
    };
    const auto is_stalled_there = [&](const core::Problem& problem) {
      return (problem.id.name == "guest-disks-stalled" || problem.id.name == "migration-stuck" ||
              problem.id.name == "guest-left-paused") &&
             std::ranges::count(problem.about.guests, guest.name) != 0;
    };
    const auto is_delayed = [&](const core::Problem& problem) {
      return problem.id.name == "guest-start-delayed" &&
             std::ranges::count(problem.arguments, guest.name, &core::Argument::text) != 0;
    };
    return std::ranges::any_of(member.down_guests(now), is_down_there) ||
           std::ranges::any_of(member.problems(now), is_delayed) ||
           std::ranges::any_of(member.problems(now), is_stalled_there);
  });
}

void NoSilence::check_named(const Host& asked, const GuestTruth& guest) {
  const auto view = asked.loop->member().guest_called(guest.name);
  if (!view) return;                                                         // another domain's
  if (guest.managed && asked.loop->member().level() < kFourthLevel) return;  // has no such record
  if (view->owner != kNoHost) {
    const auto& owner = *d_.hosts.at(view->owner.value - 1U);
    // Nobody sees the guests of a host that runs without its wardomd or libvirt.
    if (is_executing(owner) && !is_informed(owner, kLongestSilence)) return;
    // A host that wardom.toml names no more is not watched. One problem names all its guests.
    const auto names_its_guests = [&](const core::Problem& problem) {
      return problem.id.name == "removed-host-owns-guests" &&
             problem.about.hosts == std::vector{owner.id};
    };
    if (std::ranges::any_of(asked.loop->member().problems(asked.loop->now().at), names_its_guests))
      return;
  }
  ++d_.marks["checks that a guest that is down is named"];
  if (!is_reported(asked, guest))
    d_.fail(128, "NoSilence: " + guest.name + " is down, and " + host_number(asked) +
                     " does not name it");
}

void NoSilence::check_silent_hosts(const Host& asked) {
  const auto& member = asked.loop->member();
  for (const auto& host : d_.mates(asked))
    if (d_.clock.now() - hosts_.at(host->id).ran >= kStopNoticedWithin &&
        member.evidence().has(host->id) && !member.is_silent(host->id, asked.loop->now().at))
      d_.fail(128, "NoSilence: " + host_number(*host) + " has stopped, and " + host_number(asked) +
                       " takes its guests for running");
}

}  // namespace wardom::sim
