// Whether guests of this host that were started are up, each by the sign that its operator has
// named (UpWhen): others wait for them to be. The loop's thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>

#include "libha/core/member/member.hpp"

namespace wardom::daemon {

class UpWatch {
 public:
  // ask_agent: has libvirt ask the guest agent; on_agent() takes the answer. up: tells the core.
  struct Hands {
    std::function<void(GuestId)> ask_agent;
    std::function<void(core::GuestUp)> up;
  };
  UpWatch(boost::asio::io_context& io, Hands hands) : io_(io), hands_(std::move(hands)) {}

  // To be called each second.
  void look(const core::Member& member, Instant now);
  void on_agent(GuestId guest, bool answers);

 private:
  struct Rising {
    Generation generation;
    Instant since;    // it was first seen to run
    Instant next;     // when it is asked again
    bool up{false};   // and the core was told
  };
  void ask(GuestId guest, Rising& rising, const UpWhen& when, Instant now);
  void tell(GuestId guest);

  boost::asio::io_context& io_;
  Hands hands_;
  std::map<GuestId, Rising> rising_;
  std::map<GuestId, Generation> asked_;  // whose agent has not answered yet
};

}  // namespace wardom::daemon
