#include "libha/features/guests/probes/store_monitor.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "libha/features/guests/probes/in_background.hpp"

namespace wardom::daemon {
namespace {

constexpr Duration kUrgentProbeInterval = std::chrono::seconds{1};
constexpr Duration kCalmProbeInterval = std::chrono::seconds{6};
constexpr Duration kUnwelcomeProbeInterval = std::chrono::seconds{30};
// Traffic is looked for from then on.
constexpr Duration kProbeIsLate = std::chrono::milliseconds{400};
// Longer than the wait for a greeting, which may show that the store cannot be probed.
constexpr Duration kProbeIsOverdue = std::chrono::seconds{3};
// Then traffic is no excuse any more: it may be that of the server's other exports.
constexpr Duration kMountIsStuck = std::chrono::seconds{30};
// A connection that has received no more than this may be a probe's.
constexpr std::uint64_t kProbeBytes = 1024;
constexpr unsigned kFirstOsdPort = 6800;
constexpr unsigned kLastOsdPort = 7568;

bool is_osd_port(unsigned port) { return port >= kFirstOsdPort && port <= kLastOsdPort; }

// The user of this host's own OSDs. They talk to the others over Ceph's cluster network, which says
// nothing about the guests' path.
std::optional<std::uint32_t> osd_user(const std::vector<TcpConnection>& all) {
  const auto found = std::ranges::find_if(
      all, [](const TcpConnection& one) { return one.user != 0 && is_osd_port(one.own_port); });
  return found == all.end() ? std::nullopt : std::optional(found->user);
}

// Reads and writes, which are the first and the fifth number.
std::uint64_t completed_requests(const needs::Site& site, const std::string& device) {
  std::error_code ignored;
  const std::string name = std::filesystem::canonical(device, ignored).filename();
  std::ifstream stat(site.sysfs + "/class/block/" + name + "/stat");
  std::array<std::uint64_t, 5> numbers{};
  for (auto& number : numbers) stat >> number;
  return numbers.front() + numbers.back();
}

}  // namespace

void StoreMonitor::poll(const needs::Site& site, bool urgent, const Connections& connections,
                        Instant now) {
  using Kind = GuestStore::Kind;
  if (has_arrived(probe_)) take(probe_.get());
  const bool stuck = store.kind == Kind::mount && is_probing() && now - *probed_at_ > kMountIsStuck;
  // Errors are traffic too.
  if (silent_since_ && now - *silent_since_ >= kProbeIsLate && !fails(now) && !stuck)
    silent_since_ = std::max(*silent_since_, last_served(site, connections, now));

  const auto interval = cannot_be_probed()        ? kUnwelcomeProbeInterval
                        : urgent || silent_since_ ? kUrgentProbeInterval
                                                  : kCalmProbeInterval;
  const bool wanted = probed_at_ < wanted_after_ && !cannot_be_probed();
  if (is_probing() || store.guests.empty() || (!wanted && probed_at_ > now - interval)) return;
  probed_at_ = now;
  if (store.kind == Kind::device) completed_ = completed_requests(site, *store.paths.begin());
  // These probes cost a login, or a line in the server's log. Their clients ping every 5 s.
  if ((store.kind == Kind::ceph || store.kind == Kind::server || store.kind == Kind::portal) &&
      !urgent && !wanted && answers(now) && now - last_served(site, connections, now) < interval)
    return;
  probe_ = in_background("store-probe", [site, copy = store] { return probe_store(site, copy); });
  if (is_probing() && !silent_since_ && !cannot_be_probed()) silent_since_ = now;
}

// What has never worked may be the probe's fault. Probes fill the queue of a server that takes one
// client only, so its later silence means nothing either.
void StoreMonitor::take(StoreProbed result) {
  if (result == StoreProbed::answers) answered_ = probed_at_;
  if (!answered_ && (result != StoreProbed::silent || cannot_be_probed()))
    result = StoreProbed::unknown;
  last_ = result;
  if (result == StoreProbed::answers || result == StoreProbed::unknown)
    silent_since_.reset();
  else if (!silent_since_)
    silent_since_ = probed_at_;
}

Duration StoreMonitor::waited(Instant now) const {
  const auto time = now - silent_since_.value_or(now);
  return last_ || time >= kProbeIsOverdue ? time : Duration::zero();
}

bool StoreMonitor::is_current(StoreProbed result, Instant now) const {
  return last_ == result && (!is_probing() || now - *probed_at_ < kProbeIsOverdue);
}

// A definition names only Ceph's monitors. An OSD on this host answers without any cable.
bool StoreMonitor::leads_here(const TcpConnection& connection) const {
  if (store.kind != GuestStore::Kind::ceph)
    return connection.port == store.port && store.addresses.contains(connection.address);
  return is_osd_port(connection.port) && !connection.within_host;
}

Instant StoreMonitor::last_served(const needs::Site& site, const Connections& connections,
                                  Instant now) {
  Instant last{};
  if (store.kind == GuestStore::Kind::device) {
    const auto before = std::exchange(completed_, completed_requests(site, *store.paths.begin()));
    return before == completed_ ? last : now;
  }
  const auto& all = connections();
  if (!all) return last;
  const auto osd = store.kind == GuestStore::Kind::ceph ? osd_user(*all) : std::nullopt;
  for (const auto& one : *all)
    if (leads_here(one) && one.received > kProbeBytes && one.user != osd)
      last = std::max(last, now - one.quiet_for);
  return last;
}

bool StoreMonitor::has_unsent_writes(const Connections& connections) const {
  if (store.in_kernel()) return false;
  const auto& all = connections();
  if (!all) return last_ == StoreProbed::silent;
  return std::ranges::any_of(
      *all, [&](const auto& one) { return one.closed_with_data && leads_here(one); });
}

}  // namespace wardom::daemon
