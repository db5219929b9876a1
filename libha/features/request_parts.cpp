#include "libha/features/request_parts.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;

}  // namespace

json::value bad_request(const json::object& line, const mapping::Fault& fault) {
  return api::error_reply(
      kUsage, {"in the request \"" + api::envelope_of(line).do_ + "\", " + to_text(fault),
               ErrorId::bad_request});
}

std::string asker(const Sight& sight, const json::object& request) {
  const auto envelope = api::envelope_of(request);
  const auto& by = envelope.by;
  const auto& host = envelope.from_host;
  return ((by.empty() ? "somebody" : by) + " on " + (host.empty() ? sight.self.name : host))
      .substr(0, kMaxOperatorBytes);
}

const HostConfig* member_called(const Sight& sight, const std::string& name) {
  const auto members = sight.config.members(sight.self.domain);
  const auto found = std::find_if(members.begin(), members.end(),
                                  [&](const HostConfig* host) { return host->name == name; });
  return found == members.end() ? nullptr : *found;
}

bool has_read_all(const core::Member& member) { return member.ready() && member.reads_all(); }

json::value not_yet() {
  return reply_error(kNotYet,
                     "wardomd has not read the state volume yet, or the volume is on hold; see "
                     "`wardomctl status`");
}

json::value too_many() { return reply_error(kFailed, "too many requests are waiting; try again"); }

Error unknown_host(const std::string& name) {
  return {"no host of this domain is called \"" + name + "\"; `wardomctl host list`",
          ErrorId::no_such_host};
}

json::value no_host(const std::string& name) {
  return api::error_reply(kUsage, unknown_host(name));
}

control::Answer with_keys(control::Answer answer, json::object keys) {
  return [answer = std::move(answer), keys = std::move(keys)](json::value reply) {
    answer(api::with_result_keys(std::move(reply), keys));
  };
}

}  // namespace wardom::daemon
