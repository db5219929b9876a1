#include "libha/features/health/remedies/libvirt_unit.hpp"

#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstring>
#include <map>
#include <sstream>
#include <thread>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::health {
namespace {

constexpr std::chrono::seconds kSystemctlTimeout{15};
constexpr std::size_t kMaxSystemctlOutput = 64 * 1024;
constexpr std::chrono::seconds kMainProcessEndsWithin{15};
constexpr std::chrono::milliseconds kMainProcessPoll{200};

using UnitProperties = std::map<std::string, std::string>;

Result<std::string> run_systemctl(const std::vector<std::string>& argv) {
  auto ran = proc::run_child(argv, kSystemctlTimeout, {}, {.max_output = kMaxSystemctlOutput});
  if (ran.code == 0) return std::move(ran.said);
  const auto why = ran.start_error != 0 ? std::string(std::strerror(ran.start_error))
                   : ran.timed_out      ? "no answer"
                                        : input::printable(ran.said.substr(0, ran.said.find('\n')));
  return failure("`systemctl " + argv[1] + "` fails (" + why + ")");
}

Result<UnitProperties> properties_of(const std::string& systemctl, const std::string& daemon) {
  const auto said = run_systemctl(
      {systemctl, "show", "--property=MainPID,ActiveState,KillMode,RequiredBy,BoundBy,ConsistsOf",
       daemon + ".service"});
  if (!said) return failure(said.error().message);
  UnitProperties properties;
  std::istringstream lines(said.value());
  for (std::string line; std::getline(lines, line);)
    if (const auto equals = line.find('='); equals != std::string::npos)
      properties[line.substr(0, equals)] = line.substr(equals + 1);
  return properties;
}

int main_pid_in(UnitProperties& properties) {
  const auto& text = properties["MainPID"];
  int pid = 0;
  std::from_chars(text.data(), text.data() + text.size(), pid);
  return pid;
}

// systemd stops or restarts these along with the unit. libvirt-guests.service shuts guests down.
std::vector<std::string> services_tied_to(UnitProperties& properties) {
  std::vector<std::string> services;
  for (const char* relation : {"RequiredBy", "BoundBy", "ConsistsOf"}) {
    std::istringstream units(properties[relation]);
    for (std::string unit; units >> unit;)
      if (unit == "libvirt-guests.service" || unit == "pacemaker.service" ||
          unit == "corosync.service" || unit == "wardom-keeper.service")
        services.push_back(unit);
  }
  return services;
}

std::string bar_in(UnitProperties& properties) {
  if (properties["ActiveState"] != "active")
    return "its unit is " + input::printable(properties["ActiveState"]);
  if (properties["KillMode"] != "process")
    return "its unit has KillMode=" + input::printable(properties["KillMode"]) +
           " instead of KillMode=process, which could end guests";
  if (const auto tied = services_tied_to(properties); !tied.empty())
    return "systemd would stop " + joined(tied) + " with it";
  return {};
}

}  // namespace

LibvirtUnit find_libvirt_unit(const std::string& systemctl) {
  for (const char* daemon : {"virtqemud", "libvirtd"}) {
    auto properties = properties_of(systemctl, daemon);
    if (!properties) return {.barred = properties.error().message};
    if (const int pid = main_pid_in(properties.value()); pid > 0)
      return {daemon, pid, bar_in(properties.value())};
  }
  return {.barred = "systemd runs neither libvirtd.service nor virtqemud.service"};
}

// `systemctl restart` would send SIGTERM and wait 90 s, and restart the units that require this
// one.
Result<void> restart_libvirt_unit(const std::string& systemctl, const LibvirtUnit& unit) {
  const auto service = unit.daemon + ".service";
  // Later versions of systemd call it --kill-whom, and take this too.
  const auto killed =
      run_systemctl({systemctl, "kill", "--kill-who=main", "--signal=SIGKILL", service});
  if (!killed) return failure(killed.error().message);
  // A start does nothing until systemd has seen the process end.
  const auto until = std::chrono::steady_clock::now() + kMainProcessEndsWithin;
  for (;;) {
    auto properties = properties_of(systemctl, unit.daemon);
    if (properties && main_pid_in(properties.value()) != unit.main_pid) break;
    if (std::chrono::steady_clock::now() >= until)
      return failure("process " + std::to_string(unit.main_pid) + " does not end after SIGKILL");
    std::this_thread::sleep_for(kMainProcessPoll);
  }
  const auto started = run_systemctl({systemctl, "start", "--no-block", service});
  if (!started) return failure("it was killed, but " + started.error().message);
  return success();
}

}  // namespace wardom::health
