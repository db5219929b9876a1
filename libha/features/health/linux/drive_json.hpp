// What the parsers of ATA, NVMe and SCSI drives share: JSON that may hold anything, and the part
// that is made of it. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/health/sample.hpp"

namespace wardom::health_linux {

// A place in a document, which need not exist.
class Node {
 public:
  Node() = default;
  explicit Node(const boost::json::value& value) : value_(&value) {}

  explicit operator bool() const { return value_ != nullptr && !value_->is_null(); }
  Node operator[](std::string_view key) const;
  std::vector<Node> elements() const;
  std::string_view text() const;  // empty: it is no string
  std::optional<bool> flag() const;
  // Also of a string that holds one, such as "1,024", "0x04" or "5%", and of {"value": …}.
  std::optional<double> number() const;
  // For a message: bounded, and in one line.
  std::string shown() const;

 private:
  const boost::json::value* value_{nullptr};
};

struct Range {
  double least{0};
  double most{0};
};
inline constexpr Range kAnyCount{0, 1e15};
inline constexpr Range kPercent{0, 100};
inline constexpr Range kByte{0, 255};
inline constexpr Range kCelsius{-40, 150};

// One drive, as its parser finds out more about it.
class Drive {
 public:
  Drive(core::Sample& sample, std::string name);

  core::Part& part() { return part_; }
  // The gravest condition holds, and says why.
  void says(core::Condition condition, const std::string& evidence = {});
  // Something that stands there and cannot be: it is rejected, and the drive is not called ok.
  void absurd(std::string_view what, Node node);
  // nullopt: it is not there, or absurd.
  std::optional<double> number(std::string_view what, Node node, Range range);
  void measure(const core::Metric& metric, std::optional<double> value, core::Limits limits = {});
  // `limits`: smartctl's object "temperature".
  void temperature(std::optional<double> celsius, Node limits);
  void power_on_hours(std::optional<double> hours);
  // Adds the part to the sample.
  void finish();

 private:
  core::Sample& sample_;
  core::Part part_;
  bool doubtful_{false};
};

struct SelfTest {
  enum class Result { passed, failed, unfinished } result{Result::unfinished};
  bool extended{false};
  std::string words{};
};
// Newest first. A failure counts until a test that is as thorough has passed.
void judge_self_tests(Drive& drive, std::span<const SelfTest> tests);

// `output`: smartctl's.
void read_ata(Drive& drive, Node output);
void read_scsi(Drive& drive, Node output);
void read_nvme(Drive& drive, Node output);
// `log`: nvme-cli's smart-log.
void read_nvme_cli(Drive& drive, Node log);

}  // namespace wardom::health_linux
