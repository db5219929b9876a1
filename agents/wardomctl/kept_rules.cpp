#include "agents/wardomctl/kept_rules.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <utility>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/admin/remote/transport.hpp"
#include "libha/admin/rules/apply.hpp"
#include "libha/api/guest_commands.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

control::Answer refusal(int code, std::string why) {
  control::Answer answer;
  answer.exit_code = code;
  answer.error = std::move(why);
  return answer;
}

api::ExportedGuest recorded_guest(const std::optional<api::ExportedRules>& exported,
                                  const std::string& name) {
  if (exported)
    for (const auto& guest : exported->guests)
      if (guest.name == name || guest.uuid == name) return guest;
  return {};
}

}  // namespace

std::string rules_line(const json::object& rules) {
  std::vector<std::string> words;
  for (const auto& [key, value] : rules)
    words.push_back(std::string(key) + " = " + rules::toml_value(value));
  return joined(words);
}

std::function<control::Answer(const json::object&)> protect_minding_rules(const std::string& socket,
                                                                          bool keep, bool may_ask) {
  return [socket, keep, may_ask](json::object request) {
    const auto listed = ask(socket, api::request_of<api::ExportRules>({}), kAskPatience);
    const auto exported = control::with_reply<api::ExportRules>(listed);
    if (listed.exit_code == kDone && !exported.reply) return refusal(kFailed, exported.error);
    if (keep && exported.exit_code != kDone)
      return refusal(kFailed, "--keep cannot read its rules: " + exported.error);
    if (exported.not_yet)
      std::cerr << "wardomctl: warning: if it is protected already, its rules are reset; they "
                << "cannot be read just now\n";
    auto asked = mapping::read<api::ProtectRequest>(request).value();
    const auto send = [&] {
      return ask(socket, mapping::overlaid(request, asked), kProtectPatience);
    };
    const auto before = recorded_guest(exported.reply, asked.guest);
    // wardomd goes on with the rules of a guest that was off when its host died.
    const bool stay =
        !before.has_owner && before.wanted == Wanted::stopped && before.manager == Manager::wardom;
    json::object unnamed;
    for (const auto& [key, value] : before.rules)
      if (!request.contains(key)) unnamed[key] = value;
    if (keep) {
      request.insert(unnamed.begin(), unnamed.end());
      asked.waive.insert(asked.waive.end(), before.waive.begin(), before.waive.end());
    }
    if (keep || stay || unnamed.empty()) return send();
    if (may_ask &&
        !remote::person_agrees(printable(asked.guest) + " is protected already, and loses " +
                               rules_line(unnamed) + "; --keep keeps them."))
      return refusal(kRefused, "not confirmed; nothing was changed");
    asked.drops = rules_line(unnamed);
    auto answer = send();
    if (auto* result = answer.result.if_object())
      *result = mapping::overlaid(*result, api::GuestNotes{.dropped = std::move(unnamed)});
    return answer;
  };
}

}  // namespace wardom::ctl
