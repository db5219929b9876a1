#include "libha/admin/hosts/update_news.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <utility>

#include "libha/admin/hosts/local_domain.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::host_admin {
namespace {

constexpr std::chrono::seconds kNewsInterval{20};
// The command may restart this host's wardomd, or Corosync.
constexpr std::chrono::minutes kNewsLasts{5};

void send_news(const api::UpdateNews& news) {
  static_cast<void>(view_once<api::TellUpdateNews>(news));
}

}  // namespace

void UpdateNewsSender::tell_turn(const HostUpdate& host) {
  repeats_ = {};
  news_ = {.host = host.name, .within_ms = kNewsLasts, .stopped = host.stopped};
  send_news(news_);
  repeats_ = std::jthread([news = news_](const std::stop_token& ends) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any pause;
    while (!pause.wait_for(lock, ends, kNewsInterval, [&] { return ends.stop_requested(); }))
      send_news(news);
  });
}

void UpdateNewsSender::tell_own_reboot(Duration within) {
  repeats_ = {};
  news_.within_ms = api::Milliseconds{std::min(whole_ms(within), api::kDayMs)};
  news_.reboots = true;
  send_news(news_);
}

void UpdateNewsSender::tell_error(const std::string& error) {
  repeats_ = {};
  send_news({.host = news_.host, .error = error, .stopped = news_.stopped});
}

void UpdateNewsSender::tell_completion() {
  repeats_ = {};
  send_news({});
}

api::UpdateNews kept_news() {
  const auto text = proc::read_file(std::string("/var/lib/wardom/") + api::kUpdateNewsFile);
  auto kept = mapping::if_read(
      mapping::read<api::KeptUpdateNews>(remote::parse_message(text.value_or(""))));
  return kept ? std::move(kept->news) : api::UpdateNews{};
}

}  // namespace wardom::host_admin
