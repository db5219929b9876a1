// The BMC's source of health, driven by lines for the tests in health_bmc_*.py.
//
//   health_bmc_driver WARDOM.TOML STATE_DIR ROOT     the first host is this one
//   read TIMEOUT_MS    its sample, as one line of JSON
//   capture PATH       the same for captured resources
//   judge SECONDS      the same with the kernel's and drives' samples given to one judge
// SIGTERM stops the read that is under way.
#include <pthread.h>

#include <array>
#include <boost/json.hpp>
#include <csignal>
#include <iostream>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>

#include "libha/core/health/host_judge.hpp"
#include "libha/features/health/bmc/sources.hpp"
#include "libha/features/health/linux/sources.hpp"

using namespace wardom;
namespace json = boost::json;

namespace {

constexpr std::array kConditions{"unknown", "ok",      "warning", "predicts_failure",
                                 "failed",  "no_feed", "absent"};
constexpr std::array kNeeds{"unknown", "none", "redundant", "essential"};
constexpr std::array kFaults{"other", "corrected",    "error_limit", "uncorrected",
                             "fatal", "thermal_trip", "io_error",    "log_full"};

json::value or_null(std::optional<double> number) {
  return number ? json::value(*number) : json::value();
}

json::object to_json(const core::Part& part) {
  json::object shown{{"component", to_text(part.component)},
                     {"condition", kConditions.at(static_cast<std::size_t>(part.condition))},
                     {"need", kNeeds.at(static_cast<std::size_t>(part.need))},
                     {"says", part.says},
                     {"inlet", part.inlet}};
  for (const auto& [metric, value, limits] : part.measures) {
    shown[metric.name] = value;
    shown["limits"] = json::array{or_null(limits.lower_critical), or_null(limits.lower_warning),
                                  or_null(limits.upper_warning), or_null(limits.upper_critical)};
  }
  return shown;
}

void print(const core::Sample& sample, const core::HostHealth& health) {
  json::object parts;
  for (const auto& part : sample.parts) parts[part.name] = to_json(part);
  json::array events;
  for (const auto& event : sample.events)
    events.push_back(json::object{{"component", to_text(event.component)},
                                  {"part", event.part},
                                  {"kind", kFaults.at(static_cast<std::size_t>(event.kind))},
                                  {"text", event.text},
                                  {"old", event.old}});
  json::array findings;
  for (const auto& finding : health.findings) findings.emplace_back(finding.what);
  std::cout << json::object{{"source", sample.source},
                            {"failure", sample.failure},
                            {"absent", sample.absent},
                            {"parts", parts},
                            {"events", events},
                            {"rejected", json::value_from(sample.rejected)},
                            {"state", to_text(health.state)},
                            {"findings", findings}}
            << '\n'
            << std::flush;
}

std::stop_token stopped_by_sigterm() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  const std::stop_source source;
  std::thread([signals, source] {
    int number = 0;
    sigwait(&signals, &number);
    source.request_stop();
  }).detach();
  return source.get_token();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4 || std::signal(SIGPIPE, SIG_IGN) == SIG_ERR) return 2;
  const auto config = load_config(argv[1]);
  if (!config) {
    std::cerr << config.error().message << '\n';
    return 1;
  }
  const std::string root = argv[3];
  const auto bmc = health_bmc::make_bmc_source(
      {config.value().hosts.front().bmc, argv[2], root, stopped_by_sigterm()});
  const health_linux::Options kernel{.root = root, .smartctl = root + "/smartctl"};
  auto others = health_linux::fast_sources(kernel);
  others.push_back(health_linux::drive_source(kernel));
  const std::chrono::seconds step{1};
  core::HostJudge judge({.interval = step, .bmc_interval = step, .disk_interval = step});

  for (std::string verb, argument; std::cin >> verb >> argument;) {
    if (verb != "judge") {
      const auto sample = verb == "read" ? bmc->read(std::chrono::milliseconds(std::stol(argument)))
                                         : health_bmc::read_redfish_capture(argument);
      print(sample, core::judge_once({&sample, 1}));
      continue;
    }
    const std::chrono::seconds at{std::stol(argument)};
    const core::Now now{Instant{at}, WallTime{whole_ms(at)}};
    const std::chrono::seconds timeout{30};
    const auto sample = bmc->read(timeout);
    judge.add(sample, now);
    for (const auto& source : others) judge.add(source->read(timeout), now);
    print(sample, judge.judge(now));
  }
  return 0;
}
