#include "libha/adapters/cluster/corosync/ring_hurry.hpp"

#include <corosync/cmap.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <optional>

#include "libha/adapters/cluster/corosync/adapter_thread.hpp"
#include "libha/adapters/cluster/corosync/cmap_handles.hpp"

namespace wardom {
namespace {

constexpr const char* kConsensus = "totem.consensus";
constexpr const char* kMark = "wardom.consensus";  // the value that was set
constexpr const char* kTokenInUse = "runtime.config.totem.token";
constexpr const char* kJoinInUse = "runtime.config.totem.join";
constexpr const char* kForceGather = "runtime.force_gather";
constexpr const char* kJoinsSent = "stats.srp.memb_join_tx";
// A corosync that gathers sends a join message once in totem.join: so many have to be missing.
constexpr std::uint32_t kJoinsMissing = 4;
constexpr int kKnetLinks = 8;

using SteadyTime = std::chrono::steady_clock::time_point;

// A connection to one of corosync's maps.
class Map {
 public:
  explicit Map(cmap_map_t which) : open_(open_cmap(&handle_, which) == CS_OK) {}
  ~Map() {
    if (handle_ != 0) close_cmap(handle_);  // also where only the choice of the map has failed
  }
  Map(const Map&) = delete;
  Map& operator=(const Map&) = delete;
  bool open() const { return open_; }
  cmap_handle_t handle() const { return handle_; }

 private:
  cmap_handle_t handle_{0};
  const bool open_;
};

struct Joins {
  std::uint64_t sent{0};
  SteadyTime read;  // no later than this
};

std::optional<Joins> count_joins(const Map& stats) {
  std::uint64_t sent = 0;
  if (!stats.open() || cmap_get_uint64(stats.handle(), kJoinsSent, &sent) != CS_OK) return {};
  return Joins{sent, std::chrono::steady_clock::now()};
}

// Both return whether corosync has answered all that was asked.
bool restore(cmap_handle_t cmap) {
  std::uint32_t ours = 0;
  std::uint32_t present = 0;
  auto error = cmap_get_uint32(cmap, kMark, &ours);
  if (error == CS_ERR_NOT_EXIST) return true;
  if (error == CS_OK) error = cmap_get_uint32(cmap, kConsensus, &present);
  // After a reload it is corosync.conf's again.
  if (error == CS_OK && present == ours) error = cmap_delete(cmap, kConsensus);
  return (error == CS_OK || error == CS_ERR_NOT_EXIST) && cmap_delete(cmap, kMark) == CS_OK;
}

bool shorten(cmap_handle_t cmap) {
  std::uint32_t value = 0;
  const auto found = cmap_get_uint32(cmap, kConsensus, &value);
  if (found != CS_ERR_NOT_EXIST) return found == CS_OK;
  std::uint32_t token = 0;
  std::uint32_t join = 0;  // totem refuses to wait for less than it takes to ask
  if (cmap_get_uint32(cmap, kTokenInUse, &token) != CS_OK ||
      cmap_get_uint32(cmap, kJoinInUse, &join) != CS_OK)
    return false;
  value = std::max(token / 2, join);
  // The mark first: one without a change does no harm.
  return cmap_set_uint32(cmap, kMark, value) == CS_OK &&
         cmap_set_uint32(cmap, kConsensus, value) == CS_OK;
}

bool set(bool shortened) {
  const Map map(CMAP_MAP_ICMAP);
  return map.open() && (shortened ? shorten(map.handle()) : restore(map.handle()));
}

// By the addresses that corosync has found for the names in its nodelist: "r(0) ip(10.0.0.1) ...".
bool all_links_among(const Map& map, HostId self, const std::vector<std::string>& addresses) {
  char* found = nullptr;
  const auto key = "runtime.members." + std::to_string(self.value) + ".ip";
  if (cmap_get_string(map.handle(), key.c_str(), &found) != CS_OK) return false;
  const std::string in_use = found;
  std::free(found);
  for (int link = 0; link < kKnetLinks; ++link) {
    const auto number = std::to_string(link);
    const auto has = [&](const std::string& address) {
      return in_use.find("r(" + number + ") ip(" + address + ")") != std::string::npos;
    };
    const auto named = "nodelist.node.0.ring" + number + "_addr";
    if (std::none_of(addresses.begin(), addresses.end(), has) &&
        (link == 0 ||  // which may go by the node's name
         cmap_get(map.handle(), named.c_str(), nullptr, nullptr, nullptr) != CS_ERR_NOT_EXIST))
      return false;
  }
  return true;
}

// An idle ring holds the token back for a fifth of its timeout, so that no node's timer runs out
// before four fifths have passed since `lost`.
void force_gather(const Map& map, const Joins& before, SteadyTime lost) {
  const Map stats(CMAP_MAP_STATS);
  std::uint32_t ours = 0;
  std::uint32_t token = 0;
  std::uint32_t join = 0;
  if (cmap_get_uint32(map.handle(), kMark, &ours) != CS_OK ||
      cmap_get_uint32(map.handle(), kTokenInUse, &token) != CS_OK ||
      cmap_get_uint32(map.handle(), kJoinInUse, &join) != CS_OK)
    return;
  const auto asked = std::chrono::steady_clock::now();
  if (asked - before.read < kJoinsMissing * std::chrono::milliseconds{join}) return;
  // Last of all: nothing is to come between this look and the deed.
  const auto now = count_joins(stats);
  if (now && now->sent == before.sent && now->read - lost < std::chrono::milliseconds{token / 2})
    cmap_set_string(map.handle(), kForceGather, "yes");
}

}  // namespace

class RingHurry::Impl : public std::enable_shared_from_this<RingHurry::Impl> {
 public:
  Impl(HostId self, std::vector<std::string> watched) : self_(self), watched_(std::move(watched)) {}
  void start() {
    thread_.start([self = shared_from_this()] { self->run(); });
  }
  void begin_stop() { thread_.begin_stop(); }
  void stop() { thread_.stop(kHurryStopLimit); }
  void shorten(bool on) {
    wanted_ = on;
    thread_.wake();
  }
  void gather(SteadyTime lost) {
    lost_ = lost;
    thread_.wake();
  }
  void on_ring() {
    ring_formed_ = true;
    thread_.wake();
  }

 private:
  static constexpr SteadyTime kNotLost = SteadyTime::min();

  void run() {
    std::optional<Joins> joins;     // as the present ring had formed
    std::optional<bool> shortened;  // nobody knows what an earlier wardomd has left
    while (!thread_.stopping()) {
      const auto lost = lost_.exchange(kNotLost);
      const bool wanted = wanted_;
      if (shortened != wanted && set(wanted)) shortened = wanted;
      if (ring_formed_.exchange(false) || !joins) joins = count_joins(Map(CMAP_MAP_STATS));
      if (lost != kNotLost && wanted && joins) {
        const Map map(CMAP_MAP_ICMAP);
        if (map.open() && all_links_among(map, self_, watched_)) force_gather(map, *joins, lost);
      }
      constexpr std::chrono::milliseconds kUntilWoken{-1};
      thread_.sleep_until_woken(shortened == wanted && joins ? kUntilWoken : kHurryRetry);
    }
    if (shortened != false) set(false);
  }

  const HostId self_;
  const std::vector<std::string> watched_;
  AdapterThread thread_;
  std::atomic<bool> wanted_{false};
  std::atomic<bool> ring_formed_{false};
  std::atomic<SteadyTime> lost_{kNotLost};  // the token, at the earliest
};

RingHurry::RingHurry(HostId self, std::vector<std::string> watched)
    : impl_(std::make_shared<Impl>(self, std::move(watched))) {
  impl_->start();
}
RingHurry::~RingHurry() { impl_->stop(); }
void RingHurry::begin_stop() { impl_->begin_stop(); }
void RingHurry::shorten(bool on) { impl_->shorten(on); }
void RingHurry::gather(std::chrono::nanoseconds silent) {
  impl_->gather(std::chrono::steady_clock::now() - silent);
}
void RingHurry::on_ring() { impl_->on_ring(); }

}  // namespace wardom
