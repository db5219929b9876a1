// What all commands (all_commands.hpp) are made of.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "libha/api/envelope.hpp"
#include "libha/api/error_reply.hpp"
#include "libha/api/problems.hpp"
#include "libha/base/json/core_values.hpp"

namespace wardom::api {

using Milliseconds = std::chrono::milliseconds;
inline constexpr std::int64_t kHourMs = 3'600'000;
inline constexpr std::int64_t kDayMs = 24 * kHourMs;

template <class ItsRequest, class ItsReply>
struct Command {
  using Request = ItsRequest;
  using Reply = ItsReply;
};

struct NoArguments {};
BOOST_DESCRIBE_STRUCT(NoArguments, (), ())

struct AboutHost {
  std::string host{};
};
BOOST_DESCRIBE_STRUCT(AboutHost, (), (host))

struct AboutGuest {
  std::string guest{};  // its name or UUID
};
BOOST_DESCRIBE_STRUCT(AboutGuest, (), (guest))

struct Done {
  bool done{true};
  std::optional<std::string> how{};
  std::optional<Warning> admission{};  // placement.tolerate no longer holds
};
BOOST_DESCRIBE_STRUCT(Done, (), (done, how, admission))
inline void json_keys(mapping::Keys<Done>& keys) { keys.omit_default().may_lack(&Done::done); }

// `by`: who asks, for the record.
template <class Command>
boost::json::object request_of(const typename Command::Request& request, std::string_view by = {}) {
  return with_envelope(mapping::write_object(request),
                       {.do_ = std::string(Command::kName), .by = std::string(by)});
}

template <class Command>
Result<typename Command::Reply> reply_in(const boost::json::value& result) {
  auto reply = mapping::read<typename Command::Reply>(result);
  if (reply) return reply;
  return failure("in wardomd's answer to \"" + std::string(Command::kName) + "\", " +
                 reply.error().message + "; if Wardom has been upgraded, restart wardomd");
}

// Of a whole line, as another host's wardomd sends it.
template <class Command>
Result<typename Command::Reply> reply_of_line(const boost::json::value& line) {
  if (const auto* result = result_in(line)) return reply_in<Command>(*result);
  const auto failed = error_in(line);
  return failure(failed.id, failed.error);
}

}  // namespace wardom::api
