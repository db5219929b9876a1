// The table of all commands that wardomd serves, and the dispatch of a request by that table.
//
// To add a command, write its handler and add one row in commands.cpp. Names are a released
// interface: none is ever removed or changed.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <functional>
#include <span>
#include <string_view>

#include "libha/control/control_server.hpp"

namespace wardom::daemon {

class BalanceDesk;
class DiskCopies;
class GuestRouter;
class HealthIntake;
class HistoryClient;
class MigrationTls;
class PacemakerDesk;
class Relay;
class ReportDesk;
struct Migrations;
struct Requests;
struct Sight;

enum class Socket : std::uint8_t {
  control,  // only for root and the daemon's own user; accepts every command
  relay,    // from a daemon of the domain, this one too (relay.hpp); is never passed on
  alerts,   // also for Pacemaker's unprivileged alert agent
};

// The objects that carry commands out. They are used on the loop's thread only.
struct CommandHandlers {
  std::function<Sight()> sight;
  Requests& requests;
  PacemakerDesk& pacemaker;
  ReportDesk& reports;
  GuestRouter* router{nullptr};     // nullptr: no command is passed to another host
  Migrations* migrations{nullptr};  // needed by their commands only
  MigrationTls* tls{nullptr};
  DiskCopies* disk_copies{nullptr};  // nullptr: this host takes no copied disks
  HealthIntake* health{nullptr};
  Relay* other_hosts{nullptr};
  HistoryClient* history{nullptr};
  BalanceDesk* balance{nullptr};
};

struct Command {
  using Handler = void (*)(const CommandHandlers& handlers, const boost::json::object& request,
                           const control::Answer& answer);

  std::string_view name;  // the request's field "do"
  Handler handler;        // answers exactly once, at once or later; nullptr: only `route` does
  bool on_alert_socket{false};
  bool relayed{false};  // another host may ask it of this one
  // On the control socket, this takes the handler's place: it finds the host, and asks that.
  void (GuestRouter::*route)(const boost::json::object&, const control::Answer&){nullptr};
};

std::span<const Command> commands();

// Runs the command that `request` names. A usage error is the answer if there is no such command,
// or if `socket` does not accept it.
void dispatch(const CommandHandlers& handlers, Socket socket, const boost::json::object& request,
              const control::Answer& answer);

}  // namespace wardom::daemon
