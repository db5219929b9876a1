#include "libha/adapters/power/fence_agent/agent_outlets.hpp"

#include <sys/eventfd.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "libha/config/agent_kinds.hpp"

namespace wardom::fence_agent {
namespace {

constexpr const char* kWithdrawn = "it was withdrawn, since its reason has gone";

int urgency_of(core::OutletAction action) {
  return action == core::OutletAction::poll ? 0 : action == core::OutletAction::read ? 1 : 2;
}

core::OutletAnswer join_outcomes(Ticket ticket, const OutletSet& set,
                                 const std::vector<Outcome>& outcomes) {
  using State = core::OutletState;
  core::OutletAnswer answer{ticket, State::unknown, {}};
  const auto on = std::ranges::count(outcomes, State::on, &Outcome::state);
  if (on > 0)
    answer.state = on == std::ssize(outcomes) ? State::on : State::partly_on;
  else if (std::ranges::count(outcomes, State::off, &Outcome::state) == std::ssize(outcomes))
    answer.state = State::off;
  for (std::size_t i = 0; i < outcomes.size(); ++i)
    if (!outcomes[i].error.empty())
      answer.error +=
          (answer.error.empty() ? "" : "; ") + set.outlets[i].name + ": " + outcomes[i].error;
  return answer;
}

}  // namespace

std::vector<OutletSet> confirmed_sets(const HostConfig& host) {
  std::vector<OutletSet> sets;
  std::ranges::copy_if(host.outlets, std::back_inserter(sets), &OutletSet::confirmed);
  return sets;
}

core::OutletSetSettings settings_of(const OutletSet& set, const std::vector<PowerDevice>& devices) {
  core::OutletSetSettings settings{set.name, Duration::max(), Duration::zero()};
  for (const auto& outlet : set.outlets) {
    settings.poll = std::min(settings.poll, devices[outlet.device].poll);
    settings.timeout = std::max(settings.timeout, devices[outlet.device].timeout);
  }
  return settings;
}

AgentOutlets::AgentOutlets(const std::vector<PowerDevice>& devices, SetsByHost sets,
                           port::OutletEvents events)
    : sets_(std::move(sets)), events_(std::move(events)) {
  std::size_t sessions = 0;
  for (const auto& [host, own] : sets_)
    for (const auto& set : own)
      for (const auto& outlet : set.outlets) {
        if (devices_.contains(outlet.device)) continue;
        const auto& device = devices[outlet.device];
        devices_.emplace(outlet.device,
                         Device{Agent::create(device), device.timeout, device.sessions,
                                agent_reads_suspended_as_off(device.agent.filename().native())});
        sessions += device.sessions;
      }
  if (sessions == 0) return;
  threads_.emplace_back([this] { expire_jobs(); });
  for (std::size_t i = 0; i < std::min(sessions, kMaxAgents); ++i)
    threads_.emplace_back([this] { run_jobs(); });
}

AgentOutlets::~AgentOutlets() {
  {
    const std::lock_guard lock(mutex_);
    stops_ = true;
    for (const auto& job : running_) ::eventfd_write(job.request->cancel.get(), 1);
  }
  changed_.notify_all();
  for (auto& thread : threads_) thread.join();
}

void AgentOutlets::submit(const core::OutletOrder& order) {
  if (order.action == core::OutletAction::withdraw) return withdraw(order.ticket);
  const auto& set = sets_.at(order.host).at(order.set);
  const auto count = set.outlets.size();
  const auto request = std::make_shared<Request>(Request{
      order, set, std::vector<Outcome>(count), count, proc::Descriptor(::eventfd(0, EFD_CLOEXEC))});
  const std::lock_guard lock(mutex_);
  const auto place = std::ranges::find_if(waiting_, [&](const Job& job) {
    return urgency_of(job.request->order.action) < urgency_of(order.action);
  });
  for (std::size_t i = 0; i < count; ++i)
    waiting_.insert(place, {request, i, Clock::now() + devices_.at(set.outlets[i].device).timeout});
  changed_.notify_all();
}

void AgentOutlets::withdraw(Ticket ticket) {
  const std::lock_guard lock(mutex_);
  for (const auto& job : running_)
    if (job.request->order.ticket == ticket) {
      job.request->withdrawn = true;
      ::eventfd_write(job.request->cancel.get(), 1);
    }
  std::erase_if(waiting_, [&](const Job& job) {
    if (job.request->order.ticket != ticket) return false;
    finish(job, {core::OutletState::unknown, kWithdrawn});
    return true;
  });
}

void AgentOutlets::allow_power_offs(Duration time) {
  if (threads_.empty()) return;
  const auto now = Clock::now();
  const std::lock_guard lock(mutex_);
  const bool had_lapsed = std::exchange(offs_until_, now + time) <= now;
  if (had_lapsed && !waiting_.empty()) changed_.notify_all();
}

// A suspended machine resumes with its guests. One that was switched off while it ran does not.
Outcome AgentOutlets::weigh(const Job& job, Outcome outcome) {
  if (job.request->withdrawn && !outcome.error.empty()) outcome.error = kWithdrawn;
  auto& device = device_of(job);
  if (!device.off_may_be_suspended) return outcome;
  const auto& plug = job.request->set.outlets[job.outlet].plug;
  if (outcome.state == core::OutletState::on || job.request->order.action == core::OutletAction::on)
    device.switched_off.erase(plug);
  else if (outcome.switched_off)
    device.switched_off.insert(plug);
  if (outcome.state != core::OutletState::off || device.switched_off.contains(plug)) return outcome;
  return {core::OutletState::unknown,
          "its agent says off also of a suspended machine, and it was not switched off from here"};
}

AgentOutlets::Device& AgentOutlets::device_of(const Job& job) {
  return devices_.at(job.request->set.outlets[job.outlet].device);
}

bool AgentOutlets::can_start(const Job& job) {
  if (job.request->order.action == core::OutletAction::off && Clock::now() >= offs_until_)
    return false;
  return device_of(job).free_sessions > 0 && Clock::now() < job.start_by &&
         (job.request->order.action != core::OutletAction::poll || polling_ < kMaxPollingAgents);
}

// Under the lock, which the receiver of an answer must not need.
void AgentOutlets::finish(const Job& job, Outcome outcome) {
  auto& request = *job.request;
  request.outcomes[job.outlet] = std::move(outcome);
  if (--request.open == 0 && !stops_)
    events_(join_outcomes(request.order.ticket, request.set, request.outcomes));
}

void AgentOutlets::run_jobs() {
  std::unique_lock lock(mutex_);
  while (!stops_) {
    const auto next =
        std::ranges::find_if(waiting_, [&](const Job& job) { return can_start(job); });
    if (next == waiting_.end()) {
      changed_.wait(lock);
      continue;
    }
    running_.splice(running_.end(), waiting_, next);
    const Job& job = *next;
    auto& device = device_of(job);
    const auto action = job.request->order.action;
    const std::size_t polls = action == core::OutletAction::poll ? 1 : 0;
    --device.free_sessions;
    polling_ += polls;
    lock.unlock();
    const auto& plug = job.request->set.outlets[job.outlet].plug;
    auto outcome = device.agent ? device.agent.value().run(action, plug, job.request->cancel.get())
                                : Outcome{core::OutletState::unknown, device.agent.error().message};
    lock.lock();
    ++device.free_sessions;
    polling_ -= polls;
    finish(job, weigh(job, std::move(outcome)));
    running_.erase(next);
    changed_.notify_all();
  }
}

// An order that has waited too long is never carried out: its reason may have gone.
void AgentOutlets::expire_jobs() {
  std::unique_lock lock(mutex_);
  while (!stops_) {
    const auto first = std::ranges::min_element(waiting_, {}, &Job::start_by);
    if (first == waiting_.end()) {
      changed_.wait(lock);
    } else if (const auto start_by = first->start_by; Clock::now() < start_by) {
      changed_.wait_until(lock, start_by);
    } else {
      finish(*first,
             {core::OutletState::unknown, "the device was busy with other outlets for " +
                                              to_text(device_of(*first).timeout) +
                                              "; if it answers, raise its `poll` or `sessions`"});
      waiting_.erase(first);
    }
  }
}

}  // namespace wardom::fence_agent
