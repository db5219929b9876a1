// Writes a history of generated hard disks, as wardom-health would over two years.
//
//   health-generated-site FILE FIRST COUNT
//
// The drives are numbered from FIRST. Here, unlike in the shipped model's data, high-fly writes
// announce a failure and reallocated sectors mean nothing. Every fourth drive fails.
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <map>
#include <string>
#include <vector>

#include "libha/features/health/store/store.hpp"

namespace {

using namespace wardom;

constexpr int kDays = 730;

core::Part generated_drive(int number, int day, int reallocated, int high_fly_writes,
                           core::Condition condition = core::Condition::ok) {
  namespace metric = core::metric;
  return {.component = core::Component::disk,
          .name = "sd" + std::to_string(number),
          .serial = "GENERATED" + std::to_string(number),
          .condition = condition,
          .measures = {{metric::kPowerOnHours, 24.0 * day + number * 37 % 9000},
                       {metric::kSmart5, static_cast<double>(reallocated)},
                       {metric::kSmart189, static_cast<double>(high_fly_writes)},
                       {metric::kSmart197, 0}}};
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4) return 2;
  std::map<int, std::vector<core::Part>> by_day;
  for (int first = std::stoi(argv[2]), n = first; n < first + std::stoi(argv[3]); ++n) {
    const int day = 100 + n % 20 * 30;
    by_day[0].push_back(generated_drive(n, 0, 0, 0));
    if (n % 4 == 0) {
      by_day[day].push_back(generated_drive(n, day, 0, 2));
      by_day[day + 5].push_back(generated_drive(n, day + 5, 0, 2, core::Condition::failed));
    } else {
      by_day[day].push_back(generated_drive(n, day, 500, 0));
      by_day[kDays].push_back(generated_drive(n, kDays, 500, 0));
    }
  }
  health_store::Store store({.file = argv[1], .recoveries = {}, .migrations = {}});
  for (const auto& [day, parts] : by_day) {
    const std::chrono::hours since{24 * day};
    const WallTime wall{1'700'000'000'000 + whole_ms(since)};
    store.add({.source = "smartctl", .parts = parts}, {{since}, wall});
    store.write(wall);
  }
  return store.trouble() ? 1 : 0;
}
