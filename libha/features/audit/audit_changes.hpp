// Records a change twice: when it is requested, and with its result. Once a user's change of one
// subject has failed or been refused kRefusalBurst times, its request is held back for a second or
// two, and only counted if it fails again by then. On the loop's thread.
#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <memory>
#include <vector>

#include "libha/features/audit/trail/own_chain.hpp"
#include "libha/features/audit/trail/throttle.hpp"

namespace wardom::daemon {

class AuditChanges {
 public:
  using Record = std::function<void(audit::Entry, audit::RequestLink)>;

  explicit AuditChanges(Record record);

  // Returns what takes the request's answer.
  std::function<void(const boost::json::value&)> begin(audit::Entry request);
  void every_second();
  // Records all that is held back or counted.
  void flush();

 private:
  struct Change;
  void record_request(Change& change);
  void end(Change& change, const boost::json::value& answer);

  Record record_;
  audit::Throttle throttle_{audit::Throttle::By::subject};
  std::vector<std::shared_ptr<Change>> held_;
  std::vector<std::shared_ptr<Change>> held_longer_;
};

}  // namespace wardom::daemon
