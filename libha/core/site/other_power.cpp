#include "libha/core/site/other_power.hpp"

#include <algorithm>

#include "libha/core/detect/outlet_rules.hpp"
#include "libha/core/detect/watched_devices.hpp"

namespace wardom::core {

OtherPower::OtherPower(const OtherDevices& devices, Evidence& evidence)
    : evidence_(evidence),
      digest_(devices_digest(evidence.members(), devices.bmc_names, devices.outlets)) {
  for (const HostId host : evidence.members()) {
    if (const auto name = devices.bmc_names.find(host); name != devices.bmc_names.end()) {
      evidence.set_bmc_address(host, name->second);
      devices_.push_back({host});
    }
    if (const auto guid = devices.bmc_guids.find(host); guid != devices.bmc_guids.end())
      evidence.expect_bmc_guid(host, guid->second);
    if (const auto sets = devices.outlets.find(host); sets != devices.outlets.end()) {
      evidence.expect_outlets(host, sets->second);
      for (std::size_t i = 1; i <= sets->second.size(); ++i) devices_.push_back({host, i});
    }
  }
}

// A keeper repeats what a hung daemon has told it, so only a slot with news from its daemon counts.
void OtherPower::on_slots(Instant now) {
  for (const HostId writer : evidence_.members()) {
    const auto& disk = evidence_.of(writer).disk;
    if (!disk.slot || !disk.grew || disk.progress_moved != now) continue;
    const auto& watched = disk.slot->watched;
    if (watched.digest != digest_) continue;
    for (auto& device : devices_)
      if ((device.index == 0 ? watched.bmcs : watched.outlets)
              .test(evidence_.index_of(device.host)))
        device.watched = std::max(device.watched, disk.not_after);
  }
}

Instant OtherPower::due(const Device& device) const {
  const auto& member = evidence_.of(device.host);
  const auto& timing = evidence_.timing();
  const auto* set = device.index == 0 ? nullptr : &member.outlets[device.index - 1].settings;
  if (device.pending)
    return device.asked + 3 * (set != nullptr ? set->timeout : timing.bmc_timeout);
  if (!device.answered) return {};
  const auto& readings = member.readings_of(device.index);
  if (readings.last == Power::off && readings.offs == 1)
    return *device.answered + inquiry_interval(timing);
  return *device.answered +
         (set != nullptr ? std::min(set->poll, kOutletPollCounted) : timing.power_poll);
}

Instant OtherPower::poll(const std::vector<HostId>& hosts, std::set<HostId>& sessions, Turn& turn) {
  auto next = Instant::never();
  for (auto& device : devices_) {
    if (!std::ranges::contains(hosts, device.host)) continue;
    if (device.index == 0) sessions.insert(device.host);
    if (turn.now.at >= due(device)) {
      const auto ticket = turn.ticket();
      // A long wait must leave fence agents for the own domain's inquiries.
      const bool urgent = !device.answered ||
                          evidence_.of(device.host).readings_of(device.index).last == Power::off;
      const auto action = urgent ? OutletAction::read : OutletAction::poll;
      device.pending = ticket;
      device.asked = turn.now.at;
      if (device.index == 0)
        turn.orders.ask_power.push_back({ticket, device.host});
      else
        turn.orders.outlets.push_back({ticket, device.host, device.index - 1, action});
    }
    next = std::min(next, due(device));
  }
  return next;
}

// The writer of a slot has allowed for the slower polls of outlets already.
OtherPower::Device* OtherPower::take_answer(Ticket ticket, Instant now) {
  const auto device = std::ranges::find(devices_, std::optional(ticket), &Device::pending);
  if (device == devices_.end()) return nullptr;
  device->pending.reset();
  device->answered = now;
  if (auto on = device->watched) {
    if (device->index != 0) {
      const auto poll = evidence_.of(device->host).outlets[device->index - 1].settings.poll;
      *on = *on + evidence_.timing().power_poll - std::min(poll, kOutletPollCounted);
    }
    evidence_.on_read_on_elsewhere(device->host, device->index, *on);
  }
  return &*device;
}

bool OtherPower::on_power(const PowerSeen& answer, Instant now) {
  const auto* device = take_answer(answer.ticket, now);
  if (device != nullptr)
    evidence_.on_power(device->host, answer.power, answer.error, device->asked, now, answer.fault);
  return device != nullptr;
}

bool OtherPower::on_outlets(const OutletAnswer& answer, Instant now) {
  const auto* device = take_answer(answer.ticket, now);
  if (device != nullptr)
    evidence_.on_outlets(device->host, device->index - 1, answer, device->asked, now);
  return device != nullptr;
}

void OtherPower::forget_readings() {
  for (auto& device : devices_) {
    if (device.answered) evidence_.forget_device(device.host, device.index);
    device.pending.reset();
    device.answered.reset();
  }
}

bool OtherPower::has_asked_all(HostId host) const {
  return std::ranges::all_of(
      devices_, [&](const Device& device) { return device.host != host || device.answered; });
}

}  // namespace wardom::core
