#include "agents/wardomctl/doctor_command.hpp"

#include <unistd.h>

#include <iostream>
#include <memory>

#include "agents/wardomctl/command.hpp"
#include "libha/admin/doctor/examination.hpp"
#include "libha/config/config.hpp"

namespace wardom::ctl {
namespace {

struct DoctorOptions {
  std::string config{kDefaultConfigFile};
  int timeout_s{10};
  bool as_json{false};
};

int run_doctor(const DoctorOptions& options, const std::string& socket) {
  const Paint paint(stdout_takes_colours());
  const bool on_terminal = ::isatty(STDERR_FILENO) == 1;
  const auto show_progress = [&](const std::string& text) {
    if (on_terminal) std::cerr << "\r\033[K" << text << std::flush;
  };
  const auto [host, results] = doctor::examine(
      {options.config, socket, std::chrono::seconds{options.timeout_s}},
      {[&](const std::string& check) { show_progress("checking " + check + " ..."); },
       [&](const doctor::NamedResult& one) {
         show_progress("");
         if (!options.as_json) std::cout << doctor::print_line(one, paint) << std::flush;
       }});
  if (options.as_json)
    print_json(mapping::write(doctor::report_of(host, results)));
  else
    std::cout << doctor::print_remedies(results, paint);
  return doctor::has_passed(results) ? kDone : kFailed;
}

}  // namespace

void add_doctor_command(CLI::App& app, const std::string& socket, int& exit_code) {
  constexpr int kLongestTimeoutS = 600;
  const auto options = std::make_shared<DoctorOptions>();
  auto* command = app.add_subcommand(
      "doctor", "Check this host and its domain, with a remedy for each finding; changes nothing");
  add_json_flag<doctor::Report>(*command, options->as_json);
  command->add_option("--config", options->config, "The cluster's configuration")
      ->capture_default_str();
  command->add_option("--timeout", options->timeout_s, "Seconds that each check may take")
      ->check(CLI::Range(1, kLongestTimeoutS))
      ->capture_default_str();
  command->callback([options, &socket, &exit_code] { exit_code = run_doctor(*options, socket); });
}

}  // namespace wardom::ctl
