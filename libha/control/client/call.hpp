// Asks wardomd one of the commands of api/commands.hpp.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "libha/api/commands.hpp"
#include "libha/control/client/control_client.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::control {

template <class Reply>
struct Called : Answer {
  std::optional<Reply> reply;  // exactly if exit_code is kDone
};

template <class Command>
boost::json::object request_of(const typename Command::Request& request) {
  auto object = mapping::write_object(request);
  object["do"] = Command::kName;
  return object;
}

template <class Command>
Result<typename Command::Reply> reply_in(const boost::json::value& result) {
  auto reply = mapping::read<typename Command::Reply>(result);
  if (reply) return reply;
  return failure("in wardomd's answer to \"" + std::string(Command::kName) + "\", " +
                 reply.error().message + "; if Wardom has been upgraded, restart wardomd");
}

// A result that is not of the command's type makes the answer a failure.
template <class Command>
Called<typename Command::Reply> call(const std::string& socket,
                                     const typename Command::Request& request,
                                     std::chrono::milliseconds timeout) {
  Called<typename Command::Reply> called{ask(socket, request_of<Command>(request), timeout), {}};
  if (called.exit_code != kDone) return called;
  if (auto reply = reply_in<Command>(called.result)) {
    called.reply = std::move(reply).value();
  } else {
    called.exit_code = kFailed;
    called.error = reply.error().message;
  }
  return called;
}

}  // namespace wardom::control
