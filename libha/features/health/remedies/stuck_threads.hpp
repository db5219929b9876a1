// Tells from /proc which processes hang in the kernel, as they do on storage that does not answer.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace wardom::health {

// The threads of one process that sleep uninterruptibly (state D), each with its counts of context
// switches.
using BlockedThreads = std::map<std::string, std::string>;

BlockedThreads blocked_threads_of(int pid, const std::string& proc);

// A thread has not run between the two looks. One that is busy with I/O is often in state D too.
bool has_stuck_thread(const BlockedThreads& before, const BlockedThreads& after);

std::vector<int> children_of(int pid, const std::string& proc);

}  // namespace wardom::health
