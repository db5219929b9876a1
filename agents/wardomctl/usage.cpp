#include "agents/wardomctl/usage.hpp"

#include <algorithm>
#include <array>
#include <iostream>
#include <string_view>
#include <utility>

#include "agents/wardomctl/access_commands.hpp"
#include "libha/base/text/join.hpp"
#include "libha/base/text/table.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::ctl {
namespace {

// What other tools call it.
constexpr auto kSynonyms = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"add", "protect"},
    {"check", "doctor"},
    {"delete", "unprotect"},
    {"drain", "maintenance"},
    {"evacuate", "maintenance"},
    {"info", "show"},
    {"ls", "list"},
    {"move", "migrate"},
    {"node", "host"},
    {"remove", "unprotect"},
    {"shutdown", "stop"},
    {"standby", "maintenance"},
    {"vm", "guest"},
});

std::vector<CLI::App*> commands_of(CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

std::vector<std::string> listed_commands(CLI::App& app) {
  std::vector<std::string> names;
  for (const auto* command : commands_of(app))
    if (!command->get_group().empty()) names.push_back(command->get_name());
  return names;
}

std::optional<std::string> meant_by(const std::string& word, CLI::App& app) {
  const auto names = listed_commands(app);
  for (const auto& [theirs, ours] : kSynonyms)
    if (word == theirs && std::ranges::contains(names, ours)) return std::string(ours);
  if (auto near = nearest(word, names)) return near;
  for (auto* command : commands_of(app))
    if (std::ranges::contains(listed_commands(*command), word))
      return command->get_name() + " " + word;
  return std::nullopt;
}

// false: the mistake is another one.
bool explain_missing_command(CLI::App& app) {
  auto* last = &app;
  while (!last->get_subcommands().empty()) last = last->get_subcommands().front();
  if (last->get_require_subcommand_min() == 0) return false;
  const auto typed = last == &app ? "wardomctl" : "wardomctl " + typed_command(app);
  const auto rest = last->remaining();
  const auto word =
      std::ranges::find_if(rest, [](const auto& one) { return !one.starts_with('-'); });
  const auto meant = word == rest.end() ? std::nullopt : meant_by(*word, *last);
  std::cerr << typed << ": "
            << (word == rest.end() ? "a command is missing"
                                   : "\"" + printable(*word) + "\" is not a command")
            << (meant
                    ? "; did you mean `" + typed + " " + *meant + "`?"
                    : "; `" + typed + " --help` describes these: " + joined(listed_commands(*last)))
            << "\n";
  return true;
}

}  // namespace

std::optional<int> parse_and_run(CLI::App& app, std::vector<std::string> words) {
  std::ranges::reverse(words);  // as CLI11 takes them
  if (!words.empty() && words.back() == "--parse-only") {
    words.pop_back();
    app.parse_complete_callback([] { throw CLI::Success(); });  // before any command's action
  }
  if (!words.empty() && words.back() == "help") {
    words.pop_back();
    words.insert(words.begin(), "--help");
  }
  try {
    app.parse(words);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() != 0 && explain_missing_command(app)) return kUsage;
    return app.exit(error) == 0 ? kDone : kUsage;
  }
  return std::nullopt;
}

}  // namespace wardom::ctl
