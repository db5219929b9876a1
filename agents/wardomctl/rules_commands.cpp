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

int export_guests(const std::string& socket, const GuestChoice& choice) {
  if (choice.all && !choice.names.empty())
    return fail(kUsage, "name guests or give --all, not both");
  const auto answer = rules::ask_for<api::ExportRules>(rules::asking(socket));
  if (answer.exit_code != kDone)
    return fail(answer.not_yet ? kFailed : answer.exit_code, answer.error);
  std::vector<rules::ListedGuest> all;
  std::map<std::string, std::size_t> namesakes;
  for (const auto& entry : answer.reply->guests) {
    all.push_back(rules::exported_guest(entry));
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
  for (auto& guest : all) {
    if (!choice.names.empty() && std::ranges::none_of(choice.names, [&](const auto& name) {
          return is_called(guest, name);
        }))
      continue;
    if (!choice.as_json && namesakes[guest.name] == 1) guest.uuid.clear();
    chosen.push_back(std::move(guest));
  }
  if (choice.as_json)
    std::cout << mapping::write(chosen) << "\n";
  else
    std::cout << rules::rules_text(chosen);
  return kDone;
}

std::string print_rules(const api::ListRules::Reply& rules, const Paint& paint) {
  TextTable table({"RULE", "GUESTS", "STATE"});
  for (const auto& rule : rules) {
    std::vector<std::string> guests;
    guests.reserve(rule.guests.size());
    for (const auto& guest : rule.guests)
      guests.push_back(printable(guest.name) + " (" + printable(guest.host.value_or("off")) +
                       (guest.soft && !rule.soft ? ", soft)" : ")"));
    const auto by = printable(rule.apart_by);
    const auto why = printable(rule.why);
    table.add({{printable(rule.kind) + " " + printable(rule.name) +
                (by.empty() ? "" : ", by " + by) + (rule.soft ? ", soft" : "")},
               {wardom::some_names(guests)},
               !why.empty()          ? TextCell{"broken: " + why, Colour::bad}
               : rule.remark.empty() ? TextCell{"holds", Colour::good}
                                     : TextCell{printable(rule.remark), Colour::warning}});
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
  const auto count = std::to_string(plan.changes.size()) + " of " +
                     std::to_string(file.guests.size()) +
                     (file.guests.size() == 1 ? " guest" : " guests");
  if (!options.as_json)
    std::cout << (options.dry_run ? count + " would change\n" : "") << changes_text(plan.changes)
              << std::flush;
  if (!options.dry_run)
    if (const auto outcome = rules::apply_rules(ask_daemon, plan.changes, progress_on_stderr());
        outcome.code != kDone)
      return print_errors(outcome);
  if (options.as_json)
    std::cout << mapping::write(changes_json(plan.changes, options.dry_run)) << "\n";
  else if (!options.dry_run)
    std::cout << count << " changed\n";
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

AppliedRules changes_json(const std::vector<rules::GuestChange>& changes, bool dry_run) {
  AppliedRules applied{.dry_run = dry_run};
  for (const auto& change : changes) {
    applied.changed.push_back(change.name);
    applied.changes.push_back({change.name, change.protects,
                               rules::difference(change.after, change.before),
                               rules::difference(change.before, change.after)});
  }
  return applied;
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
  add_json_flag<api::ListRules::Reply>(*listed, choice->as_json);
  listed->callback([choice, &socket, &exit_code] {
    exit_code = show(call<api::ListRules>(socket, {}, kAskPatience), choice->as_json, print_rules);
  });

  auto* exports = guest.add_subcommand("export", "Print guests' rules as a file for `guest apply`");
  add_json_flag<std::vector<rules::ListedGuest>>(*exports, choice->as_json);
  add_guest_names(*exports, *choice, "Every protected guest; the default");
  exports->callback([choice, &socket, &exit_code] { exit_code = export_guests(socket, *choice); });

  const auto options = std::make_shared<ApplyOptions>();
  auto* apply =
      guest.add_subcommand("apply", "Protect the guests of a file with its rules: all or none");
  add_json_flag<AppliedRules>(*apply, options->as_json);
  apply->add_flag("--dry-run", options->dry_run, "Show what would change; change nothing");
  apply->add_option("FILE", options->file, "As `guest export` prints it; - is standard input")
      ->required();
  apply->callback([options, &socket, &exit_code] { exit_code = apply_file(socket, *options); });
}

}  // namespace wardom::ctl
