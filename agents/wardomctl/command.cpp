#include "agents/wardomctl/command.hpp"

#include <langinfo.h>
#include <unistd.h>

#include <clocale>
#include <iostream>
#include <map>
#include <string_view>

#include "agents/wardomctl/json_text.hpp"
#include "libha/config/values.hpp"

namespace wardom::ctl {
namespace {

thread_local std::string last_failure_message;
std::map<const CLI::App*, std::vector<ShapeSource>> declared_outputs;

}  // namespace

void add_json_flag(CLI::App& command, bool& as_json, std::vector<ShapeSource> outputs) {
  command.add_flag("--json", as_json, "One JSON value on standard output, nothing else");
  declared_outputs[&command] = std::move(outputs);
}

std::vector<ShapeSource> outputs_of(const CLI::App& command) { return declared_outputs[&command]; }

void print_json(const boost::json::value& value) { std::cout << json_text(value) << "\n"; }

bool locale_is_utf8() {
  locale_t locale = ::newlocale(LC_CTYPE_MASK, "", nullptr);
  if (locale == nullptr) return false;
  const bool utf8 = std::string_view(::nl_langinfo_l(CODESET, locale)) == "UTF-8";
  ::freelocale(locale);
  return utf8;
}

int fail(int code, const std::string& message) {
  std::cerr << "wardomctl: " << message << "\n";
  last_failure_message = message;
  return code;
}

const std::string& last_failure() { return last_failure_message; }

// Hours are minutes to the parser of wardom.toml.
std::optional<Duration> parse_up_to_a_day(const std::string& time) {
  const auto parsed = parse_duration(time);
  return parsed == Duration::zero() ? std::nullopt : parsed;
}

void add_time_option(CLI::App& command, const std::string& name, Duration& target,
                     const std::string& help) {
  const auto take = [name, &target](const std::string& text) {
    const auto time = parse_up_to_a_day(text);
    if (!time) throw CLI::ValidationError(name, "give a time of up to a day, such as 90s or 30m");
    target = *time;
  };
  command.add_option_function<std::string>(name, take, help + "; default: " + to_text(target))
      ->type_name("TIME");
}

int show_answer(const control::Answer& answer, bool as_json, const Printer& print) {
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  if (as_json)
    print_json(answer.result);
  else
    std::cout << print(answer.result, Paint(stdout_takes_colours()));
  return kDone;
}

}  // namespace wardom::ctl
