#include "agents/wardomctl/rules_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <iostream>
#include <map>
#include <memory>
#include <utility>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/guest_batch.hpp"
#include "libha/base/input/text.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

int export_guests(const std::string& socket, const GuestChoice& choice) {
  if (choice.all && !choice.names.empty())
    return fail(kUsage, "name guests or give --all, not both");
  const auto answer = rules::asking(socket)({{"do", "guest-export"}});
  if (answer.exit_code != kDone)
    return fail(answer.not_yet ? kFailed : answer.exit_code, answer.error);
  std::vector<rules::ListedGuest> all;
  std::map<std::string, std::size_t> namesakes;
  for (const auto& entry : field_list(answer.result, "guests")) {
    all.push_back(rules::exported_guest(entry.as_object()));
    ++namesakes[all.back().name];
  }
  const auto is_called = [](const rules::ListedGuest& guest, const std::string& name) {
    return guest.name == name || guest.uuid == name;
  };
  for (const auto& name : choice.names)
    if (std::ranges::none_of(all, [&](const auto& guest) { return is_called(guest, name); }))
      return fail(kFailed, "no protected guest is called " + printable(name) +
                               "; see `wardomctl guest list`");
  std::vector<rules::ListedGuest> chosen;
  json::array listed;
  for (auto& guest : all) {
    if (!choice.names.empty() && std::ranges::none_of(choice.names, [&](const auto& name) {
          return is_called(guest, name);
        }))
      continue;
    listed.push_back(json::object{{"name", guest.name},
                                  {"uuid", guest.uuid},
                                  {"waive", json::value_from(guest.waive)},
                                  {"rules", guest.rules}});
    if (namesakes[guest.name] == 1) guest.uuid.clear();
    chosen.push_back(std::move(guest));
  }
  if (choice.as_json)
    std::cout << listed << "\n";
  else
    std::cout << rules::rules_text(chosen);
  return kDone;
}

std::string print_rules(const json::value& rules, const Paint& paint) {
  TextTable table({"RULE", "GUESTS", "STATE"});
  for (const auto& rule : rules.as_array()) {
    std::vector<std::string> guests;
    for (const auto& guest : field_list(rule, "guests"))
      guests.push_back(field_text(guest, "name") + " (" + field_text(guest, "host", "off") + ")");
    const auto by = field_text(rule, "apart_by");
    const auto why = field_text(rule, "why");
    table.add(
        {{field_text(rule, "kind") + " " + field_text(rule, "name") +
          (by.empty() ? "" : ", by " + by) + (rule.at("soft") == true ? ", soft" : "")},
         {wardom::some_names(guests)},
         why.empty() ? TextCell{"holds", Colour::good} : TextCell{"broken: " + why, Colour::bad}});
  }
  return table.empty() ? "no guest has a placement rule\n" : table.print(paint);
}

struct ApplyOptions {
  std::string file;
  bool dry_run{false};
  bool as_json{false};
};

int apply_file(const std::string& socket, const ApplyOptions& options) {
  const bool piped = options.file == "-";
  const auto name = piped ? "standard input" : printable(options.file);
  const auto text =
      piped ? input::read_bytes(std::cin, kMaxConfigBytes) : read_config_file(options.file);
  if (!text) return fail(kUsage, (piped ? name + ": " : "") + text.error().message);
  const auto file = rules::parse_rules(text.value());
  const auto ask_daemon = rules::asking(socket);
  rules::Plan plan;
  for (const auto& problem : file.problems) plan.outcome.errors.push_back(to_text(problem, name));
  if (file.problems.empty())
    plan = rules::plan_rules(ask_daemon, file.guests, name);
  else
    plan.outcome.code = kUsage;
  if (plan.outcome.code != kDone) {
    plan.outcome.errors.emplace_back("nothing was changed");
    return print_errors(plan.outcome);
  }
  if (!options.as_json) std::cout << changes_text(plan.changes) << std::flush;
  if (!options.dry_run)
    if (const auto outcome = rules::apply_rules(ask_daemon, plan.changes, progress_on_stderr());
        outcome.code != kDone)
      return print_errors(outcome);
  if (options.as_json)
    std::cout << changes_json(plan.changes, options.dry_run) << "\n";
  else
    std::cout << plan.changes.size() << " of " << file.guests.size()
              << (file.guests.size() == 1 ? " guest" : " guests")
              << (options.dry_run ? " would change\n" : " changed\n");
  return kDone;
}

}  // namespace

std::string changes_text(const std::vector<rules::GuestChange>& changes) {
  std::string text;
  for (const auto& change : changes) {
    text += "guest " + printable(change.name) + (change.protects ? ": protect it\n" : "\n");
    for (const auto& [key, value] : rules::difference(change.before, change.after))
      text += "  " + std::string(key) + ": " + rules::toml_value(change.before.at(key)) + " -> " +
              rules::toml_value(value) + "\n";
  }
  return text;
}

json::object changes_json(const std::vector<rules::GuestChange>& changes, bool dry_run) {
  json::array names;
  json::array details;
  for (const auto& change : changes) {
    names.emplace_back(change.name);
    details.push_back(json::object{{"guest", change.name},
                                   {"protects", change.protects},
                                   {"before", rules::difference(change.after, change.before)},
                                   {"after", rules::difference(change.before, change.after)}});
  }
  return {{"changed", std::move(names)}, {"changes", std::move(details)}, {"dry_run", dry_run}};
}

rules::Progress progress_on_stderr() {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::seconds kInterval{2};
  return [kInterval, next = Clock::now() + kInterval](std::size_t done, std::size_t all) mutable {
    if (Clock::now() < next) return;
    next = Clock::now() + kInterval;
    std::cerr << "wardomctl: " << done << " of " << all << " guests\n";
  };
}

int print_errors(const rules::Outcome& outcome) {
  for (const auto& error : outcome.errors) fail(outcome.code, error);
  return outcome.code;
}

void add_rules_commands(CLI::App& guest, const std::string& socket, int& exit_code) {
  const auto choice = std::make_shared<GuestChoice>();
  auto* listed = guest.add_subcommand("rules", "The placement rules, and which are broken");
  add_json_flag(*listed, choice->as_json);
  listed->callback([choice, &socket, &exit_code] {
    exit_code = show(socket, choice->as_json, {{"do", "guest-rules"}}, print_rules);
  });

  auto* exports = guest.add_subcommand("export", "Print guests' rules as a file for `guest apply`");
  add_guest_choice(*exports, *choice, "Every protected guest; the default");
  exports->callback([choice, &socket, &exit_code] { exit_code = export_guests(socket, *choice); });

  const auto options = std::make_shared<ApplyOptions>();
  auto* apply =
      guest.add_subcommand("apply", "Protect the guests of a file with its rules: all or none");
  add_json_flag(*apply, options->as_json);
  apply->add_flag("--dry-run", options->dry_run, "Show what would change; change nothing");
  apply->add_option("FILE", options->file, "As `guest export` prints it; - is standard input")
      ->required();
  apply->callback([options, &socket, &exit_code] { exit_code = apply_file(socket, *options); });
}

}  // namespace wardom::ctl
