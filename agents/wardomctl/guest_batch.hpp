// Runs one `wardomctl guest` command for one guest, for several, or for all.
#pragma once

#include <CLI/CLI.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/base/text/table.hpp"
#include "libha/control/client/client.hpp"

namespace wardom::ctl {

// As the command line names them.
struct GuestChoice {
  std::vector<std::string> names;
  bool all{false};
  bool as_json{false};
};

struct ChosenGuest {
  std::string name;  // for people
  std::string id;    // for wardomd
  std::int64_t priority{0};
  std::vector<std::string> after{};  // UUIDs of guests that the same command starts before it
  std::size_t place{0};              // in the list of --json
};

// What --all stands for.
enum class AllGuests : std::uint8_t {
  protected_ones,
  wardoms,     // the same without those that Pacemaker manages
  running,     // of Wardom's
  taken_over,  // from another domain
  unprotected,
  every,
};

struct GuestAction {
  boost::json::object request;  // gets the guest, as api::GuestRequest has it
  std::function<std::string(const std::string& guest, const boost::json::value& result,
                            const Paint& paint)>
      print;
  AllGuests all{AllGuests::protected_ones};
  std::chrono::milliseconds timeout{kProtectPatience};  // of one answer
  // For so long it is asked again while wardomd says "not yet".
  std::chrono::milliseconds waits{0};
  // Of a result; unset: 0.
  std::function<int(const boost::json::value& result)> exit_code{};
  // Guests go in the reverse of their start order, and those that it does not order at once.
  bool stops{false};
  // They go in their start order, and each waits until those before it are up.
  bool starts{false};
  // Takes the place of asking wardomd once, within `timeout`.
  std::function<control::Answer(const boost::json::object& request)> send{};
};

// An item of the list that --json prints for several guests.
template <class... Reply>
struct BatchEntry {
  std::string guest{};
  bool ok{false};
  int exit{kDone};
  std::optional<std::variant<Reply...>> result{};
  std::optional<std::string> error{};
  BOOST_DESCRIBE_CLASS(BatchEntry, (), (guest, ok, exit, result, error), (), ())
};

// Adds GUEST... and --all. Returns the first.
CLI::Option* add_guest_names(CLI::App& command, GuestChoice& choice, const std::string& all_help);
// The same and --json, for for_each_guest(). `Reply`: each type that one guest's result may have.
template <class... Reply>
CLI::Option* add_guest_choice(CLI::App& command, GuestChoice& choice, const std::string& all_help) {
  add_json_flag<Reply..., std::vector<BatchEntry<Reply...>>>(command, choice.as_json);
  return add_guest_names(command, choice, all_help);
}

// Prints each result, and returns the exit code: that of the guests that have failed, or 1 if
// theirs differ. With --json one named guest's result stands alone; otherwise there is a list.
int for_each_guest(const std::string& socket, const GuestChoice& choice, const GuestAction& action);
// The same for guests that the caller has chosen, in their order. With `as_json` there is a list.
int for_each_of(const std::string& socket, const std::vector<ChosenGuest>& guests, bool as_json,
                const GuestAction& action);

// On standard error, if the result says that placement.tolerate no longer holds.
void warn_of_admission(const boost::json::value& result);

}  // namespace wardom::ctl
