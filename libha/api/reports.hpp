// The receivers of notifications.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::api {

struct AboutReport {
  std::string id{};
};
BOOST_DESCRIBE_STRUCT(AboutReport, (), (id))
inline void json_keys(mapping::Keys<AboutReport>& keys) { keys.omit_default(); }
struct TestReports : Command<NoArguments, AboutReport> {
  static constexpr std::string_view kName = "report-test";
};

struct ReportSink {
  std::string name{};
  std::uint64_t waiting{0};
  std::uint64_t delivered{0};
  std::uint64_t lost{0};
  std::optional<Milliseconds> failing_ms{};
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(ReportSink, (), (name, waiting, delivered, lost, failing_ms, why))

struct ReportSinks {
  std::vector<ReportSink> sinks{};
  std::vector<std::string> waits_for{};  // those that lack the request's report
};
BOOST_DESCRIBE_STRUCT(ReportSinks, (), (sinks, waits_for))
struct ListReports : Command<AboutReport, ReportSinks> {
  static constexpr std::string_view kName = "report-list";
};

using ReportCommands = std::tuple<TestReports, ListReports>;

}  // namespace wardom::api
