#include "libha/adapters/volume/watchdog/holder.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <sstream>
#include <string_view>
#include <vector>

#include "libha/base/proc/process.hpp"

namespace wardom::watchdog {
namespace {

namespace fs = std::filesystem;

// The keeper's heartbeat waits for the search.
constexpr std::chrono::milliseconds kHolderSearchTimeout{100};
// Not `watchdogd`: that is a thread of the kernel.
constexpr std::array<std::string_view, 6> kWatchdogUsers{"wardom-keeper", "sbd",  "watchdog",
                                                         "wd_keepalive",  "wdmd", "watchdog-mux"};
constexpr const char* kOrAnotherDevice = ", or set watchdog.device to another watchdog";

struct Candidate {
  std::int32_t pid{0};
  std::string name;

  bool uses_watchdogs() const { return std::ranges::contains(kWatchdogUsers, name); }
};

std::vector<fs::path> entries_of(const fs::path& directory) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    entries.push_back(at->path());
  }
  return entries;
}

// The usual holders first. systemd comes after them: it also stores the keeper's descriptor.
std::vector<Candidate> candidates_in(const std::string& proc) {
  std::vector<Candidate> all;
  auto pids = proc::all_pids(proc).value_or(std::vector<std::int32_t>{});
  pids.push_back(1);  // all_pids() leaves it out
  for (const auto pid : pids) {
    const auto name = proc::read_file(proc + "/" + std::to_string(pid) + "/comm");
    if (name && pid != ::getpid()) all.push_back({pid, name->substr(0, name->find('\n'))});
  }
  std::ranges::sort(all, {},
                    [](const Candidate& one) { return std::pair(!one.uses_watchdogs(), one.pid); });
  return all;
}

// /dev/watchdog is the older name of /dev/watchdog0.
bool is_same_watchdog(const fs::path& a, const fs::path& b) {
  const auto newer = [](const fs::path& path) {
    return path == "/dev/watchdog" ? fs::path("/dev/watchdog0") : path;
  };
  return newer(a) == newer(b);
}

// Reads the links and does not follow them: their targets may be on storage that hangs.
bool has_open(const std::string& process, const fs::path& device) {
  for (const auto& link : entries_of(process + "/fd")) {
    std::error_code error;
    const auto target = fs::read_symlink(link, error);
    if (error == std::errc::permission_denied) return false;
    if (!error && is_same_watchdog(target, device)) return true;
  }
  return false;
}

// The file whose RuntimeWatchdogSec= is in force, if that turns it on (systemd-system.conf(5)).
std::optional<std::string> runtime_watchdog_file(const std::string& root) {
  std::map<std::string, std::string> files{{"", "/etc/systemd/system.conf"}};  // by name
  for (const char* base : {"/usr/lib", "/usr/local/lib", "/run", "/etc"}) {
    const auto directory = std::string(base) + "/systemd/system.conf.d/";
    for (const auto& entry : entries_of(root + directory)) {
      const auto name = entry.filename().string();
      if (entry.extension() == ".conf") files[name] = directory + name;
    }
  }
  constexpr std::string_view kKey = "RuntimeWatchdogSec=";
  std::optional<std::string> found;
  for (const auto& [name, file] : files) {
    std::istringstream lines(proc::read_file(root + file).value_or(""));
    for (std::string line; std::getline(lines, line);) {
      std::erase_if(line, [](char c) { return c == ' ' || c == '\t' || c == '\r'; });
      if (!line.starts_with(kKey)) continue;
      const bool on =
          line.find_first_of("123456789") != std::string::npos || line.ends_with("=default");
      found = on ? std::optional(file) : std::nullopt;
    }
  }
  return found;
}

std::string remedy_for_systemd(const std::string& root) {
  return "set RuntimeWatchdogSec=0 in " +
         runtime_watchdog_file(root).value_or("/etc/systemd/system.conf") +
         " and run `systemctl daemon-reexec`" + kOrAnotherDevice;
}

std::string remedy_for(const Candidate& holder, const std::string& root) {
  if (holder.name == "systemd") return remedy_for_systemd(root);
  if (holder.name == "wardom-keeper") {
    return "migrate this host's guests away, then stop wardomd, then wardom-keeper";
  }
  if (holder.name == "sbd") {
    return std::string(
               "killing sbd resets the host: run `pcs stonith sbd disable` and restart "
               "the cluster stack") +
           kOrAnotherDevice;
  }
  return "stop and disable its service (killing " + holder.name + " may reset the host)" +
         kOrAnotherDevice;
}

}  // namespace

std::optional<Holder> find_holder(const std::string& device, const std::string& root) {
  const auto proc = root + "/proc";
  const auto all = candidates_in(proc);
  const auto named = [&](const char* verb, const Candidate& one) {
    return Holder{verb + one.name + " (pid " + std::to_string(one.pid) + ")", remedy_for(one, root),
                  one.name};
  };
  std::error_code error;
  const auto path = fs::weakly_canonical(device, error);
  const auto until = std::chrono::steady_clock::now() + kHolderSearchTimeout;
  for (const auto& one : all) {
    if (has_open(proc + "/" + std::to_string(one.pid), path)) return named("is held by ", one);
    if (std::chrono::steady_clock::now() > until) break;
  }
  // systemd opens it before any service starts.
  if (runtime_watchdog_file(root)) {
    return Holder{"is probably held by systemd (RuntimeWatchdogSec=)", remedy_for_systemd(root),
                  "systemd"};
  }
  if (!all.empty() && all.front().uses_watchdogs()) {
    return named("is probably held by ", all.front());
  }
  return std::nullopt;
}

}  // namespace wardom::watchdog
