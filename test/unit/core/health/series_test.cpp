#include "libha/core/health/series.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <initializer_list>

namespace wardom::core::judging {
namespace {

double growth_of(std::initializer_list<double> values) {
  Counter counter;
  double sum = 0;
  for (const double value : values) sum += counter.add(value);
  return sum;
}

}  // namespace

TEST_CASE("a_counter_grows_only_by_what_a_second_reading_confirms", "[series]") {
  CHECK(growth_of({7, 7, 7}) == 0);
  CHECK(growth_of({7, 9}) == 0);
  CHECK(growth_of({7, 9, 9}) == 2);
  CHECK(growth_of({7, 4e9, 7, 7}) == 0);
}

TEST_CASE("a_wrap_a_reset_and_a_dip_are_no_growth", "[series]") {
  CHECK(growth_of({4294967295, 1, 1}) == 0);
  CHECK(growth_of({500, 0, 0, 2, 2}) == 2);
  CHECK(growth_of({500, 0, 0, 0, 500, 500}) == 0);
  CHECK(growth_of({500, 0, 503, 503}) == 3);
}

TEST_CASE("a_sum_fades_with_time", "[series]") {
  using std::chrono::hours;
  FadingSum sum;
  CHECK(sum.add(10, Instant{hours{1}}, hours{1}) == 10);
  CHECK(sum.add(1, Instant{hours{2}}, hours{1}) == Approx(4.68).epsilon(0.01));
}

}  // namespace wardom::core::judging
