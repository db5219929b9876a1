#include "libha/admin/hosts/guest_stops.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <thread>

#include "libha/admin/hosts/local_domain.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::host_admin {
namespace {

constexpr Duration kLookInterval = std::chrono::milliseconds{200};
constexpr Duration kRepeatStopsAfter = std::chrono::seconds{3};
constexpr Duration kReadsShutdownWithin = std::chrono::seconds{20};
constexpr std::size_t kGuestsInRequest = 200;
constexpr std::size_t kGuestsInDatagram = 16;

bool send_stops(const std::string& host, const std::vector<GuestId>& guests, Duration time,
                std::size_t at_once) {
  for (std::size_t at = 0; at < guests.size(); at += at_once) {
    const auto some = std::span(guests).subspan(at, std::min(at_once, guests.size() - at));
    if (!control::call<api::StopGuestsOfHost>(
             control::kDefaultSocket,
             {host, {some.begin(), some.end()}, api::Milliseconds{whole_ms(time)}},
             ctl::kAskPatience, ctl::who())
             .reply)
      return false;
  }
  return true;
}

}  // namespace

void GuestStops::run(const rules::StopWaves& waves, const std::function<void()>& with_last_wave) {
  static_cast<void>(await(std::chrono::seconds{2}, [&]() -> Outcome<std::string> {
    return std::string(!goes_on() || was_disarmed_ ? "" : "this host has not read it yet");
  }));
  if (waves.empty()) with_last_wave();
  for (std::size_t at = 0; at < waves.size() && goes_on(); ++at) {
    std::vector<std::string> names;
    for (const auto& guest : waves[at]) {
      names.push_back(guest.name);
      asked_.insert(guest.uuid);
    }
    tell("shutting down " + some_names(names));
    const auto now = Clock::now();
    const auto left = static_cast<std::int64_t>(waves.size() - at);
    if (left == 1) with_last_wave();
    await_off(left == 1 ? deadline_ : now + (kill_at_ - now) / left);
  }
  goes_on();
}

void GuestStops::repeat_until(const std::function<bool()>& is_done) {
  while (goes_on() && !is_done()) {
    await_off(deadline_);
    std::this_thread::sleep_for(kLookInterval);
  }
}

std::vector<std::string> GuestStops::killed() const {
  auto names = ran_until_kill_;
  std::erase_if(names, [&](const auto& name) { return std::ranges::contains(running_, name); });
  return names;
}

// A host that has lost the state volume never sees the domain disarmed. Nor does one that has it,
// if somebody arms the domain at once.
bool GuestStops::goes_on() {
  if (const auto status = view_once<api::GetStatus>()) {
    if (!status->volume_read || status->on_grants_ms) has_volume_since_ = Clock::now();
    was_disarmed_ =
        was_disarmed_ || !status->armed || Clock::now() - has_volume_since_ > kReadsShutdownWithin;
    is_cancelled_ = is_cancelled_ || (was_disarmed_ && status->armed && status->decider);
    if (status->volume_read) volume_read_at_ = Clock::now();
    if (needs_volume_ && (is_in_outage(*status) || Clock::now() - volume_read_at_ > kLongestStall))
      has_lost_volume_ = true;
    hosts_without_volume_.clear();
    for (const auto& host : status->hosts)
      if (needs_volume_ && alone_lacks_volume(*status, host.name))
        hosts_without_volume_.insert(host.name);
  }
  return !is_cancelled_ && !has_lost_volume_;
}

void GuestStops::await_off(Clock::time_point until) {
  for (auto repeat_at = Clock::now();; std::this_thread::sleep_for(kLookInterval)) {
    const auto by_host = look();
    if (by_host && by_host->empty()) return;
    if (by_host && Clock::now() >= repeat_at) {
      send(*by_host);
      repeat_at = Clock::now() + kRepeatStopsAfter;
    }
    if (Clock::now() >= until || !goes_on()) return;
  }
}

// The UUIDs of the guests that were asked for and still have a host; nullopt: not known.
std::optional<GuestStops::ByHost> GuestStops::look() {
  if (Clock::now() >= kill_at_ && ran_until_kill_.empty()) ran_until_kill_ = running_;
  const auto listed = view_once<api::ListGuests>();
  if (!listed) return std::nullopt;
  ByHost by_host;
  running_.clear();
  for (const auto& guest : *listed) {
    if (!asked_.contains(to_uuid(guest.uuid)) || !guest.owner || guest.wanted != Wanted::running ||
        hosts_without_volume_.contains(*guest.owner))
      continue;
    by_host[*guest.owner].push_back(guest.uuid);
    running_.push_back(guest.name);
  }
  return by_host;
}

// A host that does not answer must not hold up the others. Without the ring, a request has to fit
// into a datagram.
void GuestStops::send(const ByHost& by_host) const {
  const auto time = std::max<Duration>(kill_at_ - Clock::now(), Duration::zero());
  std::vector<std::jthread> senders;
  for (const auto& [host, guests] : by_host)
    senders.emplace_back([time, &host = host, &guests = guests] {
      if (!send_stops(host, guests, time, kGuestsInRequest) && guests.size() > kGuestsInDatagram)
        send_stops(host, guests, time, kGuestsInDatagram);
    });
}

}  // namespace wardom::host_admin
