// What the subcommands of wardomctl do alike: ask wardomd, print what it says, or why there is
// nothing to print.
#pragma once

#include <CLI/CLI.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libha/control/client/call.hpp"
#include "libha/control/client/client.hpp"
#include "libha/core/base/time.hpp"
#include "libha/base/text/table.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::ctl {

using control::call;

using ShapeSource = const mapping::Shape& (*)();
void add_json_flag(CLI::App& command, bool& as_json, std::vector<ShapeSource> outputs);
// `Output`: each type that the command may print then; `wardomctl schema` lists them.
template <class... Output>
void add_json_flag(CLI::App& command, bool& as_json) {
  static_assert(sizeof...(Output) > 0);
  add_json_flag(command, as_json, {&mapping::shape_of<Output>...});
}
// Empty for a command without the flag.
std::vector<ShapeSource> outputs_of(const CLI::App& command);

// One line on standard output.
void print_json(const boost::json::value& value);

// Whether output for people may go beyond ASCII.
bool locale_is_utf8();

// Prints the message on standard error. Returns the code.
int fail(int code, const std::string& message);
// The message of this thread's last fail().
const std::string& last_failure();

// "90s", "30m" or "2h". nullopt: anything else, also zero or more than a day.
std::optional<Duration> parse_up_to_a_day(const std::string& time);
// An option for such a time. `target` has the default.
void add_time_option(CLI::App& command, const std::string& name, Duration& target,
                     const std::string& help);

// A result of wardomd as text for people.
using Printer = std::function<std::string(const boost::json::value&, const Paint&)>;

// Prints the result, as JSON or else as `print` puts it, or the error. Returns the exit code.
int show_answer(const control::Answer& answer, bool as_json, const Printer& print);

// The same with `print(reply, paint)`. The JSON is wardomd's own, with any key of a later release.
template <class Reply, class Print>
int show(const control::Called<Reply>& called, bool as_json, const Print& print) {
  return show_answer(called, as_json, [&](const boost::json::value&, const Paint& paint) {
    return print(*called.reply, paint);
  });
}

}  // namespace wardom::ctl
