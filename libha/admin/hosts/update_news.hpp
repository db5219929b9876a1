// Tells all hosts whose turn it is, again and again, so that one of them reports an update that
// falls silent (libha/features/hosts/update_watch.hpp).
#pragma once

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

// The last that this host's wardomd has heard, of any update. Empty: that update is complete, or
// its host has been in service with all its guests since.
api::UpdateNews kept_news();

}  // namespace wardom::host_admin
