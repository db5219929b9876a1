#include "libha/adapters/power/fence_agent/agent.hpp"

#include <algorithm>
#include <cctype>
#include <cstring>
#include <sstream>
#include <string_view>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/config/config.hpp"

namespace wardom::fence_agent {
namespace {

using core::OutletAction;
using core::OutletState;

constexpr std::size_t kMaxAgentOutput = 64 * 1024;
constexpr std::size_t kMaxExcerptBytes = 160;
constexpr int kExitOn = 0;
constexpr int kExitOff = 2;

// Agents strip blanks and then one pair of quotes from a value.
std::string protocol_line(const std::string& name, const std::string& value) {
  const bool quoted = value.starts_with('"') || input::trim(value) != value;
  return name + "=" + (quoted ? '"' + value + '"' : value) + "\n";
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) {
    std::erase(line, '\r');
    if (const auto trimmed = input::trim(line); !trimmed.empty()) lines.emplace_back(trimmed);
  }
  return lines;
}

bool is_complaint(const std::string& line) {
  return line.contains("ERROR") || line.starts_with("Failed") || line.starts_with("Traceback");
}

// Exit code 2 alone is also what Python, argparse and shells end with on a usage error. And some
// agents report off after a failure that they have logged.
OutletState state_of(const proc::Ran& ran) {
  if (ran.said.size() >= kMaxAgentOutput) return OutletState::unknown;
  const auto lines = lines_of(ran.said);
  const auto says = [&](std::string_view state) {
    return std::ranges::any_of(lines,
                               [&](const auto& line) { return input::lower_case(line) == state; });
  };
  const bool on = says("status: on");
  const bool off = says("status: off");
  if (ran.code == kExitOn && on && !off) return OutletState::on;
  if (ran.code == kExitOff && off && !on && std::ranges::none_of(lines, is_complaint))
    return OutletState::off;
  return OutletState::unknown;
}

// Without the time that agents put before "ERROR:": the same fault should read the same.
std::string without_time(const std::string& line) {
  const auto level = line.find("ERROR:");
  return level != std::string::npos && std::isdigit(static_cast<unsigned char>(line[0])) != 0
             ? std::string(
                   input::trim(std::string_view(line).substr(level + std::strlen("ERROR:"))))
             : line;
}

// As it is, and as it may stand in a URL, a Python string or a shell command.
std::vector<std::string> spellings_of(const std::string& secret) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string in_url;
  std::string in_python;
  std::string in_repr;
  std::string in_shell;
  for (const char c : secret) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || std::strchr("-._~", c) != nullptr)
      in_url += c;
    else
      in_url += {'%', kDigits[byte / 16U], kDigits[byte % 16U]};
    if (c == '\\') in_python += c;
    in_python += c;
    if (c == '\\' || c == '\'') in_repr += '\\';
    in_repr += c;
    if (c == '\'') in_shell += R"('\')";
    in_shell += c;
  }
  return {secret, in_url, in_python, in_repr, in_shell, std::string(input::trim(secret))};
}

}  // namespace

Result<Agent> Agent::create(const PowerDevice& device) {
  Agent agent;
  agent.device_ = device;
  for (const auto& [name, value] : device.parameters)
    if (!value.empty()) agent.parameters_ += protocol_line(name, value);
  for (const auto& [name, file] : device.secret_files) {
    const auto secret = load_secret(file);
    if (!secret) return secret.error();
    if (std::ranges::any_of(secret.value(), [](unsigned char c) { return c < ' '; }))
      return with_remedy(file.native() + ": its first line has a control character", "remove it");
    agent.parameters_ += protocol_line(name, secret.value());
    for (auto& spelling : spellings_of(secret.value()))
      if (!spelling.empty()) agent.secrets_.push_back(std::move(spelling));
  }
  // One may be a part of another.
  std::ranges::sort(agent.secrets_, std::greater{}, &std::string::size);
  return agent;
}

// The line that most likely says what went wrong.
std::string Agent::excerpt(std::string output) const {
  if (output.size() >= kMaxAgentOutput) return "more than 64 KiB of output";
  constexpr std::string_view kHidden = "***";
  for (const auto& secret : secrets_)
    for (auto at = output.find(secret); at != std::string::npos;
         at = output.find(secret, at + kHidden.size()))
      output.replace(at, secret.size(), kHidden);
  const auto lines = lines_of(output);
  if (lines.empty()) return "no output";
  auto line = std::ranges::find_if(lines, is_complaint);
  if (line == lines.end() || line->starts_with("Traceback")) line = lines.end() - 1;
  return input::printable(without_time(*line).substr(0, kMaxExcerptBytes));
}

Outcome Agent::run(OutletAction action, const std::string& plug, int cancel) const {
  const bool reads = action == OutletAction::poll || action == OutletAction::read;
  auto request = parameters_;
  if (!plug.empty()) request += protocol_line("plug", plug);
  request += protocol_line("action", reads ? "status" : action == OutletAction::off ? "off" : "on");
  const auto ran = proc::run_child(
      {device_.agent}, std::chrono::ceil<std::chrono::milliseconds>(device_.timeout), request,
      {.max_output = kMaxAgentOutput, .isolated = true, .cancel = cancel});
  const std::string agent = device_.agent.filename();
  const auto unknown = [](std::string why) {
    return Outcome{OutletState::unknown, std::move(why)};
  };
  if (ran.start_error != 0)
    return unknown(device_.agent.native() + " cannot be run: " + std::strerror(ran.start_error));
  if (ran.timed_out)
    return unknown(agent + " did not end within " + to_text(device_.timeout) + " and was killed");
  if (!ran.code) return unknown(agent + " was ended by a signal");
  if (!reads && ran.code == 0)
    return {.error = {}, .switched_off = ran.said.contains("Success: Powered OFF")};
  if (const auto state = reads ? state_of(ran) : OutletState::unknown;
      state != OutletState::unknown)
    return {state, {}};
  return unknown(agent + (reads ? " gave no power state" : " failed") + " (exit code " +
                 std::to_string(*ran.code) + "): " + excerpt(ran.said));
}

}  // namespace wardom::fence_agent
