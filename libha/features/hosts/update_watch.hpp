// Keeps the last news of a `host update`, on every host, and reports an update that has stopped or
// fallen silent. On the loop's thread.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/host_commands.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

struct KeptUpdateNews {
  api::UpdateNews news{};
  WallTime due{};  // the wall clock, since this host may reboot meanwhile
  bool stopped{false};
  std::string boot{};  // of this host, if the command runs here and ends with it
};
BOOST_DESCRIBE_STRUCT(KeptUpdateNews, (), (news, due, stopped, boot))

class UpdateWatch {
 public:
  UpdateWatch(SightSource sight, Relay& relay, std::filesystem::path file,
              std::function<void(const core::Note&)> tell);

  void take(const Call<api::TellUpdateNews>& call);
  void every_second();
  void add_problems(std::vector<core::Problem>& problems) const;

 private:
  void take_news(api::UpdateNews news, bool is_own);
  void keep(std::optional<KeptUpdateNews> kept);
  void report(HostId host) const;

  SightSource sight_;
  Relay& relay_;
  std::filesystem::path file_;
  std::function<void(const core::Note&)> tell_;
  std::optional<KeptUpdateNews> kept_;
  boost::asio::thread_pool writer_{1};  // a flush may take long while packages are installed
};

}  // namespace wardom::daemon
