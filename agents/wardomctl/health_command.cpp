#include "agents/wardomctl/health_command.hpp"

#include <boost/json.hpp>
#include <memory>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

bool is_set(const json::value& of, const char* key) {
  const auto* value = find(of, {key});
  return value != nullptr && *value == true;
}

std::string mode_line(const json::value& health) {
  const auto mode = field_text(health, "mode");
  if (mode == "act" && !is_set(health, "armed"))
    return "mode act, but the domain is disarmed: nothing is done before `wardomctl arm`\n";
  if (mode == "act") return "mode act: Wardom quarantines and evacuates hosts that are ill\n";
  if (mode == "off") return "mode off: nothing is collected on this host\n";
  return "mode " + mode + ": Wardom says what it would do, and migrates nothing\n";
}

// Why a host's state is not simply what its findings call for.
std::string remark_on(const json::value& host) {
  const auto collector = field_text(host, "collector");
  std::vector<std::string> remarks;
  if (collector.empty()) remarks.emplace_back("no report from this host");
  if (collector == "absent") remarks.emplace_back("wardom-health does not run, or its mode is off");
  if (collector == "silent") remarks.emplace_back("wardom-health has stopped reporting");
  if (is_set(host, "probation")) remarks.emplace_back("on probation after a failure");
  if (is_set(host, "sheds")) remarks.emplace_back("sheds its busiest guest");
  if (is_set(host, "latched")) remarks.emplace_back("stays until `wardomctl host clear`");
  if (find(host, {"brake"}) != nullptr) remarks.push_back(field_text(host, "brake"));
  return joined(remarks, "; ");
}

std::string finding_lines(const json::value& host, std::int64_t now_ms, const Paint& paint) {
  TextTable table({"CALLS FOR", "SINCE", "COMPONENT", "FINDING"});
  for (const auto& finding : field_list(host, "findings")) {
    const auto since = whole(finding, "since_ms");
    table.add({health_state_cell(field_text(finding, "calls_for"), true),
               {since && *since <= now_ms ? span_text(now_ms - *since) : "-", Colour::none, true},
               {field_text(finding, "component")},
               {field_text(finding, "what")}});
  }
  std::string out = table.empty() ? "" : table.print(paint);
  // A host that is dead, or whose collector is, has only its recorded reason.
  if (table.empty() && find(host, {"why"}) != nullptr) out = field_text(host, "why") + "\n";
  if (const auto more = whole(host, "findings_omitted").value_or(0); more > 0)
    out += "and " + std::to_string(more) + " more: `wardomctl health " + field_text(host, "name") +
           "`\n";
  for (const auto& move : field_list(host, "plan"))
    out += field_text(move, "guest") +
           (find(move, {"to"}) == nullptr ? " would find no place"
                                          : " would migrate to " + field_text(move, "to")) +
           "\n";
  return out;
}

std::string source_lines(const json::value& host, const Paint& paint) {
  TextTable table({"SOURCE", "STATE", "PARTS", "FAILED", "REJECTED", "REMARK"});
  for (const auto& source : field_list(host, "sources")) {
    const auto state = field_text(source, "state");
    const auto number = [&](const char* key) {
      return TextCell{field_text(source, key), Colour::none, true};
    };
    table.add({{field_text(source, "name")},
               {state, state == "failed" ? Colour::warning : Colour::none},
               number("parts"),
               number("failures"),
               number("rejected"),
               {field_text(source, "why")}});
  }
  return table.empty() ? "" : "\n" + table.print(paint);
}

std::string print_health(const json::value& health, const Paint& paint) {
  TextTable table({"HOST", "HEALTH", "REMARK"});
  std::string details;
  for (const auto& host : field_list(health, "hosts")) {
    const auto name = field_text(host, "name");
    table.add({{name},
               health_state_cell(field_text(host, "state"), is_set(host, "in_force")),
               {remark_on(host)}});
    const auto lines = finding_lines(host, whole(health, "now_ms").value_or(0), paint);
    if (!lines.empty()) details += "\n" + paint(Colour::strong, name) + "\n" + lines;
    details += source_lines(host, paint);
  }
  std::string out = mode_line(health) + "\n" + table.print(paint);
  for (const auto& cause : field_list(health, "shared"))
    out += "\n" + paint(Colour::warning, "shared") + "  " + field_text(cause, "what") + "\n";
  return out + details;
}

}  // namespace

void add_health_command(CLI::App& app, const std::string& socket, int& exit_code) {
  struct Asked {
    std::string host;
    bool as_json{false};
  };
  const auto asked = std::make_shared<Asked>();
  auto* command = app.add_subcommand(
      "health", "Host health: signs of coming failures, and what Wardom does about them");
  add_json_flag(*command, asked->as_json);
  command->add_option("HOST", asked->host, "One host, with all its findings and its sources");
  command->callback([asked, &socket, &exit_code] {
    exit_code =
        show(socket, asked->as_json, {{"do", "health"}, {"host", asked->host}}, print_health);
  });
}

}  // namespace wardom::ctl
