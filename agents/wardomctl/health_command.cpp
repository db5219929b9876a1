#include "agents/wardomctl/health_command.hpp"

#include <memory>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"
#include "libha/api/health.hpp"

namespace wardom::ctl {
namespace {

std::string mode_line(const api::Health& health) {
  if (health.mode == core::HealthMode::act && !health.armed)
    return "mode act, but the domain is disarmed: nothing is done before `wardomctl arm`\n";
  if (health.mode == core::HealthMode::act)
    return "mode act: Wardom quarantines and evacuates hosts that are ill\n";
  if (health.mode == core::HealthMode::off) return "mode off: nothing is collected on this host\n";
  return "mode advise: Wardom says what it would do, and migrates nothing\n";
}

// Why a host's state is not simply what its findings call for.
std::string remark_on(const api::HealthOfHost& host) {
  std::vector<std::string> remarks;
  if (!host.collector) remarks.emplace_back("no report from this host");
  if (host.collector == api::Collector::absent)
    remarks.emplace_back("wardom-health does not run, or its mode is off");
  if (host.collector == api::Collector::silent)
    remarks.emplace_back("wardom-health has stopped reporting");
  if (host.probation) remarks.emplace_back("on probation after a failure");
  if (host.sheds) remarks.emplace_back("sheds its busiest guest");
  if (host.latched) remarks.emplace_back("stays until `wardomctl host clear`");
  if (!host.brake.empty()) remarks.push_back(printable(host.brake));
  return joined(remarks, "; ");
}

std::string finding_lines(const api::HealthOfHost& host, std::int64_t now_ms, const Paint& paint) {
  TextTable table({"CALLS FOR", "SINCE", "COMPONENT", "FINDING"});
  for (const auto& finding : host.findings) {
    const auto since = finding.since_ms;
    table.add({health_state_cell(api::word_of(finding.calls_for), true),
               {since > 0 && since <= now_ms ? span_text(now_ms - since) : "-", Colour::none, true},
               {printable(finding.component)},
               {printable(finding.what)}});
  }
  std::string out = table.empty() ? "" : table.print(paint);
  // A host that is dead, or whose collector is, has only its recorded reason.
  if (table.empty() && !host.why.empty()) out = printable(host.why) + "\n";
  if (host.findings_omitted > 0)
    out += "and " + std::to_string(host.findings_omitted) + " more: `wardomctl health " +
           printable(host.name) + "`\n";
  for (const auto& move : host.plan)
    out += printable(move.guest) +
           (move.to ? " would migrate to " + printable(*move.to) : " would find no place") + "\n";
  return out;
}

std::string source_lines(const api::HealthOfHost& host, const Paint& paint) {
  TextTable table({"SOURCE", "STATE", "PARTS", "FAILED", "REJECTED", "REMARK"});
  const auto number = [](std::uint64_t count) {
    return TextCell{std::to_string(count), Colour::none, true};
  };
  for (const auto& source : *host.sources)
    table.add({{printable(source.name)},
               {api::word_of(source.is),
                source.is == health::SourceState::Is::failed ? Colour::warning : Colour::none},
               number(source.parts),
               number(source.failures),
               number(source.rejected),
               {printable(source.why)}});
  return table.empty() ? "" : "\n" + table.print(paint);
}

std::string print_health(const api::Health& health, const Paint& paint) {
  TextTable table({"HOST", "HEALTH", "REMARK"});
  std::string details;
  for (const auto& host : health.hosts) {
    const auto name = printable(host.name);
    table.add(
        {{name}, health_state_cell(api::word_of(host.state), host.in_force), {remark_on(host)}});
    const auto lines = finding_lines(host, health.now_ms, paint);
    if (!lines.empty()) details += "\n" + paint(Colour::strong, name) + "\n" + lines;
    if (host.sources) details += source_lines(host, paint);
  }
  std::string out = mode_line(health) + "\n" + table.print(paint);
  for (const auto& cause : health.shared)
    out += "\n" + paint(Colour::warning, "shared") + "  " + printable(cause.what) + "\n";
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
  add_json_flag<api::Health>(*command, asked->as_json);
  command->add_option("HOST", asked->host, "One host, with all its findings and its sources");
  command->callback([asked, &socket, &exit_code] {
    exit_code = show(call<api::GetHealth>(socket, {asked->host}, kAskPatience), asked->as_json,
                     print_health);
  });
}

}  // namespace wardom::ctl
