// Where reports go: a webhook, a command, mail, or Masakari's notifications API.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "libha/config/config.hpp"
#include "libha/features/reports/delivery/report.hpp"

namespace wardom::report {

enum class Outcome : std::uint8_t {
  delivered,
  unreachable,  // nothing is known to have arrived: another host may have more luck
  failed,       // it did not take it, or did not say so: later it may
  refused,      // it will not take this one
  ignored,      // nor any other about this host, until a person sees to it there
};

// How the `why` of Outcome::ignored begins: a member that was asked can pass on only that text.
inline constexpr std::string_view kIgnoredWhy = "Masakari answers 409";

struct Delivery {
  Outcome outcome{Outcome::failed};
  std::string why;  // for people; empty when delivered
};

class Sink {
 public:
  virtual ~Sink() = default;
  // To its end, or until the sink's timeout is over; `reach` is how long it may take to get to the
  // sink at all. One thread at a time.
  virtual Delivery deliver(const Report& report, std::chrono::milliseconds reach) = 0;
};

// What somebody said of a failure, behind a colon; empty: nothing.
std::string first_line(const std::string& text);
// Where, in a text that has a Delivery's `why` in it, those words begin; npos: it has none.
std::size_t quote_in(std::string_view text);

std::unique_ptr<Sink> make_sink(const ReportSink& configured);

}  // namespace wardom::report
