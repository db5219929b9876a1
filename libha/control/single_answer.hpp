// Exactly one answer, also from a handler that throws or lets go of its request.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "libha/control/control_server.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::control {

// Passes the first answer on. If its last copy is destroyed without one, it passes an error on.
inline Answer answered_once(Answer deliver) {
  class Once {
   public:
    explicit Once(Answer to) : deliver_(std::move(to)) {}
    Once(const Once&) = delete;
    Once& operator=(const Once&) = delete;
    // NOLINTNEXTLINE(bugprone-exception-escape): only without memory
    ~Once() {
      if (deliver_) give(reply_error(kFailed, "wardomd has dropped the request; try again"));
    }
    void give(boost::json::value reply) {
      if (const auto to = std::exchange(deliver_, {})) to(std::move(reply));
    }

   private:
    Answer deliver_;
  };
  return [once = std::make_shared<Once>(std::move(deliver))](boost::json::value reply) {
    once->give(std::move(reply));
  };
}

// What the handler throws becomes the answer, unless it has given one.
inline void serve_guarded(const Handler& handler, const boost::json::object& request,
                          Answer deliver) {
  const auto answer = answered_once(std::move(deliver));
  try {
    handler(request, answer);
  } catch (const std::exception& fault) {
    answer(reply_error(kFailed, std::string("wardomd has failed at this request, which is a "
                                            "bug: ") +
                                    fault.what()));
  }
}

}  // namespace wardom::control
