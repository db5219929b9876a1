#include "agents/wardomctl/operator_commands.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/split.hpp>
#include <iostream>
#include <memory>
#include <optional>
#include <thread>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/guest_batch.hpp"
#include "agents/wardomctl/print.hpp"
#include "agents/wardomctl/print_details.hpp"
#include "libha/config/values.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// The decider may be another host, and its verdict is written before it answers.
constexpr std::chrono::seconds kOperatorPatience{20};

struct WordOptions {
  const std::string& socket;
  int& exit_code;
  std::string host{};
  std::string seen_off{};  // the incarnation, instead of a typed confirmation
  std::string time{};
  bool as_json{false};
  std::string change{};  // of a maintenance: on or off
  bool restart{false};
  bool comes_home{false};
  bool no_wait{false};
  bool stays_off{false};
};

template <class Command>
int say(const WordOptions& options, const typename Command::Request& request,
        const std::string& done) {
  const auto print = [&](const api::Done& reply, const Paint&) {
    return (reply.how ? printable(*reply.how) : done) + "\n";
  };
  return show(call<Command>(options.socket, request, kOperatorPatience, who()), options.as_json,
              print);
}

// Shows what is at stake, and has the host's name and incarnation typed. nullopt: not confirmed.
std::optional<std::string> confirmed(const WordOptions& options, const api::HostDetails& host) {
  const auto boot = printable(*host.incarnation);
  const auto seen = host.last_seen_ms ? std::to_string(*host.last_seen_ms) : "unknown";
  std::cerr << "host         " << options.host << "\n"
            << "incarnation  " << boot << "\n"
            << "state        " << api::word_of(host.state) << ": " << printable(host.because)
            << "\n"
            << "power        " << (host.power ? api::word_of(*host.power) : "unknown") << "\n"
            << "last seen    " << seen << " ms ago\n"
            << "proof        " << printable(host.proof.value_or("unknown")) << "\n\n"
            << "Its guests are then started on other hosts. Should this boot of " << options.host
            << " still run, two\nmachines write to the same disks. Go and see that it is off.\n\n"
            << "Type \"" << options.host << " " << boot << "\" to confirm: " << std::flush;
  std::string typed;
  std::getline(std::cin, typed);
  if (typed != options.host + " " + boot) return std::nullopt;
  return boot;
}

// Of a silent domain. It ends at the first host that is refused.
int confirm_several_dead(const WordOptions& options) {
  std::vector<std::string> hosts;
  std::vector<std::string> boots;
  boost::split(hosts, options.host, boost::is_any_of(","));
  boost::split(boots, options.seen_off, boost::is_any_of(","));
  if (hosts.size() != boots.size() || options.stays_off)
    return fail(kUsage, "host confirm-dead: several hosts need --yes-i-saw-it-off with one "
                        "incarnation each, and no --stays-off; see `wardomctl status`");
  for (std::size_t i = 0; i + 1 < hosts.size(); ++i) {
    const auto answer = call<api::ConfirmDead>(
        options.socket, {.host = hosts[i], .incarnation = boots[i]}, kOperatorPatience, who());
    if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
    if (!options.as_json) std::cout << printable(hosts[i]) << " counts as dead\n";
  }
  return say<api::ConfirmDead>(options, {.host = hosts.back(), .incarnation = boots.back()},
                               hosts.back() + " counts as dead");
}

int confirm_dead(const WordOptions& options) {
  if (options.host.find(',') != std::string::npos) return confirm_several_dead(options);
  if (options.stays_off)
    return say<api::ConfirmDead>(
        options, {.host = options.host, .stays_off = true},
        "the other hosts keep their guests without " + options.host +
            "\nkeep it off while `wardomctl status` says so, or run `wardomctl volume "
            "resume --no-wait` first; else guests can run twice");
  std::string boot = options.seen_off;
  if (boot.empty()) {
    if (::isatty(STDIN_FILENO) != 1)
      return fail(kRefused, "host confirm-dead: standard input is no terminal, so nothing can be "
                            "confirmed. A script gives --yes-i-saw-it-off and the boot's id, which "
                            "`wardomctl host show " + options.host + "` prints as `incarnation`");
    const auto answer = call<api::ShowHost>(options.socket, {options.host}, kAskPatience);
    if (answer.error_id == ErrorId::no_such_host)
      return fail(kFailed, answer.error + ". For a host of a domain that this one waits for, "
                                          "`wardomctl status` shows the whole command");
    if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
    if (!answer.reply->incarnation)
      return fail(kRefused, "host confirm-dead: " + options.host +
                                " has never run Wardom, so no boot of it can be confirmed dead; "
                                "start it, or remove it from wardom.toml");
    const auto typed = confirmed(options, *answer.reply);
    if (!typed) return fail(kRefused, "not confirmed; nothing was done");
    boot = *typed;
  }
  return say<api::ConfirmDead>(
      options, {.host = options.host, .incarnation = boot},
      "host " + options.host + ", incarnation " + boot +
          ", is recorded as dead; its guests start elsewhere once its last writes have landed");
}

int disarm(const WordOptions& options) {
  api::DisarmRequest request;
  if (!options.time.empty()) {
    const auto time = parse_up_to_a_day(options.time);
    if (!time)
      return fail(kUsage, "disarm --for " + options.time +
                              ": give a time of at most a day, such as 90s, 30m or 2h");
    request.for_ms = api::Milliseconds{whole_ms(*time)};
  }
  return say<api::Disarm>(
      options, request,
      (options.time.empty() ? "disarmed until `wardomctl arm`" : "disarmed for " + options.time) +
          ": what happens is reported, nothing is acted on\n"
          "not covered: leases run on, so a host that loses the storage of the state "
          "volume, or whose wardom-keeper is stopped, can still be reset with its guests. "
          "Before such work run `wardomctl volume hold --for 1h`");
}

// What is left on a host in maintenance, as `host show` has it.
struct Leaving {
  bool known{false};    // that host's own word on it was read
  bool restart{false};  // and lets guests be shut down
  std::vector<std::string> go;     // on their way, or not tried yet
  std::vector<std::string> stay;   // with the reason
  std::vector<std::string> others; // Pacemaker's
};

// For the guests that cannot leave it; each after a line break.
std::string remedies_text(const std::string& socket, const api::HostDetails& host) {
  const auto status = call<api::GetStatus>(socket, {}, kAskPatience).reply;
  std::string text;
  for (const auto& problem : status ? status->problems : std::vector<api::Problem>{})
    if (problem.id == ("guest-cannot-leave"_problem).name && host.maintenance &&
        std::ranges::any_of(host.maintenance->leaving, [&](const auto& guest) {
          return std::ranges::count(problem.guests, guest.name) != 0;
        }))
      text += "\nfor " + printable(problem.where + ": " + problem.do_);
  return text.empty() ? "\n`wardomctl status` says what to do" : text;
}

Leaving leaving_of(const api::HostDetails& host) {
  Leaving left;
  if (!host.maintenance) return left;
  left.known = host.maintenance->on;
  left.restart = host.maintenance->restart;
  for (const auto& guest : host.maintenance->leaving) {
    const auto name = printable(guest.name);
    if (guest.manager == Manager::pacemaker)
      left.others.push_back(name);
    else if (guest.stays.empty())
      left.go.push_back(name);
    else
      left.stay.push_back(name + ": " + printable(guest.stays));
  }
  return left;
}

// What `host maintenance on --json` adds to wardomd's answer.
struct MaintenanceNotes {
  std::optional<std::vector<std::string>> left_behind{};
  std::optional<api::Warning> admission{};
};
BOOST_DESCRIBE_STRUCT(MaintenanceNotes, (), (left_behind, admission))
void json_keys(mapping::Keys<MaintenanceNotes>& keys) {
  keys.omit_default(&MaintenanceNotes::admission);
}

// For the schema.
template <class Reply>
struct WithNotes {
  Reply reply{};
  MaintenanceNotes notes{};
  BOOST_DESCRIBE_CLASS(WithNotes, (), (reply, notes), (), ())
};
template <class Reply>
void json_keys(mapping::Keys<WithNotes<Reply>>& keys) {
  keys.flatten(&WithNotes<Reply>::reply).flatten(&WithNotes<Reply>::notes);
}

// The guests that run on a host without being protected: its maintenance does not migrate them.
struct LeftBehind {
  std::optional<std::vector<std::string>> names;  // nullopt: that host could not be asked

  LeftBehind(const std::string& socket, const std::string& host) {
    if (const auto found = call<api::ListUnprotected>(socket, {}, kOperatorPatience).reply)
      names = found->running_on(host);
  }
  // Empty, or a line break and a line.
  std::string text() const {
    if (!names) return "\nunprotected guests may be left on it; see `virsh list` there";
    if (names->empty()) return {};
    return "\nnot protected, so left running on it: " + printable(joined(*names, ", ")) +
           "; protect them, and they leave too, or shut them down";
  }
  json::value added_to(const json::value& result,
                       const std::optional<api::Warning>& admission = {}) const {
    return mapping::overlaid(result.as_object(), MaintenanceNotes{names, admission});
  }
};

// Tells on standard error who is still there, until nobody is, or nobody goes any more.
// `begun`: the result of the command.
int wait_until_left(const WordOptions& options, const std::string& host, const api::Done& begun) {
  constexpr std::chrono::milliseconds kPause{500};
  // An obstacle can pass by itself: a wardomd that has just started knows no other host yet.
  constexpr int kLooksAtObstacles = 8;
  const auto known_by = std::chrono::steady_clock::now() + kOperatorPatience;
  std::string told;
  int looks_stuck = 0;
  for (;;) {
    const auto answer = call<api::ShowHost>(options.socket, {host}, kAskPatience);
    if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
    const auto left = leaving_of(*answer.reply);
    if (!left.known || left.restart != options.restart) {  // as it was before this word
      if (std::chrono::steady_clock::now() >= known_by)
        return fail(kFailed, "host " + host + " has taken the word, and this host has not read it "
                             "there, or it was taken back; see `wardomctl host show " + host + "`");
      std::this_thread::sleep_for(kPause);
      continue;
    }
    const auto managed =
        left.others.empty() ? std::string()
                            : "; Pacemaker's to move (`pcs node standby " + host + "`): " +
                                  joined(left.others, ", ");
    const bool stuck = left.go.empty() && !left.stay.empty();
    looks_stuck = stuck ? looks_stuck + 1 : 0;
    if (stuck && looks_stuck < kLooksAtObstacles) {
      std::this_thread::sleep_for(kPause);
      continue;
    }
    if (stuck)
      return fail(kFailed, "host " + host + " is in maintenance, and these guests stay on it:\n  " +
                               joined(left.stay, "\n  ") + managed +
                               remedies_text(options.socket, *answer.reply) +
                               LeftBehind(options.socket, host).text());
    if (left.go.empty()) {
      const LeftBehind behind(options.socket, host);
      if (options.as_json)
        std::cout << behind.added_to(answer.result, begun.admission) << "\n";
      else
        std::cout << "host " << host << " is in maintenance, and no guest of Wardom's runs on it"
                  << managed << behind.text() << "\n";
      return kDone;
    }
    if (auto now = joined(left.go, ", "); now != told) {
      std::cerr << left.go.size() << " to go: " << now << "\n";
      told = std::move(now);
    }
    std::this_thread::sleep_for(kPause);
  }
}

// A living host is `unknown` too, to a wardomd that has just started.
bool is_away(const api::HostDetails& host) {
  return host.state == api::HostState::dead || host.state == api::HostState::left ||
         (host.maintenance && host.maintenance->deferred);
}

int maintain(const WordOptions& options) {
  const bool on = options.change == "on";
  if (on && options.comes_home)
    return fail(kUsage, "host maintenance on --return: guests come home when it is off");
  if (!on && options.restart)
    return fail(kUsage, "host maintenance off --restart: that is said with `on`");
  const auto status = call<api::GetHostHere>(options.socket, {}, kAskPatience);
  if (status.exit_code != kDone) return fail(status.exit_code, status.error);
  const auto host = options.host.empty() ? status.reply->self : options.host;
  using Change = api::MaintenanceChange;
  const auto change = on ? (options.restart ? Change::restart : Change::on)
                         : (options.comes_home ? Change::return_ : Change::off);
  const auto answer =
      call<api::ChangeMaintenance>(options.socket, {host, change}, kOperatorPatience, who());
  if (answer.exit_code != kDone) return fail(answer.exit_code, answer.error);
  warn_of_admission(answer.result);
  const auto shown = on && !options.no_wait
                         ? call<api::ShowHost>(options.socket, {host}, kAskPatience)
                         : control::Called<api::HostDetails>{};
  if (shown.reply && is_away(*shown.reply)) {
    if (options.as_json)
      std::cout << shown.result << "\n";
    else
      std::cout << "host " << host << " is " << api::word_of(shown.reply->state)
                << ", and will come back in maintenance\n";
    return kDone;
  }
  if (on && !options.no_wait) return wait_until_left(options, host, *answer.reply);
  const auto behind = on ? std::optional(LeftBehind(options.socket, host)) : std::nullopt;
  if (options.as_json)
    std::cout << (behind ? behind->added_to(answer.result) : answer.result) << "\n";
  else if (behind)
    std::cout << "host " << host << " is in maintenance: its guests leave it" << behind->text()
              << "\n";
  else
    std::cout << "host " << host
              << (options.comes_home ? " is in service again: its guests come home\n"
                                     : " is in service again\n");
  return kDone;
}

void add_maintenance(CLI::App& host, const std::shared_ptr<WordOptions>& options) {
  auto* command = host.add_subcommand(
      "maintenance",
      "Migrate a host's guests away and give it no new ones; or end that");
  add_json_flag<WithNotes<api::HostDetails>, api::HostDetails, WithNotes<api::Done>, api::Done>(
      *command, options->as_json);
  command->add_option("on|off", options->change)
      ->required()
      ->check(CLI::IsMember({"on", "off"}));
  command->add_option("HOST", options->host, "Its name in wardom.toml; default: this host");
  command->add_flag("--restart", options->restart,
                    "on: shut down guests that cannot migrate, and start them elsewhere");
  command->add_flag("--return", options->comes_home,
                    "off: migrate its guests back");
  command->add_flag("--no-wait", options->no_wait,
                    "on: do not wait until the host is without guests");
  command->callback([options] { options->exit_code = maintain(*options); });
}

template <class Output = api::Done>
CLI::App* add_about_host(CLI::App& host, WordOptions& options, const char* name, const char* help) {
  auto* command = host.add_subcommand(name, help);
  add_json_flag<Output>(*command, options.as_json);
  command->add_option("HOST", options.host, "Its name in wardom.toml")->required();
  return command;
}

void add_hosts(CLI::App& host, const std::shared_ptr<WordOptions>& options) {
  auto* list = host.add_subcommand("list", "Every host of the domain");
  add_json_flag<api::ListHosts::Reply>(*list, options->as_json);
  list->callback([options] {
    options->exit_code =
        show_view<api::ListHosts>(options->socket, options->as_json, {}, print_hosts);
  });
  add_about_host<api::HostDetails>(
      host, *options, "show", "One host, its guests, and what is missing for a proof of its death")
      ->callback([options] {
        options->exit_code = show_view<api::ShowHost>(options->socket, options->as_json,
                                                      {options->host}, print_details);
      });
  auto* dead =
      add_about_host(host, *options, "confirm-dead",
                     "Confirm that a host is switched off, so that its guests start elsewhere");
  dead->add_option("--yes-i-saw-it-off", options->seen_off,
                   "The incarnation that was seen off, as `host show` prints it; instead of the "
                   "typed confirmation. For several hosts, give both as lists with commas");
  dead->add_flag("--stays-off", options->stays_off,
                 "While hosts lack the state volume: you keep this host off until it is back, "
                 "which stops their countdown");
  dead->callback([options] { options->exit_code = confirm_dead(*options); });
  add_about_host(host, *options, "clear",
                 "Clear a repaired host's health findings and end its probation")
      ->callback([options] {
        options->exit_code =
            say<api::ClearHealth>(*options, {options->host}, options->host + " is cleared");
      });
  add_about_host(host, *options, "trust-bmc",
                 "Trust a BMC again after it reported a wrong power state")
      ->callback([options] {
        options->exit_code = say<api::TrustBmc>(
            *options, {options->host},
            "the BMC of " + options->host + " is trusted again, until it is seen to lie once more");
      });
}

}  // namespace

void add_operator_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<WordOptions>(WordOptions{socket, exit_code});
  const auto known =
      app.get_subcommands([](const CLI::App* one) { return one->get_name() == "host"; });
  auto* host = known.empty() ? app.add_subcommand("host", "The hosts of the domain") : known[0];
  host->require_subcommand(1);
  add_hosts(*host, options);
  add_maintenance(*host, options);
  const auto add = [&](const char* name, const char* help) {
    auto* command = app.add_subcommand(name, help);
    add_json_flag<api::Done>(*command, options->as_json);
    return command;
  };
  add("arm", "Resume fencing and recovery in the domain")->callback([options] {
    options->exit_code = say<api::Arm>(*options, {}, "armed: Wardom acts on what it sees");
  });
  auto* off =
      add("disarm", "Stop all fencing and recovery in the domain; problems are still reported");
  off->add_option("--for", options->time, "Arm again by itself after this time, such as 30m or 2h");
  off->callback([options] { options->exit_code = disarm(*options); });
}

}  // namespace wardom::ctl
