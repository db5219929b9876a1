#include "agents/wardomctl/kept_rules.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <utility>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/admin/remote/transport.hpp"
#include "libha/admin/rules/apply.hpp"
#include "libha/base/json/fields.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

control::Answer refusal(int code, std::string why) {
  control::Answer answer;
  answer.exit_code = code;
  answer.error = std::move(why);
  return answer;
}

json::object recorded_guest(const json::value& exported, const std::string& name) {
  for (const auto& entry : field_list(exported, "guests"))
    if (const auto& guest = entry.as_object();
        text_of(guest, "name") == name || text_of(guest, "uuid") == name)
      return guest;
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
    const auto exported = ask(socket, {{"do", "guest-export"}}, kAskPatience);
    if (keep && exported.exit_code != kDone)
      return refusal(kFailed, "--keep cannot read its rules: " + exported.error);
    if (exported.not_yet)
      std::cerr << "wardomctl: warning: if it is protected already, its rules are reset; they "
                << "cannot be read just now\n";
    const auto name = text_of(request, "guest");
    const auto recorded = recorded_guest(exported.result, name);
    const auto before = rules::exported_guest(recorded);
    // wardomd goes on with the rules of a guest that was off when its host died.
    const bool stay = !flag_of(recorded, "has_owner") && text_of(recorded, "wanted") == "stopped" &&
                      text_of(recorded, "manager") == "wardom";
    json::object unnamed;
    for (const auto& [key, value] : before.rules)
      if (!request.contains(key)) unnamed[key] = value;
    if (keep) {
      request.insert(unnamed.begin(), unnamed.end());
      for (const auto& thing : before.waive) request["waive"].as_array().emplace_back(thing);
    }
    if (keep || stay || unnamed.empty()) return ask(socket, request, kProtectPatience);
    if (may_ask && !remote::person_agrees(printable(name) + " is protected already, and loses " +
                                          rules_line(unnamed) + "; --keep keeps them."))
      return refusal(kRefused, "not confirmed; nothing was changed");
    request["drops"] = rules_line(unnamed);
    auto answer = ask(socket, request, kProtectPatience);
    if (answer.result.is_object()) answer.result.get_object()["dropped"] = std::move(unnamed);
    return answer;
  };
}

}  // namespace wardom::ctl
