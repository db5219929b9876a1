// What /proc says about a process (proc(5)). Nothing here but left_of() touches the process's
// memory, so that one which hangs in the storage holds nobody up.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/model/records.hpp"

namespace wardom::proc {

inline constexpr std::size_t kMaxProcFileBytes = 2 * 1024 * 1024;

// nullopt: cannot be read, or is longer than kMaxProcFileBytes.
std::optional<std::string> read_file(const std::string& path);

// nullopt: the directory cannot be read, or not to its end. `proc` stands for /proc.
std::optional<std::vector<std::int32_t>> all_pids(const std::string& proc = "/proc");

// What stands after `-uuid` on a process's command line, as /proc/PID/cmdline has it.
std::optional<GuestId> guest_in(const std::string& command_line);

// Of /proc/PID/stat, fields 3, 9 and 22.
struct ProcessStat {
  char state{'?'};
  std::uint64_t start_time{0};
  bool exiting{false};  // the thread is in the kernel's exit, and never returns from it
};
// nullopt: there is no such process.
std::optional<ProcessStat> stat_of(std::int32_t pid, const std::string& proc = "/proc");
std::optional<std::uint64_t> start_time_of(std::int32_t pid, const std::string& proc = "/proc");

// A thread of it is left. A process whose first thread has ended looks like a zombie, and others of
// its may still hang in the storage.
bool lives(std::int32_t pid, const std::string& proc = "/proc");

// The process is gone, or each of its threads is exiting: it makes no further system call, though
// the kernel may need seconds to free its memory. false: not so, or /proc does not tell.
bool is_exiting(const GuestProcess& process, const std::string& proc = "/proc");

// What is left of a guest's QEMU on this machine, for people; empty: no thread of any.
struct Left {
  std::string why;
  bool certain{false};  // else a QEMU that ends, and does not show any more whose it is
};
// Goes by the command lines of all threads, and waits for one that hangs in a page fault. `others`:
// processes that are known to be other guests', by number and start time; they are passed over.
Left left_of(const GuestId& guest, const std::map<std::int32_t, std::uint64_t>& others = {},
             const std::string& proc = "/proc");

// A guest's QEMU by the pid file that libvirt keeps of it. All zero where there is none. The cgroup
// is the guest's own (libvirt names it machine-qemu-... or ...libvirt-qemu), not a part of it.
GuestProcess guest_process(const std::string& pid_file, const std::string& proc = "/proc");

}  // namespace wardom::proc
