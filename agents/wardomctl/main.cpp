// wardomctl: what administrators see and say. Composes requests and prints answers; wardomd
// decides.
#include <CLI/CLI.hpp>
#include <csignal>
#include <iostream>
#include <map>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/config_command.hpp"
#include "agents/wardomctl/doctor_command.hpp"
#include "agents/wardomctl/domain_command.hpp"
#include "agents/wardomctl/guest_check_command.hpp"
#include "agents/wardomctl/host_watchdog_command.hpp"
#include "agents/wardomctl/import_command.hpp"
#include "agents/wardomctl/key_command.hpp"
#include "agents/wardomctl/operator_commands.hpp"
#include "agents/wardomctl/outlets_command.hpp"
#include "agents/wardomctl/print.hpp"
#include "agents/wardomctl/print_details.hpp"
#include "agents/wardomctl/print_history.hpp"
#include "agents/wardomctl/quorum_command.hpp"
#include "agents/wardomctl/report_command.hpp"
#include "agents/wardomctl/volume_command.hpp"
#include "libha/config/values.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/text/help.hpp"

namespace {

namespace json = boost::json;
using namespace wardom;
using namespace wardom::ctl;

// What the command line said. One object for all subcommands: only one of them runs.
struct Options {
  std::string socket{kDefaultSocket};
  bool as_json{false};
  bool all_domains{false};
  bool all_recoveries{false};
  std::string subject;  // a host, a guest, a recovery or a file
  std::vector<std::string> waived;
  std::string isolation;  // empty: as wardom.toml says, or as it is
  std::array<std::string, wardom::kFailures> on_failure;  // by Failure; empty: the same
  int priority{0};
  std::map<std::string, std::vector<std::string>> rules;  // by their key in the request
  std::string up_when;  // empty: as it is
  std::vector<std::string> hosts;
  std::string target;  // a host
  std::string time{"5m"};
};

int view(const Options& options, const json::object& request, const Printer& print) {
  return show(options.socket, options.as_json, request, print);
}

void add_views(CLI::App& app, Options& options, int& exit_code) {
  auto* status =
      app.add_subcommand("status", "The domain, its hosts and guests, and what is wrong");
  add_json_flag(*status, options.as_json);
  status->add_flag("--all", options.all_domains,
                   "All domains of the cluster, with their hosts and guests, by the state volume");
  status->callback([&] {
    exit_code = options.all_domains ? show_all_domains(options.as_json)
                                    : view(options, {{"do", "status"}}, print_status);
  });

  auto* why = app.add_subcommand("why", "The evidence behind the state of a host or guest");
  add_json_flag(*why, options.as_json);
  why->add_option("HOST|GUEST", options.subject, "Its name")->required();
  why->callback([&] {
    exit_code = view(options, {{"do", "why"}, {"about", options.subject}}, print_why);
  });

  auto* whatif = app.add_subcommand(
      "whatif", "Where guests would go if hosts died now, and which would find no place");
  add_json_flag(*whatif, options.as_json);
  whatif->add_option("--fail", options.hosts, "These hosts at once: HOST[,HOST...]")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->required();
  whatif->callback([&] {
    exit_code = view(options, {{"do", "whatif"}, {"fail", json::value_from(options.hosts)}},
                     print_what_if);
  });

  auto* timeline = app.add_subcommand("timeline", "One recovery, step by step; default: the last");
  add_json_flag(*timeline, options.as_json);
  auto* recovery = timeline->add_option("ID", options.subject, "The recovery's id, or its start");
  timeline->add_flag("--list", options.all_recoveries, "All recoveries on record, one per line")
      ->excludes(recovery);
  timeline->callback([&] {
    if (options.all_recoveries) {
      exit_code = view(options, {{"do", "timeline-list"}}, print_timeline_list);
      return;
    }
    const auto id = options.subject.empty() ? json::value() : json::value(options.subject);
    exit_code = view(options, {{"do", "timeline"}, {"id", id}}, print_timeline);
  });
}

// What a change of a guest leads to: the daemon's own words, or a plain confirmation.
int change_guest(const Options& options, const json::object& request, const char* done) {
  const auto print = [&](const json::value& result, const Paint& paint) {
    auto plain = result;
    if (plain.is_object()) plain.get_object().erase("remarks");
    return "guest " + options.subject + " is " + done + "\n" + print_plain(plain, paint) +
           print_remarks(result, paint);
  };
  return show(options.socket, options.as_json, request, print, kProtectPatience);
}

int migrate_guest(const Options& options) {
  constexpr std::chrono::hours kMost{1};
  // What is under way when the time is over has to be called back first.
  constexpr std::chrono::seconds kForTheAnswer{20};
  const auto time = wardom::parse_duration(options.time);
  if (!time || *time <= wardom::Duration::zero() || *time > kMost)
    return fail(kUsage, "guest migrate --timeout " + options.time +
                            ": give a time of at most an hour, such as 90s or 10m");
  const auto print = [&](const json::value& result, const Paint&) {
    const auto* how = result.is_object() ? result.get_object().if_contains("how") : nullptr;
    const bool already = how != nullptr && how->is_string();
    return "guest " + options.subject + " runs on " + options.target +
           (already ? ": " + printable(how->get_string()) : "") + "\n";
  };
  const auto patience = std::chrono::ceil<std::chrono::milliseconds>(*time);
  return show(options.socket, options.as_json,
              {{"do", "guest-migrate"},
               {"guest", options.subject},
               {"to", options.target},
               {"patience_ms", patience.count()}},
              print, patience + kForTheAnswer);
}

// What becomes of the guest when it fails by itself, while its host lives.
void add_failure_options(CLI::App& command, Options& options) {
  const auto add = [&](Failure failure, const char* flag, const std::string& help) {
    auto words = core::failure_words(failure);
    words.emplace_back("default");
    command
        .add_option(flag, options.on_failure[static_cast<std::size_t>(failure)],
                    help + "; default: guests." + core::key_of(failure) + " of wardom.toml")
        ->check(CLI::IsMember(words));
  };
  add(Failure::crash, "--on-crash", "When it crashes while its host lives");
  add(Failure::io_error, "--on-io-error", "When a disk fails and QEMU has paused it");
  add(Failure::shutdown, "--on-shutdown", "When it shuts down from inside");
}

void put_failures(const Options& options, json::object& request) {
  for (auto failure : core::kFailureKinds)
    if (const auto& word = options.on_failure[static_cast<std::size_t>(failure)]; !word.empty())
      request[core::key_of(failure)] = word;
}

// Where a guest goes, and when it starts: the same words for `protect` and `set`.
void add_rules(CLI::App& command, Options& options) {
  const auto list = [&](const char* flag, const char* key, const char* help) {
    command.add_option(flag, options.rules[key], help)->delimiter(',')->allow_extra_args(false);
  };
  list("--prefer", "prefer", "Hosts that it goes to before all others; these lists take the place "
                             "of what was said before, and the word none empties one");
  list("--avoid", "avoid", "Hosts that it never goes to");
  list("--apart", "apart", "Groups of guests of which no two are on one host");
  list("--label", "labels", "Labels that its host must have, by wardom.toml");
  list("--after", "after", "Guests that are to be up before it starts, when they start anew too");
  command.add_option("--up-when", options.up_when,
                     "When it counts as up for those that start after it: started, agent (its "
                     "guest agent answers), tcp:ADDRESS:PORT, or a time that it has run, as 30s");
}

// Only what was given: a guest keeps the rest.
void put_rules(const CLI::App& command, const Options& options, json::object& request) {
  for (const auto& [key, words] : options.rules) {
    if (command.count("--" + (key == "labels" ? std::string("label") : key)) == 0) continue;
    const bool none = words == std::vector<std::string>{"none"};
    request[key] = none ? json::array() : json::value_from(words);
  }
  if (!options.up_when.empty()) request["up_when"] = options.up_when;
}

void add_guest_commands(CLI::App& app, Options& options, int& exit_code) {
  constexpr int kPriorityLimit = 1000;
  auto* guest = app.add_subcommand("guest", "Protected guests");
  guest->require_subcommand(1);

  auto* all = guest->add_subcommand("list", "Every protected guest of the domain");
  add_json_flag(*all, options.as_json);
  all->callback([&] { exit_code = view(options, {{"do", "guest-list"}}, print_guests); });

  const auto named = [&](const char* name, const char* help) {
    auto* command = guest->add_subcommand(name, help);
    add_json_flag(*command, options.as_json);
    command->add_option("GUEST", options.subject, "The guest's name in libvirt")->required();
    return command;
  };
  named("show", "All that is recorded about one guest")->callback([&] {
    exit_code = view(options, {{"do", "guest-show"}, {"guest", options.subject}}, print_details);
  });
  add_guest_check(*guest, options.socket, exit_code);
  auto* protect = named("protect", "Let Wardom restart the guest when its host dies");
  protect->add_option("--waive", options.waived,
                      "Accept a host-local thing that the guest needs, by the name that the "
                      "refusal gives it; may be repeated");
  protect->add_option("--priority", options.priority, "Higher starts first")
      ->check(CLI::Range(-kPriorityLimit, kPriorityLimit));
  protect
      ->add_option("--isolation", options.isolation,
                   "What becomes of it while its host is cut off from a larger group of hosts, "
                   "which decides: it is left running, or it is shut down or killed and started "
                   "elsewhere; default: isolation.response of wardom.toml")
      ->check(CLI::IsMember({"leave", "shutdown", "kill"}));
  add_failure_options(*protect, options);
  add_rules(*protect, options);
  protect->callback([&options, &exit_code, protect] {
    const auto& response = options.isolation;
    json::object request{
        {"do", "guest-protect"},
        {"guest", options.subject},
        {"waive", json::value_from(options.waived)},
        {"priority", protect->count("--priority") != 0 ? json::value(options.priority)
                                                       : json::value()},
        {"isolation", response.empty() ? json::value() : json::value(response)}};
    put_failures(options, request);
    put_rules(*protect, options, request);
    exit_code = change_guest(options, request, "protected");
  });
  auto* set = named("set", "Change what was said of a protected guest; the rest stays as it is");
  set->add_option("--priority", options.priority, "Higher starts first")
      ->check(CLI::Range(-kPriorityLimit, kPriorityLimit));
  set->add_option("--isolation", options.isolation,
                  "As for protect; default: as isolation.response of wardom.toml says")
      ->check(CLI::IsMember({"leave", "shutdown", "kill", "default"}));
  add_failure_options(*set, options);
  add_rules(*set, options);
  set->callback([&options, &exit_code, set] {
    json::object request{{"do", "guest-set"}, {"guest", options.subject}};
    if (set->count("--priority") != 0) request["priority"] = options.priority;
    if (!options.isolation.empty()) request["isolation"] = options.isolation;
    put_failures(options, request);
    put_rules(*set, options, request);
    exit_code = change_guest(options, request, "set");
  });
  named("unprotect", "Leave the guest alone from now on")->callback([&] {
    exit_code = change_guest(options, {{"do", "guest-unprotect"}, {"guest", options.subject}},
                             "no longer protected");
  });
  auto* migrate = named("migrate", "Send the running guest to another host, live");
  migrate->add_option("HOST", options.target, "Where it goes on")->required();
  migrate->add_option("--timeout", options.time, "It stays where it is if it takes longer")
      ->capture_default_str();
  migrate->callback([&] { exit_code = migrate_guest(options); });
}

void add_config_commands(CLI::App& app, Options& options, int& exit_code) {
  auto* config = app.add_subcommand("config", "The configuration file");
  config->require_subcommand(1);
  auto* check = config->add_subcommand("check", "Report every fault of the file; needs no daemon");
  add_json_flag(*check, options.as_json);
  check->add_option("FILE", options.subject,
                    "Default: /etc/wardom/wardom.toml with the key and password files it names");
  check->callback([&] { exit_code = check_config_file(options.subject, options.as_json); });
}

void add_host_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  auto* host = app.add_subcommand("host", "The hosts of the domain");
  host->require_subcommand(1);
  add_measure_watchdog(*host, exit_code);
  add_outlet_commands(*host, socket, exit_code);
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);  // what a command has begun goes on, or is undone, unseen
  CLI::App app("Shows and changes what Wardom does on this host", "wardomctl");
  app.formatter(std::make_shared<wardom::HelpFormatter>());
  app.set_version_flag("--version", "wardomctl " WARDOM_VERSION);
  app.require_subcommand(1);
  Options options;
  int exit_code = kDone;
  app.add_option("--socket", options.socket, "Where wardomd listens")->capture_default_str();
  add_views(app, options, exit_code);
  add_guest_commands(app, options, exit_code);
  add_config_commands(app, options, exit_code);
  add_doctor_command(app, options.socket, exit_code);
  add_domain_commands(app, exit_code);
  add_host_commands(app, options.socket, exit_code);
  add_quorum_commands(app, options.socket, exit_code);
  add_import_command(app, options.socket, exit_code);
  add_key_commands(app, options.socket, exit_code);
  add_volume_commands(app, options.socket, exit_code);
  add_report_commands(app, options.socket, exit_code);
  add_operator_commands(app, options.socket, exit_code);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? kDone : kUsage;
  }
  if (!std::cout.flush()) {
    std::cerr << "wardomctl: standard output takes no more; the text above is not complete\n";
    return kFailed;
  }
  return exit_code;
}
