#include "libha/adapters/libvirt/migrations.hpp"

#include <atomic>
#include <chrono>
#include <utility>

#include "libha/adapters/libvirt/cut_disk_copies.hpp"
#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/guest_log.hpp"
#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/libvirt/migration_overrides.hpp"
#include "libha/adapters/libvirt/post_copy.hpp"
#include "libha/adapters/libvirt/states.hpp"

namespace wardom::libvirt {

using port::Act;
using port::ActDone;
using Clock = std::chrono::steady_clock;

namespace {

ActDone not_done(const GuestId& guest, std::string why) {
  ActDone answer;
  answer.guest = guest;
  answer.error = std::move(why);
  return answer;
}

ActDone departed(const GuestId& guest, port::RunState sent_as) {
  ActDone answer;
  answer.guest = guest;
  answer.ok = true;
  answer.state = port::RunState::shut_off;
  answer.cause = port::StopCause::migrated;
  answer.sent_as = sent_as;
  return answer;
}

// For the answer of a call that has only found out how a job has ended.
ActDone with_sender(ActDone answer, const std::string& marker_dir, const GuestId& guest) {
  const auto own = read_own_migration(marker_dir, guest);
  answer.sender_unknown = !own.was_the_last;
  if (is_off(answer.state) && own.sent_the_guest) answer.cause = port::StopCause::migrated;
  return answer;
}

}  // namespace

Migrations::Migrations(MigrationOptions options, std::string uri,
                       std::chrono::milliseconds give_up_after,
                       std::shared_ptr<DefinitionReader> reader,
                       std::function<std::uint64_t()> life, std::function<void(ActDone)> done,
                       std::function<void(core::MigrationProgress)> progress)
    : options_(std::move(options)),
      uri_(std::move(uri)),
      give_up_after_(give_up_after),
      reader_(std::move(reader)),
      life_(std::move(life)),
      done_(std::move(done)),
      progress_(std::move(progress)),
      outgoing_(std::make_shared<JobLane>(options_.policy.max, kMaxWaitingMigrations)),
      ends_(std::make_shared<JobLane>(kMigrationEnds, kMaxWaitingMigrations)) {}

void Migrations::stop() {
  outgoing_->end();
  ends_->end();
  std::unique_lock lock(mutex_);
  stopped_ = true;
  wake_.notify_all();
  wake_.wait(lock, [&] { return answering_ == 0; });
}

void Migrations::answer(ActDone done) {
  hand_on([&] { done_(std::move(done)); });
}

void Migrations::hand_on(const std::function<void()>& event) {
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    ++answering_;
  }
  event();
  const std::lock_guard lock(mutex_);
  --answering_;
  wake_.notify_all();
}

// False: there is no time left to wait, since this object ends.
bool Migrations::pause() {
  std::unique_lock lock(mutex_);
  return !wake_.wait_for(lock, kMigrationEndAsked, [&] { return stopped_; });
}

Connect Migrations::connect() const {
  Connect own(virConnectOpen(uri_.c_str()));
  if (own && !set_keep_alive(own.get(), give_up_after_)) own.reset();
  return own;
}

ActDone Migrations::carry_out(const GuestId& guest, std::uint64_t life, const Work& work) const {
  const Connect own(virConnectOpen(uri_.c_str()));
  if (!own) return not_done(guest, "cannot connect to " + uri_ + ": " + last_fault().text);
  if (!set_keep_alive(own.get(), give_up_after_))
    return not_done(guest, "cannot watch the connection to " + uri_ + ": " + last_fault().text);
  if (life_() != life)
    return not_done(guest, "the connection to libvirtd broke before it began; nothing was done");
  return work(own.get());
}

Migrations::Tell Migrations::answer_once(Act act, Ticket ticket) {
  return [self = shared_from_this(), act, ticket,
          told = std::make_shared<std::atomic<bool>>(false)](ActDone done) {
    done.act = act;
    done.ticket = ticket;
    if (!told->exchange(true)) self->answer(std::move(done));
  };
}

void Migrations::submit(const std::shared_ptr<JobLane>& lane, const Tell& tell,
                        const GuestId& guest, Work work) {
  const auto life = life_();
  if (life == 0) return tell(not_done(guest, "libvirtd is away; nothing was done"));
  const bool taken = lane->add(
      guest, [self = shared_from_this(), tell, guest, life, work = std::move(work)](bool now) {
        tell(now ? self->carry_out(guest, life, work)
                 : not_done(guest, "it was called off before it began; nothing was done"));
      });
  if (!taken) tell(not_done(guest, "too many migrations are waiting; nothing was done"));
}

void Migrations::migrate(Ticket ticket, const GuestId& guest, HostId to,
                         const core::MigrationSpec& spec) {
  const auto way = options_.ways.find({to, spec.link.value_or(options_.policy.link)});
  const auto tell = answer_once(Act::migrate, ticket);
  if (way == options_.ways.end())
    return tell(not_done(guest, "wardom.toml has no [migration] for that host"));
  const auto self = shared_from_this();
  const auto report = [self](core::MigrationProgress reading) {
    if (self->progress_) self->hand_on([&] { self->progress_(std::move(reading)); });
  };
  const auto job = std::make_shared<MigrationJob>(
      guest, spec, overridden(way->second, spec.overrides),
      overridden(options_.policy, spec.overrides),
      MigrationJob::Surroundings{[self] { return self->connect(); }, report, options_.pid_dir,
                                 [tell, guest](auto sent_as) { tell(departed(guest, sent_as)); },
                                 options_.marker_dir});
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(jobs_, [](const auto& one) { return one.second.expired(); });
    jobs_[guest] = job;
    if (spec.method == core::MigrationMethod::post_copy)
      by_post_copy_.insert(guest);
    else
      by_post_copy_.erase(guest);
  }
  const bool weakens = weakens_encryption(way->second, spec.overrides);
  submit(outgoing_, tell, guest, [self, job, weakens](virConnectPtr conn) {
    const auto& encrypts = self->options_.encrypts;
    const bool required = encrypts && encrypts();
    if (required && weakens)
      return failed(conn, job->guest(),
                    "migrations are encrypted, and its resource asks for qemu+tcp; remove its "
                    "migration_transport or remoteuri");
    auto answer =
        migrate_guest(conn, *job, required || job->spec().overrides.encrypt, *self->reader_);
    if (!job->spec().continues) return answer;
    return with_sender(std::move(answer), self->options_.marker_dir, job->guest());
  });
}

std::shared_ptr<MigrationJob> Migrations::job_of(const GuestId& guest) {
  const std::lock_guard lock(mutex_);
  const auto found = jobs_.find(guest);
  return found == jobs_.end() ? nullptr : found->second.lock();
}

void Migrations::await_last_reading(const GuestId& guest) {
  const auto latest = Clock::now() + kLastReadingWithin;
  while (busy(guest) && Clock::now() < latest && pause()) {
  }
}

void Migrations::limit(const GuestId& guest, std::uint64_t rate_mib) {
  if (const auto job = job_of(guest)) job->limit(rate_mib);
}

void Migrations::note_paused(const GuestId& guest) {
  if (const auto job = job_of(guest)) job->note_paused();
}

void Migrations::abort(Ticket ticket, const GuestId& guest) {
  outgoing_->drop(guest);
  if (const auto job = job_of(guest)) job->note_aborted();
  std::unique_lock lock(mutex_);
  const bool post_copy = by_post_copy_.contains(guest);
  lock.unlock();
  submit(ends_, answer_once(Act::abort_migration, ticket), guest,
         [self = shared_from_this(), guest, post_copy](virConnectPtr conn) {
           if (const auto job = self->job_of(guest); job && !job->spec().copy_images.empty())
             if (const Found found = find(conn, guest); found.guest)
               cut_disk_copies(found.guest.get(), job->spec());
           const auto latest = Clock::now() + kMigrationEndsWithin;
           const auto expected = [&] { return self->busy(guest); };
           const auto wait = [&] { return self->pause() && Clock::now() < latest; };
           const auto& markers = self->options_.marker_dir;
           return with_sender(post_copy ? abort_post_copy(conn, guest, expected, wait)
                                        : abort_migration(conn, guest, markers, expected, wait),
                              markers, guest);
         });
}

}  // namespace wardom::libvirt
