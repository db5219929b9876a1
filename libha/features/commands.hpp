// The table of all commands that wardomd serves, and the dispatch of a request by that table.
//
// A row has the least role that may give the command, and its effect; HACKING.md says how to add
// one. Names are a released interface: none is ever removed or changed.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <typeindex>
#include <utility>

#include "libha/control/caller.hpp"
#include "libha/control/control_server.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::daemon {

class GuestRouter;
struct Sight;
struct StatusContext;

enum class Socket : std::uint8_t {
  control,  // accepts every command that the caller's role allows
  relay,    // from a daemon of the domain, this one too (relay.hpp); is never passed on
  alerts,   // also for Pacemaker's unprivileged alert agent
};

// A changing command that is about to be carried out.
struct CommandCall {
  control::Caller caller;  // root, if an older wardomd has passed it on
  // Empty: it has come in on this host's control socket. Else the host that has passed it on, which
  // may be this one: a routed command is seen twice, where it enters and where it is carried out.
  std::string origin;
  const boost::json::object& request;
};

// What the audit trail is told, on the loop's thread. Each may be empty.
struct CommandWatch {
  // What it returns, unless empty, is called with the final answer, even if the client has gone.
  std::function<std::function<void(const boost::json::value& answer)>(const CommandCall&)>
      on_change;
  // For every refusal on the control socket; its server calls it.
  std::function<void(const control::Refusal&)> on_refusal;
  // Before a change by anybody but root. Error: it is refused, by rate.
  std::function<Result<void>(const CommandCall&)> may_change;
  // Answers that are dropped after the watch has ended, as wardomd stops, are not told.
  std::shared_ptr<bool> lifetime{std::make_shared<bool>()};
};

// The objects that carry commands out, one of each type, as the features add them. They are used on
// the loop's thread only. A command whose object is missing fails.
class CommandHandlers {
 public:
  CommandHandlers(std::function<Sight()> its_sight, std::function<StatusContext()> its_status)
      : sight(std::move(its_sight)), status(std::move(its_status)) {}

  template <class... Part>
  void add(Part&... parts) {
    ((parts_[typeid(Part)] = &parts), ...);
  }
  template <class Part>
  [[nodiscard]] Part* find() const {
    const auto found = parts_.find(typeid(Part));
    return found == parts_.end() ? nullptr : static_cast<Part*>(found->second);
  }

  const std::function<Sight()> sight;
  const std::function<StatusContext()> status;

 private:
  std::map<std::type_index, void*> parts_;
};

enum class Effect : std::uint8_t {
  reads,
  informs,  // routine traffic between Wardom's own parts, which is not audited
  changes,
};

struct Command {
  using Handler = void (*)(const CommandHandlers& handlers, const boost::json::object& request,
                           const control::Answer& answer);

  constexpr Command(std::string_view its_name, control::Role least_role, Effect its_effect,
                    Handler its_handler)
      : name(its_name), role(least_role), effect(its_effect), handler(its_handler) {}

  std::string_view name;  // the request's field "do"
  control::Role role;     // the least that may give it on the control socket
  Effect effect;
  Handler handler;  // answers exactly once, at once or later; nullptr: only `route` does
  bool on_alert_socket{false};
  bool relayed{false};  // another host may ask it of this one
  // On the control socket, this takes the handler's place: it finds the host, and asks that.
  void (GuestRouter::*route)(const boost::json::object&, const control::Answer&){nullptr};
};

std::span<const Command> commands();
// nullptr: there is none.
const Command* find_command(std::string_view name);

// Runs the command that `request` names. A usage error is the answer if there is no such command,
// or if `socket` does not accept it; a refusal, if the caller's role does not allow it.
void dispatch(const CommandHandlers& handlers, Socket socket, const boost::json::object& request,
              const control::Answer& answer);
// The same, as a server's handler.
control::Handler serving(const CommandHandlers& handlers, Socket socket);

}  // namespace wardom::daemon
