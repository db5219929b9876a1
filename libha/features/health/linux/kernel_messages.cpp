#include "libha/features/health/linux/kernel_messages.hpp"

#include <cstdint>
#include <utility>

#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

using core::Component;
using core::FaultKind;
using MaybeFault = std::optional<core::FaultEvent>;

core::FaultEvent fault_in(Component component, FaultKind kind, std::string_view part = {}) {
  return {.component = component, .part = clean(part), .kind = kind};
}

// "mce: [Hardware Error]: CPU 3: Machine Check Exception: 5 Bank 7: be00000000010090", and AMD's
// "[Hardware Error]: CPU:3 (19:1:1) MC17_STATUS[Over|UE|MiscV|AddrV|-]: 0xfc2040000000011b".
MaybeFault machine_check(std::string_view text) {
  constexpr std::uint64_t kUncorrected = 1ULL << 61;
  constexpr std::uint64_t kContextCorrupt = 1ULL << 57;
  const bool decoded = contains(text, "_STATUS[");
  if (!decoded && !contains(text, ": Machine Check")) return std::nullopt;
  const auto status = to_count(
      decoded ? after(text, "]: 0x", " ") : after(after(text, " Bank ", ""), ": ", " "), 16);
  if (!status) return std::nullopt;
  const bool of_memory = !decoded && (*status & 0xef80) == 0x0080;  // Intel's compound error code
  auto kind = FaultKind::corrected_error;
  if ((*status & kUncorrected) != 0)
    kind = (*status & kContextCorrupt) != 0 ? FaultKind::fatal_error : FaultKind::uncorrected_error;
  if (decoded && kind == FaultKind::corrected_error) return std::nullopt;  // EDAC counts these
  if (of_memory) return fault_in(Component::memory, kind);
  return fault_in(Component::cpu, kind,
                  "CPU " + std::string(after(text, decoded ? "CPU:" : "CPU ", ": ")));
}

// "critical medium error, dev sda, sector 2048 op 0x0:(READ) flags 0x0 phys_seg 1 prio class 2"
MaybeFault drive_error(std::string_view text) {
  if (text.starts_with("nvme nvme") &&
      (contains(text, "controller is down") || contains(text, "after reset failure") ||
       contains(text, "after probe failure")))
    return fault_in(Component::disk, FaultKind::io_error, after(text, "nvme ", ":"));
  if (!contains(text, " error, dev ") || !contains(text, ", sector ")) return std::nullopt;
  // A sound device refuses a command that it lacks, or that a reservation or a full pool forbids.
  for (const auto* refusal : {"(DISCARD)", "(WRITE_ZEROES)", "(WRITE_SAME)", "not supported",
                              "critical nexus", "reservation conflict", "space allocation"})
    if (contains(text, refusal)) return std::nullopt;
  return fault_in(Component::disk, FaultKind::io_error, after(text, " error, dev ", ","));
}

MaybeFault other_fault(std::string_view text) {
  if (text.starts_with("Memory failure: ") && contains(text, "recovery action for"))
    return fault_in(Component::memory, FaultKind::uncorrected_error);
  if (contains(text, "critical temperature reached") ||
      contains(text, "HARDWARE PROTECTION shutdown (Temperature"))
    return fault_in(Component::temperature, FaultKind::thermal_trip);
  if (text.starts_with("EXT4-fs error (device "))
    return fault_in(Component::filesystem, FaultKind::io_error, after(text, "(device ", ")"));
  if (text.starts_with("XFS (") &&
      (contains(text, "Shutting down filesystem") || contains(text, "has been shut down")))
    return fault_in(Component::filesystem, FaultKind::io_error, after(text, "(", ")"));
  return drive_error(text);
}

}  // namespace

// APEI: "{1}[Hardware Error]:  Error 0, type: corrected", and later "section_type: memory error".
MaybeFault KernelMessages::firmware_report(std::string_view text) {
  if (contains(text, " Error ") && contains(text, ", type: "))
    severity_ = clean(after(text, ", type: ", " "));
  if (!contains(text, "section_type: ")) return std::nullopt;
  const auto severity = std::exchange(severity_, "");
  const bool of_memory = contains(text, "memory error");
  const bool of_cpu = contains(text, "processor error");
  if (severity == "fatal") {
    const auto other = contains(text, "PCIe") ? Component::pcie : Component::host;
    const auto component = of_cpu ? Component::cpu : other;
    return fault_in(of_memory ? Component::memory : component, FaultKind::fatal_error);
  }
  if ((!of_memory && !of_cpu) || (severity != "corrected" && severity != "recoverable"))
    return std::nullopt;
  return fault_in(
      of_memory ? Component::memory : Component::cpu,
      severity == "corrected" ? FaultKind::corrected_error : FaultKind::uncorrected_error);
}

// "priority,sequence,microseconds,flags;text"; the lines that follow it begin with a blank.
Result<MaybeFault> KernelMessages::parse(std::string_view line) {
  constexpr std::uint64_t kKernelPriorities = 8;  // a process cannot write with one of these
  if (line.empty() || line.starts_with(' ')) return MaybeFault{};
  const auto end = line.find(';');
  const auto head = split(line.substr(0, end), ",");
  if (end == std::string_view::npos || head.size() < 3 || !to_count(head[0]) ||
      !to_count(head[1]) || !to_count(head[2]))
    return failure("\"" + clean(line) + "\" is no record of the kernel's log");
  if (*to_count(head[0]) >= kKernelPriorities) return MaybeFault{};
  const auto text = line.substr(end + 1);
  const bool of_hardware = starts_with_any(text, {"mce: [Hardware Error]", "[Hardware Error]"}) ||
                           (text.starts_with('{') && contains(text, "}[Hardware Error]"));
  auto event = of_hardware ? machine_check(text) : other_fault(text);
  if (of_hardware && !event) event = firmware_report(text);
  if (event) {
    event->id = std::to_string(*to_count(head[1])) + "@" + std::to_string(*to_count(head[2]));
    event->text = clean(text, core::kMaxFindingTextBytes / 2);
  }
  return event;
}

}  // namespace wardom::health_linux
