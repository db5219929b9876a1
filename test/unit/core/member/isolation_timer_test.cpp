#include "libha/core/member/isolation_timer.hpp"

#include <catch2/catch.hpp>

#include "test/support/problem_words.hpp"
#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

TEST_CASE("isolation_responses_begin_after_an_unbroken_delay") {
  const Evidence evidence = domain();
  IsolationTimer timer(evidence);
  timer.update(true, at(0));
  timer.update(false, at(4000));
  CHECK_FALSE(timer.problem(at(4000)));
  timer.update(true, at(5000));
  timer.update(true, at(6000));
  CHECK(timer.next_deadline(at(6000)) == at(15'000));
  CHECK_FALSE(timer.expired(at(14'999)));
  CHECK(mentions(in_words(timer.problem(at(14'999)).value()).what, "begin 10s after"));
  CHECK(timer.expired(at(16'000)) == seconds{11});
  CHECK(timer.next_deadline(at(16'000)) == Instant::never());
}

TEST_CASE("a_stall_restarts_the_isolation_delay") {
  const Evidence evidence = domain();
  IsolationTimer timer(evidence);
  timer.update(true, at(0));
  timer.on_stall();
  timer.update(true, at(60'000));
  CHECK(timer.running());
  CHECK_FALSE(timer.expired(at(60'000)));
}

}  // namespace wardom::core::sample
