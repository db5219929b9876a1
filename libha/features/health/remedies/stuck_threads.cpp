#include "libha/features/health/remedies/stuck_threads.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <system_error>

#include "libha/base/proc/process.hpp"

namespace wardom::health {
namespace {

std::vector<std::filesystem::path> thread_folders_of(int pid, const std::string& proc) {
  std::vector<std::filesystem::path> threads;
  std::error_code error;
  for (std::filesystem::directory_iterator at(proc + "/" + std::to_string(pid) + "/task", error),
       end;
       !error && at != end; at.increment(error))
    threads.push_back(at->path());
  return threads;
}

}  // namespace

BlockedThreads blocked_threads_of(int pid, const std::string& proc) {
  BlockedThreads blocked;
  for (const auto& thread : thread_folders_of(pid, proc)) {
    std::istringstream status(proc::read_file(thread / "status").value_or(""));
    bool is_blocked = false;
    std::string switches;
    for (std::string line; std::getline(status, line);) {
      if (line.starts_with("State:\tD")) is_blocked = true;
      if (line.contains("_ctxt_switches:")) switches += line;
    }
    if (is_blocked) blocked[thread.filename()] = switches;
  }
  return blocked;
}

bool has_stuck_thread(const BlockedThreads& before, const BlockedThreads& after) {
  return std::ranges::any_of(before, [&](const auto& thread) {
    const auto later = after.find(thread.first);
    return later != after.end() && later->second == thread.second;
  });
}

std::vector<int> children_of(int pid, const std::string& proc) {
  std::vector<int> children;
  for (const auto& thread : thread_folders_of(pid, proc)) {
    std::istringstream list(proc::read_file(thread / "children").value_or(""));
    for (int child = 0; list >> child;) children.push_back(child);
  }
  return children;
}

}  // namespace wardom::health
