// Child processes: their streams, and the ways in which they fail.
#include <catch2/catch.hpp>
#include <cerrno>
#include <chrono>

#include "libha/base/proc/child.hpp"

namespace {

using wardom::proc::run_child;

constexpr std::chrono::seconds kAmple{30};

}  // namespace

TEST_CASE("child_output_is_cut_at_the_limit") {
  const std::vector<std::string> command{"head", "-c", "100000", "/dev/zero"};
  CHECK(run_child(command, kAmple).said.size() == wardom::proc::kMaxChildOutput);
  const auto ran = run_child(command, kAmple, {}, {.max_output = 200'000});
  CHECK(ran.said.size() == 100'000);
  CHECK(ran.code == 0);
}

TEST_CASE("inherited_standard_error_is_not_captured") {
  const std::vector<std::string> command{"sh", "-c", "echo out; echo >&2; exit 3"};
  CHECK(run_child(command, kAmple).said == "out\n\n");
  const auto ran = run_child(command, kAmple, {}, {.inherit = true});
  CHECK(ran.said == "out\n");
  CHECK(ran.code == 3);
}

TEST_CASE("child_that_cannot_start_is_no_timeout") {
  const auto ran = run_child({"/nonexistent/program"}, kAmple);
  CHECK(ran.start_error == ENOENT);
  CHECK_FALSE(ran.timed_out);
  CHECK_FALSE(ran.code.has_value());
}

TEST_CASE("child_is_killed_at_the_timeout_whether_silent_or_not") {
  const auto ran = run_child({GENERATE("sleep", "yes"), "600"}, std::chrono::milliseconds{100});
  CHECK(ran.timed_out);
  CHECK_FALSE(ran.code.has_value());
}
