// The long commands that run on any host of the domain, as they report themselves
// (libha/control/client/operation.hpp). On the loop's thread.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/operations.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class OperationBoard {
 public:
  OperationBoard(SightSource sight, Relay& relay) : sight_(std::move(sight)), relay_(relay) {}

  void take(const Call<api::ReportOperation>& call);
  void every_second();
  [[nodiscard]] std::vector<api::Operation> operations() const;

 private:
  struct Known {
    api::OperationNews news;
    HostId origin;
    Instant valid_until;
  };

  SightSource sight_;
  Relay& relay_;
  std::map<std::string, Known> known_;  // by id
};

}  // namespace wardom::daemon
