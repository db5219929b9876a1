#include "libha/features/status/unprotected_watch.hpp"

#include <algorithm>
#include <chrono>

#include "libha/api/command.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/model/host_note.hpp"
#include "libha/features/host_reports.hpp"
#include "libha/features/timeline/history/incident.hpp"
#include "libha/features/timeline/history/observation.hpp"

namespace wardom::daemon {
namespace {

// The decider records a loss. If it has not by then, it does not remember those guests.
constexpr Duration kDeciderRecordsWithin = std::chrono::seconds{3};

}  // namespace

void UnprotectedWatch::on_step(const wire::StepMessage& step) {
  has_news_ = has_news_ || history::is(step, history::Observation::unprotected);
}

void UnprotectedWatch::every_second(const Sight& sight, const std::vector<std::string>& own,
                                    runtime::Loop& loop) {
  own_ = own;
  remember(sight);
  for (auto at = remembered_.begin(); at != remembered_.end();)
    at = record_loss(sight, at->first.first, at->second, loop) ? remembered_.erase(at)
                                                               : std::next(at);
  // Those of the stored history come without a step.
  const auto recoveries = sight.loop.book().all().size();
  has_news_ = std::exchange(recoveries_read_, recoveries) != recoveries || has_news_;
  if (std::exchange(has_news_, false)) read_losses(sight);
  if (losses_.empty()) return;
  auto not_lost = running_names(sight);
  for (const auto& guest : sight.loop.member().guests()) not_lost.insert(guest.entry.name);
  for (auto& [recovery, loss] : losses_)
    std::erase_if(loss.names, [&](const std::string& name) { return not_lost.contains(name); });
  std::erase_if(losses_, [&](const auto& one) {
    const auto& loss = one.second;
    return loss.names.empty() || (sight.loop.now().wall.ms - loss.at.ms > api::kDayMs &&
                                  !sight.loop.member().is_silent(loss.host, sight.loop.now().at));
  });
}

void UnprotectedWatch::remember(const Sight& sight) {
  const auto& member = sight.loop.member();
  const auto now = sight.loop.now().at;
  for (const auto& host : member.hosts(now)) {
    const auto boot = host.incarnation;
    const bool has_left = host.judged.state == core::HostState::left;  // so its guests were stopped
    // The boot before the present one may not be proved over yet.
    std::erase_if(remembered_, [&](const auto& one) {
      return one.first.first == host.host && (has_left || one.first.second + 1 < boot.number);
    });
    const auto* report = sight.reports->report_of(member, host.host, now);
    if (report != nullptr && !has_left)
      remembered_.insert_or_assign({host.host, boot.number}, Remembered{boot, report->unprotected});
  }
}

// true: nothing more is to be done about that boot.
bool UnprotectedWatch::record_loss(const Sight& sight, HostId host, Remembered& guests,
                                   runtime::Loop& loop) const {
  const auto& member = sight.loop.member();
  const auto now = sight.loop.now();
  if (guests.names.empty()) return true;
  const auto* verdict = member.verdict_on(host, guests.boot);
  // A host that has only given up its lease may still run them, and is about to say so.
  if (verdict == nullptr || std::ranges::contains(sight.reports->unreported(member, now.at), host))
    return false;
  if (const auto* recovery = loop.book().find(verdict->recovery);
      recovery != nullptr && !history::unprotected_guests(*recovery).empty())
    return true;
  guests.proved_at = guests.proved_at.value_or(now.at);
  if (member.lock(now.at).decider != sight.self.id &&
      now.at - *guests.proved_at < kDeciderRecordsWithin)
    return false;
  const auto running = running_names(sight);
  // The host's last report may be older than a guest's protection.
  std::erase_if(guests.names, [&](const std::string& name) {
    return running.contains(name) || member.guest_called(name).has_value();
  });
  if (guests.names.empty()) return true;
  auto note =
      core::host_note(core::Severity::error, "libvirt", host,
                      "went down with guests that are not protected, and that nothing restarts: " +
                          some_names(guests.names),
                      core::Event::unprotected_lost);
  note.boot = guests.boot;
  const history::Subject subject{host, {}, verdict->recovery};
  loop.tell(note);
  for (const auto& name : guests.names)
    history::record(loop, history::Observation::unprotected, subject, now.wall, name);
  return true;
}

// Only the names that are new: the others may have run since.
void UnprotectedWatch::read_losses(const Sight& sight) {
  auto before = std::exchange(names_read_, {});
  // A guest is named with its last loss only.
  const auto add_name = [&](Loss& loss, const std::string& name) {
    for (auto& [id, other] : losses_)
      if (other.at <= loss.at) std::erase(other.names, name);
    loss.names.push_back(name);
  };
  for (const auto* recovery : sight.loop.book().all()) {
    const auto names = history::unprotected_guests(*recovery);
    if (names.empty()) continue;
    const auto step = std::ranges::find_if(recovery->steps, [](const auto& one) {
      return history::is(one, history::Observation::unprotected);
    });
    auto& loss = losses_.try_emplace(recovery->id, Loss{step->host, step->at, {}}).first->second;
    for (const auto& name : names)
      if (!std::ranges::contains(before[recovery->id], name)) add_name(loss, name);
    names_read_[recovery->id] = names;
  }
}

std::set<std::string> UnprotectedWatch::running_names(const Sight& sight) const {
  const auto& member = sight.loop.member();
  std::set<std::string> names(own_.begin(), own_.end());
  for (const HostId host : member.evidence().members())
    if (const auto* report = sight.reports->report_of(member, host, sight.loop.now().at))
      names.insert(report->unprotected.begin(), report->unprotected.end());
  return names;
}

void UnprotectedWatch::add_problems(const Sight& sight,
                                    std::vector<core::Problem>& problems) const {
  for (const auto& [recovery, loss] : losses_) {
    if (loss.names.empty() || !sight.loop.member().evidence().has(loss.host)) continue;
    const bool away = sight.loop.member().is_silent(loss.host, sight.loop.now().at);
    problems.push_back({"unprotected-guest-lost"_problem,
                        core::about_guests(loss.names),
                        {{"last_host", loss.host},
                         {"away", core::Flag{away}},
                         {"one", core::Flag{loss.names.size() == 1}},
                         {"several", core::Flag{loss.names.size() > 1}}},
                        !away});
  }
}

}  // namespace wardom::daemon
