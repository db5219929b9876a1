// Asks wardomd one of the commands of api/all_commands.hpp.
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

// A result that is not of the command's type makes the answer a failure.
template <class Command>
Called<typename Command::Reply> with_reply(Answer answer) {
  Called<typename Command::Reply> called{std::move(answer), {}};
  if (called.exit_code != kDone) return called;
  if (auto reply = api::reply_in<Command>(called.result)) {
    called.reply = std::move(reply).value();
  } else {
    called.exit_code = kFailed;
    called.error = reply.error().message;
  }
  return called;
}

// `by`: who asks, for the record.
template <class Command>
Called<typename Command::Reply> call(const std::string& socket,
                                     const typename Command::Request& request,
                                     std::chrono::milliseconds timeout, std::string_view by = {}) {
  return with_reply<Command>(ask(socket, api::request_of<Command>(request, by), timeout));
}

}  // namespace wardom::control
