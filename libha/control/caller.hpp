// Who asks on the control socket, and what they may do.
#pragma once

#include <array>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wardom::control {

// Each includes those before it. `root` is for what only Wardom's own agents ask.
enum class Role : std::uint8_t { none, viewer, operator_, admin, root };

std::string_view to_text(Role role);

// The server writes it into a request's envelope from the socket's credentials, over whatever the
// client sent; it travels with the request to other hosts.
struct Caller {
  std::uint32_t uid{0};
  std::string user{"root"};  // the login name, or the number where there is none
  Role role{Role::root};
};

boost::json::object to_json(const Caller& caller);
// Root where the field is missing: the request is Wardom's own, or has come through an older
// wardomd, which only root could ask. No role where the field makes no sense.
Caller caller_of(const boost::json::object& request);

enum class Refused : std::uint8_t { role, rate, size, malformed };

inline constexpr std::array<std::string_view, 4> kRefusedNames{"role", "rate", "size", "malformed"};

constexpr std::string_view to_text(Refused reason) {
  return kRefusedNames.at(static_cast<std::size_t>(reason));
}

// {"ok":false,"exit":3,"error":…,"refused":…}; exit 2 for a malformed request.
boost::json::value reply_refused(Refused reason, std::string error,
                                 std::optional<std::chrono::milliseconds> retry_after = {});
// nullopt: the reply is no such refusal.
std::optional<Refused> refusal_in(const boost::json::value& reply);

// One refusal, or several of one user for one reason. The first few are told at once and singly,
// and the rest as a count some seconds later, so that a flood is a few of these.
struct Refusal {
  Caller caller;
  Refused reason{Refused::role};
  boost::json::object request;  // as the client wrote it; empty if it was not read, or for a count
  std::string error;            // as the client was told, the last time
  std::uint64_t count{1};
};

}  // namespace wardom::control
