#include "libha/features/hosts/quorum_requests.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <utility>

#include "libha/adapters/cluster/corosync_conf/device_section.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::daemon {
namespace {

using control::reply_error;

api::DeviceRound device_round(const Sight& sight, const runtime::DeviceRounds::Ended& ended) {
  using enum api::HeardInRound;
  const Names names(sight.config, sight.loop.member());
  const auto unless_zero = [](std::uint32_t ms) {
    return ms == 0 ? std::nullopt : std::optional(ms);
  };
  api::DeviceRound round;
  for (const auto& row : ended.rows) {
    auto& host = round.hosts.emplace_back();
    host.name = names.host_text(row.host);
    host.heard = row.answer ? answer : row.in_ring ? silence : away;
    if (!row.answer) continue;
    const auto& said = *row.answer;
    host.ok = said.ok;
    if (!said.model.empty())
      host.device = {said.model, unless_zero(said.timeout_ms), unless_zero(said.sync_timeout_ms)};
    host.changes = said.changes;
    host.in_force = said.in_force;
    if (said.digest != 0) host.digest = std::to_string(said.digest);
    if (said.pass != 0) host.pass = std::to_string(said.pass);
    host.text = names.in_text(said.text);
  }
  return round;
}

}  // namespace

void QuorumRequests::begin(wire::DeviceStep step, const api::DeviceRequest& request,
                           const boost::json::object& line, const control::Answer& answer) {
  if (std::max(request.timeout_ms, request.sync_timeout_ms) > corosync_conf::kSyncTimeoutMaxMs)
    return answer(reply_error(kUsage, "quorum: timeout_ms and sync_timeout_ms are at most " +
                                          std::to_string(corosync_conf::kSyncTimeoutMaxMs)));
  wire::DeviceAsk ask;
  const auto sight = core_.sight();
  ask.from = sight.self.id;
  ask.request = core_.ticket();
  ask.step = step;
  ask.by = asker(sight, line);
  ask.remove = request.change == api::DeviceChange::remove;
  ask.timeout_ms = request.timeout_ms;
  ask.sync_timeout_ms = request.sync_timeout_ms;
  if (step == wire::DeviceStep::write)
    for (const auto& [name, pass] : request.passes) {
      const auto* found = member_called(sight, name);
      if (found == nullptr) return answer(no_host(name));
      ask.passes.push_back({found->id, std::strtoull(pass.c_str(), nullptr, 10)});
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
  answer(control::reply_with(mapping::write(device_round(core_.sight(), ended))));
}

}  // namespace wardom::daemon
