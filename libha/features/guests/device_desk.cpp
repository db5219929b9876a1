#include "libha/features/guests/device_desk.hpp"

#include <algorithm>
#include <set>

#include "libha/core/model/device_needs.hpp"
#include "libha/features/guests/probes/in_background.hpp"

namespace wardom::daemon {
namespace {

constexpr Duration kPoolLookInterval = std::chrono::seconds{2};
// Without pools it only looks for a new network of virtual functions.
constexpr Duration kNoPoolLookInterval = std::chrono::seconds{10};
constexpr Duration kDeviceListTimeout = std::chrono::seconds{5};
constexpr std::size_t kMaxWaitingLists = 64;

std::string pool_name_in(const std::string& key) { return key.substr(key.find(':') + 1); }

api::Device device_object(const devices::DeviceRow& row) {
  const auto& device = row.device;
  api::Device shown{device.addresses, device.models, device.kind};
  if (!device.parent.empty()) shown.parent = device.parent;
  if (!row.pools.empty()) shown.pool = pool_name_in(row.pools.front());
  if (row.user) shown.guest = row.user->name;
  if (row.pools.empty() ? !row.obstacle().empty() : !row.serves(row.pools.front()))
    shown.why = "it " + row.obstacle();
  shown.state = row.user    ? api::DeviceState::in_use
                : shown.why ? api::DeviceState::unusable
                            : api::DeviceState::free;
  return shown;
}

api::HostDevices devices_object(const std::string& host, const devices::DeviceTable& table,
                                bool all) {
  api::HostDevices shown{host};
  for (const auto& key : table.pool_keys()) {
    api::DevicePoolUse pool{pool_name_in(key), key.starts_with(need::kVirtualFunctions)};
    for (const auto& row : table.rows()) {
      pool.usable += row.serves(key) ? 1 : 0;
      pool.free += row.serves(key) && !row.user ? 1 : 0;
    }
    shown.pools.push_back(std::move(pool));
  }
  for (const auto& row : table.rows())
    if (auto device = device_object(row);
        all || device.pool || device.state != api::DeviceState::unusable)
      shown.devices.push_back(std::move(device));
  return shown;
}

std::optional<core::Problem> pool_problem(const devices::DeviceTable& table, const std::string& key,
                                          HostId self) {
  const auto about = [&](core::ProblemId id, const std::string& why) {
    return core::Problem{id, core::about(self), {{"pool", pool_name_in(key)}, {"why", why}}};
  };
  if (const auto why = table.why_empty(key); !why.empty()) return about("device-pool"_problem, why);
  std::set<std::size_t> functions;
  for (const auto& row : table.rows())
    if (row.serves(key))
      functions.insert(row.device.addresses.size());
    else if (std::ranges::contains(row.pools, key))
      return about("device-pool/unusable"_problem, row.device.addresses[0] + " " + row.obstacle());
  return functions.size() > 1 ? std::optional(about("device-pool/mixed"_problem, ""))
                              : std::nullopt;
}

}  // namespace

DeviceDesk::DeviceDesk(SightSource sight, std::shared_ptr<devices::DeviceBinder> binder)
    : sight_(std::move(sight)), binder_(std::move(binder)) {
  begin_look();  // so that the first offers have its result
}

void gather_devices(const SightSource& sight, Relay& relay, const Call<api::ListDevices>& call) {
  const auto then = [sight, later = call.later()](const Relay::Replies& replies) {
    const Names names(sight());
    std::map<HostId, api::HostDevices> by_id;
    for (const auto& [host, why] : replies.silent) by_id[host].silent = why;
    for (const auto& [host, line] : replies.by_host)
      if (auto reply = api::reply_of_line<api::ListDevicesHere>(line))
        by_id[host] = std::move(reply).value();
      else
        by_id[host].silent = reply.error().message;
    std::vector<api::HostDevices> hosts;
    for (auto& [host, one] : by_id) {
      one.host = names.host_text(host);
      hosts.push_back(std::move(one));
    }
    later.reply(hosts);
  };
  const auto request = api::request_of<api::ListDevicesHere>(call.request);
  if (call.request.host.empty()) return relay.ask_all(request, kDeviceListTimeout, then);
  const auto* host = member_called(sight(), call.request.host);
  if (host == nullptr) return call.answer(no_host(call.request.host));
  if (auto why = relay.why_unreachable(host->id); !why.empty())
    return then({{}, {{host->id, std::move(why)}}});
  relay.ask(host->id, request, kDeviceListTimeout,
            [then, id = host->id](const boost::json::value& line) { then({{{id, line}}, {}}); });
}

void DeviceDesk::list_here(const Call<api::ListDevicesHere>& call) {
  if (waiting_.size() >= kMaxWaitingLists)
    return call.fail(kNotYet, "this host is still reading its devices");
  waiting_.push_back({call.later(), call.request.all});
  if (!looking_.valid()) begin_look();
}

void DeviceDesk::begin_look() {
  looking_ = in_background("devices", [binder = binder_, is_asked = !waiting_.empty()] {
    return is_asked || binder->has_pools() ? std::optional(binder->look()) : std::nullopt;
  });
  if (looking_.valid()) served_ = std::exchange(waiting_, {});
}

void DeviceDesk::after_turn() {
  if (!has_arrived(looking_)) return;
  table_ = looking_.get();
  const auto sight = sight_();
  for (const auto& asked : std::exchange(served_, {}))
    if (table_) asked.responder.reply(devices_object(sight.self.name, *table_, asked.all));
  const bool has_pools = table_ && !table_->pool_keys().empty();
  next_look_ = sight.loop.now().at + (has_pools ? kPoolLookInterval : kNoPoolLookInterval);
  if (!waiting_.empty()) begin_look();
}

void DeviceDesk::every_second() {
  after_turn();
  if (!looking_.valid() && sight_().loop.now().at >= next_look_) begin_look();
}

std::vector<std::string> DeviceDesk::offers() const {
  if (!table_) return {};
  std::map<GuestId, need::Needs> counted;
  for (const auto& entry : sight_().loop.member().own_table().guests)
    if (core::is_active(entry.phase) && need::takes_devices(entry.needs))
      counted[entry.guest] = entry.needs;
  return table_->offers(counted);
}

void DeviceDesk::add_problems(std::vector<core::Problem>& problems) const {
  if (!table_) return;
  const auto self = core::about(sight_().self.id);
  std::set<std::string> overlapping;
  for (const auto& row : table_->rows()) {
    // Several networks may share functions.
    if (row.pools.size() < 2 || !row.pools[0].starts_with(need::kDevices)) continue;
    if (!overlapping.contains(row.pools[0]))
      problems.push_back({"device-pool/overlap"_problem,
                          self,
                          {{"pool", pool_name_in(row.pools[0])},
                           {"other", need::pool_text(row.pools[1])},
                           {"address", row.device.addresses[0]}}});
    overlapping.insert(row.pools.begin(), row.pools.end());
  }
  if (const auto row = std::ranges::find_if(
          table_->rows(),
          [](const auto& one) { return one.device.is_configured && !one.network_fault.empty(); });
      row != table_->rows().end())
    problems.push_back({"device-pool/network"_problem,
                        self,
                        {{"pool", pool_name_in(row->pools.back())},
                         {"address", row->device.addresses[0]},
                         {"why", row->network_fault}}});
  for (const auto& key : table_->pool_keys())
    if (key.starts_with(need::kDevices) && !overlapping.contains(key))
      if (auto problem = pool_problem(*table_, key, sight_().self.id))
        problems.push_back(std::move(*problem));
}

}  // namespace wardom::daemon
