#include "libha/features/metric_text.hpp"

#include <cstdio>
#include <string_view>

namespace wardom::metric_text {
namespace {

// As the format wants it inside quotes.
std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '\\' || c == '"') out += '\\';
    out += c == '\n' ? std::string("\\n") : std::string(1, c);
  }
  return out;
}

}  // namespace

std::string number(double value) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.15g", value);
  return text.data();
}

std::string head(const std::string& name, const char* type, const char* help) {
  return "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n";
}

std::string label(const char* name, const std::string& value) {
  return std::string(name) + "=\"" + escaped(value) + "\"";
}

std::string one(const std::string& name, const char* help, double value) {
  return head(name, "gauge", help) + name + " " + number(value) + "\n";
}

void Histogram::add(double seconds) {
  for (std::size_t i = 0; i < kBounds.size(); ++i)
    if (seconds <= bounds_[i]) ++within_[i];
  ++count_;
  sum_ += seconds;
}

std::string Histogram::text(const std::string& name) const {
  std::string text;
  for (std::size_t i = 0; i < kBounds.size(); ++i)
    text +=
        name + "_bucket{le=\"" + number(bounds_[i]) + "\"} " + std::to_string(within_[i]) + "\n";
  text += name + "_bucket{le=\"+Inf\"} " + std::to_string(count_) + "\n";
  return text + name + "_sum " + number(sum_) + "\n" + name + "_count " + std::to_string(count_) +
         "\n";
}

}  // namespace wardom::metric_text
