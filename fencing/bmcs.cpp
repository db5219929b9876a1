#include "fencing/bmcs.hpp"

#include <condition_variable>
#include <future>
#include <mutex>
#include <thread>
#include <utility>

#include "libha/adapters/power/host_power.hpp"

namespace wardom::fencing {

constexpr int kRepeats = 2;  // of a reading whose session was not ready
constexpr const char* kOutOfTime = "no answer within power_timeout; raise that if the BMC is slow";

class Bmcs::Impl {
 public:
  explicit Impl(std::chrono::steady_clock::time_point until) : until_(until) {}
  std::chrono::steady_clock::time_point until() const { return until_; }
  Result<void> open(const Timing& timing, const std::vector<const HostConfig*>& hosts) {
    auto power = HostPower::create(
        timing, hosts, kNoHost,
        {[this](port::PowerReading one) { keep(readings_, std::move(one)); },
         [this](port::PowerOffSent one) { keep(sent_, std::move(one)); },
         [this](const port::BmcIdentified& one) {
           const std::lock_guard lock(mutex_);
           told_[one.host] = one.guid;
         }});
    if (!power) return power.error();
    power_ = std::move(power).value();
    return success();
  }
  std::map<HostId, port::PowerReading> read(const std::vector<HostId>& hosts) {
    std::vector<Ticket> tickets;
    for (const HostId host : hosts) power_->ask(tickets.emplace_back(ticket()), host);
    std::map<HostId, port::PowerReading> all;
    for (std::size_t i = 0; i < hosts.size(); ++i)
      all.emplace(hosts[i], wait(readings_, tickets[i], hosts[i]));
    const std::lock_guard lock(mutex_);
    guids_ = told_;
    return all;
  }
  const std::map<HostId, Bits128>& guids() const { return guids_; }
  port::PowerOffSent order(HostId host, bool on) {
    const auto one = ticket();
    if (on)
      power_->power_on(one, host, guids_[host]);
    else
      power_->power_off(one, host, guids_[host]);
    return wait(sent_, one, host);
  }

 private:
  Ticket ticket() { return last_ = last_.next(); }

  template <class Event>
  void keep(std::map<Ticket, Event>& into, Event event) {
    const std::lock_guard lock(mutex_);
    into.emplace(event.ticket, std::move(event));
    came_.notify_all();
  }
  template <class Event>
  Event wait(std::map<Ticket, Event>& from, Ticket one, HostId host) {
    std::unique_lock lock(mutex_);
    if (!came_.wait_until(lock, until_, [&] { return from.contains(one); }))
      return {.ticket = one, .host = host, .error = kOutOfTime};
    return std::move(from.extract(one).mapped());
  }

  const std::chrono::steady_clock::time_point until_;
  std::mutex mutex_;
  std::condition_variable came_;
  std::map<Ticket, port::PowerReading> readings_;
  std::map<Ticket, port::PowerOffSent> sent_;
  std::map<HostId, Bits128> told_;
  std::map<HostId, Bits128> guids_;  // as of the last reading
  Ticket last_;
  std::unique_ptr<HostPower> power_;  // the last: its threads use what is above
};

Result<std::unique_ptr<Bmcs>> Bmcs::create(const Timing& timing,
                                           const std::vector<const HostConfig*>& hosts,
                                           std::chrono::steady_clock::time_point until) {
  std::string without;
  bool any = false;
  for (const auto* host : hosts) {
    if (host->bmc)
      any = true;
    else
      without += (without.empty() ? "" : ", ") + host->name;
  }
  if (!any)
    return failure("wardom.toml names no BMC" + (without.empty() ? without : " of " + without));
  auto impl = std::make_unique<Impl>(until);
  if (auto opened = impl->open(timing, hosts); !opened) return opened.error();
  return std::unique_ptr<Bmcs>(new Bmcs(std::move(impl)));
}

Bmcs::Bmcs(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

// Closing the sessions waits for a login that is under way.
Bmcs::~Bmcs() {
  const auto until = impl_->until();
  std::packaged_task<void()> close([impl = std::move(impl_)]() mutable { impl.reset(); });
  const auto closed = close.get_future();
  std::thread(std::move(close)).detach();
  closed.wait_until(until);
}

std::map<HostId, port::PowerReading> Bmcs::read(const std::vector<HostId>& hosts) {
  return impl_->read(hosts);
}
port::PowerReading Bmcs::read(HostId host) {
  auto reading = impl_->read({host}).at(host);
  for (int i = 0; i < kRepeats && reading.fault == PowerFault::slow_session; ++i) {
    auto again = impl_->read({host}).at(host);
    if (again.error == kOutOfTime) break;
    reading = std::move(again);
  }
  return reading;
}
std::map<HostId, Bits128> Bmcs::guids() const { return impl_->guids(); }
port::PowerOffSent Bmcs::power_off(HostId host) { return impl_->order(host, false); }
port::PowerOffSent Bmcs::power_on(HostId host) { return impl_->order(host, true); }

}  // namespace wardom::fencing
