// A part of wardomd beside the core. daemon.cpp lists them, and calls each in that order, on the
// loop's thread.
#pragma once

#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "agents/wardomd/context.hpp"
#include "libha/features/commands.hpp"

namespace wardom::daemon {

class Feature {
 public:
  explicit Feature(const Context& context) : context_(context) {}
  Feature(const Feature&) = delete;  // its parts refer to each other
  virtual ~Feature() = default;

  // Before the loop exists; see listen().
  virtual void subscribe(runtime::LoopEvents& /*events*/) {}
  // Once the Context is complete: adds the objects that serve its commands.
  virtual void open(CommandHandlers& /*handlers*/) {}

  virtual void before_turn(const std::vector<runtime::Arrival>& /*arrivals*/) {}
  virtual void after_turn() {}
  virtual void every_second() {}
  // Its problems and notes, above all.
  virtual void add_to(StatusContext& /*status*/) {}
  // wardomd is about to end, and runs no destructor.
  virtual void flush(std::chrono::milliseconds /*timeout*/) {}

 protected:
  const Context& context_;
};

// Calls `listener` after those that the event has already.
template <class... Argument, class Listener>
void listen(std::function<void(Argument...)>& event, Listener listener) {
  event = [earlier = std::move(event), listener](Argument... arguments) {
    if (earlier) earlier(arguments...);
    listener(arguments...);
  };
}

}  // namespace wardom::daemon
