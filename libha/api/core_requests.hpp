// Hands checked requests to the core, and its replies back to whoever asked.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "libha/api/request_parts.hpp"
#include "libha/control/control_server.hpp"

namespace wardom::daemon {

class CoreRequests {
 public:
  // submit: gives an input to the loop.
  CoreRequests(SightSource sight, std::function<void(core::Input)> submit);

  Sight sight() const { return sight_(); }
  // Like no other, of the core or of an earlier run of the daemon.
  Ticket ticket();
  // An input that has no reply.
  void tell(core::Input input) { submit_(std::move(input)); }
  // Fills in the input's `request`.
  template <class Input>
  void submit(Input input, const control::Answer& answer) {
    if (waiting_.size() >= kMaxPending) return answer(too_many());
    input.request = ticket();
    waiting_.emplace(input.request, answer);
    submit_(std::move(input));
  }
  // Also fills in who asks.
  void submit_for_domain(core::OperatorAsk ask, const boost::json::object& request,
                         const control::Answer& answer);
  void on_reply(const core::Reply& reply);

 private:
  SightSource sight_;
  std::function<void(core::Input)> submit_;
  std::map<Ticket, control::Answer> waiting_;
  std::uint64_t last_;
};

}  // namespace wardom::daemon
