// Work in progress that a person has begun, as every host of the domain shows it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "libha/api/command.hpp"

namespace wardom::api {

struct Operation {
  std::string id{};
  std::string kind{};  // its action in the audit trail, such as "host-update"
  std::string by{};    // "alice on n1"
  std::string host{};  // that it works on now; empty: none, or all
  std::string step{};  // how far it has come, for people
  WallTime since_ms{};
};
BOOST_DESCRIBE_STRUCT(Operation, (), (id, kind, by, host, step, since_ms))
inline void json_keys(mapping::Keys<Operation>& keys) {
  keys.may_lack().null_if_default(&Operation::host);
}

// wardomctl repeats it while the operation lasts, and its wardomd passes it on to the other hosts.
struct OperationNews : Operation {
  Milliseconds valid_ms{};  // without further news; 0: it has ended
  std::int32_t pid{0};      // it ends with this process; 0: it goes on after a reboot
};
BOOST_DESCRIBE_STRUCT(OperationNews, (Operation), (valid_ms, pid))
inline void json_keys(mapping::Keys<OperationNews>& keys) {
  keys.may_lack().limit({0, kDayMs}, &OperationNews::valid_ms);
}
struct ReportOperation : Command<OperationNews, NoArguments> {
  static constexpr std::string_view kName = "operation-news";
};

using OperationCommands = std::tuple<ReportOperation>;

}  // namespace wardom::api
