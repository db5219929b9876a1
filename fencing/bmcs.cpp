#include "fencing/bmcs.hpp"

#include <condition_variable>
#include <mutex>

#include "libha/power/host_power.hpp"

namespace wardom::fencing {

constexpr int kRepeats = 2;  // of a reading whose session was not ready

class Bmcs::Impl {
 public:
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
    for (const auto one : tickets) {
      auto reading = wait(readings_, one);
      all.emplace(reading.host, std::move(reading));
    }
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
    return wait(sent_, one);
  }

 private:
  Ticket ticket() { return last_ = last_.next(); }

  template <class Event>
  void keep(std::map<Ticket, Event>& into, Event event) {
    const std::lock_guard lock(mutex_);
    into.emplace(event.ticket, std::move(event));
    came_.notify_all();
  }
  // An adapter answers every request, whatever the BMC does.
  template <class Event>
  Event wait(std::map<Ticket, Event>& from, Ticket one) {
    std::unique_lock lock(mutex_);
    came_.wait(lock, [&] { return from.contains(one); });
    return std::move(from.extract(one).mapped());
  }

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
                                           const std::vector<const HostConfig*>& hosts) {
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
  auto impl = std::make_unique<Impl>();
  if (auto opened = impl->open(timing, hosts); !opened) return opened.error();
  return std::unique_ptr<Bmcs>(new Bmcs(std::move(impl)));
}

Bmcs::Bmcs(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Bmcs::~Bmcs() = default;

std::map<HostId, port::PowerReading> Bmcs::read(const std::vector<HostId>& hosts) {
  return impl_->read(hosts);
}
port::PowerReading Bmcs::read(HostId host) {
  auto reading = impl_->read({host}).at(host);
  for (int i = 0; i < kRepeats && HostPower::is_worth_repeating(reading); ++i)
    reading = impl_->read({host}).at(host);
  return reading;
}
std::map<HostId, Bits128> Bmcs::guids() const { return impl_->guids(); }
port::PowerOffSent Bmcs::power_off(HostId host) { return impl_->order(host, false); }
port::PowerOffSent Bmcs::power_on(HostId host) { return impl_->order(host, true); }

}  // namespace wardom::fencing
