// Runs smartctl for each drive of the host.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "libha/base/proc/child.hpp"
#include "libha/features/health/linux/block_devices.hpp"
#include "libha/features/health/linux/drive_output.hpp"
#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/sources.hpp"
#include "libha/features/health/linux/tree.hpp"

namespace wardom::health_linux {
namespace {

class Drives final : public port::HealthSource {
 public:
  explicit Drives(const Options& options) : tree_(options.root), program_(options.smartctl) {}
  std::string name() const override { return "smartctl"; }

  core::Sample read(Duration timeout) override {
    const auto until = Clock::now() + timeout;
    // One drive that hangs leaves time for the others.
    const auto share = [until, timeout] { return std::min(until - Clock::now(), timeout / 3); };
    core::Sample sample{.source = name()};
    if (!scan(share(), sample)) return sample;
    // Those that have waited longest come first.
    std::ranges::stable_sort(drives_, {},
                             [this](const auto& one) { return known_[one.name].turn; });
    std::map<std::string, core::Part> parts;
    for (const auto& drive : drives_)
      if (auto part = read_drive(drive, share(), sample))
        parts.emplace(drive.name, std::move(*part));
    const BlockDevices devices(tree_);
    std::set<std::pair<std::string, core::Condition>> seen;
    // A controller may show a drive twice; "sda" comes before "bus/0 megaraid,0".
    for (const bool behind_controller : {false, true})
      for (auto& [own, part] : parts) {
        if (contains(own, " ") != behind_controller) continue;
        const bool first = seen.emplace(part.model + part.serial, part.condition).second;
        if (!first && !part.serial.empty()) continue;
        part.need = devices.need(own);
        sample.parts.push_back(part);
      }
    absent_if_empty(sample, "smartctl finds no drive with SMART");
    return sample;
  }

 private:
  using Clock = std::chrono::steady_clock;
  struct Known {
    core::Part part;  // as it was last read, without its measures
    Clock::time_point turn;
  };

  std::string path() const {
    if (contains(program_, "/")) return program_;
    for (const auto* directory : {"/usr/local/sbin/", "/usr/local/bin/", "/usr/sbin/", "/usr/bin/"})
      if (::access((directory + program_).c_str(), X_OK) == 0) return directory + program_;
    return "/usr/sbin/" + program_;
  }

  proc::Ran run(std::vector<std::string> arguments, Duration timeout) const {
    if (timeout <= Duration{}) return {.code = {}, .said = {}, .timed_out = true};
    arguments.insert(arguments.begin(), path());
    return proc::run_child(arguments, std::chrono::ceil<std::chrono::milliseconds>(timeout), "",
                           {.max_output = kMaxDriveOutputBytes + 1, .isolated = true});
  }

  // false: there is no drive to ask.
  bool scan(Duration timeout, core::Sample& sample) {
    const auto ran = run({"--scan-open", "--json"}, timeout);
    if (ran.start_error != 0) {
      sample.absent = ran.start_error == ENOENT;
      sample.failure = "cannot run " + path() + ": " +
                       std::generic_category().message(ran.start_error) + "; install smartmontools";
      return false;
    }
    auto found = parse_scan(ran.said);
    if (!found) {
      auto why = ran.timed_out ? "smartctl --scan-open does not end in time; a drive may hang"
                               : "the output of smartctl --scan-open --json " +
                                     found.error().message + "; smartmontools 7 is needed";
      if (drives_.empty())
        sample.failure = std::move(why);
      else
        reject(sample, why);  // the drives that are known can still be asked
      return !drives_.empty();
    }
    drives_ = std::move(found.value());
    std::erase_if(drives_, [this](const auto& drive) {
      // The volume of a RAID controller, with the advice to add "-d megaraid,N".
      return attachment_of(tree_, drive.name) == Attachment::remote ||
             contains(drive.open_error, "'-d ");
    });
    std::erase_if(known_, [this](const auto& entry) {
      return !std::ranges::contains(drives_, entry.first, &ScannedDrive::name);
    });
    return true;
  }

  // A drive that has said that it fails is not absolved by its silence.
  core::Part unread(const ScannedDrive& drive, const std::string& why, core::Sample& sample) {
    auto part = known_[drive.name].part;
    part.component = core::Component::disk;
    part.name = drive.name;
    if (why.empty()) return part;
    reject(sample, why);
    if (part.condition == core::Condition::ok) part.condition = core::Condition::unknown;
    return part;
  }

  // nullopt: it has no SMART, which is no fault.
  std::optional<core::Part> read_drive(const ScannedDrive& drive, Duration timeout,
                                       core::Sample& sample) {
    if (!drive.open_error.empty())
      return unread(drive, "smartctl cannot open " + drive.name + ": " + drive.open_error, sample);
    std::vector<std::string> arguments{"--json", "--all", "--log=devstat", "--nocheck=standby"};
    if (!drive.type.empty()) arguments.push_back("--device=" + drive.type);
    arguments.push_back(drive.device);
    if (timeout > Duration{}) known_[drive.name].turn = Clock::now();
    const auto ran = run(std::move(arguments), timeout);  // its exit status stands in its output
    if (ran.timed_out) return unread(drive, drive.name + ": smartctl does not end in time", sample);
    auto output = parse_smartctl(ran.said);
    if (output.sample.parts.empty())
      return unread(drive, drive.name + ": " + output.sample.failure, sample);
    if (output.lacks_smart) return std::nullopt;
    if (output.asleep) return unread(drive, "", sample);
    for (const auto& rejected : output.sample.rejected) reject(sample, rejected);
    auto& part = output.sample.parts.front();
    if (part.condition == core::Condition::unknown) {
      if (part.measures.empty()) return unread(drive, output.why_unknown, sample);
      if (!output.why_unknown.empty()) reject(sample, output.why_unknown);
    }
    part.name = drive.name;
    known_[drive.name].part = part;
    known_[drive.name].part.measures.clear();
    return std::move(part);
  }

  Tree tree_;
  std::string program_;
  std::vector<ScannedDrive> drives_;
  std::map<std::string, Known> known_;
};

}  // namespace

std::unique_ptr<port::HealthSource> drive_source(const Options& options) {
  return std::make_unique<Drives>(options);
}

}  // namespace wardom::health_linux
