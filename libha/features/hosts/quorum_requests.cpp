#include "libha/features/hosts/quorum_requests.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <cstdlib>
#include <string>
#include <utility>

#include "libha/adapters/cluster/corosync_conf/device_section.hpp"
#include "libha/base/json/fields.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;
using control::reply_with;

json::value device_round(const Sight& sight, const runtime::DeviceRounds::Ended& ended) {
  const Names names(sight.config, sight.loop.member());
  const auto number = [](std::uint64_t value) {
    return value == 0 ? json::value(nullptr) : json::value(value);
  };
  json::array hosts;
  for (const auto& row : ended.rows) {
    json::object one{{"name", names.host(row.host)},
                     {"heard", row.answer    ? "answer"
                               : row.in_ring ? "silence"
                                             : "away"}};
    if (row.answer) {
      const auto& said = *row.answer;
      json::value device = nullptr;
      if (!said.model.empty())
        device = json::object{{"model", said.model},
                              {"timeout_ms", number(said.timeout_ms)},
                              {"sync_timeout_ms", number(said.sync_timeout_ms)}};
      one["ok"] = said.ok;
      one["device"] = std::move(device);
      one["changes"] = said.changes;
      one["in_force"] = said.in_force;
      one["digest"] =
          said.digest == 0 ? json::value(nullptr) : json::value(std::to_string(said.digest));
      one["pass"] = said.pass == 0 ? json::value(nullptr) : json::value(std::to_string(said.pass));
      one["text"] = names.in_text(said.text);
    }
    hosts.push_back(std::move(one));
  }
  return json::object{{"hosts", std::move(hosts)}};
}

}  // namespace

// `change`: "setup" with `timeout_ms` and `sync_timeout_ms`, or "remove"; for quorum-write also
// `passes`, by host name, as quorum-try gave them.
void QuorumRequests::ask_devices(wire::DeviceStep step, const json::object& request,
                                 const control::Answer& answer) {
  constexpr const char* kUse =
      "quorum: change is setup, with timeout_ms and sync_timeout_ms, or "
      "remove";
  wire::DeviceAsk ask;
  const auto sight = core_.sight();
  ask.from = sight.self.id;
  ask.request = core_.ticket();
  ask.step = step;
  ask.by = asker(sight, request);
  if (step != wire::DeviceStep::look) {
    const auto change = text_of(request, "change");
    ask.remove = change == "remove";
    if (!ask.remove && change != "setup") return answer(reply_error(kUsage, kUse));
    constexpr std::chrono::milliseconds kMost{corosync_conf::kSyncTimeoutMaxMs};
    const auto timeout = time_of(request, "timeout_ms", kMost, Duration::zero());
    const auto sync = time_of(request, "sync_timeout_ms", kMost, Duration::zero());
    if (!timeout || !sync) return answer(reply_error(kUsage, kUse));
    ask.timeout_ms = static_cast<std::uint32_t>(whole_ms(*timeout));
    ask.sync_timeout_ms = static_cast<std::uint32_t>(whole_ms(*sync));
  }
  if (const auto* passes = request.if_contains("passes");
      passes != nullptr && passes->is_object() && step == wire::DeviceStep::write)
    for (const auto& [name, pass] : passes->get_object()) {
      const auto* found = member_called(sight, std::string(name));
      if (found == nullptr) return answer(no_host(std::string(name)));
      if (!pass.is_string()) return answer(reply_error(kUsage, "quorum: a pass is a text"));
      ask.passes.push_back(
          {found->id, std::strtoull(std::string(pass.get_string()).c_str(), nullptr, 10)});
    }
  if (waiting_.size() >= kMaxPending) return answer(too_many());
  const auto request_id = ask.request;
  if (const auto asked = ask_devices_(std::move(ask)); !asked) {
    const Names names(sight.config, sight.loop.member());
    return answer(reply_error(step == wire::DeviceStep::write ? kRefused : kFailed,
                              names.in_text(asked.error().message)));
  }
  waiting_.emplace(request_id, answer);
}

void QuorumRequests::on_device_round(const runtime::DeviceRounds::Ended& ended) {
  const auto found = waiting_.find(ended.request);
  if (found == waiting_.end()) return;
  const auto answer = std::move(found->second);
  waiting_.erase(found);
  answer(reply_with(device_round(core_.sight(), ended)));
}

}  // namespace wardom::daemon
