// Tells all hosts whose turn it is, again and again, so that one of them reports an update that
// falls silent (libha/features/hosts/update_watch.hpp).
#pragma once

#include <optional>
#include <string>
#include <thread>

#include "libha/admin/hosts/update_record.hpp"
#include "libha/api/kept_update_news.hpp"

namespace wardom::host_admin {

class UpdateNewsSender {
 public:
  // Again whenever its `stopped` changes.
  void tell_turn(const HostUpdate& host);
  // These end the turn.
  void tell_own_reboot(Duration within);
  void tell_error(const std::string& error);
  void tell_completion();

 private:
  api::UpdateNews news_;
  std::jthread repeats_;
};

// Of this host's wardomd. nullopt: the last news was of another host, or that one has been in
// service with all its guests since.
std::optional<api::KeptUpdateNews> kept_news_of(const std::string& host);

}  // namespace wardom::host_admin
