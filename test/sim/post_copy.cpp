#include "test/sim/post_copy.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

constexpr Duration kPostCopyReading = ms(100);
constexpr Duration kPostCopyContinues = ms(10000);
constexpr Duration kKilledWithin = ms(500);

bool is_of_job(const std::map<GuestId, std::uint64_t>& parts, GuestId guest, std::uint64_t job) {
  const auto found = parts.find(guest);
  return found != parts.end() && found->second == job;
}

}  // namespace

// ---- calls --------------------------------------------------------------------------------------

void PostCopies::begin(Host& source, Host& target, Ticket ticket, GuestId guest) {
  const auto call = call_of(source, ticket, port::Act::migrate);
  const auto qemu = source.qemus.find(guest);
  if (!source.libvirt_up || qemu == source.qemus.end() || source.sending.contains(guest) ||
      find(source, guest) != nullptr)
    return answer(source, guest, call, "it does not run here");
  Job& job = jobs_.emplace_back(Job{++d_.migrations, guest, &source, &target, source.life,
                                    target.libvirt_life, qemu->second.number, 0, call});
  job.left = d_.movers.chance(400) ? d_.movers.between(ms(1000), ms(9000))
                                   : d_.movers.between(ms(200), ms(1000));
  job.daemon = call.daemon;
  job.libvirt = call.libvirt;
  schedule(job);
}

// It waits for an earlier call about the guest, as in the adapter's lane.
void PostCopies::go_on(Host& source, Ticket ticket, GuestId guest) {
  auto call = call_of(source, ticket, port::Act::migrate);
  Job* job = find(source, guest);
  if (job == nullptr || !source.libvirt_up)
    return answer(source, guest, call, "its post-copy job is over");
  if (job->step < Step::stopped || job->call) {
    d_.on_host(source, ms(50), [this, &source, call, guest] {
      if (!is_open(source, call)) return answer(source, guest, call, "the connection broke");
      go_on(source, call.ticket, guest);
    });
    return;
  }
  if (d_.options.planted == Planted::half_resumed && source.halves.erase(guest) > 0) {
    d_.run_qemu(source, guest, job->version, "a resume of what post-copy has left");
    return answer(source, guest, call, "it was resumed");
  }
  if (source.halves_running.contains(guest)) return answer(source, guest, call, "it runs here");
  ++d_.marks["post-copy continued"];
  call.cannot_resume = d_.options.newer_libvirt && job->broken;
  call.until = d_.clock.now() + kPostCopyContinues;
  job->call = call;
}

bool PostCopies::abort(Host& source, Ticket ticket, GuestId guest) {
  Job* job = find(source, guest);
  if (job == nullptr) return false;
  if (source.libvirt_up && job->step < Step::stopping) job->aborted = true;
  await_unswitched(source, guest, call_of(source, ticket, port::Act::abort_migration));
  return true;
}

void PostCopies::await_unswitched(Host& host, GuestId guest, const Call& call) {
  d_.on_host(host, ms(5), [this, &host, guest, call] {
    if (is_open(host, call) && step_of(host, guest) < Step::stopping)
      return await_unswitched(host, guest, call);
    answer(host, guest, call, "");
  });
}

// ---- the job ------------------------------------------------------------------------------------

void PostCopies::schedule(Job& job) {
  const auto delay = job.step == Step::running    ? kPostCopyReading
                     : job.step >= Step::stopping ? d_.movers.between(ms(1), ms(20))
                                                  : d_.movers.between(ms(5), ms(150));
  d_.clock.in(delay, [this, &job] {
    advance(job);
    if (job.step != Step::over) return schedule(job);
    jobs_.remove_if([&](const Job& one) { return &one == &job; });
  });
}

void PostCopies::advance(Job& job) {
  Host& source = *job.source;
  if (source.life != job.source_life) {
    drop_arrival(job);
    job.step = Step::over;
    return;
  }
  if (source.frozen) return;
  if (job.step < Step::stopped) return can_proceed(job) ? proceed(job) : fail_unswitched(job);
  if (!is_of_job(source.halves, job.guest, job.id)) {
    drop_arrival(job);
    answer(job, "the guest was ended");
    job.step = Step::over;
  } else if (job.step == Step::stopped) {
    start_target(job);
  } else if (source.halves_running.contains(job.guest)) {
    check_ran_again(job);
  } else {
    send_memory(job);
    if (job.step != Step::over) attend(job);
  }
}

bool PostCopies::can_proceed(const Job& job) const {
  const Host& source = *job.source;
  const Host& target = *job.target;
  const auto qemu = source.qemus.find(job.guest);
  const bool exists = job.step == Step::stopping
                          ? is_of_job(source.halves, job.guest, job.id)
                          : qemu != source.qemus.end() && qemu->second.number == job.qemu;
  // libvirt's call that sends goes on without its caller, and does not look at the target's daemon.
  if (job.step == Step::stopping) return exists && source.libvirt_life == job.call->libvirt;
  const auto arrival = target.arrivals.find(job.guest);
  const bool receives =
      job.step < Step::sending ||
      (arrival != target.arrivals.end() && arrival->second.job == job.id && memory_flows(job));
  return exists && receives && !job.aborted && is_open(source, *job.call) &&
         target.libvirt_life == job.target_libvirt && d_.libvirt_reaches(source, target);
}

void PostCopies::proceed(Job& job) {
  Host& source = *job.source;
  Host& target = *job.target;
  const GuestId guest = job.guest;
  if (job.step == Step::stopping) {
    job.step = Step::stopped;
    return;
  }
  if (source.daemon_hung) return;  // every other step is a call of the daemon's
  if (job.step == Step::asking) {
    if (!d_.hook_allows(target, guest, core::HookOp::migrate)) return fail_unswitched(job);
    job.step = Step::preparing;
  } else if (job.step == Step::preparing) {
    if (target.has_qemu(guest) || !d_.hook_allows(target, guest, core::HookOp::prepare) ||
        !d_.hook_allows(target, guest, core::HookOp::start))
      return fail_unswitched(job);
    target.arrivals[guest] = Arrival{job.qemu, job.id, 0, false};
    tell_state(target, guest);
    job.step = Step::sending;
  } else {
    job.version = source.qemus.at(guest).version;
    if (source.definitions.contains(guest))
      job.version = std::max(job.version, source.definitions.at(guest));
    source.qemus.erase(guest);
    source.halves[guest] = job.id;
    tell_state(source, guest);
    job.step = Step::stopping;
  }
}

void PostCopies::fail_unswitched(Job& job) {
  Host& source = *job.source;
  if (is_of_job(source.halves, job.guest, job.id)) {
    if (!source.libvirt_up) return;  // the next libvirtd cancels the job
    source.halves.erase(job.guest);
    ++d_.marks["guest went on with its memory"];
    d_.run_qemu(source, job.guest, job.version, "libvirt, since the target was not told to run it");
    tell_state(source, job.guest);
  }
  ++d_.marks["post-copy failed before its switch"];
  drop_arrival(job);
  answer(job, "post-copy failed before its switch");
  job.step = Step::over;
}

void PostCopies::start_target(Job& job) {
  Host& source = *job.source;
  Host& target = *job.target;
  const bool called = job.call && job.call->daemon == source.daemon_life;
  if (called && source.daemon_hung) return;
  job.step = Step::running;
  const auto arrival = target.arrivals.find(job.guest);
  if (!called || arrival == target.arrivals.end() || arrival->second.job != job.id ||
      !d_.libvirt_reaches(source, target) || !memory_flows(job)) {
    ++d_.marks["post-copy switched to nowhere"];
    drop_arrival(job);
    return answer(job, "the target was not told to run it");
  }
  arrival->second.version = target.definitions[job.guest] = job.version;
  target.partial[job.guest] = job.id;
  ++d_.marks["post-copy switched"];
  d_.run_arrival(target, job.guest);
  // It had converged by itself, and the target's answer is lost.
  if (d_.options.planted == Planted::post_copy_converges && d_.movers.chance(300))
    d_.run_qemu(source, job.guest, job.version, "libvirt, which knew of no post-copy");
}

void PostCopies::send_memory(Job& job) {
  Host& target = *job.target;
  if (job.left <= Duration::zero()) return complete(job);
  const bool receives = is_of_job(target.partial, job.guest, job.id);
  const bool flows = memory_flows(job);
  if ((!receives && flows) || (!flows && d_.movers.chance(20))) job.broken = true;
  if (job.broken || !receives || !flows) return;
  job.left -= kPostCopyReading;
  if (job.call && is_open(*job.source, *job.call)) {
    core::MigrationProgress reading;
    reading.guest = job.guest;
    reading.method = core::MigrationMethod::post_copy;
    reading.advances = true;
    d_.to_daemon(*job.source, us(80), reading);
  }
  if (job.left > Duration::zero()) return;
  if (d_.options.newer_libvirt && d_.options.answers_lost && d_.movers.chance(100))
    return fail_at_end(*job.source, job.guest);
  target.partial.erase(job.guest);
  ++d_.marks["post-copy completed"];
  tell_state(target, job.guest);
}

// libvirt's event is that of a plain resume; only the state says that post-copy is not over.
void PostCopies::fail_at_end(Host& source, GuestId guest) {
  ++d_.marks["source ran again after the switch"];
  source.halves_running.insert(guest);
  auto state = d_.state_of(source, guest);
  state.in_post_copy = false;
  if (source.libvirt_up) d_.from_libvirt(source, us(100), port::GuestChanged{state});
  answer(*find(source, guest), "failed in post-copy phase");
}

void PostCopies::check_ran_again(Job& job) {
  const Host& source = *job.source;
  if (!is_open(source, {{}, {}, job.daemon, job.libvirt}) || source.daemon_hung ||
      source.libvirt_hung)
    return;
  job.ran_again_for += kPostCopyReading;
  if (job.ran_again_for > kKilledWithin)
    d_.fail(129, "StaleMemory: " + d_.truth(job.guest)->name + " runs on at its source, host " +
                     std::to_string(source.id.value) + ", after the switch to post-copy");
}

// A libvirtd that finds the job completed ends its QEMU, and may be restarted once more.
void PostCopies::complete(Job& job) {
  Host& source = *job.source;
  if (!source.libvirt_up) return;
  d_.tell_shutdown(source, job.guest);
  source.halves.erase(job.guest);
  const bool attended = job.call && is_open(source, *job.call);
  if (attended || d_.movers.chance(700)) source.off_by[job.guest] = port::StopCause::migrated;
  tell_state(source, job.guest);
  answer(job, "");
  job.step = Step::over;
}

// The first call ends with any of its connections; one that continues the job resumes it.
void PostCopies::attend(Job& job) {
  if (!job.call) return;
  const bool reaches = d_.libvirt_reaches(*job.source, *job.target);
  const bool first = job.call->until == Time::max();
  if (!is_open(*job.source, *job.call) || d_.clock.now() >= job.call->until ||
      (first && (job.broken || !reaches || job.target->libvirt_life != job.target_libvirt)))
    return answer(job, "failed in post-copy phase");
  if (job.broken && !d_.options.newer_libvirt && reaches && memory_flows(job) &&
      !job.source->daemon_hung && is_of_job(job.target->partial, job.guest, job.id)) {
    job.broken = false;
    ++d_.marks["post-copy resumed"];
  }
}

// The target's libvirtd ends it when the caller's connection is closed, or has timed out.
void PostCopies::drop_arrival(const Job& job) {
  Host& target = *job.target;
  const auto after = d_.libvirt_reaches(*job.source, target) ? ms(20) : ms(30000);
  d_.on_host(target, after, [this, &target, guest = job.guest, id = job.id] {
    d_.drop_arrival(target, guest, id);
  });
}

// ---- helpers ------------------------------------------------------------------------------------

bool PostCopies::memory_flows(const Job& job) const {
  const Host& target = *job.target;
  return target.powered && !target.frozen &&
         d_.link(job.source->index, target.index, Link::storage) &&
         d_.link(target.index, job.source->index, Link::storage);
}

PostCopies::Job* PostCopies::find(const Host& source, GuestId guest) {
  const auto found = std::ranges::find_if(jobs_, [&](const Job& job) {
    return job.source == &source && job.guest == guest && job.source_life == source.life;
  });
  return found == jobs_.end() ? nullptr : &*found;
}

PostCopies::Step PostCopies::step_of(const Host& source, GuestId guest) const {
  for (const Job& job : jobs_)
    if (job.source == &source && job.guest == guest && job.source_life == source.life)
      return job.step;
  return Step::over;
}

PostCopies::Call PostCopies::call_of(const Host& host, Ticket ticket, port::Act act) {
  return {ticket, act, host.daemon_life, host.libvirt_life};
}

bool PostCopies::is_open(const Host& host, const Call& call) {
  return host.daemon_life == call.daemon && host.libvirt_up && host.libvirt_life == call.libvirt;
}

void PostCopies::answer(Job& job, const std::string& error) {
  if (job.call) answer(*job.source, job.guest, *job.call, error);
  job.call.reset();
}

void PostCopies::answer(Host& host, GuestId guest, const Call& call, const std::string& error) {
  if (host.daemon_life != call.daemon) return;
  port::ActDone done;
  done.ticket = call.ticket;
  done.act = call.act;
  done.guest = guest;
  done.settled = is_open(host, call);
  done.ok = done.settled && error.empty();
  done.error = done.settled ? error : "the connection broke";
  done.would_repeat = call.cannot_resume;
  if (done.settled) {
    const auto state = d_.state_of(host, guest);
    done.state = state.state;
    done.cause = state.cause;
    done.in_post_copy = state.in_post_copy;
  }
  d_.to_daemon(host, us(300), done);
}

void PostCopies::tell_state(Host& host, GuestId guest) {
  if (host.libvirt_up) d_.from_libvirt(host, us(100), port::GuestChanged{d_.state_of(host, guest)});
}

}  // namespace wardom::sim
