// Asks the local wardomd over its control socket (control/control_server.hpp): one JSON object on
// one line there, one JSON value on one line back, then the end of the stream. Blocks the caller,
// within a deadline.
#pragma once

#include <boost/json.hpp>
#include <chrono>
#include <optional>
#include <string>

#include "libha/core/base/error_id.hpp"

namespace wardom::control {

inline constexpr const char* kDefaultSocket = "/run/wardom/wardomd.sock";
inline constexpr std::size_t kMaxReplyBytes = 16 * 1024 * 1024;

enum class Heard : std::uint8_t {
  silence,  // a daemon may be there, and has not answered in time or not to the end
  nobody,   // no daemon listens there
  answer,
};

// What the daemon said, or why it did not.
struct Answer {
  Heard heard{Heard::silence};
  int exit_code{1};           // 0: done; as every Wardom tool ends
  bool not_yet{false};        // it cannot say now, and will be able to soon: ask again
  bool host_silent{false};    // another host was asked, and has not answered
  boost::json::value result;  // when exit_code is 0; of a failed migration too
  std::string error;          // otherwise: what is wrong, where, what to do
  // It was turned away for a limit on users who are not root, and nothing was done.
  std::optional<std::chrono::milliseconds> retry_after{};
  ErrorId error_id{ErrorId::none};
  std::optional<Error> why_unheard{};  // `error` with its remedy apart, if wardomd did not answer
};

// The words of the command that a person has given, such as "quorum status". Unless this is root,
// all later requests carry them, so that a refusal can name them. Before any thread asks.
void name_command(std::string words);

// A request that is turned away is repeated for up to 5 s.
Answer ask(const std::string& socket, const boost::json::object& request,
           std::chrono::milliseconds patience);

}  // namespace wardom::control
