// The parts of Prometheus' text format (version 0.0.4).
#pragma once

#include <array>
#include <cstdint>
#include <string>

namespace wardom::metric_text {

std::string number(double value);
std::string head(const std::string& name, const char* type, const char* help);
std::string label(const char* name, const std::string& value);
// A gauge without labels.
std::string one(const std::string& name, const char* help, double value);

// Times in seconds, counted by upper bounds.
class Histogram {
 public:
  using Bounds = std::array<double, 10>;
  static constexpr Bounds kBounds{0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300};
  explicit Histogram(const Bounds& bounds) : bounds_(bounds) {}
  Histogram() = default;
  void add(double seconds);
  // `name` with what belongs to it, as the format wants it.
  std::string text(const std::string& name) const;

 private:
  Bounds bounds_{kBounds};
  std::array<std::uint64_t, kBounds.size()> within_{};  // each bound counts what the lower ones do
  std::uint64_t count_{0};
  double sum_{0};
};

}  // namespace wardom::metric_text
