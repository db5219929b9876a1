#include "libha/features/request_parts.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "libha/base/json/fields.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;

}  // namespace

std::optional<Duration> time_of(const json::object& request, const char* key, Duration most,
                                Duration otherwise) {
  const auto* value = request.if_contains(key);
  if (value == nullptr || value->is_null()) return otherwise;
  const auto* ms = value->if_int64();
  if (ms == nullptr || *ms < 0 || *ms > whole_ms(most)) return std::nullopt;
  return std::chrono::milliseconds{*ms};
}

std::vector<std::string> waives_of(const json::object& request) {
  std::vector<std::string> names;
  if (const auto* waive = request.if_contains("waive"); waive != nullptr && waive->is_array())
    for (const auto& thing : waive->get_array())
      if (thing.is_string() && names.size() < kMaxWaives) names.emplace_back(thing.get_string());
  return names;
}

std::string asker(const Sight& sight, const json::object& request) {
  const auto by = text_of(request, "by");
  const auto host = text_of(request, kFromHost);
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

control::Answer with_field(control::Answer answer, const char* key, json::value value) {
  return [answer = std::move(answer), key, value = std::move(value)](json::value reply) {
    if (auto* result = reply.as_object().if_contains("result"); result && result->is_object())
      result->get_object()[key] = value;
    answer(std::move(reply));
  };
}

}  // namespace wardom::daemon
