// Work in a child process: its result, and the ways in which there is none.
#include <unistd.h>

#include <catch2/catch.hpp>
#include <chrono>
#include <csignal>
#include <string>

#include "libha/base/proc/forked.hpp"

TEST_CASE("forked_work_returns_text_of_any_size") {
  const std::string text = std::string(300'000, 'x') + '\0' + "\n";
  const auto done = wardom::proc::run_forked([&] { return text + "!"; }, std::chrono::seconds{30});
  CHECK(done.text == text + "!");
  CHECK_FALSE(done.timed_out);
}

TEST_CASE("forked_work_that_hangs_is_left") {
  const auto hang = [] { return std::to_string(::pause()); };
  const auto done = wardom::proc::run_forked(hang, std::chrono::milliseconds{50});
  CHECK(done.timed_out);
  CHECK(done.text.empty());
}

TEST_CASE("forked_work_that_dies_has_no_result") {
  const auto die = [] { return std::to_string(std::raise(SIGKILL)); };
  const auto done = wardom::proc::run_forked(die, std::chrono::seconds{30});
  CHECK_FALSE(done.timed_out);
  CHECK(done.text.empty());
}
