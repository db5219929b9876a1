#include "libha/features/reports/delivery/courier.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include "libha/core/base/event.hpp"

namespace wardom::report {
namespace {

using std::chrono::milliseconds;

// For so long it is known that this host cannot get there, and another way is taken first.
constexpr std::chrono::seconds kKnownFor{10};
// An asked peer begins within it, or not at all: its asker has gone on to the next one by then.
constexpr std::chrono::seconds kAskedAge{1};
constexpr std::size_t kMaxAsked = 64;
constexpr std::size_t kMaxBrought = 256;

Ticket first_request() {
  std::random_device device;
  return Ticket{std::uint64_t{device()} << 32};
}

milliseconds pause_after(int vain) {
  constexpr int kDoublings = 6;
  return std::min<milliseconds>(kLastPause, kFirstPause * (1 << std::min(vain - 1, kDoublings)));
}

}  // namespace

Courier::Courier(const ReportSink& configured, std::unique_ptr<Sink> sink,
                 std::filesystem::path folder, boost::asio::thread_pool& writer, Hands hands)
    : configured_(configured),
      sink_(std::move(sink)),
      hands_(std::move(hands)),
      queue_(std::move(folder), writer,
             [log = hands_.log](std::string what) { log(core::Severity::error, std::move(what)); }),
      request_(first_request()),
      thread_([this] { work(); }) {}

Courier::~Courier() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  woken_.notify_all();
  thread_.join();
}

void Courier::add(const Report& report) {
  const std::lock_guard lock(mutex_);
  if (queue_.has(report.id)) return;
  if (!queue_.add(report)) return give_up(report, "the queue is full");
  // Somebody waits for it, and may just have repaired the receiver.
  if (report.event == core::to_text(core::Event::test)) next_ = Clock::now();
  woken_.notify_all();
}

void Courier::on_ring(const std::vector<HostId>& daemons) {
  const std::lock_guard lock(mutex_);
  peers_ = daemons;
  std::erase(peers_, hands_.self);
  woken_.notify_all();
}

void Courier::on_ask(const wire::ReportAsk& ask) {
  const std::lock_guard lock(mutex_);
  const auto id = from_json(ask.report);
  if (!id) return answer(ask, false, id.error().message);
  if (std::find(brought_.begin(), brought_.end(), id.value().id) != brought_.end())
    return answer(ask, true, "");
  if (out_of_reach_ && Clock::now() < *out_of_reach_ + kKnownFor)
    return answer(ask, false, "out of reach here as well");
  if (asked_.size() >= kMaxAsked) return answer(ask, false, "too much to do");
  asked_.push_back({ask, Clock::now()});
  woken_.notify_all();
}

void Courier::on_answer(const wire::ReportAnswer& answer) {
  const std::lock_guard lock(mutex_);
  if (answer.request != request_) return;
  answered_ = answer;
  woken_.notify_all();
}

CourierView Courier::view() const {
  const std::lock_guard lock(mutex_);
  CourierView view{configured_.name, queue_.size(), delivered_, lost_, std::nullopt, why_,
                   ignored_};
  if (failing_since_)
    view.failing = std::chrono::duration_cast<milliseconds>(Clock::now() - *failing_since_);
  return view;
}

bool Courier::has(const Bits128& id) const {
  const std::lock_guard lock(mutex_);
  return queue_.has(id);
}

void Courier::work() {
  Lock lock(mutex_);
  while (!stopping_) {
    if (!asked_.empty())
      serve(lock);
    else if (queue_.empty())
      woken_.wait(lock);
    else if (Clock::now() < next_)
      woken_.wait_until(lock, next_);
    else
      bring(lock);
  }
}

void Courier::answer(const wire::ReportAsk& ask, bool delivered, const std::string& why) const {
  hands_.say(wire::ReportAnswer{hands_.self, ask.from, ask.request, delivered, why});
}

// Once: whether it is tried again is for the host whose report it is.
void Courier::serve(Lock& lock) {
  const auto asked = std::move(asked_.front());
  asked_.pop_front();
  if (Clock::now() > asked.at + kAskedAge) return answer(asked.ask, false, "too late");
  const auto done = try_it(from_json(asked.ask.report).value(), kReachPatience, lock);
  if (done.outcome == Outcome::delivered) {
    brought_.push_back(from_json(asked.ask.report).value().id);
    if (brought_.size() > kMaxBrought) brought_.pop_front();
  }
  answer(asked.ask, done.outcome == Outcome::delivered, done.why);
}

Delivery Courier::try_it(const Report& report, milliseconds reach, Lock& lock) {
  lock.unlock();
  auto done = sink_->deliver(report, reach);
  lock.lock();
  out_of_reach_.reset();
  if (done.outcome == Outcome::unreachable) out_of_reach_ = Clock::now();
  return done;
}

void Courier::bring(Lock& lock) {
  const Report report = queue_.front();
  settle(report, bring_there(report, lock));
}

Delivery Courier::bring_there(const Report& report, Lock& lock) {
  const bool known = out_of_reach_ && Clock::now() < *out_of_reach_ + kKnownFor;
  if (known && via_ != kNoHost)
    if (const auto answered = ask(via_, report, lock)) return *answered;
  const auto timeout = std::chrono::ceil<milliseconds>(configured_.timeout);
  auto done = try_it(report, std::min(kReachPatience, timeout), lock);
  if (done.outcome != Outcome::unreachable) return done;
  const auto most = std::min(kPeersAsked, peers_.size());
  for (std::size_t i = 0; i < most && !peers_.empty() && !stopping_; ++i) {
    const HostId peer = peers_[next_peer_ % peers_.size()];
    if (const auto answered = ask(peer, report, lock)) {
      via_ = peer;
      return *answered;
    }
    ++next_peer_;
  }
  via_ = kNoHost;
  // Nobody gets there: perhaps it is only far away. A command has had all its time.
  const bool had_less = timeout > kReachPatience && configured_.kind != ReportSink::Kind::command;
  return had_less && !stopping_ ? try_it(report, timeout, lock) : done;
}

std::optional<Delivery> Courier::ask(HostId peer, const Report& report, Lock& lock) {
  request_ = request_.next();
  answered_.reset();
  hands_.say(wire::ReportAsk{hands_.self, peer, request_, configured_.name, to_json(report)});
  const auto until = Clock::now() + kAskedAge + kReachPatience +
                     std::chrono::ceil<milliseconds>(configured_.timeout);
  woken_.wait_until(lock, until, [&] {
    const bool there = std::find(peers_.begin(), peers_.end(), peer) != peers_.end();
    return answered_ || stopping_ || !there;
  });
  if (!answered_) return std::nullopt;
  if (answered_->delivered) return Delivery{Outcome::delivered, ""};
  if (answered_->text.starts_with(kIgnoredWhy))
    return Delivery{Outcome::ignored, answered_->text};
  return std::nullopt;
}

void Courier::settle(const Report& report, const Delivery& done) {
  const auto now = Clock::now();
  // One that is ignored is not tried again: it would hold up the reports about other hosts, and
  // arrive when its host may be back.
  if (done.outcome == Outcome::delivered || done.outcome == Outcome::ignored) {
    if (std::exchange(failing_since_, std::nullopt))
      hands_.log(core::Severity::notice, "reports to " + configured_.name + " arrive again");
    vain_ = refusals_ = 0;
    why_.clear();
    if (done.outcome == Outcome::ignored) {
      ignored_[report.host] = report.event + ": " + done.why;
      give_up(report, done.why);
    } else {
      ++delivered_;
      ignored_.erase(report.host);
      if (report.event == core::to_text(core::Event::test)) ignored_.clear();
    }
    return queue_.pop();
  }
  ++vain_;
  why_ = done.why;
  next_ = now + pause_after(vain_);
  if (!failing_since_) {
    failing_since_ = now;
    hands_.log(core::Severity::warning, "reports do not arrive at " + configured_.name + ": " +
                                            done.why + "; tried again until they do");
  }
  const bool refused = done.outcome == Outcome::refused && ++refusals_ >= kRefusalsTaken;
  const auto age = milliseconds{hands_.wall().ms - report.at.ms};
  if (!refused && age < kKeptFor) return;
  refusals_ = 0;
  give_up(report, done.why);
  queue_.pop();
}

void Courier::give_up(const Report& report, const std::string& why) {
  ++lost_;
  hands_.log(core::Severity::error, "report " + to_hex(report.id) + " (" + headline(report) +
                                        ") never arrives at " + configured_.name + ": " + why);
}

}  // namespace wardom::report
