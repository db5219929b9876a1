#include "libha/adapters/cluster/corosync/node_list_watch.hpp"

#include <corosync/cmap.h>
#include <poll.h>

#include <array>
#include <chrono>
#include <cstring>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "libha/adapters/cluster/corosync/adapter_thread.hpp"
#include "libha/adapters/cluster/corosync/cmap_handles.hpp"

namespace wardom {
namespace {

constexpr std::chrono::milliseconds kNodeListRetry{1000};
constexpr std::chrono::milliseconds kNodeListStopLimit{100};
// A reload changes one key after the other.
constexpr std::chrono::milliseconds kNodeListSettles{100};
constexpr const char* kNodePrefix = "nodelist.node.";

// Of a key that holds a string or a 32-bit number, as all of interest do.
std::optional<std::string> node_key_text(cmap_handle_t cmap, const char* key) {
  std::array<char, CMAP_KEYNAME_MAXLEN + 2> value{};
  std::size_t length = value.size() - 1;
  cmap_value_types_t type{};
  if (cmap_get(cmap, key, value.data(), &length, &type) != CS_OK) return std::nullopt;
  if (type != CMAP_VALUETYPE_UINT32) return value.data();
  std::uint32_t number = 0;
  std::memcpy(&number, value.data(), sizeof number);
  return std::to_string(number);
}

// nullopt: corosync is busy, or a key went away meanwhile.
std::optional<corosync_conf::NodeList> read_node_list(cmap_handle_t cmap) {
  cmap_iter_handle_t iterator = 0;
  if (cmap_iter_init(cmap, kNodePrefix, &iterator) != CS_OK) return std::nullopt;
  std::map<std::string, corosync_conf::ListedNode> by_position;
  std::array<char, CMAP_KEYNAME_MAXLEN + 1> key{};
  auto error = CS_OK;
  while ((error = cmap_iter_next(cmap, iterator, key.data(), nullptr, nullptr)) == CS_OK) {
    const auto rest = std::string(key.data()).substr(std::string_view(kNodePrefix).size());
    const auto dot = rest.find('.');
    const auto text = node_key_text(cmap, key.data());
    if (!text) break;
    by_position[rest.substr(0, dot)].set(rest.substr(dot + 1), *text);
  }
  cmap_iter_finalize(cmap, iterator);
  if (error != CS_ERR_NO_SECTIONS) return std::nullopt;
  corosync_conf::NodeList nodes;
  for (auto& [position, node] : by_position) nodes.push_back(std::move(node));
  return nodes;
}

}  // namespace

class NodeListWatch::Impl {
 public:
  explicit Impl(std::function<void(corosync_conf::NodeList)> changed)
      : changed_(std::move(changed)) {}
  AdapterThread& thread() { return thread_; }

  void run() {
    while (!thread_.stopping()) {
      if (cmap_handle_t cmap = 0; open_cmap(&cmap) == CS_OK) {
        follow(cmap);
        close_cmap(cmap);
        thread_.emit(changed_, corosync_conf::NodeList{});
      }
      if (!thread_.stopping()) thread_.sleep_until_woken(kNodeListRetry);
    }
  }

 private:
  // Until the connection is lost or the watch stops.
  void follow(cmap_handle_t cmap) {
    constexpr std::int32_t kEvents =
        CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY | CMAP_TRACK_PREFIX;
    const auto ignore = [](auto...) {};  // any event makes the whole list stale
    int fd = -1;
    if (cmap_fd_get(cmap, &fd) != CS_OK ||
        track_cmap(cmap, kNodePrefix, kEvents, ignore, nullptr) != CS_OK)
      return;
    bool stale = true;
    while (!thread_.stopping()) {
      std::array<pollfd, 2> waiting{{{fd, POLLIN, 0}, {thread_.wake_fd(), POLLIN, 0}}};
      const int limit = stale ? static_cast<int>(kNodeListSettles.count()) : -1;
      const int ready = ::poll(waiting.data(), waiting.size(), limit);
      if (waiting[0].revents != 0) {
        const auto error = cmap_dispatch(cmap, CS_DISPATCH_ALL);
        if (error != CS_OK && error != CS_ERR_TRY_AGAIN) return;
        stale = true;
      }
      if (ready != 0) continue;
      if (auto nodes = read_node_list(cmap)) {
        stale = false;
        thread_.emit(changed_, std::move(*nodes));
      }
    }
  }

  std::function<void(corosync_conf::NodeList)> changed_;
  AdapterThread thread_;
};

NodeListWatch::NodeListWatch(std::function<void(corosync_conf::NodeList)> changed)
    : impl_(std::make_shared<Impl>(std::move(changed))) {
  impl_->thread().start([impl = impl_] { impl->run(); });
}

NodeListWatch::~NodeListWatch() { impl_->thread().stop(kNodeListStopLimit); }

}  // namespace wardom
