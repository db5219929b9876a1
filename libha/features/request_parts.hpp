// What the handlers of requests share: their argument, and the usual replies.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/commands.hpp"
#include "libha/control/control_server.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

using SightSource = std::function<Sight()>;
using StatusSource = std::function<StatusContext()>;

// Of each kind of request that waits for something.
inline constexpr std::size_t kMaxPending = 256;
inline constexpr std::size_t kMaxWaives = 64;

// Answers a request whose reply is a `Reply`. A copy serves a handler that answers later.
template <class Reply>
struct Responder {
  control::Answer answer;

  void reply(const Reply& result) const { answer(control::reply_with(mapping::write(result))); }
  void fail(int exit_code, std::string why) const {
    answer(control::reply_error(exit_code, std::move(why)));
  }
};

// A request of a command of libha/api, for the time of its handler's call.
template <class Command>
struct Call {
  const typename Command::Request& request;
  const boost::json::object& line;  // as it has come, with who asks
  const control::Answer& answer;

  [[nodiscard]] Responder<typename Command::Reply> later() const { return {answer}; }
  void reply(const typename Command::Reply& result) const { later().reply(result); }
  void fail(int exit_code, std::string why) const { later().fail(exit_code, std::move(why)); }
};

boost::json::value bad_request(const boost::json::object& line, const mapping::Fault& fault);
// nullopt: it is wrong, and has been answered.
template <class Request>
std::optional<Request> read_or_refuse(const boost::json::object& line,
                                      const control::Answer& answer) {
  Request request{};
  const auto fault = mapping::struct_shape_of<Request>().read_keys(line, &request);
  if (!fault) return request;
  answer(bad_request(line, *fault));
  return std::nullopt;
}

// "root on n1": who has given the command, and where.
std::string asker(const Sight& sight, const boost::json::object& request);
// nullptr: there is none in this domain.
const HostConfig* member_called(const Sight& sight, const std::string& name);
bool has_read_all(const core::Member& member);

boost::json::value not_yet();
boost::json::value too_many();
Error unknown_host(const std::string& name);
boost::json::value no_host(const std::string& name);
// Adds these keys to a success: `with_keys(answer, mapping::write_object(Struct{…}))`.
control::Answer with_keys(control::Answer answer, boost::json::object keys);

}  // namespace wardom::daemon
