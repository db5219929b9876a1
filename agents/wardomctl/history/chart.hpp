// One series as a picture of characters: its mean as a line, and its range behind that.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/base/text/table.hpp"
#include "libha/features/health/query/query.hpp"

namespace wardom::ctl::past {

struct Curve {
  std::int64_t since_ms{0};
  std::int64_t until_ms{0};
  std::int64_t step_ms{0};
  std::int64_t interval_ms{0};                // between two readings
  std::vector<health_query::Point> points{};  // by time; not empty
};

struct Screen {
  int columns{80};
  bool unicode{false};
};

// With both axes and a legend. No line is wider than the screen, of at least 40 columns.
std::string draw_chart(const Curve& curve, Screen screen, const Paint& paint);

// Four digits: "41.25", "0.0031", "12340", "1.25M".
std::string short_number(double value);

}  // namespace wardom::ctl::past
