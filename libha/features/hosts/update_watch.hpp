// Keeps the last news of a `host update`, on every host, and reports an update that has stopped or
// fallen silent. On the loop's thread.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/kept_update_news.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class UpdateWatch {
 public:
  UpdateWatch(SightSource sight, Relay& relay, std::filesystem::path file,
              std::function<void(const core::Note&)> tell);

  void take(const Call<api::TellUpdateNews>& call);
  void every_second();
  void add_problems(std::vector<core::Problem>& problems) const;

 private:
  void take_news(api::UpdateNews news, bool is_own);
  void forget_started_guests(const core::Member& member);
  void keep(std::optional<api::KeptUpdateNews> kept);
  void report(HostId host) const;

  SightSource sight_;
  Relay& relay_;
  std::filesystem::path file_;
  std::function<void(const core::Note&)> tell_;
  std::optional<api::KeptUpdateNews> kept_;
  std::map<std::string, std::string> left_off_;  // as in KeptUpdateNews
  // From the first news on. A flush may take long while packages are installed.
  std::optional<boost::asio::thread_pool> writer_;
};

}  // namespace wardom::daemon
