// Programs that are run to their end, within a time. Blocks the caller for no longer than that.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace wardom::proc {

inline constexpr std::size_t kMaxChildOutput = 4096;  // of what it says; the rest is dropped

struct Ran {
  std::optional<int> code;  // nullopt: not started, ended by a signal, or not in time and killed
  std::string said;         // on standard output and standard error
  int start_error{0};       // errno, where it was not started
  bool timed_out{false};
  std::string errors{};  // with ChildStreams::separate_errors
};

struct ChildStreams {
  std::size_t max_output{kMaxChildOutput};
  // The child shares the caller's standard input and error: `said` is its standard output alone.
  bool inherit{false};
  // For a foreign program: it gets a session of its own, default signals, a minimal environment and
  // no other descriptor of the caller's. What is left of its process group at its end is killed.
  // It is killed with the caller, and argv[0] is its path.
  bool isolated{false};
  int cancel{-1};  // a descriptor: once it is readable, the time is over
  // Its standard error goes to `errors`, up to kMaxChildOutput. Not with `inherit` or `isolated`.
  bool separate_errors{false};
};

// argv[0] is looked for in PATH. What the child has started itself is not waited for. `input` is
// what it reads on standard input.
Ran run_child(const std::vector<std::string>& argv, std::chrono::milliseconds patience,
              const std::string& input = {}, const ChildStreams& streams = {});

// The system shuts down, by systemd's word; false also where there is no systemd. nullopt: it did
// not answer in time.
std::optional<bool> system_stops(std::chrono::milliseconds patience);

// A process of that name (comm(5) in proc(5)) of this user's and this PID namespace, not a zombie.
// nullopt: there is none, or /proc cannot be read.
std::optional<int> process_called(const std::string& name);

}  // namespace wardom::proc
